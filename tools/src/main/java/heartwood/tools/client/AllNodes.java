package heartwood.tools.client;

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
   * Returns the members by name, including those that are down. A node keeps the address at which
   * it has answered, because behind a mapped port its own address may be that of another server.
   *
   * @throws Failure if no seed answers
   */
  public static Map<String, ClientOptions> find(List<ClientOptions> seeds) {
    Map<String, ClientOptions> nodes = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    for (ClientOptions seed : seeds) {
      try (RedisClient client = RedisClient.logIn(seed.withTimeout(TIMEOUT))) {
        String self =
            Words.text(Words.field(Words.requireNoError(client.call("RAFT", "STATUS")), "node"));
        for (Member member : Member.allOf(Words.requireNoError(client.call("RAFT", "MEMBERS")))) {
          nodes.putIfAbsent(member.node(), seed.at(member.host(), member.clientPort()));
        }
        nodes.put(self.isEmpty() ? seed.address() : self, seed);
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
}
