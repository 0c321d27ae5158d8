package heartwood.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Seeds;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes of a test have the threads that they would have on a user's machine. */
@Tag("slow")
class NodeMachineTest {

  @Test
  void oneSeedDrawsEveryCountAmongTheTests() {
    assertThat(IntStream.range(0, 20).map(test -> NodeMachine.drawProcessors(1, "Test" + test)))
        .containsOnly(2, 4, 8);
  }

  @Test
  void oneTestDrawsEveryCountAmongTheSeeds() {
    assertThat(LongStream.range(0, 20).mapToInt(seed -> NodeMachine.drawProcessors(seed, "Test")))
        .containsOnly(2, 4, 8);
  }

  @Test
  void largeMachinesAreDrawnWithOneLoopAndWithSeveral() {
    assertThat(
            IntStream.range(0, 40)
                .mapToObj(test -> "Test" + test)
                .filter(test -> NodeMachine.drawProcessors(1, test) == 8)
                .map(test -> NodeMachine.drawsAutoLoops(1, test)))
        .containsOnly(true, false);
  }

  @Test
  void aClusterGetsTheDrawOfItsTest() {
    int drawn =
        NodeMachine.drawProcessors(
            Seeds.of("cluster.seed"), "NodeMachineTest.aClusterGetsTheDrawOfItsTest");

    assertThat(serverInfo(ClusterLayout.of(1)))
        .containsEntry("sizing_processors", "" + Integer.getInteger("test.processors", drawn));
  }

  @ParameterizedTest
  @CsvSource({"2, 0, 0", "8, 0, 1", "8, auto, 4"})
  void theCountDecidesTheClientLoops(int processors, String ioThreads, String loops) {
    assertThat(
            serverInfo(ClusterLayout.of(1, "--io-threads", ioThreads).withProcessors(processors)))
        .containsEntry("sizing_io_threads", loops);
  }

  @Test
  @Tag("long")
  void aProcessGetsTheCountAndTheJdk() {
    assertThat(serverInfo(ClusterLayout.of(1).withProcessors(8).onJava25()))
        .containsEntry("sizing_processors", "8")
        .hasEntrySatisfying("java_version", version -> assertThat(version).startsWith("25"));
  }

  private static Map<String, String> serverInfo(ClusterLayout layout) {
    try (LocalCluster cluster = layout.start()) {
      return cluster.info(1, "server");
    }
  }
}
