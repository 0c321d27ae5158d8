package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeCountersTest {
  @Test
  void residentMemoryDoesNotDependOnThePageSize() {
    assertThat(
            NodeCounters.residentBytes("VmHWM:\t 9000 kB\nVmRSS:\t    2048 kB\nRssAnon:\t 64 kB\n"))
        .isEqualTo(2L << 20);
  }
}
