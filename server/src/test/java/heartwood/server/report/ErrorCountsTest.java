package heartwood.server.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ErrorCountsTest {
  @Test
  void wordOfAScriptsErrorIsPrintableAscii() {
    assertThat(ErrorCounts.wordOf("A\033[31m\0\177\377:#B text")).isEqualTo("A_[31m_____B");
  }
}
