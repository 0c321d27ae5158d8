package heartwood.server.dispatch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Login;
import heartwood.engine.command.PortKind;
import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.pubsub.NotificationPublisher;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.net.connection.ClientSocket;
import heartwood.server.net.connection.MemorySocket;
import java.nio.ByteBuffer;
import java.util.List;

/** A client that keeps the raw bytes that it gets. Each write to it takes time. Confined. */
public final class Listener implements MemorySocket.Peer {
  public final MemorySocket socket;
  public final StringBuilder heard = new StringBuilder();

  /** How long a write to this client keeps the event loop busy. */
  public long writeNanos;

  public int writeCount;

  private final DispatchRig rig;
  private final DispatchedClient atNode;

  public Listener(DispatchRig rig) {
    this.rig = rig;
    ClientSocket.Addresses addresses =
        new ClientSocket.Addresses("127.0.0.1:50000", "127.0.0.1:7001", false);
    socket = new MemorySocket(rig.context.loop(), addresses, 1 << 20, this);
    atNode = socket.connect(rig.connections, rig.context, PortKind.PROXY);
    atNode.state().logIn(Login.DEFAULT);
  }

  /** Runs a command, and forgets all that the client has heard. */
  public Listener after(String... words) {
    send(words);
    rig.settle();
    heard.setLength(0);
    writeCount = 0;
    return this;
  }

  public long id() {
    return atNode.id();
  }

  /**
   * Turns tracking on for all keys.
   *
   * @param redirect the id of the client that gets the invalidations; 0 for this one
   */
  public Listener track(long redirect) {
    List<ByteBuffer> prefixes = List.of(ByteBuffer.allocate(0));
    TrackingOptions options =
        new TrackingOptions(TrackingOptions.Mode.BROADCAST, false, redirect, prefixes);
    rig.engine.trackingTable().start(atNode.state().tracking(), options);
    return this;
  }

  public void send(String... words) {
    socket.receive(MemorySocket.packetOf(List.of(Arguments.of(words))));
  }

  /** Makes a leader that publishes the messages of transactions and keyspace notifications. */
  public static DispatchRig leader() {
    DispatchRig rig = new DispatchRig().lead();
    publishEvents(rig, "K$");
    return rig;
  }

  public static void publishEvents(DispatchRig rig, String letters) {
    NotificationFlags flags = requireNonNull(NotificationFlags.parse(letters));
    rig.state.listeners().onNotificationFlags(flags, same -> {});
    rig.state
        .listeners()
        .onEvents(new NotificationPublisher(rig.engine.exchange(), rig.state::revision, flags));
  }

  /** An array or a push of strings. */
  public static String encode(char type, String... words) {
    StringBuilder text = new StringBuilder().append(type).append(words.length).append("\r\n");
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return text.toString();
  }

  @Override
  public void onBytes(byte[] bytes) {
    heard.append(new String(bytes, ISO_8859_1));
    writeCount++;
    rig.monotonicNanos += writeNanos;
  }

  @Override
  public void onClosed() {}
}
