package heartwood.server.replication.apply;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.resp.ReplySink;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.ReplyCapture;
import heartwood.server.replication.SlicedWrite;
import heartwood.server.replication.read.Reads;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the log what became of the writes that this node has forwarded, in case the
 * leader's reply is lost. Confined to the apply thread, except where a method says any thread.
 *
 * <p>Each forwarded write has its {@code Ticket} in the log: in its {@code CommandHeader}, or in
 * each {@link BlockedRetry retry} if it blocks. This node applies the write too, so it makes the
 * same reply as the leader. It always does, because it may apply the write before it notices a
 * broken link. The write cannot follow an entry of a later term than the ticket's, or a {@link
 * BlockedRetry#fence fence}. A write that was not executed by then never will be.
 *
 * <p>Reads are not logged. A read that is sent again would see the later writes of its client. So
 * this node runs an unanswered read just before that client's next write.
 *
 * <p>A write that was not executed is sent again. If this node installs a snapshot instead, or
 * learns nothing within {@code leader-wait-ms}, the client gets UNCERTAIN. The leader's reply has a
 * field that says whether the write ran. A follower never infers that from an error's text, because
 * a script can return any text.
 */
public final class ForwardOutcomes {
  /** What the applied entries say about a write. */
  public enum Outcome {
    /** A later entry may still execute it. */
    OPEN,
    /** This node has made its reply. */
    EXECUTED,
    NOT_EXECUTED,
    /** It is a sliced write whose job has begun and will not end, so it changed nothing. */
    INTERRUPTED,
    /** It may be in an entry that a snapshot has replaced. */
    UNKNOWN
  }

  private final CurrentState state;
  private final Reads reads;
  private final List<Origin> origins = new CopyOnWriteArrayList<>();

  /** The size of all replies that watched commands hold. */
  private final AtomicLong keptBytes = new AtomicLong();

  private volatile long appliedTerm;

  /** The write that is being applied, and its origin; null unless this node watches it. */
  private @Nullable WatchedCommand current;

  private @Nullable Origin currentOrigin;

  ForwardOutcomes(CurrentState state, Reads reads) {
    this.state = state;
    this.reads = reads;
  }

  /**
   * Makes the origin for an event loop. Any thread.
   *
   * @param random must differ for each loop, node and restart
   */
  public Origin newOrigin(long random, ReplyCapture capture) {
    Origin origin = new Origin(this, random, capture);
    origins.add(origin);
    return origin;
  }

  /**
   * Called before a write that another node has proposed. If this node watches the write, runs the
   * reads before it and returns the sink for its reply. Then {@link #endWrite} must follow.
   *
   * @param ticket 0 if the write was not forwarded
   */
  @Nullable ReplySink beginWrite(long ticket) {
    Origin origin = originOf(ticket);
    WatchedCommand write = origin == null ? null : origin.find(ticket);
    if (origin == null || write == null || write.reply() != null) {
      return null;
    }
    for (WatchedCommand read : write.readsBefore) {
      if (read.reply() == null
          && !read.isForgotten()
          && reads.tryReadNow(read.spec, read.bytes, begin(origin, read))) {
        keep(read, origin.capture().end());
      }
    }
    current = write;
    currentOrigin = origin;
    return begin(origin, write);
  }

  private @Nullable Origin originOf(long ticket) {
    for (int i = 0; ticket != 0 && i < origins.size(); i++) {
      if (origins.get(i).owns(ticket)) {
        return origins.get(i);
      }
    }
    return null;
  }

  private ReplySink begin(Origin origin, WatchedCommand command) {
    long freeBytes = Math.max(0, MemoryBounds.MAX_REPLIES_BYTES - keptBytes.get());
    return origin.capture().begin(command.version, freeBytes);
  }

  /**
   * Called after a watched write, or one step or retry of it, was applied.
   *
   * @param hasReply false for a retry that found nothing, and for a write that has passed its cap
   */
  void endWrite(CommandSpec logged, boolean hasReply) {
    WatchedCommand write = requireNonNull(current);
    current = null;
    byte[] reply = requireNonNull(currentOrigin).capture().end();
    if (SlicedWrite.isBegin(logged)) {
      write.job = state.revision();
    }
    write.isPatched |= logged.id() == SlicedRewind.PATCH;
    boolean isStep = SlicedWrite.isBegin(logged) || SlicedWrite.isSlice(logged);
    if (hasReply && (!isStep || isLastStep(write, reply))) {
      keep(write, reply);
    }
  }

  /**
   * Whether a step has ended its sliced write, by an error or by finishing the job. False if a
   * snapshot has replaced the first step, because the job is unknown then.
   */
  private boolean isLastStep(WatchedCommand write, byte[] reply) {
    boolean isError = reply.length > 0 && reply[0] == '-';
    return write.job != 0
        && (isError || !Jobs.isRunning(state.store().read(), write.job, state.stampMillis()));
  }

  private void keep(WatchedCommand command, byte[] reply) {
    if (command.tryKeep(reply)) {
      keptBytes.addAndGet(reply.length);
    }
  }

  /** Any thread. */
  void onReleased(int replyBytes) {
    if (replyBytes > 0) {
      keptBytes.addAndGet(-replyBytes);
    }
  }

  void onFence(long ticket) {
    Origin origin = originOf(ticket);
    if (origin != null) {
      origin.onFence(ticket);
    }
  }

  void onApplied(long term) {
    if (term != appliedTerm) {
      appliedTerm = term;
    }
  }

  /** Any thread. */
  public long appliedTerm() {
    return appliedTerm;
  }

  /** Called when a snapshot has replaced entries that this node never applied. */
  void onSnapshot(long lastIncludedTerm) {
    origins.forEach(Origin::onSnapshot);
    onApplied(lastIncludedTerm);
  }
}
