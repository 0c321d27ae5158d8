package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.StandingWarnings;
import java.util.List;
import org.junit.jupiter.api.Test;

class PatternWarningsTest {
  private final StandingWarnings standing = new StandingWarnings("n1");
  private final PatternWarnings warnings = new PatternWarnings(standing);

  @Test
  void storedLoneStarIsCriticalUntilBothSettingsAreCorrected() {
    warnings.follow(List.of("marker:", "*"), List.of("marker*", "*"));
    assertThat(standing.stream()).hasSize(1);
    assertThat(shown())
        .contains("PatternMisread", "CRITICAL", "cache-keys", "eviction has stopped");

    warnings.follow(List.of("*"), List.of("marker*", "*"));
    assertThat(shown()).contains("history-exclude-pattern").doesNotContain("eviction", "marker");

    warnings.follow(List.of("*"), List.of("marker*"));
    assertThat(standing.stream()).isEmpty();
  }

  @Test
  void whatAnOlderReleaseHasMisreadIsDoubtful() {
    for (String stored :
        List.of("\\x22marker*", "marker*\\x0d", "\ufffd\ufffd\\x00marker*", "\\x5cxacmarker*")) {
      warnings.follow(List.of(), List.of(stored));

      assertThat(shown()).as(stored).contains("PatternDoubtful").doesNotContain("marker");
    }
  }

  private String shown() {
    return standing.stream().toList().toString();
  }
}
