package heartwood.tools.copy;

import heartwood.engine.command.Login;
import heartwood.engine.command.acl.CopyKeys;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.Member;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One database of the cluster that a copy writes. Each transaction runs exactly once, also through
 * a failover. Confined to one thread at a time.
 */
final class Target implements AutoCloseable {
  private static final String CLIENT_PREFIX = "heartwood-copy-";

  private final RetryingClient cluster;

  private final int database;
  private final String runName;
  private final String ownKey;

  /** The cluster's clock minus this machine's. Tokens and expiries are judged by the former. */
  private final long clockOffsetMillis;

  private Target(RetryingClient cluster, int database, String runName) {
    this.cluster = cluster;

    this.database = database;
    this.runName = runName;
    String user = cluster.options().user();
    ownKey = CopyKeys.prefixOf(user.isEmpty() ? Login.DEFAULT_NAME : user) + runName;
    cluster.returnQuotaErrors();
    List<Reply> time = Words.list(call("TIME"));
    long millis =
        1000 * Long.parseLong(Words.text(time.get(0)))
            + Long.parseLong(Words.text(time.get(1))) / 1000;
    clockOffsetMillis = millis - System.currentTimeMillis();
  }

  static Target connect(List<ClientOptions> given, int database, String runName) {
    List<ClientOptions> addresses =
        proxyPorts(given).stream().map(each -> each.withName(CLIENT_PREFIX + runName)).toList();
    RetryingClient cluster = RetryingClient.connectToCluster(addresses);
    try {
      return new Target(cluster, database, runName);
    } catch (Failure e) {
      cluster.close();
      throw e;
    }
  }

  /** A redirect port refuses a transaction whose keys are in several slots. */
  private static List<ClientOptions> proxyPorts(List<ClientOptions> given) {
    try (RetryingClient node = RetryingClient.connectToNode(given)) {
      if (!"1".equals(node.info("cluster").get("cluster_enabled"))
          || !(node.call("RAFT", "MEMBERS") instanceof Reply.Array members)) {
        return given;
      }
      List<ClientOptions> proxies =
          Member.allOf(members).stream()
              .filter(member -> member.proxyPort() > 0)
              .map(member -> node.options().at(member.host(), member.proxyPort()))
              .toList();
      return proxies.isEmpty() ? given : proxies;
    }
  }

  int database() {
    return database;
  }

  /** The name that history shows for the copy's writes. */
  String clientName() {
    return CLIENT_PREFIX + runName;
  }

  /** The name of the journal. A key that is being built begins with it too. */
  String ownKey() {
    return ownKey;
  }

  /** Whether a key with this expiry would exist now. */
  boolean isLiveUntil(long expiry) {
    return expiry == ValueVisitor.NO_EXPIRY || expiry > nowMillis();
  }

  private long nowMillis() {
    return System.currentTimeMillis() + clockOffsetMillis;
  }

  long lastRevision() {
    return Words.number(Words.list(call("TIMELINE", "NOW")).get(0));
  }

  Map<String, String> info(String section) {
    return cluster.info(section);
  }

  /** Only for a command that may be repeated. */
  Reply call(Object... words) {
    return cluster.callIn(database, words);
  }

  /** Only for commands that may be repeated. */
  List<Reply> callAll(List<List<byte[]>> commands) {
    return cluster.callAll(database, commands);
  }

  /**
   * Runs a transaction, and returns the reply of its EXEC. That is an error if the cluster has
   * rolled it back, and EXECUTED if it ran, but its reply was lost.
   *
   * @throws Failure if the cluster refuses it, as for rights or space
   */
  Reply transact(List<List<byte[]>> commands) {
    return transactUnlessExists(List.of(), commands);
  }

  /** Like {@link #transact}, but does nothing and returns null if one of the keys exists. */
  Reply transactUnlessExists(List<byte[]> keys, List<List<byte[]>> commands) {
    List<List<byte[]>> pipeline = new ArrayList<>(commands.size() + 3);
    if (!keys.isEmpty()) {
      pipeline.add(Words.of("TIMELINE", "WATCH", "@0"));
      pipeline.get(0).addAll(keys);
    }
    pipeline.add(Words.of("MULTI"));
    pipeline.addAll(commands);
    pipeline.add(Words.of("ONCE", nowMillis() + "-" + UUID.randomUUID(), "EXEC"));
    List<Reply> replies = cluster.callTogether(database, pipeline);
    for (Reply reply : replies) {
      ServerError error = ServerError.of(reply);
      if (!error.message().isEmpty() && !error.is("EXECUTED") && !isRolledBack(reply)) {
        throw Failure.failed(
            "the cluster refused a write: " + error.message() + "\n" + adviceFor(error));
      }
    }
    return replies.get(replies.size() - 1);
  }

  /** Whether one failed command has cancelled a transaction, as under rollback-on-error. */
  private static boolean isRolledBack(Reply reply) {
    return ServerError.of(reply).message().startsWith("EXECABORT Transaction rolled back");
  }

  private static String adviceFor(ServerError error) {
    return error.is("CROSSSLOT")
        ? "Name a proxy port of the cluster with -p, or set cluster-allow-cross-slot yes."
        : "The keys that were written stay. When the cause is gone, repeat this command.";
  }

  @Override
  public String toString() {
    return cluster.toString();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
