package heartwood.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.MemberAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreeBasePortTest {
  @Test
  void clustersThatHaveNotStartedOrGrownYetShareNoPort(@TempDir Path directory) {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Path home = directory.resolve("cluster-" + i);
      for (MemberAddress node : ClusterFiles.create(home, 9, FreeBasePort.find(1)).members()) {
        ports.addAll(
            List.of(node.redirectPort(), node.proxyPort(), node.peerPort(), node.adminPort()));
      }
    }

    assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port < FreeBasePort.END);
  }
}
