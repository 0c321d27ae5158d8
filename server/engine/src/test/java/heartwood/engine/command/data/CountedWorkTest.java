package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataRig;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.TreeSink;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.storage.WriteTxn;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that no command announces: expired rows, long numbers and long matches. */
class CountedWorkTest extends DataRig.OfTexts {
  private static final int EXPIRED = 500;

  @ParameterizedTest
  @ValueSource(strings = {"DBSIZE", "HLEN h", "RANDOMKEY", "HRANDFIELD h", "HGETALL h"})
  void aReadOfManyExpiredRowsMovesToAReader(String read) {
    expireMany();
    server.keyspace.budget().limitRows(20);

    assertThatThrownBy(() -> IntStream.range(0, 10).forEach(i -> call(read)))
        .isInstanceOf(LongReadException.class);
  }

  @Test
  void aReadThatAnnouncesAllowedRowsStaysShort() {
    expireMany();
    server.keyspace.budget().limitRows(20);

    assertThat(call("SCAN 0 COUNT 20")).doesNotStartWith("-");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'DBSIZE'", "'HLEN', 'h'"})
  void aScriptPaysForExpiredRowsFromVersionSeven(String words) {
    expireMany();

    assertThat(steps(6, words)).isLessThan(1_000);
    assertThat(steps(7, words)).isGreaterThan(100 * EXPIRED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'INCRBYFLOAT', 'f', '1e-4900'",
        "'INCRBYFLOAT', 'f', string.rep('1', 5000) .. 'x'",
        "'HINCRBYFLOAT', 'h', 'f', '1e-4900'",
        "'INCREX', 'f', 'BYFLOAT', '1', 'LBOUND', '1e-4900'",
        "'ZCOUNT', 'z', '0', string.rep('1', 5000)",
        "'ZADD', 'z', '0.' .. string.rep('1', 5000), 'm'"
      })
  void aScriptPaysForLongNumbersFromVersionSeven(String words) {
    assertThat(steps(6, words)).isLessThan(2_000);
    assertThat(steps(7, words)).isGreaterThan(5_000);
  }

  @ParameterizedTest
  @CsvSource({"6, 17, OK", "7, 2, patterns used up", "8, 16, OK", "8, 17, patterns used up"})
  void theMatchesOfAWriteHaveALimitFromVersionSeven(int version, long billions, String expected) {
    KeyspaceCommand matching =
        (args, keyspace, reply) -> {
          keyspace.budget().onMatchSteps(billions * 1_000_000_000);
          reply.ok();
        };
    TreeSink reply = new TreeSink();

    server.store.rules = version;
    WriteTxn txn = server.store.write(++server.revision);
    server.executor.write(
        matching, Arguments.of(CommandLine.parse("KEYS *")), 0, txn, server.context(), reply);

    assertThat(reply.take().toString()).contains(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'SORT', 'l', 'GET', string.rep('n', 10000) .. '*'",
        "'SORT', 'l', 'BY', 'h*->' .. string.rep('n', 10000)",
        "'XREADGROUP', 'GROUP', 'g', string.rep('n', 10000), 'STREAMS', unpack(s)"
      })
  void aLongNameCountsForEachLookupFromVersionSeven(String words) {
    IntStream.range(0, 100).forEach(i -> call("RPUSH l " + i));
    call("XGROUP CREATE s g $ MKSTREAM");
    String streams = "'s', ".repeat(100) + "'>', ".repeat(99) + "'>'";
    String longName = words.replace("unpack(s)", streams);

    long more = steps(7, longName) - steps(7, longName.replace("10000", "1"));

    assertThat(more).isGreaterThan(100 * 10_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"w'*%sb'", "*%sb*"})
  void aSearchNoticesItsTimeoutInsideOneMatch(String form) {
    call("FT.CREATE idx SCHEMA t TEXT NOSTEM");
    call("HSET d t " + "a".repeat(4_000));
    String query = form.replace("%s", "a".repeat(2_000));
    String search = "FT.SEARCH idx \"" + query + "\" DIALECT 2 TIMEOUT 20";
    assertThat(call(search)).doesNotStartWith("-");
    long[] nanos = {0};
    server.keyspace.budget().setStopwatch(() -> nanos[0] += 1_000_000);

    assertThat(call(search)).contains("Timeout limit was reached");
  }

  private void expireMany() {
    call("HSET h kept 1");
    for (int i = 0; i < EXPIRED; i++) {
      call("SET k" + i + " v PX 10");
      call("HSETEX h PX 10 FIELDS 1 f" + i + " v");
    }
    server.stampMillis += 20;
  }

  private long steps(int version, String words) {
    server.store.rules = version;
    call("EVAL \"return redis.pcall(" + words + ")\" 0");
    return server.lifecycle.chargeSteps();
  }
}
