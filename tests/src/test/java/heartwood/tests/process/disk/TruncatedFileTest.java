package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes whose files end too soon. To read behind the end of a mapped file would end the process, at
 * every start anew.
 */
@Tag("slow")
@Tag("long")
@Tag("disk")
class TruncatedFileTest {
  private static final int KEYS = 500;

  @Test
  void truncatedStateIsReplacedFromTheLeader() throws IOException {
    TestLog.current().allowErrors("damaged state moved aside");
    try (LocalCluster cluster = ClusterLayout.of(3).start()) {
      int victim = cluster.follower();
      write(cluster, victim);
      cluster.stop(victim);
      cutInHalf(stateFile(cluster, victim));

      cluster.launch(victim);

      cluster.awaitEqualStates();
      cluster.awaitLog(victim, "the file was cut short");
      assertThat(cluster.exitCode(victim)).isNull();
    }
  }

  static void write(LocalCluster cluster, int node) throws IOException {
    try (RawConnection client = cluster.connect(node)) {
      cluster.awaitServing(client);
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.call("SET", "key:" + i, "v".repeat(1000)))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
    }
  }

  static Path stateFile(LocalCluster cluster, int node) throws IOException {
    Path state = cluster.directory(node).resolve("state");
    return state.resolve(Files.readString(state.resolve("CURRENT")).strip()).resolve("data.mdb");
  }

  static void cutInHalf(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() / 2);
    }
  }
}
