package heartwood.server.dispatch;

import heartwood.engine.command.ClientPause;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.raft.core.SplitMix64;
import heartwood.server.dispatch.consensus.WritePath;
import heartwood.server.dispatch.turns.TrialHost;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.read.Trial;
import heartwood.server.threads.Relay;

/** Runs the trials of a leader's queue on its threads. Confined to the raft loop. */
final class TrialRunner implements TrialHost {
  private final EngineState local;
  private final FreeSpace space;
  private final ClientPause pause;
  private final Relay<WritePath> writes;
  private final SplitMix64 seeds;

  /** The most headroom that the disk has had during the running trial. */
  private long headroomBytes;

  TrialRunner(
      EngineState local, FreeSpace space, ClientPause pause, Relay<WritePath> writes, long seed) {
    this.local = local;
    this.space = space;
    this.pause = pause;
    this.writes = writes;
    this.seeds = new SplitMix64(seed);
  }

  @Override
  public Limits limits() {
    AppliedView applied = local.keyspace().applied();
    return new Limits(applied.sharedLimits().get(SharedLimit.SCRIPT_STEPS), applied.budgetBytes());
  }

  @Override
  public long monotonicNanos() {
    return local.clock.monotonicNanos();
  }

  @Override
  public boolean isOn() {
    return local.settings.triesScripts().getAsBoolean();
  }

  @Override
  public boolean isPaused() {
    return pause.mode() != ClientPause.Mode.NONE;
  }

  @Override
  public Trial begin(CommandBatch batch, int operation, Runnable onEnded) {
    headroomBytes = space.headroomBytes().getAsLong();
    Trial trial = new Trial(batch, operation, seeds.nextLong(), local.kept::usedBytes);
    Runnable onLoop =
        () -> {
          onEnded.run();
          writes.get().maybePropose();
        };
    Runnable report = () -> local.threads.raftLoop().execute(onLoop);
    local.threads.apply().execute(() -> local.keyspace().reads().begin(trial, report));
    return trial;
  }

  @Override
  public void onWaiting(boolean isAny) {
    local.observer.incidents().scripts().expectTrials(isAny);
  }

  /** A trial may use half of the disk's headroom. The rest is for other clients' writes. */
  @Override
  public boolean lacksDisk() {
    long leftBytes = space.headroomBytes().getAsLong();
    headroomBytes = Math.max(headroomBytes, leftBytes);
    return space.ofDisk().get() != null || leftBytes < headroomBytes / 2;
  }

  @Override
  public void fail(CommandBatch write, Trial trial) {
    local.threads.apply().execute(() -> local.keyspace().reads().fail(write, trial));
  }

  @Override
  public void refuse(CommandBatch write, String error, Runnable beforeReply) {
    Runnable reply =
        () -> {
          beforeReply.run();
          local.keyspace().reads().reject(write, error);
        };
    local.threads.apply().execute(reply);
  }
}
