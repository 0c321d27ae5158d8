package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.version.VersionedStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Removing or copying more than the command budget can hold. */
class CleanupTest extends SteppedServer {
  private static final int MANY = 8000;
  private static final String OVER_BUDGET =
      "-ERR the command needs more than 1 MB of memory (command-budget), nothing was written";

  private void fill(int count, String arguments) {
    run("EVAL \"for i=1," + count + " do redis.call(" + arguments + ") end\" 0");
    server.endEntry();
  }

  private void neglectGroup(int count) {
    fill(count, "'XADD', 's', i, 'f', 'secret' .. i .. '.'");
    run("XGROUP CREATE s g 0", "XREADGROUP GROUP g ann STREAMS s >");
    server.setBudget(1 << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "XGROUP DESTROY s g, 1, 8000",
    "XTRIM s MAXLEN 4500, 3500, 4500",
    "XTRIM s MINID 7001, 7000, 1000",
    "XTRIM s MAXLEN ~ 950, 7000, 1000",
    "XTRIM s MINID ~ 7777 LIMIT 2550, 2500, 5500",
    "XADD s MAXLEN 0 9000 f v, '\"9000-0\"', 0"
  })
  @Tag("long")
  void aRangeGoesWithLittleWork(String command, String reply, String length) {
    neglectGroup(MANY);
    long before = server.revision;

    assertThat(call(command)).isEqualTo(reply);

    assertThat(server.keyspace.writer().rows().writeCount()).isLessThan(10);
    assertThat(server.keyspace.budget().visitedRows()).isLessThan(400);
    assertThat(call("XLEN s")).isEqualTo(length);
    assertThat(at(before, "XPENDING s g")).startsWith("[8000, ");
    assertThat(at(before, "XRANGE s 1 1")).contains("secret1.");
  }

  @ParameterizedTest
  @CsvSource({"MAXLEN 4500, 3497", "MINID 4051, 4048", "MAXLEN 3950, 4047", "MINID ~ 5555, 5498"})
  @Tag("long")
  void aTrimCountsOnlyNearItsEndAfterEntriesWereDeleted(String threshold, String reply) {
    neglectGroup(MANY);
    run("XDEL s 7999 1500 4020");

    assertThat(call("XTRIM s " + threshold)).isEqualTo(reply);

    assertThat(server.keyspace.budget().visitedRows()).isLessThan(400);
  }

  @Test
  void aPurgeRemovesUnlinkedRowsFromTheDisk() {
    neglectGroup(1200);
    server.sweepRows = 100;
    run("XTRIM s MAXLEN 1", "XGROUP DESTROY s g", "RENAME s t");
    quiet();
    assertThat(isOnDisk("secret1.")).isTrue();

    run("TIMELINE PURGE t");
    quiet();

    assertThat(isOnDisk("secret1.")).isFalse();
    assertThat(isOnDisk("ann")).isFalse();
    assertThat(call("XRANGE t - +")).contains("secret1200.");
  }

  @Test
  void aStreamThatWasExcludedLaterKeepsNoTrimmedEntries() {
    run("XADD s 0-1 f old", "TIMELINE SET history-exclude-pattern s", "XTRIM s MAXLEN 0");
    neglectGroup(1200);
    quiet();
    assertThat(isOnDisk("secret1.")).isTrue();

    run("XTRIM s MAXLEN 1");
    quiet();

    assertThat(isOnDisk("secret1.")).isFalse();
  }

  @Test
  void aSweepSparesEntriesThatReuseTrimmedIds() {
    neglectGroup(1200);
    server.sweepRows = 100;
    run("XTRIM s MAXLEN 0", "XSETID s 5", "XADD s 6 f new", "XADD s 8 f new");
    assertThat(call("XDEL s 7")).isEqualTo("0");

    server.endEntry();
    store.raiseHorizon(server.revision);
    quiet();

    assertThat(call("XRANGE s - +"))
        .isEqualTo("[[\"6-0\", [\"f\", \"new\"]], [\"8-0\", [\"f\", \"new\"]]]");
    assertThat(call("XPENDING s g")).startsWith("[1200, ");
  }

  @Test
  void aConsumerWithTooManyPendingEntriesIsRefusedBeforeTheWork() {
    neglectGroup(3200);

    assertThat(call("XGROUP DELCONSUMER s g ann"))
        .startsWith(OVER_BUDGET)
        .contains("XAUTOCLAIM", "XGROUP DESTROY");
    assertThat(server.keyspace.writer().rows().writeCount()).isZero();

    run("XAUTOCLAIM s g bob 0 0 COUNT 50");
    assertThat(call("XGROUP DELCONSUMER s g ann")).isEqualTo("3150");
  }

  @Test
  void xinfoGroupsReadsNoConsumerOnceAnOldGroupGetsANewOne() {
    startAtVersion(6);
    run("XGROUP CREATE s g 0 MKSTREAM", "XADD s 1 f v", "XREADGROUP GROUP g ann STREAMS s >");
    fill(100, "'XGROUP', 'CREATECONSUMER', 's', 'g', i");
    store.takeRules(VersionedStore.LAST_RULES);
    fill(1, "'XGROUP', 'CREATECONSUMER', 's', 'g', 'new'");

    assertThat(call("XINFO GROUPS s")).contains("\"consumers\", 102, \"pending\", 1,");
    assertThat(server.keyspace.budget().visitedRows()).isLessThan(5);
  }

  @Test
  void memoryUsageCountsPendingEntries() {
    neglectGroup(1000);
    long withPending = Long.parseLong(call("MEMORY USAGE s"));

    run("XGROUP DESTROY s g");

    assertThat(withPending - Long.parseLong(call("MEMORY USAGE s"))).isEqualTo(200_000);
  }

  /** Version 6 does the work. So it shows whether a refused command would have fit. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'HSET', 'k', N, ''     | COPY k out",
        "'SADD', 'k', N         | COPY k out",
        "'ZADD', 'k', 0, N      | COPY k out",
        "'XADD', 'k', i, '', '' | COPY k out",
        "'SADD', 'k', N         | SUNIONSTORE out none k",
        "'SADD', 'k', N         | SDIFFSTORE out k none",
        "'SADD', 'k', N         | SINTERSTORE out k",
        "'SADD', 'k', N         | ZUNIONSTORE out 2 k k",
        "'ZADD', 'k', 0, N      | ZINTERSTORE out 2 k k",
        "'ZADD', 'k', 0, N      | ZDIFFSTORE out 1 k",
        "'ZADD', 'k', 0, N      | ZRANGESTORE out k 0 -1",
        "'RPUSH', 'k', ''       | SORT k ALPHA STORE out"
      })
  @Tag("long")
  void onlyWhatCannotFitIsRefusedBeforeTheWork(String add, String command) {
    startAtVersion(6);
    fill(1100, add.replace(" N", " struct.pack('H', i)"));
    long fitting = 1 << 19;
    for (long step = fitting / 2; step >= 256; step /= 2) {
      server.setBudget(fitting - step);
      fitting -= call(command).startsWith("-") ? 0 : step;
      run("DEL out");
    }
    store.takeRules(VersionedStore.LAST_RULES);

    server.setBudget(fitting);
    run(command, "DEL out");

    server.setBudget(fitting * 3 / 4);
    assertThat(call(command)).endsWith("in parts, or raise command-budget");
    assertThat(server.keyspace.writer().rows().writeCount()).isZero();
  }
}
