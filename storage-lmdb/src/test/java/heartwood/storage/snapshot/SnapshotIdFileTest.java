package heartwood.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotIdFileTest {
  @Test
  void noFlippedBitYieldsAnotherId(@TempDir Path directory) throws IOException {
    SnapshotId id = new SnapshotId(new NodeId(2), 120, 7, 81_920, -5);
    SnapshotIdFile.write(directory, id);
    assertThat(SnapshotIdFile.read(directory)).isEqualTo(id);
    byte[] sound = Files.readAllBytes(directory.resolve("ID"));

    for (int bit = 0; bit < 8 * sound.length; bit++) {
      byte[] damaged = sound.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      Files.write(directory.resolve("ID"), damaged);
      assertThat(SnapshotIdFile.read(directory)).as("bit %d", bit).isNull();
    }
  }
}
