package heartwood.server.local;

import heartwood.rdb.RdbFormat;
import heartwood.server.command.Connection;
import heartwood.server.command.Moment;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes RDB files in the background. Thread-safe; no method blocks. */
public interface Exports {
  /**
   * What to write.
   *
   * @param moment the moment; for the current data, one that the file must include
   * @param format null for the oldest one that can express the data, as DUMP chooses it. Otherwise
   *     the export fails unless the format's servers can load the file
   * @param allowsMissing whether keys may be left out because their history is not kept
   */
  record Request(
      Moment.Resolved moment,
      boolean isCurrent,
      @Nullable RdbFormat format,
      boolean hasKeys,
      boolean hasFunctions,
      boolean allowsMissing) {
    static Request ofCurrent(Moment.Resolved now, boolean hasKeys) {
      return new Request(now, true, null, hasKeys, true, false);
    }
  }

  /**
   * Begins to write {@code dump.rdb} in the data directory. The result fails with a {@link
   * CommandException}.
   *
   * @throws CommandException if a save is running already
   */
  CompletableFuture<Void> save(Request request);

  /**
   * Takes over a connection, sends it {@code $length} and a file, and closes it. Until the file is
   * ready, it sends newlines, or an error.
   *
   * @param reportsProgress whether it sends {@code +keys DONE TOTAL REVISION} in place of newlines
   * @throws CommandException if too many are being sent
   */
  void send(Request request, Connection connection, boolean reportsProgress);

  boolean isSaving();

  boolean hasLastSaveFailed();

  /**
   * The time of the last save. Until the first one begins, checkpoints count as saves. From then on
   * only a save changes the time, because clients poll it to learn that their BGSAVE has ended.
   */
  long lastSaveMillis(long lastCheckpointMillis);
}
