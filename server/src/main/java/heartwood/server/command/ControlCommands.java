package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientPause;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.HeldException;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.resp.ReplySink;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The commands that stop or pause work: SHUTDOWN, FAILOVER and CLIENT PAUSE. */
final class ControlCommands {
  private final NodeServices node;
  private final ClientPause pause;

  ControlCommands(NodeServices node) {
    this.node = node;
    this.pause = node.controls().pause();
  }

  void register(CommandTable table) {
    table.connection("shutdown", this::shutdown);
    MembershipRequest.register(table, "failover", this::failover);
    registerPauses(table);
  }

  void registerPauses(CommandTable table) {
    table.connection("client|pause", this::pause);
    table.connection("client|unpause", this::unpause);
  }

  /**
   * SHUTDOWN [NOSAVE | SAVE] [NOW] [FORCE] [ABORT]: stops the node as SIGTERM does. There is no
   * reply: the client waits until its connection closes. SAVE and NOSAVE matter only to a drop-in,
   * because every write is on disk already.
   */
  private void shutdown(Arguments args, Connection connection, ReplySink reply) {
    Set<String> options = new HashSet<>();
    for (int i = 1; i < args.count(); i++) {
      options.add(args.text(i).toLowerCase(Locale.ROOT));
    }
    Errors.require(!options.equals(Set.of("abort")), "ERR No shutdown in progress.");
    if (!Set.of("nosave", "save", "now", "force").containsAll(options)
        || options.containsAll(Set.of("nosave", "save"))) {
      throw Errors.syntax();
    }
    node.controls().shutdown().accept(connection.address(), options);
    throw new HeldException();
  }

  /**
   * FAILOVER [TO host port [FORCE]] [ABORT] [TIMEOUT milliseconds]: begins a leadership transfer.
   * TIMEOUT limits the wait for a successor that is not ready, and FORCE then transfers anyway.
   */
  private MembershipRequest failover(Arguments args) {
    if (args.count() == 2 && args.is(1, "abort")) {
      return new MembershipRequest.Failover(null, true, 0, false);
    }
    long timeoutMillis = 0;
    boolean isForced = false;
    String host = null;
    long port = 0;
    for (OptionCursor words = new OptionCursor(args, 1); words.hasNext(); ) {
      if (timeoutMillis == 0 && words.tryTake("timeout", 1)) {
        timeoutMillis = words.takeLong();
        Errors.require(timeoutMillis > 0, "ERR FAILOVER timeout must be greater than 0");
      } else if (host == null && words.tryTake("to", 2)) {
        host = words.takeText();
        port = words.takeLong();
      } else if (!isForced && words.tryTake("force")) {
        isForced = true;
      } else {
        throw Errors.syntax();
      }
    }
    Topology topology = node.cluster().topology();
    List<ClusterMember> followers = ServerCommands.followers(topology);
    if (followers.stream().noneMatch(each -> each.vote() == ClusterMember.Vote.VOTER)) {
      throw new CommandException("ERR FAILOVER requires connected replicas.");
    }
    if (isForced && (timeoutMillis == 0 || host == null)) {
      throw new CommandException(
          "ERR FAILOVER with force option requires both a timeout and target HOST and IP.");
    }
    if (host == null) {
      return new MembershipRequest.Failover(null, false, timeoutMillis, false);
    }
    ClusterMember target = otherMemberAt(topology, host, port);
    Errors.require(followers.contains(target), "ERR FAILOVER target replica is not online.");
    return new MembershipRequest.Failover(target.number(), false, timeoutMillis, isForced);
  }

  private static ClusterMember otherMemberAt(Topology topology, String host, long port) {
    for (ClusterMember each : topology.members()) {
      boolean hasHost =
          host.equalsIgnoreCase(each.host()) || host.equalsIgnoreCase(each.hostname());
      boolean hasPort = port != 0 && (port == each.redirectPort() || port == each.proxyPort());
      if (hasHost && hasPort && !topology.isSelf(each)) {
        return each;
      }
    }
    throw new CommandException("ERR FAILOVER target HOST and PORT is not a replica.");
  }

  /**
   * CLIENT PAUSE timeout [WRITE | ALL]: makes the commands that reach this node wait. Replies when
   * the earlier writes have ended.
   */
  private void pause(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 4) {
      throw Errors.wrongSubcommand(args);
    }
    boolean isAll = args.count() == 3 || args.is(3, "all");
    if (!isAll && !args.is(3, "write")) {
      throw new CommandException("ERR CLIENT PAUSE mode must be WRITE or ALL");
    }
    long millis = Numbers.requireTimeout(args, 2);
    Errors.require(millis <= Long.MAX_VALUE - node.clock().millis(), "ERR timeout is out of range");
    ClientPause.Mode mode = isAll ? ClientPause.Mode.ALL : ClientPause.Mode.WRITE;
    Errors.require(
        connection.heldWork().await(() -> beginPause(mode, millis)),
        "ERR the pause has ended before the earlier writes, so data may still change");
    reply.ok();
  }

  private CompletableFuture<Boolean> beginPause(ClientPause.Mode mode, long millis) {
    pause.begin(mode, millis);
    return node.controls().drainWrites().get();
  }

  private void unpause(Arguments args, Connection connection, ReplySink reply) {
    pause.end();
    reply.ok();
  }
}
