package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.server.command.SlicedDrop;
import heartwood.server.version.Feature;
import heartwood.simulation.EventQueue;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request at a time until it has a result, each attempt on a new connection to any node.
 * Confined to the simulation.
 */
final class RetryingSender implements SimPeer {
  private final Simulation simulation;
  private final KeyspaceWorkload workload;
  private final SimRandom random;
  private final EventQueue events;
  private final Feature needed;
  private final long patienceMicros;
  private final BooleanSupplier isActive;
  private String client = "";
  private List<String> command = List.of();
  private @Nullable Consumer<String> onResult;
  private @Nullable SimConnection connection;

  RetryingSender(
      Simulation simulation,
      KeyspaceWorkload workload,
      SimRandom random,
      Feature needed,
      long patienceMicros,
      BooleanSupplier isActive) {
    this.simulation = simulation;
    this.workload = workload;
    this.random = random;
    this.events = simulation.events();
    this.needed = needed;
    this.patienceMicros = patienceMicros;
    this.isActive = isActive;
  }

  /** The result is no error, except for a compacted moment, or an index command that has run. */
  void ask(String client, List<String> command, Consumer<String> onResult) {
    this.client = client;
    this.command = command;
    this.onResult = onResult;
    events.schedule(random.between(20, 2000), this::send);
  }

  void send() {
    if (!isActive.getAsBoolean() || onResult == null || connection != null) {
      return;
    }
    SimNode node = random.chance(0.8) ? simulation.someLeader() : simulation.someNode();
    KeyspaceServer server = workload.server(node);
    KeyspaceProcess process = server.process();
    if (process == null || !needed.isIn(server.clusterVersion())) {
      retry();
      return;
    }
    SimConnection mine = process.accept(workload.nextConnectionId(), this);
    connection = mine;
    mine.state().name(client);
    mine.send(command.toArray(new String[0]));
    events.schedule(patienceMicros, () -> leave(mine));
  }

  @Override
  public void reply(SimConnection from, String text) {
    events.schedule(random.between(20, 500), () -> onReply(from, text));
  }

  private void onReply(SimConnection from, String text) {
    Consumer<String> next = onResult;
    if (from != connection || next == null) {
      return;
    }
    simulation.trace().add(from.nodeNumber(), "answers", command + ": " + text, text.hashCode());
    if (!text.startsWith("-") || text.matches("-(COMPACTED|Index already|Unknown Index).*")) {
      onResult = null;
      next.accept(text);
    } else if (text.endsWith(SlicedDrop.INTERRUPTED)) {
      simulation.coverage().hit("index: drop ended halfway");
    } else if (command.get(0).equals("REWIND") && RewindRequests.isUnfinished(text)) {
      simulation.coverage().hit("merge: ended halfway");
    } else {
      String word = text.substring(1).split(" ", 2)[0];
      require(
          word.equals("UNCERTAIN") || word.equals("BUSY") || workload.isRefusal(word),
          () -> command + " is answered by what no client can understand: " + text);
    }
    leave(from);
  }

  @Override
  public void disconnected(SimConnection from) {
    events.schedule(random.between(20, 500), () -> leave(from));
  }

  private void leave(SimConnection from) {
    if (from == connection) {
      connection = null;
      from.close();
      retry();
    }
  }

  @Override
  public String oldest() {
    return command.toString();
  }

  private void retry() {
    events.schedule(1 + random.skewedUpTo(40_000), this::send);
  }
}
