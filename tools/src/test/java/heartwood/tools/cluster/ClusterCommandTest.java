package heartwood.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterCommandTest {
  @Test
  void stopCountsOneNodeInTheSingular() {
    assertThat(ClusterCommand.stoppedText(1)).isEqualTo("1 node stopped.");
    assertThat(ClusterCommand.stoppedText(3)).isEqualTo("3 nodes stopped.");
  }
}
