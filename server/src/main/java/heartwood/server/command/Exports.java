package heartwood.server.command;

import heartwood.engine.command.Connection;
import heartwood.engine.command.Moment;
import heartwood.rdb.RdbFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes RDB files in the background. Thread-safe; no method blocks. */
public interface Exports {
  /** A warning at the start of a file of an earlier moment. */
  String NO_CACHE_KEYS = "cache keys are left out, because they have no history";

  /**
   * What to write.
   *
   * @param moment the moment; for the current data, one that the file must include
   * @param format null for the oldest one that can express the data, as DUMP chooses it. Otherwise
   *     the export fails unless the format's servers can load the file
   * @param allowsMissing whether keys may be left out because their history is not kept
   * @param origin for the dump of a drop-in, a format of the server that it has replaced
   * @param hasCache false to leave out the keys that the cluster may evict
   */
  record Request(
      Moment.Resolved moment,
      boolean isCurrent,
      @Nullable RdbFormat format,
      boolean hasKeys,
      boolean hasFunctions,
      boolean allowsMissing,
      @Nullable RdbFormat origin,
      boolean hasCache) {
    public static Request ofCurrent(Moment.Resolved now, boolean hasKeys) {
      return new Request(now, true, null, hasKeys, true, false, null, true);
    }

    public Request comingFrom(RdbFormat server) {
      return new Request(
          moment, isCurrent, format, hasKeys, hasFunctions, allowsMissing, server, hasCache);
    }

    public Request withoutCache() {
      return new Request(
          moment, isCurrent, format, hasKeys, hasFunctions, allowsMissing, origin, false);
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
   * Begins the work of BGREWRITEAOF.
   *
   * @throws CommandException if it is running already
   */
  void rewriteAppendOnly(Request request);

  /** The fields of INFO that describe Redis' files, if this node keeps them current. */
  default Map<String, Object> infoFields() {
    return Map.of();
  }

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
