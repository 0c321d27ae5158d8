package heartwood.tools.importing;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.console.Failure;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Compares a server with the master at the top of its replication chain. A replica's own report is
 * not enough: it notices a silent link only after a minute, and knows nothing of the links above
 * its master. All servers of a chain share one replication id and count the same offsets. Confined
 * to one thread.
 */
final class Upstream {
  /** A replica that is behind, and applies nothing for this long, is disconnected. */
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final String ADVICE =
      " Import from the master, or repair the link. If the master is lost, run REPLICAOF NO ONE on"
          + " the replica.";

  /** What a server reports in INFO replication. */
  private record Report(ClientOptions server, Map<String, String> fields) {
    static Report of(RetryingClient server) {
      return new Report(server.options(), server.info("replication"));
    }

    boolean isReplica() {
      return "slave".equals(fields.get("role"));
    }

    /** Kvrocks reports none. */
    String replicationId() {
      return fields.getOrDefault("master_replid", "");
    }

    long offset() {
      return Long.parseLong(require("master_repl_offset"));
    }

    ClientOptions master() {
      return server.at(require("master_host"), Integer.parseInt(require("master_port")));
    }

    String require(String name) {
      String value = fields.get(name);
      if (value == null) {
        throw Failure.failed(server.address() + " reports no " + name + " in INFO.");
      }
      return value;
    }
  }

  private Upstream() {}

  /** The offset after the last command that a server has run. */
  static long ownOffset(RetryingClient server) {
    return Report.of(server).offset();
  }

  /** The same for its master, or for itself if it has none. Fails if a link is down. */
  static long masterOffset(RetryingClient server) {
    return top(Report.of(server)).offset();
  }

  /** Waits until a server has every write that its master has now, or fails. */
  static void awaitMaster(RetryingClient server) {
    Report own = Report.of(server);
    if (!own.isReplica()) {
      return;
    }
    Report master = top(own);
    long advancedNanos = System.nanoTime();
    while (own.offset() < master.offset()) {
      if (System.nanoTime() - advancedNanos > STALL_NANOS) {
        throw refusal(own, "lacks writes of its master " + master.server().address());
      }
      LockSupport.parkNanos(POLL_NANOS);
      Report next = Report.of(server);
      requireSameHistory(next, master);
      if (next.offset() > own.offset()) {
        advancedNanos = System.nanoTime();
      }
      own = next;
    }
  }

  private static Report top(Report own) {
    Set<String> seen = new HashSet<>();
    Report report = own;
    while (report.isReplica()) {
      ClientOptions master = report.master();
      if (!report.require("master_link_status").equals("up") || !seen.add(master.address())) {
        throw refusal(report, "has no link to its master " + master.address());
      }
      try {
        report = new Report(master, SourceServer.askInfo(master, "replication"));
      } catch (Failure e) {
        throw refusal(report, "cannot be checked against its master (" + e.getMessage() + ")");
      }
    }
    requireSameHistory(own, report);
    return report;
  }

  private static void requireSameHistory(Report own, Report master) {
    if (!own.replicationId().equals(master.replicationId())) {
      throw refusal(own, "has another replication id than its master " + master.server().address());
    }
  }

  private static Failure refusal(Report replica, String problem) {
    return Failure.failed(
        "the replica " + replica.server().address() + " " + problem + "." + ADVICE);
  }
}
