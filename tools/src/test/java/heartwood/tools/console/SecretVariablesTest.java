package heartwood.tools.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SecretVariablesTest {
  @Test
  void finalLineBreakIsReportedWithoutTheSecret() {
    assertThat(SecretVariables.warnings(Map.of("REDISCLI_AUTH", "a\nb", "OTHER", "\n"))).isEmpty();
    assertThat(SecretVariables.warnings(Map.of("REDISCLI_AUTH", "sesame\n")))
        .singleElement()
        .asString()
        .contains("REDISCLI_AUTH ends with a line break")
        .doesNotContain("sesame");
  }
}
