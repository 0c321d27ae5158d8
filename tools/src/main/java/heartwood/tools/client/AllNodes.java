package heartwood.tools.client;

import heartwood.resp.Reply;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds every member of a cluster, also while it has no leader. Stateless. */
public final class AllNodes {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private AllNodes() {}

  /**
   * A member.
   *
   * @param cluster its replication id; empty if the user may not read that
   * @param addresses first the seed at which it has answered, if any, and then its own
   */
  public record Node(String name, String cluster, List<ClientOptions> addresses) {
    /** The host under which the cluster lists it. */
    public String host() {
      return addresses.get(addresses.size() - 1).host();
    }

    /**
     * Connects, and checks who answers. A load balancer picks a node for each connection, and
     * behind a tunnel a member's own address may be that of another cluster.
     *
     * @param timeout applies unless the user has set one
     */
    public RedisClient logIn(Duration timeout) throws IOException {
      List<String> problems = new ArrayList<>();
      for (ClientOptions address : addresses) {
        try {
          return logInAt(
              address.limits().reply().isZero() ? address.withTimeout(timeout) : address);
        } catch (IOException e) {
          problems.add(address.address() + ": " + FileFault.describe(e));
        } catch (Failure refusedLogin) {
          problems.add(refusedLogin.getMessage());
        }
      }
      throw new IOException(String.join("; ", problems));
    }

    private RedisClient logInAt(ClientOptions address) throws IOException {
      RedisClient client = RedisClient.logIn(address);
      try {
        String found = nameOf(client);
        if (!found.equals(name)) {
          throw new IOException(found + " answers there");
        }
        if (!cluster.isEmpty() && !cluster.equals(clusterOf(client))) {
          throw new IOException("the node there does not report the same cluster");
        }
        return client;
      } catch (IOException | RuntimeException e) {
        client.close();
        throw e;
      }
    }
  }

  /**
   * Returns the members by name, including those that are down.
   *
   * @throws Failure if no seed answers
   */
  public static Map<String, Node> find(List<ClientOptions> seeds) {
    Map<String, Node> nodes = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    for (ClientOptions seed : seeds) {
      try (RedisClient client = RedisClient.logIn(seed.withTimeout(TIMEOUT))) {
        String self = nameOf(client);
        String cluster = clusterOf(client);
        List<ClientOptions> ofSelf = new ArrayList<>(List.of(seed));
        for (Member member : Member.allOf(Words.requireNoError(client.call("RAFT", "MEMBERS")))) {
          ClientOptions own = seed.at(member.host(), member.clientPort());
          nodes.putIfAbsent(member.node(), new Node(member.node(), cluster, List.of(own)));
          if (member.node().equals(self) && !own.equals(seed)) {
            ofSelf.add(own);
          }
        }
        nodes.put(self, new Node(self, cluster, ofSelf));
      } catch (IOException e) {
        problems.add(seed.address() + ": " + FileFault.describe(e));
      } catch (Failure refusedLogin) {
        problems.add(refusedLogin.getMessage());
      }
    }
    if (nodes.isEmpty()) {
      throw Failure.failed("no node lists the members: " + String.join("; ", problems));
    }
    return nodes;
  }

  private static String nameOf(RedisClient client) throws IOException {
    String name =
        Words.text(Words.field(Words.requireNoError(client.call("RAFT", "STATUS")), "node"));
    return name.isEmpty() ? client.options().address() : name;
  }

  private static String clusterOf(RedisClient client) throws IOException {
    Reply info = client.call("INFO", "replication");
    return Words.error(info) != null
        ? ""
        : Words.text(info)
            .lines()
            .filter(line -> line.startsWith("master_replid:"))
            .findFirst()
            .orElse("");
  }
}
