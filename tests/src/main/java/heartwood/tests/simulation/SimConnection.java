package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.PortKind;
import heartwood.engine.tracking.Tracking;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.engine.tracking.TrackingOptions.Mode;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.net.connection.ClientSocket;
import heartwood.server.net.connection.MemorySocket;
import heartwood.server.net.connection.ReplyLines;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's end of a connection, as a client library has it. The node's end is the server's own
 * code, on a {@link MemorySocket}. Confined to the simulation.
 *
 * <p>Under faults it cuts commands in two, and puts ECHOs between them. The node answers those
 * itself, so their replies show whether it keeps the order.
 */
final class SimConnection implements MemorySocket.Peer {
  /**
   * An unanswered command.
   *
   * @param echo the reply of an ECHO that this class has added; null for a command of the client
   */
  private record Expected(@Nullable String echo, CommandSpec spec, SimLinks.Moment sent) {}

  /** Counts as enough invalidations for any number of writes. */
  private static final long ALL_INVALIDATED = Integer.MAX_VALUE;

  private static final double ECHO_CHANCE = 0.1;
  private static final double CUT_CHANCE = 0.03;
  private static final int SMALL_HIGH_WATER_BYTES = 64;
  private static final int USUAL_HIGH_WATER_BYTES = 1 << 20;

  /** While a client has not read a reply of this size, its reads wait for memory. */
  private static final String LARGE_ECHO = "e".repeat(70_000);

  /** RESP2 has two kinds of null. These commands reply with the null array. */
  private static final Set<String> WITH_NULL_ARRAY = Set.of("blpop", "exec", "xread");

  private final Simulation simulation;
  private final SimRandom random;
  private final boolean hasFaults;
  private final KeyspaceProcess process;
  private final SimLoop loop;
  private final long id;
  private final long openedNanos;
  private final SimPeer peer;
  private final MemorySocket socket;
  private final DispatchedClient atNode;
  private final ReplyLines lines = new ReplyLines();
  private final ArrayDeque<Expected> expected = new ArrayDeque<>();

  /** What waits at the client until a freeze of the node is over. */
  private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();

  /** Counts the invalidations that the node makes, apart from those that it sends. */
  private final Tracking counter = new Tracking();

  private Consumer<String> onInvalidated = keys -> {};
  private long invalidationCount = ALL_INVALIDATED;
  private long echoCount;
  private boolean isInTransaction;
  private boolean isGone;
  private boolean hasForged;

  /** How many more bytes a slow client takes before it pauses; negative for any other client. */
  private long windowBytes = -1;

  SimConnection(
      Simulation simulation, KeyspaceProcess process, long id, SimPeer peer, PortKind portKind) {
    this.simulation = simulation;
    this.random = simulation.random();
    this.hasFaults = simulation.plan().hasFaults();
    this.process = process;
    this.loop = process.loops().nextForClient();
    this.id = id;
    this.openedNanos = loop.nowNanos();
    this.peer = peer;
    socket =
        new MemorySocket(
            loop,
            new ClientSocket.Addresses("client:" + id, process.name() + ":6379", false),
            hasFaults && random.chance(0.2) ? SMALL_HIGH_WATER_BYTES : USUAL_HIGH_WATER_BYTES,
            this);
    atNode = process.connect(socket, loop, portKind);
    state().name(id % 3 == 0 ? "" : "client-" + id); // The digests then cover the names in the log.
  }

  // ---- Settings ----

  /** The settings of the connection. A client may set them before its first command. */
  ClientState state() {
    return atNode.state();
  }

  /** Turns tracking on for all keys with a prefix. */
  void track(String prefix) {
    invalidationCount = 0;
    counter.receiver(
        stale ->
            invalidationCount = stale.keys() == null ? ALL_INVALIDATED : invalidationCount + 1);
    List<ByteBuffer> prefixes = List.of(StandardCharsets.UTF_8.encode(prefix));
    TrackingOptions options = new TrackingOptions(Mode.BROADCAST, false, 0, prefixes);
    process.engine().trackingTable().start(counter, options);
    process.engine().trackingTable().start(state().tracking(), options);
  }

