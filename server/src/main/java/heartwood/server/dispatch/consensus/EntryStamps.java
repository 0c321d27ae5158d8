package heartwood.server.dispatch.consensus;

import heartwood.engine.keyspace.ScriptClock;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.core.SplitMix64;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryHeader;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.EntryProposal.Tries;
import heartwood.server.replication.apply.AppliedView;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Chooses what the leader writes into the header of each new entry, so that all nodes apply it
 * alike: the cluster version, the timestamp and the random seed. Confined to the raft loop.
 */
public final class EntryStamps {
  private final AppliedView applied;
  private final AddressSetting addresses;
  private final LogTimeKeeper time;
  private final ScriptTimes scriptTimes;
  private final SplitMix64 seeds;

  /**
   * @param wallMicros the clock that a plain TIME reads
   */
  public EntryStamps(
      AppliedView applied,
      AddressSetting addresses,
      LogTimeKeeper time,
      LongSupplier wallMicros,
      long seed) {
    this.applied = applied;
    this.addresses = addresses;
    this.time = time;
    this.scriptTimes = new ScriptTimes(time::stampMillis, wallMicros);
    this.seeds = new SplitMix64(seed);
  }

  /** The cluster version. An entry that is made below the floor is held until the upgrade. */
  int version() {
    return Math.max(ClusterVersion.FLOOR, applied.clusterVersion());
  }

  long clockMillis() {
    return time.stampMillis();
  }

  LogTimeKeeper time() {
    return time;
  }

  long nextSeed() {
    return seeds.nextLong();
  }

  /** Makes an entry of clients' commands, whose timestamp leaves a microsecond for each script. */
  EntryProposal entryOf(
      List<CommandBatch> batches, List<Tries> tries, int flags, Consumer<EntryProposal> onOutcome) {
    int scriptCount = 0;
    for (CommandBatch batch : batches) {
      scriptCount += batch.maxScriptCount();
    }
    long micros = scriptTimes.reserve(scriptCount);
    long stampMillis = micros / ScriptTimes.MICROS_A_MILLI;
    long seed = ScriptClock.seedAt(nextSeed(), micros);
    EntryHeader header = new EntryHeader(flags, version(), stampMillis, seed);
    return new EntryProposal(batches, tries, header, addresses.isOn(), onOutcome);
  }
}
