package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client that increments a counter of its own with ONCE: directly, in a script or in a
 * transaction. It sends each request again, to any node, until it gets a number. That must be the
 * next number, whichever nodes have died in between. Sometimes it repeats an old request, which
 * must get its first reply. Confined to the simulation.
 */
final class OnceClient extends VisitingClient {
  private static final double OLD_REQUEST_CHANCE = 0.2;
  private static final double RETENTION_CHANCE = 0.03;
  private static final double LEAVE_CHANCE = 0.1;
  private static final String SCRIPT = "return redis.call('INCR', KEYS[1])";

  /** Commands that are sent together. Only the last reply counts. */
  private static final class Attempt {
    final List<List<String>> commands;

    /** The number that the counter got; 0 until it is known. */
    long count;

    Attempt(List<List<String>> commands) {
      this.commands = commands;
    }
  }

  private final String key;
  private final long patienceMicros;
  private final List<Attempt> finished = new ArrayList<>();

  /** The increment that has no result yet. */
  private @Nullable Attempt open;

  private @Nullable Attempt sent;
  private int missingReplies;
  private long lastTokenNumber;

  /** The counter, without the open increment. */
  private long count;

  /** Increments since the last result whose tokens have expired, so that they may have run. */
  private long expiredCount;

  private long lastReturnMicros;

  OnceClient(Simulation simulation, KeyspaceWorkload workload, String key) {
    super(simulation, workload, 40_000);
    this.key = key;
    this.patienceMicros = 20_000 + random.skewedUpTo(simulation.plan().maxPatienceMicros());
  }

  @Override
  protected void ask() {
    if (!isActive()) {
      return;
    }
    SimNode node = random.chance(0.7) ? simulation.someLeader() : simulation.someNode();
    KeyspaceProcess process = workload.server(node).process();
    if (process == null) {
      next();
      return;
    }
    Attempt attempt = draw(process.state().stampMillis());
    SimConnection mine = visit(process);
    sent = attempt;
    missingReplies = attempt.commands.size();
    events.schedule(
        random.between(20, 500),
        () -> {
          for (List<String> command : attempt.commands) {
            mine.send(command.toArray(new String[0]));
          }
        });
    // A client that leaves at once often misses the reply to a command that runs.
    events.schedule(
        random.chance(LEAVE_CHANCE) ? random.between(500, 3000) : patienceMicros,
        () -> leave(mine));
  }

  private Attempt draw(long nowMillis) {
    if (random.chance(RETENTION_CHANCE)) {
      String retention = random.chance(0.5) ? "1s" : "10m";
      return new Attempt(List.of(List.of("CONFIG", "SET", "once-retention", retention)));
    }
    if (!finished.isEmpty() && random.chance(OLD_REQUEST_CHANCE)) {
      return finished.get(random.below(finished.size()));
    }
    if (open == null) {
      open = new Attempt(increment(nowMillis + "-" + key + "." + ++lastTokenNumber));
    } else {
      simulation.coverage().hit("once: sent again");
    }
    return open;
  }

  private List<List<String>> increment(String token) {
    return switch (random.below(3)) {
      case 0 -> List.of(List.of("ONCE", token, "INCR", key));
      case 1 -> List.of(List.of("ONCE", token, "EVAL", SCRIPT, "1", key));
      default -> List.of(List.of("MULTI"), List.of("INCR", key), List.of("ONCE", token, "EXEC"));
    };
  }

  @Override
  void later(Runnable arrival) {
    lastReturnMicros = Math.max(lastReturnMicros, events.nowMicros() + random.between(20, 500));
    events.schedule(lastReturnMicros - events.nowMicros(), arrival);
  }

  @Override
  void onReply(SimConnection from, String text) {
    Attempt attempt = sent;
    if (attempt == null || --missingReplies > 0) {
      return;
    }
    simulation.trace().add(from.nodeNumber(), "answers", oldest() + ": " + text, text.hashCode());
    if (text.startsWith("-")) {
      onError(attempt, text);
    } else if (!text.equals("+OK")) {
      onCount(attempt, Long.parseLong(text.substring(text.indexOf(':') + 1)));
    }
    leave(from);
  }

  private void onError(Attempt attempt, String text) {
    if (text.startsWith("-UNCERTAIN The token")) {
      simulation.coverage().hit("once: token expired");
      if (attempt == open) {
        open = null;
        expiredCount++;
      }
      return;
    }
    String word = text.substring(1).split(" ", 2)[0];
    require(
        word.equals("UNCERTAIN") || workload.isRefusal(word),
        () -> oldest() + " is answered by what no client can understand: " + text);
  }

  private void onCount(Attempt attempt, long answered) {
    if (attempt != open) {
      simulation.coverage().hit("once: first reply repeated");
      require(
          answered == attempt.count,
          () -> oldest() + " returned " + attempt.count + ", and its repeat " + answered);
      return;
    }
    require(
        answered > count && answered <= count + 1 + expiredCount,
        () -> oldest() + " returns " + answered + " after " + count + ", expired: " + expiredCount);
    attempt.count = answered;
    finished.add(attempt);
    open = null;
    count = answered;
    expiredCount = 0;
    writes++;
  }

  /** The command whose reply it waits for, as text. */
  private String oldest() {
    Attempt attempt = sent;
    return attempt == null ? "nothing" : attempt.commands.toString();
  }
}
