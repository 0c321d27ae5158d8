package heartwood.tests.simulation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.command.PortKind;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.MessagePace;
import heartwood.server.net.connection.ClientSocket;
import heartwood.server.net.connection.MemorySocket;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;

/**
 * A subscriber on a connection. Its messages pass through the queue of an event loop, so its node
 * can fall behind and make publishers wait. It must get exactly the messages that its node
 * delivers. Confined to the simulation.
 */
final class SocketSubscriber implements MemorySocket.Peer {
  private static final int MAX_FAN_OUT_MICROS = 400_000;

  private final Simulation simulation;
  private final KeyspaceProcess process;
  private final MessagePace.Backlog backlog;

  /** The bytes that the node has delivered, and that have not arrived yet. */
  private final StringBuilder owed = new StringBuilder();

  private boolean isClosed;

  SocketSubscriber(Simulation simulation, KeyspaceProcess process) {
    this.simulation = simulation;
    this.process = process;
    backlog = process.engine().exchange().pace().newBacklog();
  }

  void subscribe() {
    ClientSocket.Addresses addresses =
        new ClientSocket.Addresses("subscriber:0", process.name() + ":6379", false);
    SimLoop loop = process.loops().nextForClient();
    MemorySocket socket = new MemorySocket(loop, addresses, Long.MAX_VALUE, this);
    process
        .engine()
        .exchange()
        .registry()
        .subscribe(
            process.connect(socket, loop, PortKind.REDIRECT).state().subscriptions(),
            ChannelKind.CHANNEL,
            MessageChecker.CHANNEL.getBytes(US_ASCII));
  }

  void expect(String payload) {
    owed.append("*3\r\n");
    for (String word : new String[] {"message", MessageChecker.CHANNEL, payload}) {
      owed.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
  }

  /** Simulated writes take no time. This stands for the writes to many more subscribers. */
  void keepNodeBehind() {
    backlog.onProgress();
    backlog.onQueued(1);
    simulation
        .events()
        .schedule(simulation.random().below(MAX_FAN_OUT_MICROS), () -> backlog.onTaken(1));
  }

  boolean isWaiting() {
    return process.isAlive() && !isClosed && !owed.isEmpty();
  }

  @Override
  public void onBytes(byte[] bytes) {
    String arrived = new String(bytes, US_ASCII);
    if (!owed.toString().startsWith(arrived)) {
      throw new SimulationFailure("a subscriber gets " + arrived + " (expected: " + owed + ")");
    }
    owed.delete(0, arrived.length());
  }

  @Override
  public void onClosed() {
    isClosed = true;
    if (process.isAlive() && !process.wasEverRemoved()) {
      throw new SimulationFailure(process.id() + " disconnects a subscriber that reads");
    }
  }
}
