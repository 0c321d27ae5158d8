package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.SlicedDrop;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request at a time until it has a result, each attempt on a new connection to any node.
 * Confined to the simulation.
 */
final class RetryingSender extends VisitingClient {
  private final long patienceMicros;
  private final BooleanSupplier isOwnerActive;
  private String client = "";
  private List<String> command = List.of();
  private @Nullable Consumer<String> onResult;

  RetryingSender(
      Simulation simulation,
      KeyspaceWorkload workload,
      long patienceMicros,
      BooleanSupplier isOwnerActive) {
    super(simulation, workload, 40_000);

    this.patienceMicros = patienceMicros;
    this.isOwnerActive = isOwnerActive;
  }

  /** The result is no error, except for a compacted moment, or an index command that has run. */
  void ask(String client, List<String> command, Consumer<String> onResult) {
    this.client = client;
    this.command = command;
    this.onResult = onResult;
    events.schedule(random.between(20, 2000), this::ask);
  }

  @Override
  protected void ask() {
    if (!isOwnerActive.getAsBoolean() || onResult == null || isConnected()) {
      return;
    }
    SimNode node = random.chance(0.8) ? simulation.someLeader() : simulation.someNode();
    KeyspaceProcess process = workload.server(node).process();
    if (process == null) {
      next();
      return;
    }
    SimConnection mine = visit(process);
    mine.state().name(client);
    mine.send(command.toArray(new String[0]));
    events.schedule(patienceMicros, () -> leave(mine));
  }

  @Override
  void onReply(SimConnection from, String text) {
    Consumer<String> next = onResult;
    if (next == null) {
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
}
