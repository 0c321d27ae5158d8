package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes whose files end too soon. To read behind the end of a mapped file would end the process, at
 * every start anew.
 */
@Tag("slow")
@Tag("long")
class TruncatedFileTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final int KEYS = 500;

  @Test
  void truncatedStateIsReplacedFromTheLeader() throws IOException {
    TestLog.current().allowErrors("damaged state moved aside");
    try (ClusterRig rig = ClusterRig.start(3, SteadyFlags.with())) {
      int victim = rig.follower();
      write(rig, victim);
      rig.terminate(victim);
      cutInHalf(stateFile(rig, victim));

      rig.restart(victim);

      rig.requireEqualDigests();
      rig.awaitLog(victim, "the file was cut short");
      assertThat(rig.unexpectedExit(victim)).isNull();
    }
  }

  @Test
  void singleNodeReportsATruncatedFileAndKeepsIt() throws IOException {
    try (ClusterRig rig = ClusterRig.start(1, SteadyFlags.with())) {
      write(rig, 1);
      rig.terminate(1);
      Path file = stateFile(rig, 1);
      cutInHalf(file);
      long left = Files.size(file);

      rig.restart(1);

      Await.until("the node ends", BOUND, () -> rig.unexpectedExit(1) != null);
      assertThat(rig.unexpectedExit(1)).isEqualTo(1); // No signal.
      assertThat(rig.log(1))
          .contains("the file was cut short", "There is no other node to get it from");
      assertThat(file).hasSize(left);
    }
  }

  private static void write(ClusterRig rig, int node) throws IOException {
    try (RawConnection client = rig.connectProxy(node)) {
      rig.awaitServing(client);
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.call("SET", "key:" + i, "v".repeat(1000)))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
    }
  }

  private static Path stateFile(ClusterRig rig, int node) throws IOException {
    Path state = rig.dataDirectory(node).resolve("state");
    return state.resolve(Files.readString(state.resolve("CURRENT")).strip()).resolve("data.mdb");
  }

  private static void cutInHalf(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() / 2);
    }
  }
}
