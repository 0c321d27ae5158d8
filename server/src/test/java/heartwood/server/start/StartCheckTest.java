package heartwood.server.start;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StartCheckTest {
  @Test
  void windowsIsRefusedWithAWayOut() {
    StartCheck.requireSupportedSystem("Mac OS X");

    assertThatThrownBy(() -> StartCheck.requireSupportedSystem("Windows 11"))
        .isInstanceOf(CannotStartException.class)
        .hasMessageContaining("WSL");
  }
}
