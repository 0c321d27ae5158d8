package heartwood.server.command;

import heartwood.engine.command.Caller;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Moment;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.tracking.TrackingOptions;
import java.util.function.UnaryOperator;

/** Writes a connection's line of CLIENT LIST: {@code name=value} pairs, which tools parse. */
final class ClientLine {
  private ClientLine() {}

  static String of(Connection client, long nowMillis) {
    return of(client, nowMillis, text -> text);
  }

  /** A line that outlives its client, so long names are truncated. */
  static String toKeep(Connection client, long nowMillis) {
    return of(
        client,
        nowMillis,
        text -> text.substring(0, Math.min(text.length(), LongNames.SHORT_NAME_BYTES)));
  }

  private static String of(Connection client, long nowMillis, UnaryOperator<String> shown) {
    ClientState state = client.state();
    CommandSpec command = client.lastCommand();
    StringBuilder line = new StringBuilder(256);
    put(line, "id", client.id());
    put(line, "addr", client.address());
    put(line, "laddr", client.localAddress());
    put(line, "fd", -1); // Netty does not show the file descriptor.
    put(line, "name", shown.apply(state.name()));
    put(line, "age", seconds(nowMillis - client.createdMillis()));
    put(line, "idle", seconds(nowMillis - client.lastRequestMillis()));
    put(line, "flags", flags(client));
    put(line, "db", state.database());
    put(line, "sub", state.subscriptions().count(ChannelKind.CHANNEL));
    put(line, "psub", state.subscriptions().count(ChannelKind.PATTERN));
    put(line, "ssub", state.subscriptions().count(ChannelKind.SHARD));
    put(line, "multi", state.queuedCount());
    put(line, "watch", state.watchedCount());
    put(line, "qbuf", client.queryBytes());
    put(line, "qbuf-free", 0);
    put(line, "argv-mem", 0);
    put(line, "multi-mem", 0);
    put(line, "obl", 0);
    put(line, "oll", 0);
    put(line, "omem", client.replyBytes());
    put(line, "tot-mem", client.queryBytes() + client.replyBytes());
    put(line, "events", client.replyBytes() == 0 ? "r" : "rw");
    put(line, "cmd", command == null ? "NULL" : command.name());
    put(line, "user", client.user());
    put(line, "redir", state.tracking().redirect());
    put(line, "resp", state.version().number());
    put(line, "lib-name", shown.apply(state.libraryName()));
    put(line, "lib-ver", shown.apply(state.libraryVersion()));
    put(line, "tot-net-in", state.totals().readBytes());
    put(line, "tot-net-out", state.totals().writtenBytes());
    put(line, "tot-cmds", state.totals().commandCount());
    Moment frozenAt = state.frozenAt();
    if (frozenAt instanceof Moment.Resolved at) {
      put(line, "asof", "@" + at.revision());
    } else if (frozenAt instanceof Moment.Ago ago) {
      put(line, "asof", "-" + ago.millis() + "ms");
    }
    return line.toString();
  }

  /** The line of another node's client. Tools expect the numbers, which this node does not know. */
  static String ofForwarded(Caller client) {
    StringBuilder line = new StringBuilder();
    put(line, "id", 0);
    put(line, "addr", client.address());
    put(line, "name", client.name());
    return line
        + " age=0 idle=0 flags=N db=0 sub=0 psub=0 ssub=0 multi=-1 qbuf=0 qbuf-free=0 argv-mem=0"
        + " multi-mem=0 obl=0 oll=0 omem=0 tot-mem=0 user="
        + client.user();
  }

  private static void put(StringBuilder line, String name, Object value) {
    line.append(line.isEmpty() ? "" : " ").append(name).append('=').append(value);
  }

  private static long seconds(long millis) {
    return Math.max(0, millis / 1000);
  }

  private static String flags(Connection client) {
    ClientState state = client.state();
    StringBuilder flags = new StringBuilder();
    flags.append(state.isMonitoring() ? "O" : "");
    flags.append(client.isSubscriber() ? "P" : "");
    flags.append(state.queuedCount() >= 0 ? "x" : "");
    flags.append(client.isBlocked() || client.isPaused() ? "b" : "");
    TrackingOptions tracking = state.tracking().options();
    if (tracking != null) {
      flags.append("t");
      flags.append(state.tracking().isRedirectBroken() ? "R" : "");
      flags.append(tracking.mode() == TrackingOptions.Mode.BROADCAST ? "B" : "");
    }
    flags.append(client.isUnixSocket() ? "U" : "");
    flags.append(state.isReadonly() ? "r" : "");
    flags.append(state.isNoEvict() ? "e" : "");
    flags.append(state.isNoTouch() ? "T" : "");
    return flags.isEmpty() ? "N" : flags.toString();
  }
}
