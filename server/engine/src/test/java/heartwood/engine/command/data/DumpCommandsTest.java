package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.Payloads;
import heartwood.engine.command.TreeSink;
import heartwood.rdb.RdbFormat;
import heartwood.rdb.RdbWriter;
import heartwood.testsupport.Seeds;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** DUMP and RESTORE with history and the budget. {@code dump.script} has their replies. */
class DumpCommandsTest extends SteppedServer {
  private static final List<String> EVERY_TYPE =
      List.of(
          "SET k v",
          "RPUSH k a b",
          "SADD k a b",
          "ZADD k 1 a 2 b",
          "JSON.SET k $ [1,2.5,null,{}]",
          "HSET k f v g w",
          "HSET k f v g w; HPEXPIREAT k 4000000000000 FIELDS 1 f",
          "XADD k 1-0 f v; XADD k 2-0 g w; XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k >");

  @Test
  void aDumpOfThePastRestoresTheOldValue() {
    for (String commands : EVERY_TYPE) {
      run("DEL k");
      run(commands.split("; ", -1));
      String payload = call("DUMP k");
      long then = server.revision;
      run("SET k newer");

      assertThat(at(then, "DUMP k")).isEqualTo(payload);
      long restored = run("RESTORE k 0 " + payload + " REPLACE");

      assertThat(call("DUMP k")).as(commands).isEqualTo(payload);
      assertThat(at(restored - 1, "GET k")).isEqualTo("\"newer\"");
      assertThat(call("HISTORY k")).contains("restore");
    }
  }

  @Test
  void aFieldExpiryAboveTheLimitOfHexpireIsRefused() {
    long limit = (1L << 46) - 1;

    assertThat(restoreFieldThatExpires(limit + 1)).startsWith("-ERR Bad data format");
    assertThat(restoreFieldThatExpires(limit)).isEqualTo("OK");
  }

  private String restoreFieldThatExpires(long expiry) {
    ByteArrayOutputStream payload = new ByteArrayOutputStream();
    RdbWriter writer = RdbWriter.ofPayload(payload, RdbFormat.REDIS);
    writer.beginHash(1, true);
    writer.field(new byte[] {'f'}, ByteBuffer.allocate(1), expiry);
    writer.finish();
    return call("RESTORE k 0 " + TreeSink.quoted(payload.toByteArray()));
  }

  @Test
  void anEntryReleasedByXnackStaysPending() {
    run(
        "XADD k 1-0 f v",
        "XADD k 2-0 g w",
        "XGROUP CREATE k g 0",
        "XREADGROUP GROUP g c STREAMS k >");
    run("XNACK k g FAIL IDS 1 1-0");

    run("RESTORE copy 0 " + call("DUMP k"));

    assertThat(call("XPENDING copy g")).startsWith("[2, \"1-0\", \"2-0\"");
  }

  @Test
  void aValueAboveTheBudgetLeavesTheOldOne() {
    run("SETRANGE large 150000 x");
    run("SET k old");
    String payload = call("DUMP large");
    server.setBudget(256 << 10); // Enough to check the payload, but not to store it.

    assertThat(call("RESTORE k 0 " + payload + " REPLACE")).endsWith("nothing was written");
    assertThat(call("GET k")).isEqualTo("\"old\"");
  }

  @Test
  void aSmallPayloadCannotExpandBeyondTheBudget() {
    // A set with one member: 300 KB of LZF that stand for 26 MB.
    int runs = 100_000;
    String head = "0201 c3 80%08x 80%08x 0061".formatted(2 + 3 * runs, 1 + 264 * runs);
    byte[] payload = Payloads.withChecksum(hex(head + "e0ff00".repeat(runs) + "0a00"));
    server.setBudget(1 << 20);

    assertThat(restore(payload)).endsWith("nothing was written");
  }

  @Test
  @Tag("long")
  void aMutatedPayloadIsRestoredWholeOrChangesNothing() {
    SplittableRandom random = new SplittableRandom(Seeds.of("fuzz.seed"));
    int rounds = Integer.getInteger("fuzz.rounds", 7_000) / EVERY_TYPE.size();
    for (String commands : EVERY_TYPE) {
      run("DEL k");
      run(commands.split("; ", -1));
      byte[] original = CommandLine.parse(call("DUMP k"))[0];
      for (int round = 0; round < rounds; round++) {
        byte[] body = Arrays.copyOf(original, original.length - Long.BYTES);
        int at = random.nextInt(body.length - 2);
        body[at] = (byte) (random.nextBoolean() ? random.nextInt() : body[at] + 1);
        String before = call("DUMP k");

        if (restore(Payloads.withChecksum(body)).equals("OK")) {
          String after = call("DUMP k");
          if (!after.equals("nil")) {
            run("RESTORE copy 0 " + after + " REPLACE");
            assertThat(call("DUMP copy")).isEqualTo(after);
          }
        } else {
          assertThat(call("DUMP k")).isEqualTo(before);
        }
        server.endEntry();
      }
    }
  }

  private String restore(byte[] payload) {
    byte[][] command = CommandLine.parse("RESTORE k 0 payload REPLACE");
    command[3] = payload;
    return server.call(command).toString();
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }
}
