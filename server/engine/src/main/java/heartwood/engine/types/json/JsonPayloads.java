package heartwood.engine.types.json;

import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.text.Utf8;
import heartwood.engine.types.json.value.JsonBuilder;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.rdb.RdbWriter;
import heartwood.rdb.ValueVisitor;
import org.jspecify.annotations.Nullable;

/** Documents in RDB files and payloads, where they are text. Stateless. */
final class JsonPayloads {
  private static final int MAX_DEPTH_IN_REDIS = 127;

  private JsonPayloads() {}

  static @Nullable String faultInRedis(Keyspace keyspace, KeyEntry entry) {
    long mark = keyspace.meter().collectedBytes();
    int height = JsonType.JSON.open(keyspace, entry).root().height();
    keyspace.meter().dropCollectedSince(mark);
    return height > MAX_DEPTH_IN_REDIS
        ? "it has " + height + " levels, and RedisJSON takes " + MAX_DEPTH_IN_REDIS
        : null;
  }

  /** The length precedes the text. So it prints twice, and never holds the whole text. */
  static void dump(Keyspace keyspace, KeyEntry entry, RdbWriter writer) {
    long mark = keyspace.meter().collectedBytes();
    JsonValue root = JsonType.JSON.open(keyspace, entry).root();
    long[] textBytes = {0};
    JsonPrinter.stream(root, JsonMeter.of(keyspace), part -> textBytes[0] += part.remaining());
    long heldBytes = keyspace.meter().collectedBytes() - mark;

    writer.beginDocument(textBytes[0]);
    JsonPrinter.stream(root, JsonMeter.NONE, writer::stringPart);
    writer.endDocument();
    keyspace.meter().collect(-heldBytes); // An export goes on with the next key.
  }

  static ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new ValueVisitor() {
      @Override
      public void document(byte[] text) {
        PayloadCheck.require(Utf8.isValid(text, 0, text.length));
        parse(text, keyspace);
        check.onElement();
      }
    };
  }

  static ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    return new ValueVisitor() {
      @Override
      public void document(byte[] text) {
        JsonDocument document = JsonType.JSON.open(keyspace, entry);
        document.set(parse(text, keyspace));
        document.save();
      }
    };
  }

  private static JsonValue parse(byte[] text, Keyspace keyspace) {
    JsonMeter meter = JsonMeter.of(keyspace);
    JsonBuilder builder = new JsonBuilder(meter);
    JsonParser.parse(text, 0, text.length, builder, meter, PayloadCheck.BAD_FORMAT + ": ");
    return builder.build();
  }
}
