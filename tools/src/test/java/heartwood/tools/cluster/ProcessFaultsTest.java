package heartwood.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Failures of a cluster of three processes, caused through their admin ports. */
@Tag("slow")
@TestInstance(Lifecycle.PER_CLASS) // The tests share a cluster, which is whole again before each.
@Tag("long")
class ProcessFaultsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ClusterFiles files;
  private int leader;
  private int follower;

  ProcessFaultsTest(@TempDir Path directory) {
    files = ClusterFiles.create(directory, 3, FreeBasePort.find(3));
    files.setDev(true);
  }

  @BeforeAll
  void start() {
    new ProcessCluster(files).start();
  }

  @BeforeEach
  void chooseNodes() {
    ClusterStatus status =
        Await.value("health", () -> ClusterStatus.of(files), ClusterStatus::isHealthy);
    MemberStatus present = Objects.requireNonNull(status.leader());
    leader = Objects.requireNonNull(files.numbers().get(present.address()));
    follower = leader % 3 + 1;
  }

  @AfterAll
  void killAll() {
    files.nodes().forEach(node -> NodeProcess.of(node).ifPresent(ProcessHandle::destroyForcibly));
  }

  @Test
  void aLivingNodeKillsPausesAndRestartsAnother() throws Exception {
    cause(leader, "fault=kill&node=" + follower);
    assertThat(NodeProcess.of(files.node(follower))).isEmpty();

    cause(leader, "fault=restart&node=" + follower);
    awaitHealth(true);

    cause(leader, "fault=pause&node=" + follower);
    awaitHealth(false);
    assertThat(NodeProcess.of(files.node(follower))).isPresent();

    cause(leader, "fault=restart&node=" + follower);
    awaitHealth(true);
  }

  @Test
  void nodePartitionsItselfAndReconnects() throws Exception {
    cause(leader, "fault=cut");
    await(() -> !role(leader).equals("leader"));
    assertThat(status(leader).at("/faults/isCut").asBoolean()).isTrue();

    cause(leader, "fault=reconnect");
    awaitHealth(true);
  }

  /** By less than the interval of heartbeats: longer round trips seem shorter than they are. */
  @Test
  void nodeDelaysItsMessages() throws Exception {
    cause(follower, "fault=delay&millis=40");

    String roundTrip = "/members/" + (follower - 1) + "/roundTripMillis";
    await(() -> tryLead(leader) && status(leader).at(roundTrip).asDouble() >= 40);
    cause(follower, "fault=delay&millis=0");
    await(() -> status(leader).at(roundTrip).asDouble() < 40);
  }

  @Test
  void followerStartsAnElectionOnRequest() throws Exception {
    cause(follower, "fault=elect");

    await(() -> tryLead(follower));
  }

  /**
   * Returns whether a node leads, and asks a follower to start an election. On a busy machine a
   * node may lose an election or its leadership.
   */
  private boolean tryLead(int node) {
    String role = role(node);
    if (role.equals("follower")) {
      cause(node, "fault=elect");
    }
    return role.equals("leader");
  }

  private void cause(int node, String form) {
    assertThat(request(node, "/v1/fault").post(form).body()).isEqualTo("ok\n");
  }

  private HttpCall request(int node, String path) {
    return HttpCall.to(
        URI.create("http://" + files.adminAddresses().get(node - 1)).getPort(), path);
  }

  private JsonNode status(int node) {
    try {
      return JSON.readTree(request(node, "/v1/status").get().body());
    } catch (IOException e) {
      throw new AssertionError("node " + node + " tells no status", e);
    }
  }

  private String role(int node) {
    return status(node).at("/raft/role").asText();
  }

  private void awaitHealth(boolean isHealthy) {
    await(() -> ClusterStatus.of(files).isHealthy() == isHealthy);
  }

  private void await(BooleanSupplier condition) {
    Await.until(() -> ClusterStatus.of(files).table(), condition);
  }
}
