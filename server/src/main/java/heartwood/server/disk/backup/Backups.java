package heartwood.server.disk.backup;

import heartwood.engine.command.CommandException;
import heartwood.engine.users.PasswordChange;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a node offers to the backup tools. No method blocks. A future may fail with a {@link
 * CommandException}. Thread-safe.
 */
public interface Backups {
  /**
   * The state after an entry.
   *
   * @param origin names the cluster and its incarnation. Two logs of one origin agree, unless the
   *     nodes were started from old copies of their directories
   * @param completeMillis the state has every write that was acknowledged before this time
   * @param password the last change of {@code requirepass}, which is not in the state; its number
   *     is 0 if it was never changed
   */
  record Point(
      String origin,
      long index,
      long revision,
      long digest,
      long completeMillis,
      PasswordChange password) {}

  /**
   * A copy of the state.
   *
   * @param index the last entry that it includes
   */
  record Copy(long index, long byteCount) {}

  /**
   * @param mayBeStale whether to answer without confirming that this node is up to date
   */
  CompletableFuture<Point> point(boolean mayBeStale);

  /**
   * Begins a copy for a connection, unless it has one. The log keeps the later entries until the
   * copy is first read. The copy is removed when it has been read or the connection closes.
   *
   * @return null while the copy is being made
   */
  @Nullable Copy copy(long connectionId);

  /** Reads the next bytes of a connection's copy. */
  CompletableFuture<byte[]> readCopy(long connectionId, int maxBytes);

  /**
   * Reads and encodes committed entries: at least one, however large, or none if this node does not
   * have the first one yet.
   */
  CompletableFuture<byte[]> readLog(String origin, long fromIndex, long toIndex, int maxBytes);

  void onBackedUp();

  /**
   * Records that the archive has all entries up to an index.
   *
   * @param index 0 if no archive is kept any longer
   */
  void onArchived(long index);
}
