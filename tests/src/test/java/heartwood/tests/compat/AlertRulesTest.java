package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus' own tool evaluates the files in {@code ops}. */
class AlertRulesTest {
  private static final Path OPS = DocPages.root().resolve("deploy/monitoring");

  @Test
  @Tag("long")
  void alertsFireInTheirTestCases() throws Exception {
    requireSuccess("test", "rules", OPS.resolve("alerts-test.yml").toString());
  }

  @Test
  void everyAlertHasATestCase() throws IOException {
    List<String> names =
        Pattern.compile("alert: (\\w+)")
            .matcher(Files.readString(OPS.resolve("alerts.yml")))
            .results()
            .map(each -> '"' + each.group(1) + '"')
            .toList();

    assertThat(Files.readString(OPS.resolve("alerts-test.yml"))).contains(names);
  }

  @Test
  void everyGrafanaQueryIsValidAndStaysInOneCluster(@TempDir Path directory) throws Exception {
    JSONArray panels =
        new JSONObject(Files.readString(OPS.resolve("grafana.json"))).getJSONArray("panels");
    StringBuilder rules = new StringBuilder("groups:\n- name: grafana\n  rules:\n");
    for (int i = 0; i < panels.length(); i++) {
      JSONArray targets = panels.getJSONObject(i).optJSONArray("targets", new JSONArray());
      for (int k = 0; k < targets.length(); k++) {
        String query = targets.getJSONObject(k).getString("expr");
        assertThat(query).containsAnyOf("$node", "$cluster");
        String quoted = JSONObject.quote(query.replace("$__rate_interval", "1m"));
        rules.append("  - { record: query_" + i + "_" + k + ", expr: " + quoted + " }\n");
      }
    }

    Path file = Files.writeString(directory.resolve("queries.yml"), rules);
    requireSuccess("check", "rules", file.toString());
  }

  private static void requireSuccess(String verb, String what, String file) {
    Installed.require("promtool");
    ProcessRun.of("promtool", verb, what, file).requireSuccess();
  }
}
