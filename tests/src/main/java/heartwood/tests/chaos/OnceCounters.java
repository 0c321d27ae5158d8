package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Clients of the redirect and proxy ports count with ONCE. Each reply must be the next number. */
final class OnceCounters extends CheckedLoad {
  private static final String SCRIPT = "return redis.call('INCR', KEYS[1])";

  private final Map<String, LoopingClient> counters = new HashMap<>();

  /**
   * @param allowedErrors a pattern for the errors that the faults explain
   */
  OnceCounters(LocalCluster cluster, String allowedErrors) {
    super(cluster, 10);
    for (int i = 0; i < 2 * cluster.size(); i++) {
      String key = "once:" + i;
      counters.put(
          key, add(nodeOf(i / 2), i % 2 == 0, client -> increment(client, key, allowedErrors)));
    }
  }

  private static void increment(LoopingClient client, String key, String allowedErrors) {
    long next = client.successes() + 1;
    String token = System.currentTimeMillis() + "-" + UUID.randomUUID();
    Reply reply =
        switch ((int) (next % 3)) {
          case 0 ->
              client.untilAnswered(allowedErrors, node -> node.call("ONCE", token, "INCR", key));
          case 1 ->
              client.untilAnswered(
                  allowedErrors, node -> node.call("ONCE", token, "EVAL", SCRIPT, "1", key));
          default ->
              Replied.elements(
                      client.untilAnswered(
                          allowedErrors + "|EXECABORT .*", node -> inTransaction(node, token, key)))
                  .get(0);
        };
    require(Replied.number(reply) == next, key + ": " + reply + " (expected: " + next + ")");
    client.succeed();
  }

  private static Reply inTransaction(RawConnection node, String token, String key)
      throws IOException {
    Reply begun = node.call("MULTI");
    if (RawConnection.errorOf(begun) != null) {
      return begun;
    }
    node.call("INCR", key);
    return node.call("ONCE", token, "EXEC");
  }

  @Override
  public void check() {
    counters.forEach(
        (key, client) ->
            require(countOf(key) == client.successes(), key + " is not " + client.successes()));
  }
}
