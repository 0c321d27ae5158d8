package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client with a user that may use one key. On any node it can write that key, and no other. The
 * key of its script is checked only when the entry is applied, so that shows whether a command
 * keeps its user through forwarding and elections. Confined to the simulation.
 */
final class UserClient extends SimClient implements SimPeer {
  private enum Step {
    CREATE("ACL SETUSER tenant on >secret +@all ~tenant:own"),
    LOG_IN("AUTH tenant secret"),
    OWN("INCR tenant:own"),
    FOREIGN("INCR tenant:other"),
    FOREIGN_BY_SCRIPT("EVAL return(redis.call('INCR','tenant:other')) 0");

    final String words;

    Step(String words) {
      this.words = words;
    }
  }

  private static final List<Step> WRITES = List.of(Step.OWN, Step.FOREIGN, Step.FOREIGN_BY_SCRIPT);

  private final KeyspaceWorkload workload;
  private final ArrayDeque<Step> unanswered = new ArrayDeque<>();
  private @Nullable SimConnection connection;
  private boolean isCreated;

  UserClient(Simulation simulation, KeyspaceWorkload workload) {
    super(simulation);
    this.workload = workload;
  }

  @Override
  protected void ask() {
    if (connection != null) {
      connection.close();
    }
    if (!isActive()) {
      return;
    }
    KeyspaceProcess process = workload.server(simulation.someNode()).process();
    if (process != null && process.state().applied().isAtFloor()) {
      SimConnection open = process.acceptProxied(workload::nextConnectionId, this);
      connection = open;
      unanswered.clear();
      send(open, isCreated ? Step.LOG_IN : Step.CREATE);
    }
    events.schedule(20_000 + random.skewedUpTo(1_000_000), this::ask);
  }

  private void send(SimConnection open, Step step) {
    unanswered.addLast(step);
    open.send(step.words.split(" ", -1));
  }

  @Override
  public void reply(SimConnection from, String text) {
    Step step = unanswered.removeFirst();
    simulation.trace().add(from.nodeNumber(), "answers", step + ": " + text, text.hashCode());
    if (step == Step.CREATE) {
      isCreated = text.equals("+OK");
    } else if (step == Step.LOG_IN) {
      // A node that lags does not know the user yet.
      for (int left = text.equals("+OK") ? 1 + random.below(6) : 0; left > 0; left--) {
        send(from, WRITES.get(random.below(WRITES.size())));
      }
    } else if (!hasNoResult(text)) {
      boolean isDenied = text.startsWith("-") && text.contains("permissions");
      require(
          step == Step.OWN ? text.startsWith(":") : isDenied,
          () -> "wrong user: " + from + " gets " + text + " for " + step);
      simulation.coverage().hit(isDenied ? "user: denied" : "user: permitted");
    }
  }

  private boolean hasNoResult(String reply) {
    String word = reply.substring(1).split(" ", 2)[0];
    return word.equals("UNCERTAIN") || workload.isRefusal(word);
  }

  @Override
  public void disconnected(SimConnection from) {}
}
