package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Alerts, dashboard and documentation name the metrics that a node has. {@code -Ddocs.rewrite=true}
 * writes the table of the documentation.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonitoringTest {
  private static final Pattern FAMILY = Pattern.compile("# HELP (\\w+) (.*)");
  private static final Pattern METRIC = Pattern.compile("\\b(heartwood|jvm|process)_\\w+");
  private static final Pattern PART = Pattern.compile("_(bucket|sum|count)$");

  /** Names and what they say. */
  private final Map<String, String> families = new TreeMap<>();

  /** A node shows only the families that have a sample, so this gives each of them one. */
  @BeforeAll
  void readMetrics() throws Exception {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1, "--history-retention", "0")) {
      int learner = cluster.startJoining();
      cluster.call(1, "RAFT", "ADD", cluster.address(learner).toString(), "LEARNER");
      try (RawConnection connection = cluster.connect(1)) {
        connection.call("SET", "key", "value");
        assertThat(RawConnection.errorOf(connection.call("INCR", "key"))).startsWith("ERR");
      }
      Await.until(
          "the samples that take time",
          () -> {
            cluster.call(1, "INCR", "counter");
            read(cluster.address(1).adminPort());
            return families.containsKey("heartwood_raft_peer_round_trip_seconds")
                && families.containsKey("heartwood_history_horizon_age_seconds");
          });
      cluster.awaitEqualStates();
      Await.until(
          "the learner's lag",
          () -> {
            read(cluster.address(learner).adminPort());
            return families.containsKey("heartwood_raft_learner_lag_seconds");
          });
    }
  }

  private void read(int port) {
    String text = HttpCall.to(port, "/metrics").get().body();
    FAMILY.matcher(text).results().forEach(each -> families.put(each.group(1), each.group(2)));
  }

  @Test
  void everyMetricOfTheAlertsExists() throws IOException {
    String alerts = Files.readString(DocPages.root().resolve("deploy/monitoring/alerts.yml"));
    Set<String> named = new TreeSet<>();
    addMetrics(named, alerts);

    assertThat(named).hasSizeGreaterThan(10);
    assertThat(families.keySet()).containsAll(named);
  }

  @Test
  void everyMetricOfTheDashboardExists() throws IOException {
    String text = Files.readString(DocPages.root().resolve("deploy/monitoring/grafana.json"));
    JSONArray panels = new JSONObject(text).getJSONArray("panels");
    Set<String> named = new TreeSet<>();
    for (int i = 0; i < panels.length(); i++) {
      JSONArray targets = panels.getJSONObject(i).optJSONArray("targets", new JSONArray());
      for (int k = 0; k < targets.length(); k++) {
        addMetrics(named, targets.getJSONObject(k).getString("expr"));
      }
    }

    assertThat(named).hasSizeGreaterThan(20);
    assertThat(families.keySet()).containsAll(named);
  }

  private void addMetrics(Set<String> named, String expression) {
    METRIC
        .matcher(expression)
        .results()
        .map(MatchResult::group)
        .map(name -> families.containsKey(name) ? name : PART.matcher(name).replaceFirst(""))
        .forEach(named::add);
  }

  @Test
  void theDocumentationListsEveryMetric() throws IOException {
    StringBuilder table = new StringBuilder("| metric | meaning |\n|---|---|\n");
    families.forEach(
        (name, help) -> table.append("| `" + name + "` | " + help.replace("|", "\\|") + " |\n"));

    DocPages.requireGenerated("reference/metrics.md", "MonitoringTest", table.toString());
  }
}
