package heartwood.server.dispatch.turns;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The calls that have recently run without a cap until they hit a limit. Each has blocked all
 * clients, so a starved trial must not let it do that again. Confined to the raft loop.
 */
final class EndlessCalls {
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int MAX_CALLS = 4096;

  private record Failure(long nanos, TrialHost.Limits limits) {}

  private final TrialHost host;

  /** By {@link WriteScripts#callHash}, the least recently used first. */
  private final Map<Long, Failure> failures = new LinkedHashMap<>(16, 0.75f, true);

  EndlessCalls(TrialHost host) {
    this.host = host;
  }

  void add(long callHash) {
    failures.put(callHash, new Failure(host.monotonicNanos(), host.limits()));
    if (failures.size() > MAX_CALLS) {
      failures.remove(failures.keySet().iterator().next());
    }
  }

  void remove(long callHash) {
    failures.remove(callHash);
  }

  /**
   * Whether a call has recently failed under the current limits. It may succeed once the operator
   * has raised one.
   */
  boolean contains(long callHash) {
    Failure last = failures.get(callHash);
    return last != null
        && host.monotonicNanos() - last.nanos < KEPT_NANOS
        && last.limits.equals(host.limits());
  }
}