  /** How many invalidations the node has made for the keys of {@link #track}. */
  long invalidationCount() {
    return invalidationCount;
  }

  /**
   * Switches to RESP3, and turns tracking on for the keys that the client reads.
   *
   * @param listener gets the keys of each invalidation as text, or {@code _} for all keys
   */
  void cache(Consumer<String> listener) {
    onInvalidated = listener;
    state().version(RespVersion.RESP3);
    TrackingOptions options = new TrackingOptions(Mode.READ, false, 0, List.of());
    process.engine().trackingTable().start(state().tracking(), options);
  }

  /** Makes the client read a few bytes at a time. To be called before its first command. */
  void readSlowly() {
    windowBytes = 0;
    readLater();
    if (random.chance(0.3)) {
      sendEcho(LARGE_ECHO);
    }
  }

  // ---- Sending ----

  void send(String... words) {
    send(Arguments.of(words));
  }

  void send(Arguments command) {
    if (isGone) {
      return;
    }
    if (hasFaults && !isInTransaction && random.chance(ECHO_CHANCE)) {
      sendEcho("e" + ++echoCount);
    }
    hasForged |= command.count() > 1 && command.text(1).equals(KeyspaceRequest.FORGE);
    isInTransaction =
        (isInTransaction || command.is(0, "multi")) && !command.is(command.count() - 1, "exec");
    write(command, null);
  }

  /** Sends commands in one packet, with nothing between them. */
  void sendTogether(List<Arguments> commands) {
    commands.forEach(each -> expect(each, null));
    byte[] packet = MemorySocket.packetOf(commands);
    transmit(() -> socket.receive(packet), false);
  }

  private void sendEcho(String text) {
    write(Arguments.of("ECHO", text), "$" + text.length() + " " + text);
  }

  private void write(Arguments command, @Nullable String echo) {
    CommandSpec spec = expect(command, echo);
    boolean isHarmless = spec.isRead() || echo != null;
    byte[] packet = MemorySocket.packetOf(List.of(command));
    int cut = hasFaults && random.chance(CUT_CHANCE) ? 1 + random.below(packet.length - 1) : 0;
    if (cut > 0) {
      transmit(() -> socket.receive(Arrays.copyOf(packet, cut)), isHarmless);
    }
    transmit(() -> socket.receive(Arrays.copyOfRange(packet, cut, packet.length)), isHarmless);
  }

  private CommandSpec expect(Arguments command, @Nullable String echo) {
    CommandSpec spec = Objects.requireNonNull(process.engine().table().lookup(command));
    expected.addLast(new Expected(echo, spec, process.links().now()));
    return spec;
  }

  /** Passes an event to the node's socket. During a quiet freeze, only reads get there. */
  private void transmit(Runnable event, boolean isHarmless) {
    long quietMicros = isHarmless ? 0 : process.quietMicros();
    if (quietMicros == 0 && delayed.isEmpty()) {
      loop.onSocketEvent(this, event);
      return;
    }
    if (delayed.isEmpty()) {
      simulation.events().schedule(quietMicros, this::transmitDelayed);
    }
    delayed.addLast(event);
  }

  private void transmitDelayed() {
    delayed.forEach(event -> loop.onSocketEvent(this, event));
    delayed.clear();
  }

  /** Closes the sending side. The client still gets replies. */
  void halfClose() {
    transmit(socket::shutDownInput, true);
  }

  /** Closes the connection. The node sees a half-close or a reset, as it does with TCP. */
  void close() {
    leave(random.chance(0.5) ? socket::abandon : socket::close);
  }

  /** Closes the connection so that the node still reads what was sent, and then a half-close. */
  void abandon() {
    leave(socket::abandon);
  }

  /** Closes the connection so that the node knows it at once. */
  void reset() {
    leave(socket::close);
  }

  private void leave(Runnable event) {
    if (!isGone) {
      isGone = true;
      delayed.clear();
      process.engine().trackingTable().stop(counter);
      transmit(event, true);
    }
  }

