package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code cmsgpack} library. */
final class MessagePackLibrary {
  private MessagePackLibrary() {}

  static LuaTable create() {
    return new Functions(new LuaTable())
        .add("pack", MessagePackLibrary::pack)
        .add("unpack", call -> unpack(call, 0, 0))
        .add("unpack_limit", call -> unpack(call, call.integer(2), call.integer(3, 0)))
        .add("unpack_one", call -> unpack(call, 1, call.integer(2, 0)))
        .set("_COPYRIGHT", LuaString.of("Copyright (C) 2012, Salvatore Sanfilippo"))
        .set("_DESCRIPTION", LuaString.of("MessagePack C implementation for Lua"))
        .set("_NAME", LuaString.of("cmsgpack"))
        .set("_VERSION", LuaString.of("lua-cmsgpack 0.4.0"))
        .table();
  }

  private static Object pack(Arguments call) {
    if (call.count() == 0) {
      throw call.error(0, "MessagePack pack needs input.");
    }
    MessagePackEncoder encoder = new MessagePackEncoder(call.meter());
    for (int i = 1; i <= call.count(); i++) {
      encoder.encode(call.get(i), 0);
    }
    return encoder.packed();
  }

  /**
   * Returns all values if limit and offset are both 0. Otherwise returns the next offset, followed
   * by up to {@code limit} values.
   */
  private static Object unpack(Arguments call, long limit, long offset) {
    LuaString data = call.string(1);
    if (offset < 0 || limit < 0) {
      throw call.error(
          "Invalid request to unpack with offset of "
              + offset
              + " and limit of "
              + data.length()
              + ".");
    } else if (offset > data.length()) {
      throw call.error(
          "Start offset " + offset + " greater than input length " + data.length() + ".");
    }
    boolean isAll = limit == 0 && offset == 0;
    MessagePackDecoder decoder = new MessagePackDecoder(call, data, (int) offset);
    List<@Nullable Object> values = new ArrayList<>();
    while (!decoder.isAtEnd() && (isAll || values.size() < limit)) {
      if (values.size() == BaseLibrary.MAX_VALUES) {
        throw decoder.tooMany();
      }
      values.add(decoder.next());
    }
    if (!isAll) {
      values.add(0, decoder.isAtEnd() ? -1.0 : (double) decoder.position());
    }
    return Values.of(values.toArray());
  }
}
