package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.LightUserdata;
import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import org.jspecify.annotations.Nullable;

/** Reads JSON. Null becomes {@code cjson.null}, since nil would be a hole in its table. */
final class JsonDecoder {
  private final Arguments call;
  private final JsonSettings settings;
  private final JsonLexer lexer;
  private int depth;

  JsonDecoder(Arguments call, JsonSettings settings, LuaString json) {
    this.call = call;
    this.settings = settings;
    this.lexer = new JsonLexer(call.meter(), json, settings.decodesInvalidNumbers);
    if (json.length() >= 2 && (json.byteAt(0) == 0 || json.byteAt(1) == 0)) {
      throw call.error("JSON parser does not support UTF-16 or UTF-32");
    }
  }

  Object decode() {
    lexer.advance();
    Object value = value();
    lexer.advance();
    require(JsonLexer.Token.END, "the end");
    return value;
  }

  private Object value() {
    return switch (lexer.token()) {
      case STRING, NUMBER, BOOLEAN -> {
        Object value = lexer.value();
        yield value == null ? LightUserdata.NULL : value;
      }
      case NULL -> LightUserdata.NULL;
      case OBJ_BEGIN -> object();
      case ARR_BEGIN -> list();
      default -> throw unexpected("value");
    };
  }

  private LuaTable object() {
    LuaTable object = enter();
    lexer.advance();
    while (lexer.token() != JsonLexer.Token.OBJ_END) {
      require(JsonLexer.Token.STRING, "object key string");
      Object key = lexer.value();
      lexer.advance();
      require(JsonLexer.Token.COLON, "colon");
      lexer.advance();
      call.state().operations().fill(object, key, value());
      lexer.advance();
      if (lexer.token() == JsonLexer.Token.OBJ_END) {
        break;
      }
      require(JsonLexer.Token.COMMA, "comma or object end");
      lexer.advance();
      require(JsonLexer.Token.STRING, "object key string");
    }
    depth--;
    return object;
  }

  private LuaTable list() {
    LuaTable list = enter();
    if (settings.marksArrays) {
      JsonArrayMark.addTo(list, call.state());
    }
    lexer.advance();
    if (lexer.token() == JsonLexer.Token.ARR_END) {
      depth--;
      return list;
    }
    for (int i = 1; ; i++) {
      call.state().operations().fill(list, (double) i, value());
      lexer.advance();
      if (lexer.token() == JsonLexer.Token.ARR_END) {
        depth--;
        return list;
      }
      require(JsonLexer.Token.COMMA, "comma or array end");
      lexer.advance();
    }
  }

  private LuaTable enter() {
    depth++;
    if (depth > Math.min(settings.maxDecodeDepth, JsonSettings.MAX_DEPTH)) {
      throw call.error(
          "Found too many nested data structures ("
              + depth
              + ") at character "
              + (lexer.tokenStart() + 1));
    }
    call.meter().compute(12);
    return call.meter().table();
  }

  private void require(JsonLexer.Token expected, String name) {
    if (lexer.token() != expected) {
      throw unexpected(name);
    }
  }

  private LuaError unexpected(String expected) {
    @Nullable String error = lexer.error();
    return call.error(
        "Expected "
            + expected
            + " but found "
            + (error == null ? "T_" + lexer.token() : error)
            + " at character "
            + (lexer.tokenStart() + 1));
  }
}
