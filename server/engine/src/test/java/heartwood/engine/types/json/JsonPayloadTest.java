package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.Payloads;
import heartwood.engine.command.data.SteppedServer;
import heartwood.testsupport.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** DUMP and RESTORE of documents. {@code -Dfuzz.seconds=600} makes the fuzzers run longer. */
class JsonPayloadTest extends SteppedServer {
  private static final long SEED = Seeds.of("fuzz.seed");
  private static final Duration DURATION = Duration.ofSeconds(Long.getLong("fuzz.seconds", 0));

  private static final String TEXT =
      "{\"id\":18446744073709551615,\"é\\n\":[-2,1.0,null,true,{}],\"v\":[0.3],\"h\":[0.3,-2.0]}";

  /** The same document. */
  private static final byte[] CBOR =
      hex(
          "a4 626964 1bffffffffffffffff 63c3a90a 85 21 f93c00 f6 f5 a0"
              + "6176 d855 44 9a99993e 6168 d854 44 cd3400c0");

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void bothEncodingsAreRestoredAndDumpedAsText(int encoding) {

    assertThat(restore(server, body(encoding, sample(encoding)))).isEqualTo("OK");

    assertThat(CommandLine.parse(call("DUMP k"))[0])
        .isEqualTo(Payloads.withChecksum(body(3, TEXT.getBytes(UTF_8))));
  }

  @Test
  void olderClusterVersionsRefuseADocumentAsTheValueOfAModule() {
    startAtVersion(3);

    for (int encoding = 3; encoding <= 5; encoding++) {
      assertThat(restore(server, body(encoding, sample(encoding))))
          .isEqualTo(
              "-ERR Bad data format: unsupported data: a value of the module type ReJSON-RL at"
                  + " offset 0");
    }
  }

  @Test
  void anInvalidDocumentLeavesTheOldValue() {
    run("SET k old");

    assertThat(restore(server, body(3, "[1,".getBytes(UTF_8))))
        .startsWith("-ERR Bad data format: EOF");
    assertThat(restore(server, body(4, hex("81".repeat(128) + "80"))))
        .startsWith("-ERR Bad data format: recursion limit");
    assertThat(restore(server, body(4, hex("61ff")))).isEqualTo("-ERR Bad data format");
    assertThat(call("GET k")).isEqualTo("\"old\"");
  }

  @Test
  void theDigitsOfFloatsCountAgainstTheBudget() {
    server.setBudget(1 << 20);

    // The exact value of each of these doubles has 751 digits.
    assertThat(restore(server, body(4, hex("d856 59 1f40" + "0100000000000000".repeat(1000)))))
        .endsWith("nothing was written");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  @Tag("long")
  void aDamagedDocumentIsRestoredWholeOrRefused(int encoding) {
    SplittableRandom random = new SplittableRandom(SEED);
    long start = System.nanoTime();
    long count = 0;
    long restoredCount = 0;
    do {
      DataServer fresh = new DataServer();
      fresh.setBudget(4 << 20);
      byte[] parent = sample(encoding);
      for (int i = 0; i < 1000; i++, count++) {
        byte[] document = damaged(random.nextBoolean() ? parent : damaged(parent, random), random);
        byte[] body = body(encoding, document);
        if (random.nextInt(10) == 0) {
          body[random.nextInt(body.length - 2)] = (byte) random.nextInt();
        }
        if (isRestored(fresh, body)) {
          restoredCount++;
          parent = document.length < 8000 && body[0] == 7 ? document : parent;
        }
      }
      assertThat(fresh.executor.internalErrors()).isZero();
    } while (System.nanoTime() - start < DURATION.toNanos());

    System.out.printf("encoding=%d payloads=%d restored=%d%n", encoding, count, restoredCount);
    assertThat(restoredCount).isBetween(count / 100, count * 9 / 10);
  }

  private static boolean isRestored(DataServer server, byte[] body) {
    String hex = HexFormat.of().formatHex(body);
    Object before = server.ask("DUMP k");
    String reply = restore(server, body);
    Object after = server.ask("DUMP k");
    if (!reply.equals("OK")) {
      assertThat(reply).as(hex).matches("(?s)-ERR Bad data format.*|.*nothing was written");
      assertThat(after).as(hex).isEqualTo(before);
      return false;
    }
    server.ask("RESTORE k 0 " + after + " REPLACE");
    assertThat(server.ask("DUMP k")).as(hex).isEqualTo(after);
    return true;
  }

  /** Changes a byte, or replaces a range by another, which may be repeated. */
  private static byte[] damaged(byte[] bytes, SplittableRandom random) {
    int at = random.nextInt(bytes.length);
    if (random.nextBoolean()) {
      byte[] changed = bytes.clone();
      changed[at] = (byte) (random.nextBoolean() ? random.nextInt() : bytes[at] + 1);
      return changed;
    }
    int from = random.nextInt(bytes.length);
    int length = Math.min(1 + random.nextInt(12), bytes.length - from);
    int repeats = random.nextInt(20) == 0 ? 200 : 1;
    int end = Math.min(bytes.length, at + random.nextInt(length + 1));
    ByteBuffer spliced = ByteBuffer.allocate(bytes.length - (end - at) + repeats * length);
    spliced.put(bytes, 0, at);
    for (int i = 0; i < repeats; i++) {
      spliced.put(bytes, from, length);
    }
    return spliced.put(Arrays.copyOfRange(bytes, end, bytes.length)).array();
  }

  private static byte[] sample(int encoding) {
    return encoding == 3 ? TEXT.getBytes(UTF_8) : CBOR;
  }

  /** A payload without its checksum, for a document of up to 16 KB. */
  private static byte[] body(int encoding, byte[] document) {
    return hex(
        "07 8145e25238df912c%02x 05 %04x %s 00 0a00"
            .formatted(encoding, 0x4000 | document.length, HexFormat.of().formatHex(document)));
  }

  private static String restore(DataServer server, byte[] body) {
    byte[][] command = CommandLine.parse("RESTORE k 0 payload REPLACE");
    command[3] = Payloads.withChecksum(body);
    return server.call(command).toString();
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }
}
