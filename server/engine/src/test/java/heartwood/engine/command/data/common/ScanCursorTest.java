package heartwood.engine.command.data.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScanCursorTest {
  @Test
  void pageGoesPastAllPositionsThatPrintAlike() {
    assertThat(new ScanCursor(950, 1050).advance(position -> position + 1)).isEqualTo(1051);
    assertThat(new ScanCursor(950, 1050).advance(position -> 0)).isZero();
  }
}
