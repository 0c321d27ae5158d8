package heartwood.server.disk.backup;

import heartwood.engine.command.CommandException;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.storage.snapshot.StateCopy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copies of the state that connections are reading. They are separate from the snapshot that
 * the node offers to its peers, so neither withdraws the other. Thread-safe; no method blocks.
 */
final class StateCopies {
  private static final Logger logger = LoggerFactory.getLogger(StateCopies.class);

  /** One for an archive's base backup, and one for a backup by hand. */
  private static final int MAX_COPIES = 2;

  private static final class Slot {
    final CompletableFuture<StateCopy> copy = new CompletableFuture<>();

    /** The log keeps the entries after this index. Guarded by the outer object. */
    long keepAfterIndex;

    /** Confined to the reading thread. */
    boolean isRemoved;
  }

  private final Supplier<StateCopy> copyState;
  private final LongSupplier durableIndex;
  private final Executor copier;
  private final Executor reader;
  private final Runnable checkState;

  /** By the id of the connection. Guarded by this. */
  private final Map<Long, Slot> slots = new HashMap<>();

  /**
   * @param copyState copies the last checkpoint; called by {@code copier}
   * @param durableIndex the index of the last checkpoint
   * @param reader a single thread
   * @param checkState begins a check of the live state; does not block
   */
  StateCopies(
      Supplier<StateCopy> copyState,
      LongSupplier durableIndex,
      Executor copier,
      Executor reader,
      Runnable checkState) {
    this.copyState = copyState;
    this.durableIndex = durableIndex;
    this.copier = copier;
    this.reader = reader;
    this.checkState = checkState;
  }

  /** See {@link Backups#copy}. */
  synchronized Backups.@Nullable Copy copy(long connectionId) {
    Slot slot = slots.get(connectionId);
    if (slot == null) {
      begin(connectionId);
      return null;
    }
    try {
      StateCopy copy = slot.copy.getNow(null);
      return copy == null ? null : new Backups.Copy(copy.index(), copy.byteCount());
    } catch (CompletionException e) {
      slots.remove(connectionId);
      throw BackupCommands.refusal(e);
    }
  }

  private void begin(long connectionId) {
    if (slots.size() >= MAX_COPIES) {
      throw new CommandException(
          "BUSY " + MAX_COPIES + " backups are running on this node already");
    }
    Slot slot = new Slot();
    slot.keepAfterIndex = durableIndex.getAsLong();
    slots.put(connectionId, slot);
    slot.copy.completeAsync(() -> make(slot), copier);
  }

  private StateCopy make(Slot slot) {
    synchronized (this) {
      if (!slots.containsValue(slot)) {
        throw new CommandException("ERR the connection was closed");
      }
    }
    try {
      StateCopy copy = copyState.get();
      logger.info("state copied for a backup index={} bytes={}", copy.index(), copy.byteCount());
      return copy;
    } catch (RuntimeException e) {
      logger.warn("state not copied for a backup reason=\"{}\"", FileFault.describe(e));
      maybeCheckState(e);
      throw new CommandException("ERR cannot copy the state: " + FileFault.describe(e));
    }
  }

  /** See {@link Backups#readCopy}. */
  synchronized CompletableFuture<byte[]> read(long connectionId, int maxBytes) {
    Slot slot = slots.get(connectionId);
    if (slot == null || !slot.copy.isDone()) {
      throw noCopy();
    }
    slot.keepAfterIndex = Long.MAX_VALUE;
    return slot.copy.thenApplyAsync(copy -> read(connectionId, slot, copy, maxBytes), reader);
  }

  private byte[] read(long connectionId, Slot slot, StateCopy copy, int maxBytes) {
    if (slot.isRemoved) {
      throw noCopy();
    }
    boolean isOver = true;
    try {
      byte[] chunk = copy.next(maxBytes);
      isOver = copy.isRead();
      return chunk;
    } catch (StorageException.Full e) {
      logger.warn("backup given up reason=\"{}\"", e.getMessage());
      throw new CommandException(
          "ERR " + e.getMessage() + ". Raise --rate, free disk space, or write less");
    } catch (RuntimeException e) {
      logger.error("copy for a backup cannot be read reason=\"{}\"", FileFault.describe(e));
      maybeCheckState(e);
      throw e;
    } finally {
      if (isOver) {
        release(connectionId);
      }
    }
  }

  /**
   * Starts a check of the live state if a copy is damaged. The damage may be in the copy alone, so
   * only that check may stop the node.
   */
  private void maybeCheckState(RuntimeException failure) {
    if (failure instanceof StorageException.Corrupt) {
      checkState.run();
    }
  }

  private static CommandException noCopy() {
    return new CommandException("ERR this connection has no copy of the state: see RAFT COPY");
  }

  /** The lowest index after which a copy needs the log, or {@code Long.MAX_VALUE}. */
  synchronized long keepAfterIndex() {
    return slots.values().stream()
        .mapToLong(slot -> slot.keepAfterIndex)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** The connections that have a copy. */
  synchronized Set<Long> owners() {
    return Set.copyOf(slots.keySet());
  }

  /** Removes a connection's copy, as soon as it is made. */
  synchronized void release(long connectionId) {
    Slot slot = slots.remove(connectionId);
    if (slot != null) {
      slot.copy.thenAcceptAsync(copy -> remove(slot, copy), reader);
    }
  }

  synchronized void releaseAll() {
    List.copyOf(slots.keySet()).forEach(this::release);
  }

  private static void remove(Slot slot, StateCopy copy) {
    slot.isRemoved = true;
    try {
      copy.close();
    } catch (RuntimeException e) {
      logger.warn("copy for a backup not removed reason=\"{}\"", FileFault.describe(e));
    }
  }
}
