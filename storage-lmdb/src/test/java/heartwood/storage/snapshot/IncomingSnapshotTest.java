package heartwood.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncomingSnapshotTest {
  /** How many bytes are received before the first sync. */
  private static final int SYNC_BYTES = 64 << 20;

  private final Path directory;
  private int failuresLeft = 1;

  IncomingSnapshotTest(@TempDir Path temp) throws IOException {
    this.directory = Files.createDirectory(temp.resolve("incoming-7"));
  }

  /**
   * The kernel reports a failed write only once: the next sync succeeds although nothing was
   * repaired.
   */
  @Test
  @Tag("long")
  void aFileWithAFailedSyncIsNotUsedAnyMore() throws Exception {
    byte[] bytes = new byte[SYNC_BYTES + 1];
    IncomingSnapshot incoming = incoming(bytes);

    assertThatThrownBy(() -> incoming.write(0, ByteBuffer.wrap(bytes, 0, SYNC_BYTES)))
        .isInstanceOf(UncheckedIOException.class);

    assertThat(incoming.isCondemned()).isTrue();
    assertThatThrownBy(() -> incoming.write(SYNC_BYTES, ByteBuffer.allocate(1)))
        .isInstanceOf(StorageException.Corrupt.class);
    assertThatThrownBy(incoming::verify).isInstanceOf(StorageException.Corrupt.class);
    incoming.close();
    assertThat(directory).doesNotExist();
  }

  @Test
  void aFileThatCouldNotBeSyncedAtTheEndIsNotInstalled() throws Exception {
    byte[] bytes = new byte[100];
    try (IncomingSnapshot incoming = incoming(bytes)) {
      incoming.write(0, ByteBuffer.wrap(bytes));

      assertThatThrownBy(incoming::verify)
          .isInstanceOf(StorageException.Corrupt.class)
          .hasMessageContaining("not durable: Input/output error");
      assertThatThrownBy(incoming::verify).isInstanceOf(StorageException.Corrupt.class);
      assertThat(incoming.isVerified()).isFalse();
    }
  }

  private IncomingSnapshot incoming(byte[] bytes) throws IOException {
    Path file = Files.write(directory.resolveSibling("whole"), bytes);
    return new IncomingSnapshot(
        directory,
        new SnapshotId(new NodeId(1), 7, 1, bytes.length, StateDirectory.digest(file)),
        (channel, withLength) -> {
          if (failuresLeft-- > 0) {
            throw new IOException("Input/output error");
          }
          channel.force(withLength);
        });
  }
}
