package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What counts against the memory budget of a command, and what happens when it is used up. */
class CommandBudgetTest extends SteppedServer {
  private static final String OVER_BUDGET =
      "-ERR the command needs more than 1 MB of memory (command-budget), nothing was written";
  private static final String TEN_KB = "x".repeat(10_000);

  @BeforeEach
  void setBudget() {
    server.setBudget(1 << 20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZADD k 0 %s|ZRANGE k 0 -1",
        "RPUSH k %s|LRANGE k 0 -1",
        "SADD k %s|SMEMBERS k",
        "HSET k %s v|HGETALL k",
        "XADD k * f %s|XRANGE k - +",
        "APPEND k %s|GET k"
      })
  void aValueThatCannotBeDeliveredIsNotDeleted(String addAndTake) {
    String[] commands = addAndTake.split("\\|", -1);
    for (int i = 0; i < 140; i++) {
      run(commands[0].formatted(i + TEN_KB));
    }

    assertThat(exec(List.of(commands[1], "DEL k"))).isEqualTo(OVER_BUDGET);
    assertThat(call("EXISTS k")).isEqualTo("1");
  }

  @Test
  void denseResultOfBitopChangesNothing() {
    run("SETBIT k 4294967295 1");

    assertThat(call("BITOP NOT k k")).isEqualTo(OVER_BUDGET);
    assertThat(call("BITPOS k 1")).isEqualTo("4294967295");
  }

  @Test
  void theRepliesOfATransactionShareTheBudget() {
    run("SET k " + TEN_KB);
    List<String> commands = new ArrayList<>(Collections.nCopies(110, "GET k"));
    commands.add("DEL k");

    assertThat(exec(commands)).isEqualTo(OVER_BUDGET);
    assertThat(call("EXISTS k")).isEqualTo("1");
  }

  @Test
  void aRowThatIsRewrittenCountsOnce() {
    String value = "x".repeat(1_000);

    assertThat(exec(Collections.nCopies(10_000, "SET k " + value))).startsWith("[OK, OK");
  }

  @Test
  void innerCommandMemoryIsReleasedWhenItEnds() {
    run("SET k " + TEN_KB);

    assertThat(exec(Collections.nCopies(500, "LCS k none LEN"))).startsWith("[0, 0");
  }

  @Test
  void aValueThatTheSameTransactionHasReplacedIsFreed() {
    run("ZADD z 0 " + TEN_KB);

    assertThat(exec(Collections.nCopies(500, "SET k " + TEN_KB))).startsWith("[OK, OK");
    assertThat(exec(Collections.nCopies(500, "SORT z BY nosort STORE list"))).startsWith("[1, 1");
    assertThat(call("GET k")).contains(TEN_KB);
    assertThat(call("LRANGE list 0 -1")).contains(TEN_KB);
  }

  @Test
  void aSparseStringIsNotExpandedBeyondTheBudget() {
    run("SETBIT k 4294967295 1");
    server.keyspace.meter().afford(64 << 20);

    assertThat(call("GETDEL k")).isEqualTo(OVER_BUDGET);
    assertThat(call("GET k")).isEqualTo("-ERR the reply is too large for this node's memory");
    assertThat(call("BITCOUNT k -1 -1")).isEqualTo("1");
  }

  @Test
  void theTableOfLcsCountsAgainstTheBudget() {
    run("SET k " + "x".repeat(1_000));

    assertThat(exec(List.of("LCS k k LEN", "DEL k"))).isEqualTo(OVER_BUDGET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SUNIONSTORE d%s", "ZUNIONSTORE d 5000%s", "SINTERSTORE d%s"})
  void theKeysThatACommandKeepsOpenCountAgainstTheBudget(String command) {
    run("SADD a m");

    assertThat(call(command.formatted(" a".repeat(5_000)))).isEqualTo(OVER_BUDGET);
  }

  @Test
  void theConsumersOfAStreamCountAgainstTheBudget() {
    run("XGROUP CREATE s g 0 MKSTREAM");
    for (int i = 0; i < 110; i++) {
      run("XGROUP CREATECONSUMER s g " + i + TEN_KB);
    }

    assertThat(exec(List.of("XPENDING s g", "DEL s"))).isEqualTo(OVER_BUDGET);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZADD k 0 m%d|ZADD k 1 %s|ZREMRANGEBYSCORE k 0 0",
        "RPUSH k m|RPUSH k %s|LREM k 0 m",
        "RPUSH k m|RPUSH k %s|LTRIM k 1100 -1",
        "XADD k * f v|XADD k * f %s|XTRIM k MAXLEN 120",
        "XADD k * f v|XADD k * f %s|XADD k MAXLEN ~ 120 * f v"
      })
  void manySmallElementsAreRemovedWithoutCopyingLargeOnes(String smallLargeAndRemoval) {
    String[] commands = smallLargeAndRemoval.split("\\|", -1);
    for (int i = 0; i < 1_100; i++) {
      run(commands[0].formatted(i));
    }
    for (int i = 0; i < 120; i++) {
      run(commands[1].formatted(i + TEN_KB));
    }

    assertThat(call(commands[2])).doesNotStartWith("-");
  }

  @Test
  void exceedingTheLcsLimitDiscardsTheTransaction() {
    run("SET k " + TEN_KB);

    assertThat(exec(List.of("LCS k k LEN", "DEL k"))).startsWith("-ERR Insufficient memory");
    assertThat(call("EXISTS k")).isEqualTo("1");
  }

  @Test
  void largeWritesOfOneEntryShareABudgetAndSmallWritesStillSucceed() {
    run("SET big " + "x".repeat(900_000));
    server.endEntry();
    List<String> replies = new ArrayList<>();

    for (int i = 0; i < 20; i++) {
      replies.add(call("COPY big copy" + i));
    }

    assertThat(replies.subList(0, 9)).containsOnly("1");
    assertThat(replies.get(19)).startsWith("-OOM").contains("not executed");
    assertThat(call("SET small 1")).isEqualTo("OK");
    server.endEntry();
    assertThat(call("COPY big copy19")).isEqualTo("1");
  }

  @Test
  void aNodeWithASmallerHeapStopsOnlyBeforeACommandThatItCannotAfford() {
    run("SET big " + "x".repeat(900_000));
    server.setBudget(64 << 20);
    server.keyspace.meter().afford(1 << 20);

    assertThat(call("COPY big a")).isEqualTo("1");
    assertThatThrownBy(() -> exec(List.of("COPY big b", "COPY big c")))
        .isInstanceOf(HeapTooSmallException.class)
        .hasMessageContaining("-Xmx256m");
  }

  @Test
  void theBudgetIsPartOfTheState() {
    assertThat(DataServer.resumed(store).keyspace.meter().budgetBytes()).isEqualTo(1 << 20);
  }

  private String exec(List<String> commands) {
    return server.exec(commands.stream().map(CommandLine::parse).toList()).toString();
  }
}
