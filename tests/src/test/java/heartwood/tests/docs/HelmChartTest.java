package heartwood.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.BuildInfo;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** What needs no Kubernetes. {@code deploy/helm/check} tests the rest. */
class HelmChartTest {
  @Test
  void chartHasTheVersionOfThePom() throws IOException {
    String version = BuildInfo.CURRENT.version();

    assertThat(Files.readAllLines(DocPages.root().resolve("deploy/helm/heartwood/Chart.yaml")))
        .contains("version: " + version, "appVersion: " + version);
  }
}
