package heartwood.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.admin.http.JsonText;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.Secrets;
import org.junit.jupiter.api.Test;

class RedactionTest {
  @Test
  void theKeysAndPatternsOfTheCacheAreHidden() {
    assertThat(Redaction.text("cache_hits:3\r\ncache_blocked_key:db=0,key=marker\r\n"))
        .contains("cache_hits:3")
        .doesNotContain("marker");
    assertThat(Secrets.isPrivateSetting("cache-keys")).isTrue();
  }

  @Test
  void sourceOfErrorsLosesItsClientAndAScriptsOwnWord() {
    String rest = ",command=eval,count=3,host=10.0.0.7,name=marker,user=marker\r\n";

    assertThat(
            Redaction.text("error_source0:error=OOM" + rest + "error_source1:error=marker" + rest))
        .contains("error=OOM,command=eval,count=3")
        .doesNotContain("marker", "10.0.0.7");
  }

  @Test
  void warningAboutADumpLosesItsKey() {
    String status =
        JsonText.of(
            new Warning("DumpFailed", Warning.Severity.WARNING, "n1", "key \"marker\"", "Retry."));

    assertThat(Redaction.text(status + "\nwarning_DumpFailed:key marker\r\nwarning_DiskFull:full"))
        .contains("Retry.", "DiskFull:full")
        .doesNotContain("marker");
  }
}
