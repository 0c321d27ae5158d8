package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls a long script, or rewinds a large hash by one version, as redis-py and go-redis do. After a
 * timeout it closes its connection, pauses, and sends the same bytes on a new connection. It does
 * not resend after a reply. Each call must take effect at most once. Confined to the simulation.
 *
 * <p>The leader can promise that only if it learns of each close before it replies, and before the
 * retry arrives. So a round is checked only then.
 */
final class LongCaller extends SimClient {
  /** Increments a key, and then loops for long enough to exceed every small cap on its work. */
  private static final String SCRIPT = "redis.call('INCR',KEYS[1]) for i=1,2e4 do end return 0";

  /** That of redis-py. go-redis has three. */
  private static final int MAX_RETRIES = 10;

  private static final long MAX_ROUND_MICROS = 2_000_000;

  private final KeyspaceWorkload workload;
  private int roundCount;

  LongCaller(Simulation simulation, KeyspaceWorkload workload) {
    super(simulation);
    this.workload = workload;
  }

  @Override
  protected void ask() {
    if (!isActive()) {
      return;
    }
    events.schedule(100_000 + random.skewedUpTo(1_000_000), this::ask);
    LeaderTerm leader = LeaderTerm.find(simulation, workload);
    KeyspaceProcess any = workload.server(simulation.someNode()).process();
    if (leader != null && any != null) {
      new Round(leader, any, "resent" + ++roundCount).begin();
    }
  }

  private final class Round {
    private final LeaderTerm leader;
    private final KeyspaceProcess node;
    private final String key;
    private final boolean isScript = KeyspaceProcess.hasSmallBudget(simulation);
    private final long timeoutMicros = 200 + random.skewedUpTo(isScript ? 100_000 : 20_000);
    private final long endMicros = events.nowMicros() + MAX_ROUND_MICROS;

    /** The attempts that have timed out, as the leader sees their clients. */
    private final List<DispatchedClient> departed = new ArrayList<>();

    private boolean isAnswered;

    Round(LeaderTerm leader, KeyspaceProcess node, String key) {
      this.leader = leader;
      this.node = node;
      this.key = key;
    }

    void begin() {
      if (isScript) {
        attempt();
      } else {
        fill("old", () -> fill("new", this::attempt));
      }
    }

    /** Sets all fields of the hash. They are too long for a packed hash, which needs no slices. */
    private void fill(String value, Runnable next) {
      List<String> words = new ArrayList<>(List.of("HSET", key));
      for (int i = 0; i < 8; i++) {
        words.addAll(List.of("f".repeat(65) + i, value));
      }
      askLeader(reply -> events.schedule(1, next), words.toArray(String[]::new));
    }

    private void attempt() {
      if (!isActive()) {
        return;
      }
      CallbackSession session = new CallbackSession(simulation, workload, node);
      if (isScript) {
        session.send(this::onReply, "EVAL", SCRIPT, "1", key);
      } else {
        session.send(this::onReply, "REWIND", key, "TO", "~1");
      }
      events.schedule(timeoutMicros << (departed.size() / 3), () -> timeOut(session.connection));
    }

    private void timeOut(SimConnection connection) {
      DispatchedClient atLeader = atLeader(connection);
      connection.reset();
      if (!isAnswered && atLeader != null && departed.size() < MAX_RETRIES) {
        departed.add(atLeader);
        retryAfterClose(
            atLeader,
            node == leader.process() ? connection.loop() : leader.process().loops().raftLoop());
      }
    }

    private @Nullable DispatchedClient atLeader(SimConnection connection) {
      return node == leader.process()
          ? connection.atNode()
          : leader.process().links().clientOf(connection);
    }

    private void retryAfterClose(DispatchedClient atLeader, SimLoop itsLoop) {
      if (!atLeader.hasLeft()) {
        if (events.nowMicros() < endMicros) {
          events.schedule(1000, () -> retryAfterClose(atLeader, itsLoop));
        }
        return;
      }
      // A reply that the leader has made already is ahead of this task.
      Runnable maybeRetry =
          () -> {
            if (atLeader.unansweredCount() == 1) {
              events.schedule(random.skewedUpTo(50_000), this::attempt);
            }
          };
      itsLoop.execute(maybeRetry);
    }

    private void onReply(String reply) {
      isAnswered = true;
      if (departed.isEmpty()) {
        return;
      }
      boolean hasRun = !reply.startsWith("-");
      if (hasRun || reply.contains("repeats")) {
        simulation.coverage().hit(hasRun ? "retry: has run" : "retry: refused");
      }
      events.schedule(random.skewedUpTo(500_000), () -> check(hasRun));
    }

    private void check(boolean hasRun) {
      if (isScript) {
        askLeader(
            runs -> expect(runs.equals(":1") || (runs.equals(":0") && !hasRun), runs),
            "INCRBY",
            key,
            "0");
      } else if (hasRun) {
        askLeader(value -> expect(!value.endsWith("new"), value), "HGET", key, "f".repeat(65) + 0);
      }
    }

    private void expect(boolean holds, String found) {
      if (leader.isCurrent()
          && events.nowMicros() < endMicros
          && departed.stream().noneMatch(DispatchedClient::isFenced)) {
        require(holds, () -> "double run: one call has left " + found + " in " + key);
      }
    }

    /** Ignores an error. */
    private void askLeader(Consumer<String> onResult, String... words) {
      CallbackSession session = new CallbackSession(simulation, workload, leader.process());
      events.schedule(500_000, session.connection::close);
      session.send(
          reply -> {
            if (!reply.startsWith("-")) {
              onResult.accept(reply);
            }
          },
          words);
    }
  }
}
