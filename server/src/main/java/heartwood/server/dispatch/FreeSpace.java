package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.resp.Request;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.SpaceLimiter;
import heartwood.server.space.StateSpace;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether there is space for more data, and which writes are refused if not. Thread-safe.
 *
 * @param ofDisk the error while this node's disk is nearly full, else null
 * @param ofQuota the error while {@code max-data-bytes} is exceeded, else null
 * @param isTight whether there is so little space that sweeps could fill the disk
 * @param headroomBytes how much more of the disk may be used before writes are refused
 * @param ofState the space for the state; null while that is unknown
 * @param draftBytes the disk space of an unfinished export, which is aborted before writes are
 *     refused
 * @param maxCommandBytes the size of the largest command that fits on the disk
 * @param hasRefused set when a write is refused, until the disk has space
 */
public record FreeSpace(
    Supplier<@Nullable String> ofDisk,
    Supplier<@Nullable String> ofQuota,
    BooleanSupplier isTight,
    LongSupplier headroomBytes,
    Supplier<@Nullable StateSpace> ofState,
    LongSupplier draftBytes,
    LongSupplier maxCommandBytes,
    AtomicBoolean hasRefused) {
  /**
   * Without space, a delete inside ONCE may have this many arguments. ONCE stores the reply, which
   * can have an element for each of them.
   */
  private static final int MAX_ARGUMENTS_WITH_TOKEN = 32;

  public FreeSpace(
      Supplier<@Nullable String> ofDisk,
      Supplier<@Nullable String> ofQuota,
      BooleanSupplier isTight,
      LongSupplier headroomBytes,
      Supplier<@Nullable StateSpace> ofState) {
    this(
        ofDisk,
        ofQuota,
        isTight,
        headroomBytes,
        ofState,
        () -> 0,
        () -> Long.MAX_VALUE,
        new AtomicBoolean());
  }

  /** The error for a command that adds data; null while there is space for it. */
  @Nullable String refusal() {
    String refusal = ofDisk.get();
    return refusal != null ? refusal : ofQuota.get();
  }

  /**
   * The disk's current state, for the {@link SpaceLimiter}. Clears {@link #hasRefused} if the disk
   * has space again.
   */
  SpaceLimiter.Disk disk() {
    boolean isLow = ofDisk.get() != null;
    if (!isLow) {
      hasRefused.set(false);
    }
    return new SpaceLimiter.Disk(ofState, isLow, hasRefused.get(), draftBytes.getAsLong());
  }

  /** Whether max-data-bytes is exceeded on a disk that has space. */
  boolean isOnlyOverQuota() {
    return ofDisk.get() == null && ofQuota.get() != null;
  }

  /**
   * The error that refuses a write; null if it may be logged.
   *
   * @param queuedBytes the size of the earlier commands of its transaction
   */
  @Nullable String refusal(CommandSpec write, Request request, long queuedBytes) {
    String refusal = refusal();
    if (refusal == null) {
      long maxBytes = maxCommandBytes.getAsLong();
      return maxBytes < MemoryBounds.MAX_COMMAND_BYTES
              && write.mayAddData()
              && queuedBytes + CommandBatch.commandBytes(request) > maxBytes
          ? "MISCONF The leader's disk is too full for a command of this size. It was not executed. Send at most %d bytes at once, or free disk space."
              .formatted(maxBytes)
          : null;
    }
    if (write.mayAddData()) {
      hasRefused.set(true);
      return refusal;
    }
    Contents contents = new Contents();
    contents.command(write, Arguments.from(request), 0);
    boolean storesLongReply =
        OnceRequest.tokenOf(request) != null
            && (contents.reads || contents.argumentCount > MAX_ARGUMENTS_WITH_TOKEN);
    if (storesLongReply) {
      return refusal;
    }
    return contents.rewrites ? ofQuota.get() : null;
  }

  /** Sums up a command, or the commands inside it if it is a transaction or another wrapper. */
  private static final class Contents implements CarriedCommands.Visitor {
    boolean reads;
    boolean rewrites;
    long argumentCount;

    @Override
    public void command(CommandSpec spec, Arguments args, int database) {
      CarriedCommands carried = spec.carried();
      if (carried != null) {
        carried.forEach(args, this);
      } else {
        reads |= spec.isRead();
        rewrites |= spec.has(CommandTrait.REWRITES);
        argumentCount += args.count();
      }
    }
  }
}
