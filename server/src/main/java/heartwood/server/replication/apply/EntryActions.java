package heartwood.server.replication.apply;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.SubscriberReport;
import heartwood.engine.pubsub.SubscriberTable;
import heartwood.engine.version.Feature;
import heartwood.raft.core.SplitMix64;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.EntryAction;
import heartwood.server.replication.EntryAction.CheckClocks;
import heartwood.server.replication.EntryAction.CountSubscribers;
import heartwood.server.replication.EntryAction.Evict;
import heartwood.server.replication.EntryAction.NewIncarnation;
import heartwood.server.replication.EntryAction.None;
import heartwood.server.replication.EntryAction.RecordGap;
import heartwood.server.replication.EntryAction.SetBudget;
import heartwood.server.replication.EntryAction.SetDiskLimit;
import heartwood.server.replication.EntryAction.SetHistoryFactor;
import heartwood.server.replication.EntryAction.SkipRevisions;
import heartwood.server.replication.EntryHeader;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the part of an entry that precedes its commands: its timestamp, its cluster version and
 * its {@link EntryAction}. Confined to the apply thread.
 */
final class EntryActions {
  /** Operators know these log lines under the name of the state machine. */
  private static final Logger logger = LoggerFactory.getLogger(ReplicatedKeyspace.class);

  private static final int SECRET_BYTES = 16;

  private final CurrentState state;
  private final AppliedView applied;
  private final Sweeper sweeper;
  private final ClockChecks clockChecks;
  private final CommitListeners listeners;
  private final KeyspaceCounters counters;

  EntryActions(
      CurrentState state,
      AppliedView applied,
      Sweeper sweeper,
      ClockChecks clockChecks,
      CommitListeners listeners,
      KeyspaceCounters counters) {
    this.state = state;
    this.applied = applied;
    this.sweeper = sweeper;
    this.clockChecks = clockChecks;
    this.listeners = listeners;
    this.counters = counters;
  }

  /**
   * @param lastRevision an eviction is left out if the state has reached this revision
   */
  void apply(EntryHeader header, EntryAction action, long lastRevision) {
    state.moveTo(header.stampMillis());
    raiseVersion(header.version());
    boolean isFirstEntry = !state.isInitialized();
    if (isFirstEntry) {
      initialize(
          header.seed(), action instanceof SetBudget first ? first.traits() : DataTraits.NONE);
    }

    if (action instanceof SetBudget budget) {
      setBudget(budget.bytes());
    } else if (action instanceof NewIncarnation) {
      if (!isFirstEntry) {
        skipRevisions(header, true);
      }
    } else if (action instanceof SkipRevisions) {
      skipRevisions(header, false);
    } else if (action instanceof CountSubscribers count) {
      countSubscribers(count.reports());
    } else if (action instanceof Evict eviction) {
      if (state.revision() < lastRevision) {
        counters.evictedKeys.add(sweeper.evict(eviction.victims(), header.seed()));
      }
    } else if (action instanceof SetDiskLimit disk) {
      sweeper.setDiskLimit(disk.limit());
    } else if (action instanceof SetHistoryFactor factor) {
      sweeper.setFactor(new HistoryFactor(factor.percent()));
    } else if (action instanceof CheckClocks check) {
      clockChecks.check(check.clocksMillis());
    } else if (action instanceof RecordGap late) {
      clockChecks.recordLate(late.gap());
    } else if (!(action instanceof None)) {
      throw new AssertionError(action);
    }
  }

  private void raiseVersion(int version) {
    if (version > state.store().rules()) {
      state.store().takeRules(version);
      applied.setClusterVersion(version);
      listeners.onVersionRaised();
      logger.info("cluster version raised clusterVersion={}", version);
    }
  }

  /**
   * Creates the state. The seed of the cluster's first entry determines the secret with which keys
   * are hashed.
   */
  private void initialize(long seed, DataTraits traits) {
    SplitMix64 random = new SplitMix64(seed);
    byte[] secret =
        ByteBuffer.allocate(SECRET_BYTES)
            .putLong(random.nextLong())
            .putLong(random.nextLong())
            .array();
    WriteTxn txn = state.store().write(state.nextRevision());
    KeyspaceLifecycle.initialize(txn, secret, Keyspace.DEFAULT_DATABASES);
    if (!traits.equals(DataTraits.NONE)) {
      txn.put(SettingRow.TRAITS.rawKey(), traits.encode());
    }
    txn.commit();
    txn.close();
    state.loadKeyspace();

    applied.setTraits(traits);
    applied.setIncarnation(
        state.keyspace().history().incarnation(), state.keyspace().history().gaps());
  }

  private void setBudget(long bytes) {
    WriteTxn txn = state.store().write(state.nextRevision());
    state.keyspace().meter().writeBudget(txn, bytes);
    txn.commit();
    txn.close();
    applied.setBudgetBytes(bytes);
    logger.info("command budget set budgetMb={}", bytes >> 20);
  }

  private void countSubscribers(ByteBuffer reports) {
    WriteTxn txn = state.store().write(state.nextRevision());
    while (reports.hasRemaining()) {
      SubscriberTable.apply(txn, SubscriberReport.decode(reports));
    }
    txn.commit();
    txn.close();
    applied.setSubscriberNodes(SubscriberTable.nodes(state.store().read()));
  }

  /**
   * After a recovery or a copy, the cluster must not reuse the numbers of revisions that were lost.
   */
  private void skipRevisions(EntryHeader header, boolean renewsIncarnation) {
    long seed = header.seed();
    RevisionGaps.Gap gap =
        Feature.ORDERED_RESTORES.isIn(header.version())
            ? RevisionGaps.until(state.revision(), seed)
            : RevisionGaps.draw(state.revision(), seed);
    WriteTxn txn = state.store().write(state.nextRevisionAfter(gap));
    state.lifecycle().writeGap(txn, gap, renewsIncarnation, seed);
    SubscriberTable.nodes(txn)
        .forEach(node -> SubscriberTable.apply(txn, SubscriberReport.none(node)));
    applied.setSubscriberNodes(List.of());
    txn.commit();
    txn.close();
    state.loadKeyspace();
    applied.setIncarnation(
        state.keyspace().history().incarnation(), state.keyspace().history().gaps());
  }
}
