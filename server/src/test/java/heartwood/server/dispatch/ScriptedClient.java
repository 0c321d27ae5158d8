package heartwood.server.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.PortKind;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.net.connection.ClientSocket;
import heartwood.server.net.connection.MemorySocket;
import heartwood.server.net.connection.ReplyLines;
import heartwood.server.net.forward.ForwardFormat;
import heartwood.server.replication.Ticket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of a real connection. It sends what the test says, and keeps what it hears.
 * Confined.
 */
public final class ScriptedClient implements MemorySocket.Peer {
  /** As Netty's, so that only a client that stops reading is slowed down. */
  private static final int HIGH_WATER_BYTES = 1 << 20;

  private static final Pattern INVALIDATION = Pattern.compile(">2 \\$10 invalidate (.*)");

  /** The replies, one line each. An invalidation is {@code ! key}, or {@code ! all}. */
  public final List<String> heard = new ArrayList<>();

  public final MemorySocket socket;

  /** The ticket that the client's node adds to the commands that it forwards. */
  public Ticket ticket = Ticket.NONE;

  /** Whether that node marks them as lone writes. */
  public boolean promisesLoneWrites;

  private final DispatchRig rig;
  private final DispatchedClient connected;
  private final ReplyLines lines = new ReplyLines();

  /** Null unless the client's commands come through node 2. */
  private @Nullable PlayedFollower follower;

  ScriptedClient(DispatchRig rig, int id, PortKind port) {
    this.rig = rig;
    ClientSocket.Addresses addresses =
        new ClientSocket.Addresses("127.0.0.1:" + (50_000 + id), "127.0.0.1:7001", false);
    socket = new MemorySocket(rig.context.loop(), addresses, HIGH_WATER_BYTES, this);
    connected = socket.connect(rig.connections, rig.context, port);
  }

  /** The node's end of the connection. */
  public DispatchedClient atNode() {
    return follower == null ? connected : follower.client();
  }

  public long id() {
    return connected.id();
  }

  /** The settings of the connection. */
  public ClientState state() {
    return connected.state();
  }

  /** Switches to RESP3, which invalidations need, and turns tracking on. */
  public ScriptedClient track(TrackingOptions.Mode mode, boolean isNoLoop) {
    state().version(RespVersion.RESP3);
    TrackingOptions options = new TrackingOptions(mode, isNoLoop, 0, List.of());
    rig.engine.trackingTable().start(state().tracking(), options);
    return this;
  }

  /** From now on the client is at node 2, which forwards its commands with these settings. */
  public ScriptedClient viaFollower() {
    follower = new PlayedFollower(rig, connected, this::onBytes);
    return this;
  }

  /** Sends commands in one packet, without waiting for anything. */
  public ScriptedClient send(String... commands) {
    return sendAll(Arrays.stream(commands).map(each -> Arguments.of(each.split(" "))).toList());
  }

  /** Sends commands, and lets the node do all that it can. */
  public ScriptedClient run(String... commands) {
    send(commands);
    rig.settle();
    return this;
  }

  /** Sends one command whose arguments may contain spaces. */
  public ScriptedClient sendWords(String... words) {
    return sendAll(List.of(Arguments.of(words)));
  }

  /** Like {@link #run}, for one command whose arguments may contain spaces. */
  public ScriptedClient runWords(String... words) {
    sendWords(words);
    rig.settle();
    return this;
  }

  /** Runs a command, and takes its reply, which must be the only one so far. */
  public String ask(String command) {
    assertThat(run(command).heard).as(command).hasSize(1);
    return heard.remove(0);
  }

  public String lastHeard() {
    return heard.get(heard.size() - 1);
  }

  /** Sends one command whose arguments may be binary. */
  public void sendBytes(byte[][] words) {
    sendAll(List.of(Arguments.of(words)));
  }

  private ScriptedClient sendAll(List<Arguments> commands) {
    if (follower == null) {
      socket.receive(MemorySocket.packetOf(commands));
    } else {
      follower.forward(commands, promisesLoneWrites ? ForwardFormat.LONE : 0, ticket);
    }
    return this;
  }

  /** Sends bytes that need not be a command. */
  public void sendRaw(String bytes) {
    socket.receive(bytes.getBytes(UTF_8));
  }

  /** Whether the node has read a request that it cannot take yet. */
  public boolean isHeld() {
    return connected.connection().queryBytes() > 0;
  }

  /** The leader answers the client's oldest forwarded command, with a reply in one line. */
  public void deliver(String text) {
    rig.settle();
    rig.leader.replyTo(id(), text.startsWith("-") ? text : text.replace(" ", "\r\n"));
  }

  /** The client resets its connection. */
  public void disconnect() {
    if (follower == null) {
      socket.close();
    } else {
      follower.reportGone();
    }
  }

  /** The link from the client's node breaks. */
  public void breakLink() {
    Objects.requireNonNull(follower).close();
  }

  @Override
  public void onBytes(byte[] bytes) {
    for (String line : lines.read(bytes)) {
      Matcher stale = INVALIDATION.matcher(line);
      heard.add(stale.matches() ? "! " + keysOf(stale.group(1)) : line);
    }
  }

  private static String keysOf(String array) {
    return array.equals("_") ? "all" : array.replaceAll("[*$]\\d+ ", "");
  }

  @Override
  public void onClosed() {}

  @Override
  public String toString() {
    return "client " + id();
  }
}
