package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What commands cost over the real store after many elements came and went, counted in steps. */
@Tag("long")
class ChurnCostTest {
  private static final int ITEMS = 1000;
  private static final int FEW_STEPS = 60;

  /** An element that keeps its collection in rows, because it is too long to be packed. */
  private static final String LONG =
      "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef+";

  private static final class Node implements AutoCloseable {
    final VersionedStore store =
        VersionedStore.open(
            new MemoryTables(), KeyspaceLifecycle.rowKinds(), 1L << 30, () -> Long.MAX_VALUE);
    final DataServer server;

    Node() {
      store.takeRules(VersionedStore.LAST_RULES);
      server = new DataServer(store);
      checkpoint();
    }

    /** Runs commands that are separated by semicolons, and returns the last reply. */
    String run(String lines) {
      String reply = "";
      for (String line : lines.split(";", -1)) {
        reply = server.ask(line).toString();
        assertThat(reply).as(line).doesNotStartWith("-");
      }
      return reply;
    }

    /** Runs the commands for each number from 1 on, with the number in place of #. */
    void repeat(int count, String lines) {
      for (int i = 1; i <= count; i++) {
        run(lines.replace("#", "" + i));
      }
    }

    void checkpoint() {
      server.endEntry();
      store.checkpoint();
    }

    long stepsOf(String lines) {
      long before = store.scanSteps();
      run(lines);
      return store.scanSteps() - before;
    }

    @Override
    public void close() {
      store.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "HSET h kept " + LONG + ", HSET h f# v, HDEL h f#, HGETALL h",
    "SET kept v, SET k# v, DEL k#, SCAN 0;RANDOMKEY",
    "SET kept v EX 9999, SET k# v EX 99, DEL k#, DBSIZE",
    "XADD s 0-1 f v, XADD s # f v, XDEL s #, XREVRANGE s + - COUNT 1",
    "ZADD z 0 " + LONG + ", ZADD z # m#, ZREM z m#, ZSCAN z 0",
    "SADD s kept " + LONG + ", SADD s m#, SREM s m#, SRANDMEMBER s;SPOP s;SADD s new",
    "XADD s 0-1 f v;XGROUP CREATE s g 0;XREADGROUP GROUP g stuck STREAMS s >,"
        + " XADD s # f v;XREADGROUP GROUP g c STREAMS s >, XACK s g #, XPENDING s g - + 10"
  })
  void aReadAfterChurnTakesFewSteps(String setUp, String come, String go, String read) {
    try (Node node = new Node()) {
      node.run(setUp);
      node.repeat(ITEMS, come);
      node.repeat(ITEMS, go);

      assertThat(node.stepsOf(read)).isLessThan(FEW_STEPS);
    }
  }

  @Test
  void popsSkipTheRemovedMembersOfACheckpointedSet() {
    try (Node node = new Node()) {
      node.repeat(4 * ITEMS, "SADD s m#");
      node.checkpoint();
      node.repeat(4 * ITEMS - 10, "SREM s m#");
      node.run("SMEMBERS s");

      assertThat(node.stepsOf("SPOP s;".repeat(9) + "SPOP s")).isLessThan(10 * 2 * FEW_STEPS);
    }
  }

  @Test
  void checkpointedKeysWithOneExpiryAreSweptInLinearTime() {
    try (Node node = new Node()) {
      node.repeat(ITEMS, "SET k# v PX 1");
      node.checkpoint();
      node.server.stampMillis += 2;
      long before = node.store.scanSteps();

      for (int swept = 0; swept < ITEMS; swept += 10) {
        node.server.sweepExpired(10);
      }

      assertThat(node.store.scanSteps() - before).isLessThan(5L * ITEMS);
      assertThat(node.stepsOf("DBSIZE")).isLessThan(FEW_STEPS);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SADD s kept " + LONG + ", SADD s m#, SREM s m#, SUNIONSTORE t s s",
    "SADD s kept " + LONG + ", SADD s m#, SREM s m#, SPOP s",
    "XADD s 0-1 f v;XGROUP CREATE s g 0;XREADGROUP GROUP g stuck STREAMS s >,"
        + " XADD s # f v;XREADGROUP GROUP g c STREAMS s >, XACK s g #, XAUTOCLAIM s g c 0 0"
  })
  void aWriteIsChargedTheSameWithAndWithoutTombstones(
      String setUp, String come, String go, String write) {
    try (Node withTombstones = new Node();
        Node without = new Node()) {
      for (Node node : new Node[] {withTombstones, without}) {
        node.run(setUp);
        node.repeat(100, come);
        node.checkpoint();
        node.repeat(100, go);
      }
      withTombstones.server.endEntry();
      without.checkpoint();

      assertThat(withTombstones.stepsOf(write)).isGreaterThan(without.stepsOf(write));

      assertThat(withTombstones.server.keyspace.budget().visitedRows())
          .isPositive()
          .isEqualTo(without.server.keyspace.budget().visitedRows());
      assertThat(withTombstones.store.digest()).isEqualTo(without.store.digest());
    }
  }

  /** The set is three times the budget, so a command that rewrote it would be refused. */
  @Test
  void aSmallMemberCanAlwaysBeRemovedFromASetOfLargeOnes() {
    try (Node node = new Node()) {
      node.repeat(30, "SADD s #" + "x".repeat(100_000));
      try (WriteTxn txn = node.store.write(++node.server.revision)) {
        node.server.keyspace.meter().writeBudget(txn, 1 << 20);
        txn.commit();
      }
      node.checkpoint();

      node.repeat(4 * 30 + 2, "SADD s small;SREM s small");

      assertThat(node.run("SCARD s")).isEqualTo("30");
    }
  }
}
