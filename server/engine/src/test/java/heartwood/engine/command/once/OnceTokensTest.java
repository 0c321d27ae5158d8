package heartwood.engine.command.once;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.types.DataTypes;
import heartwood.resp.Bytes;
import heartwood.resp.RespVersion;
import heartwood.storage.Applied;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OnceTokensTest {
  private static final long NOW_MILLIS = 1_700_000_000_000L;
  private static final long LATER_MILLIS = NOW_MILLIS + 3_600_000;
  private static final OnceToken TOKEN =
      new OnceToken(NOW_MILLIS, Bytes.utf8("a"), 7, RespVersion.RESP2);

  /** The state of one node. */
  private static final class Node {
    final VersionedStore store;
    final KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL);
    final Keyspace keyspace = lifecycle.keyspace();
    long revision;

    Node() {
      MemoryTables tables = new MemoryTables();
      VersionedStore.initialize(tables, new Applied(0, 0, 0, 0, 0, new byte[0]));
      store = VersionedStore.openStepped(tables, KeyspaceLifecycle.rowKinds(), 1 << 24, () -> 0);
      store.takeRules(VersionedStore.LAST_RULES);
      WriteTxn txn = store.write(++revision);
      KeyspaceLifecycle.initialize(txn, new byte[16], 16);
      keyspace.meter().writeBudget(txn, 1 << 20);
      txn.commit();
      lifecycle.load(store);
    }

    void begin() {
      lifecycle.begin(store.write(++revision), new CommandContext(NOW_MILLIS, 0, revision));
      lifecycle.beginMetering();
    }

    Node add(int user, byte @Nullable [] reply) {
      begin();
      OnceTokens.add(keyspace, user, TOKEN, reply);
      lifecycle.commit();
      return this;
    }

    Node sweep() {
      WriteTxn txn = store.write(++revision);
      OnceTokens.sweep(txn, LATER_MILLIS, keyspace);
      txn.commit();
      return this;
    }
  }

  @Test
  void floorFallsWithTheClocksButADeletedTokenStaysRefused() {
    Node node = new Node().add(0, null).sweep();

    node.begin();
    ClockOffset.set(node.keyspace, 86_400_000);

    assertThat(OnceTokens.floorMillis(node.keyspace)).isLessThan(NOW_MILLIS - 86_400_000);
    assertThat(OnceTokens.mayBeDeleted(node.keyspace, NOW_MILLIS)).isTrue();
  }

  @Test
  void boundedRangesKeepEveryTokenAndTheGapOfAJump() {
    long hour = 3_600_000;
    long[] times =
        LongStream.concat(LongStream.range(0, 50), LongStream.range(9000, 9050)).toArray();
    TokenRanges deleted = TokenRanges.NONE;
    for (long time : times) {
      deleted = deleted.with(time * hour, time * hour + 1);
    }

    assertThat(deleted.ranges()).hasSize(TokenRanges.MAX_RANGES);
    for (long time : times) {
      assertThat(deleted.contains(time * hour)).isTrue();
    }
    assertThat(deleted.contains(50 * hour)).isFalse();
  }

  @Test
  void nodesWithDifferentRepliesHaveTheSameDigest() {
    Node one = new Node().add(0, new byte[] {1});
    Node reworded = new Node().add(0, new byte[] {2, 3});
    Node without = new Node().add(0, null);

    assertThat(one.store.digest())
        .isEqualTo(reworded.store.digest())
        .isEqualTo(without.store.digest())
        .isNotEqualTo(new Node().add(1, null).store.digest());
    assertThat(one.sweep().store.digest()).isEqualTo(without.sweep().store.digest());
  }

  @Test
  void repliesTakeNothingFromTheBudgetOfLaterCommands() {
    Node node = new Node();
    for (int user = 0; user < 200; user++) {
      node.add(user, new byte[60_000]);
    }

    node.begin();

    assertThat(node.keyspace.meter().limitBytes()).isEqualTo(1 << 20);
  }

  @Test
  void eachUserHasItsOwnTokens() {
    Node node = new Node().add(1, new byte[] {9});

    node.begin();

    assertThat(requireNonNull(OnceTokens.find(node.keyspace, 1, TOKEN)).reply()).containsExactly(9);
    assertThat(OnceTokens.find(node.keyspace, 2, TOKEN)).isNull();
  }
}
