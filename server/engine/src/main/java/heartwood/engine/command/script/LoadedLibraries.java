package heartwood.engine.command.script;

import heartwood.lua.Sandbox;
import heartwood.lua.runtime.Meter;
import heartwood.lua.runtime.SavedRun;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * A cache of libraries whose code has run, so that a call costs only its own function. It changes
 * no result and no charge: see {@link SavedRun}. A call has an entry to itself until it gives it
 * back. Thread-safe.
 */
final class LoadedLibraries {
  /** The limit for the estimates of all entries. */
  static final long MAX_BYTES = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);

  /** A search is linear. */
  private static final int MAX_COUNT = 64;

  /**
   * A save costs about as much as a run of the library, so a cache that keeps missing saves seldom.
   */
  private static final int CALLS_A_SAVE = 16;

  private static final int MAX_CREDIT = 4 * MAX_COUNT * CALLS_A_SAVE;

  record Loaded(Script library, Sandbox sandbox, SavedRun run, Registrations functions) {}

  /** The most recently used first. Concurrent calls leave several entries for one library. */
  private final ArrayDeque<Loaded> idle = new ArrayDeque<>();

  private long bytes;
  private int credit = MAX_CREDIT;

  @SuppressWarnings("ReferenceEquality") // A library that is compiled again has other code objects.
  synchronized @Nullable Loaded take(Script library, Sandbox sandbox, Meter meter) {
    credit = Math.min(MAX_CREDIT, credit + 1);
    for (Iterator<Loaded> each = idle.iterator(); each.hasNext(); ) {
      Loaded loaded = each.next();
      if (loaded.library == library && loaded.sandbox == sandbox && loaded.run.canResume(meter)) {
        each.remove();
        bytes -= loaded.run.bytes();
        return loaded;
      }
    }
    return null;
  }

  /** Whether a call that has found no entry should make one. */
  synchronized boolean trySpendOnSave() {
    boolean isAffordable = credit >= CALLS_A_SAVE;
    credit -= isAffordable ? CALLS_A_SAVE : 0;
    return isAffordable;
  }

  synchronized void giveBack(Loaded loaded) {
    idle.addFirst(loaded);
    bytes += loaded.run.bytes();
    while (bytes > MAX_BYTES || idle.size() > MAX_COUNT) {
      bytes -= idle.removeLast().run.bytes();
    }
  }
}
