package heartwood.rdb;

import static heartwood.rdb.ValueVisitor.NO_EXPIRY;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RdbWriterTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @ParameterizedTest
  @EnumSource
  void aFileReadsBackAsItWasWritten(RdbFormat format) throws RdbException {
    String large = "x".repeat(100_000);
    RdbWriter writer = RdbWriter.ofFile(out, format);
    writer.aux("a", "b");
    writer.key(0, bytes("s"), 1L << 40);
    writer.beginString(large.length() + 1);
    writer.stringPart(buffer(large));
    writer.stringPart(buffer("y"));
    writer.key(70, bytes("l"), NO_EXPIRY);
    writer.beginList(1);
    writer.element(buffer("e"));
    writer.key(70, bytes("z"), NO_EXPIRY);
    writer.beginSortedSet(1);
    writer.member(bytes("m"), -0.5);
    writer.finish();

    assertThat(Events.ofFile(out.toByteArray()))
        .isEqualTo(
            "aux a b; key 0 s 1099511627776; STRING; "
                + large
                + "y; key 70 l 0; LIST; e; key 70 z 0; SORTED_SET; m -0.5");
  }

  @ParameterizedTest
  @EnumSource(names = {"REDIS", "VALKEY"})
  void writesFieldExpiriesInBothDialects(RdbFormat format) throws RdbException {
    RdbWriter writer = RdbWriter.ofPayload(out, format);
    writer.beginHash(2, true);
    writer.field(bytes("f"), buffer("v"), 1L << 41);
    writer.field(bytes("g"), buffer("w"), NO_EXPIRY);
    writer.finish();

    assertThat(Events.ofPayload(out.toByteArray())).isEqualTo("HASH; f v 2199023255552; g w 0");
  }

  @Test
  void writesAStreamOfSeveralNodes() throws RdbException {
    RdbWriter writer = RdbWriter.ofPayload(out, RdbFormat.REDIS);
    StreamWriter stream = writer.beginStream(201);
    StringBuilder expected = new StringBuilder("STREAM; ");
    for (int i = 1; i <= 201; i++) {
      EntryId id = new EntryId((long) i * i * i * i * i, -i);
      String field = i % 3 == 0 ? "other" : "f";
      String value = "v".repeat(i == 7 ? 16_379 : 25 * i);
      stream.entry(id, List.of(buffer(field), buffer(value)));
      expected.append(id).append(' ').append(field).append(' ').append(value).append("; ");
    }
    EntryId one = new EntryId(1, 1);
    stream.state(new EntryId(1L << 50, 0), 300, one, 1);
    stream.group(bytes("g"), one, ValueVisitor.UNKNOWN, 1);
    stream.pending(one, 5, 6);
    stream.consumers(1);
    stream.consumer(bytes("c"), 7, 8, 1);
    stream.owned(one);
    writer.finish();

    assertThat(Events.ofPayload(out.toByteArray()))
        .isEqualTo(
            expected
                + "state 1125899906842624-0 300 1-1; group g 1-1 -1; pending 1-1 5 6;"
                + " consumer c 7 8; owned 1-1");
  }

  @Test
  void aValueMustHaveTheAnnouncedNumberOfElements() {
    RdbWriter writer = RdbWriter.ofPayload(out, RdbFormat.PORTABLE);
    writer.beginSet(1);

    assertThatThrownBy(writer::finish).hasMessageContaining("lacks 1");
    writer.element(buffer("a"));
    assertThatThrownBy(() -> writer.element(buffer("b"))).hasMessageContaining("more elements");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  private static ByteBuffer buffer(String text) {
    return ByteBuffer.wrap(bytes(text));
  }
}
