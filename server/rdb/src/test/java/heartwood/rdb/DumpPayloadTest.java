package heartwood.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

class DumpPayloadTest {
  @Test
  void theChecksumIsThatOfRedis() {
    assertThat(Crc64.update(0, "123456789".getBytes(US_ASCII), 0, 9))
        .isEqualTo(0xe9c6d914c4b8d9caL);
  }

  @ParameterizedTest
  @FieldSource("heartwood.rdb.Sample#ALL")
  void readsEveryEncoding(Sample sample) throws RdbException {
    assertThat(Events.ofPayload(sample.payload())).isEqualTo(sample.events());
  }

  @ParameterizedTest
  @FieldSource("heartwood.rdb.Sample#ALL")
  void refusesEveryTruncatedValueDespiteARightChecksum(Sample sample) {
    byte[] body = Sample.bytes(sample.hex());
    for (int length = 0; length < body.length; length++) {
      byte[] payload = Sample.payload(Arrays.copyOf(body, length), sample.version());

      assertThatThrownBy(() -> Events.ofPayload(payload)).hasMessageStartingWith("truncated");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          16 | 00 00                        | unknown RDB version 16
          14 | 1f 01 01 0166 0176           | unknown type or opcode 31
          15 | 1f 02 01 0166 0176           | unknown format 2 of a template
          15 | 1f 01 00                     | a template has no fields
          15 | 20 00 0176                   | unknown template 0
          15 | 1d 01 01 0166 09 09000000 0100 0701 ff           | has too few elements
          15 | 1d 01 01 0166 0d 0d000000 0300 0701 0801 0901 ff | more values than its template
          15 | 21 00                        | unsupported data: a GCRA rate limiter
          81 | 00 00                        | unknown RDB version 81
          10 | 08 00                        | unknown type or opcode 8 at offset 0
          80 | 18 00                        | unknown type or opcode 24 at offset 0
          10 | 00 00 00                     | bytes after the end of the value at offset 2
          10 | 00 82                        | unknown length encoding 130
          10 | 00 807fffff00                | too few for the length 2147483392 at offset 6
          10 | 01 81ffffffffffffffff        | too few for the length 18446744073709551615
          10 | 00 c3 02 807fffff00 0061     | 2 compressed bytes cannot hold 2147483392
          10 | 00 c3 04 04 0061 2001        | refers to bytes before its start
          10 | 00 c3 04 03 0061 2000        | does not have its length of 3 bytes
          10 | 05 01 0161 000000000000f87f  | a score is not a number
          10 | 03 01 0161 023164            | a score is not a number
          10 | 12 01 03                     | unknown quicklist container 3
          11 | 14 07 08000000 0000 ff       | the listpack states 8 bytes, but has 7 at offset 1
          11 | 14 07 07000000 0100 ff       | states 1 elements, but has 0
          11 | 14 09 09000000 0100 0102 ff  | two different lengths
          10 | 10 09 09000000 0100 0101 ff  | has too few elements
          10 | 0b 08 03000000 00000000      | has integers of 3 bytes
          80 | 16 01 0166 0176 feffffffffffffff | the negative expiry -2
          10 | 07 8145e25238df912c03 00     | module opcode 0 in a JSON document (expected: 5)
          10 | 07 8145e25238df912c05 00     | a value of the module type ReJSON-RL in encoding 5
          10 | 07 813016e5a289bef804 00     | a value of the module type MBbloom--
          14 | 1c 01 00 00 00 0161          | unsupported data: an array
          13 | f3 01 00000000 00 00 00      | key metadata of a module
          """)
  void namesWhatIsWrong(int version, String hex, String problem) {
    byte[] payload = Sample.payload(Sample.bytes(hex), version);

    assertThatThrownBy(() -> Events.ofPayload(payload))
        .isInstanceOf(RdbException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void refusesAWrongChecksum() {
    byte[] payload = Sample.payload(Sample.bytes("00 01 61"), 10);
    payload[2]++;

    assertThatThrownBy(() -> Events.ofPayload(payload))
        .hasMessage("damaged: wrong checksum at offset 5");
  }

  @Test
  void onlyVersion15MayOmitItsChecksum() throws RdbException {
    assertThat(Events.ofPayload(Sample.bytes("00 0161 0f00 0000000000000000")))
        .isEqualTo("STRING; a");
    assertThatThrownBy(() -> Events.ofPayload(Sample.bytes("00 0161 0e00 0000000000000000")))
        .hasMessageContaining("wrong checksum");
  }

  @Test
  void readsALargeCompressedStringInParts() throws RdbException {
    int runs = 10_000;
    String hex = "00 c3 80%08x 80%08x 016162".formatted(3 + 3 * runs, 2 + 264 * runs);
    byte[] payload = Sample.payload(Sample.bytes(hex + "e0ff01".repeat(runs)), 10);
    List<Long> allocations = new ArrayList<>();

    DumpPayload.of(payload, 0, payload.length).read(allocations::add, new ValueVisitor() {});

    assertThat(allocations).hasSize(3).allMatch(bytes -> bytes < ValueVisitor.PART_BYTES + 100);
    assertThat(Events.ofPayload(payload).replace("; ", ""))
        .isEqualTo("STRING" + "ab".repeat(1 + 132 * runs));
  }

  @Test
  void compressedRunsMayOverlapAndCrossParts() throws RdbException {
    Random random = new Random(1);
    StringBuilder text = new StringBuilder();
    StringBuilder hex = new StringBuilder();
    while (text.length() < 3 * ValueVisitor.PART_BYTES) {
      char literal = (char) ('a' + random.nextInt(26));
      text.append(literal);
      int back = random.nextInt(Math.min(text.length(), 1 << random.nextInt(14)));
      int run = random.nextInt(256);
      hex.append(
          HexFormat.of()
              .toHexDigits(
                  (long) literal << 24 | (0xe0 | back >> 8) << 16 | run << 8 | (back & 0xff), 10));
      for (int i = 0; i < run + 9; i++) {
        text.append(text.charAt(text.length() - 1 - back));
      }
    }
    String head = "00 c3 80%08x 80%08x".formatted(hex.length() / 2, text.length());

    String read = Events.ofPayload(Sample.payload(Sample.bytes(head + hex), 10));

    assertThat(read.replace("; ", "").equals("STRING" + text)).isTrue();
  }

  @Test
  void functionLibrariesSurviveARoundTrip() throws RdbException {
    byte[] payload = FunctionPayload.encode(List.of(new byte[] {'a'}, new byte[] {'b', 'c'}));

    assertThat(payload).isEqualTo(Sample.payload(Sample.bytes("f5 0161 f5 026263"), 10));
    assertThat(libraries(payload)).containsExactly(new byte[] {'a'}, new byte[] {'b', 'c'});
    assertThat(libraries(FunctionPayload.encode(List.of()))).isEmpty();
  }

  @Test
  void aValueIsNoFunctionLibrary() {
    assertThatThrownBy(() -> libraries(Sample.payload(Sample.bytes("00 00"), 10)))
        .hasMessage("the type 0 is not a function at offset 0");
  }

  private static List<byte[]> libraries(byte[] payload) throws RdbException {
    return FunctionPayload.decode(DumpPayload.of(payload, 0, payload.length), MemoryLimit.NONE);
  }
}