  /** Simulates CLIENT UNBLOCK from another client. */
  void unblock(boolean withError) {
    if (!isGone) {
      loop.execute(() -> atNode.connection().unblock(withError));
    }
  }

  // ---- Receiving ----

  @Override
  public void onBytes(byte[] bytes) {
    for (String line : lines.read(bytes)) {
      if (!isGone) {
        onLine(line);
      }
    }
    if (windowBytes > 0) {
      windowBytes -= bytes.length;
      if (windowBytes == 0 || expected.isEmpty()) {
        readLater();
      }
    }
  }

  private void readLater() {
    Runnable read =
        () -> {
          simulation.coverage().hit(socket.isWritable() ? "slow reader" : "slow reader: held");
          windowBytes = random.chance(0.7) ? random.between(1, 60) : 2L * LARGE_ECHO.length();
          socket.setWindow(windowBytes);
        };
    windowBytes = 0;
    loop.execute(() -> socket.setWindow(0));
    simulation.events().schedule(random.skewedUpTo(20_000), () -> loop.execute(read));
  }

  private void onLine(String line) {
    if (line.startsWith(">")) {
      onInvalidated.accept(line.substring(line.indexOf("invalidate ") + "invalidate ".length()));
      return;
    }
    require(!expected.isEmpty(), () -> this + " gets a reply without a command: " + line);
    Expected first = expected.removeFirst();
    String echo = first.echo();
    require(
        echo == null ? !line.matches("\\$\\d+ e\\d+") : line.equals(echo),
        () -> "swapped replies: " + this + " gets " + line + " for " + first.spec());
    if (echo == null) {
      if (windowBytes < 0) {
        process.links().onReply(this, first.spec(), line, first.sent());
      }
      peer.reply(this, inResp2(first.spec(), line));
    }
  }

  /** The checkers know the nulls of RESP2 only. */
  private String inResp2(CommandSpec spec, String line) {
    if (state().version() == RespVersion.RESP2) {
      return line;
    }
    return line.equals("_") && WITH_NULL_ARRAY.contains(spec.name())
        ? "*-1"
        : line.replaceAll("(?<![^ ])_(?![^ ])", "\\$-1");
  }

  /** The node has closed the connection, or has died. */
  @Override
  public void onClosed() {
    if (!isGone) {
      isGone = true;
      process.engine().trackingTable().stop(counter);
      peer.disconnected(this);
    }
  }

  // ---- State ----

  /** Whether the client has closed the connection, or has seen it close. */
  boolean isGone() {
    return isGone;
  }

  MemorySocket socket() {
    return socket;
  }

  /** Whether the node may close the connection, because it has commands from before a freeze. */
  boolean mayHaveOldCommands() {
    return awaitsReplies() && process.hasStoodStillSince(openedNanos);
  }

  boolean isOpenAtNode() {
    return socket.isOpen();
  }

  boolean awaitsReplies() {
    return !expected.isEmpty();
  }

  /** Whether the node has a blocked command, and the client could read all replies before it. */
  boolean isBlocked() {
    return atNode.isBlocked()
        && (windowBytes >= 0 || expected.getFirst().spec().blocking() != null);
  }

  /** The client as its node sees it. */
  DispatchedClient atNode() {
    return atNode;
  }

  /** Whether its errors may come from its own script. */
  boolean hasForged() {
    return hasForged;
  }

  KeyspaceProcess process() {
    return process;
  }

  /** The event loop that serves it. */
  SimLoop loop() {
    return loop;
  }

  SimPeer peer() {
    return peer;
  }

  int nodeNumber() {
    return process.nodeNumber();
  }

  long id() {
    return id;
  }

  String describe() {
    return this
        + (isGone ? ", whose client has left, in " : " in ")
        + expected.stream().map(Expected::spec).toList()
        + " ("
        + atNode.inFlight().describe()
        + ")";
  }

  @Override
  public String toString() {
    return "connection " + id;
  }
}
