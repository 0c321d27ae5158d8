package heartwood.server.disk.export;

import heartwood.server.config.DumpSettings;
import org.jspecify.annotations.Nullable;

/**
 * The exports to one kind of file, and when the next is due. Its times are monotonic. Not
 * thread-safe.
 */
final class SaveSchedule {
  /** The changes and the FLUSHALLs since the node's start. */
  record Counts(long changes, long flushes) {}

  /**
   * After a save, the next waits 19 times as long, so saves take at most a twentieth of the time.
   */
  private static final int PAUSE_FACTOR = 19;

  private static final long RETRY_MILLIS = 5000;

  long count;
  long lastSeconds = -1;
  @Nullable String error;

  private Counts saved = new Counts(0, 0);
  private long savedMillis;
  private long pauseEndMillis;

  /**
   * Whether a save after FLUSHALL may skip the pause, which the size of the flushed data has
   * caused.
   */
  private boolean mayFlushEndPause;

  SaveSchedule(long nowMillis) {
    savedMillis = nowMillis;
    pauseEndMillis = nowMillis;
  }

  /**
   * Notes that the file lacks changes from before the start.
   *
   * @param isUrgent whether to save at once, as after FLUSHALL
   */
  void assumeChanges(long count, boolean isUrgent) {
    saved = new Counts(-count, isUrgent ? -1 : 0);
  }

  long changes(Counts now) {
    return now.changes - saved.changes;
  }

  boolean isDue(DumpSettings settings, Counts now, long nowMillis) {
    boolean isPaused = nowMillis < pauseEndMillis;
    if (now.flushes != saved.flushes && settings.hasSavePoints()) {
      return !isPaused || mayFlushEndPause;
    }
    return changes(now) > 0
        && !isPaused
        && settings.isSaveDue((nowMillis - savedMillis) / 1000, changes(now));
  }

  /**
   * @param included the counts before the save
   */
  void onEnded(Counts included, @Nullable String failure, long beganMillis, long nowMillis) {
    error = failure;
    lastSeconds = (nowMillis - beganMillis) / 1000;
    long pauseMillis = PAUSE_FACTOR * (nowMillis - beganMillis);
    pauseEndMillis = nowMillis + Math.max(pauseMillis, failure != null ? RETRY_MILLIS : 0);
    mayFlushEndPause = failure == null && included.flushes == saved.flushes;
    if (failure == null) {
      count++;
      saved = included;
      savedMillis = nowMillis;
    }
  }
}
