package heartwood.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.message.Frame;
import heartwood.raft.message.NodeId;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.IncomingSnapshot;
import heartwood.storage.snapshot.SnapshotId;
import heartwood.storage.snapshot.StagedSnapshot;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that use the signatures of the first release. This class compiles against it too. */
@SuppressWarnings("deprecation") // The deprecated signatures are the subject.
class DeprecatedApiTest {
  private static final LmdbOptions OPTIONS = new LmdbOptions(16L << 20, 8, true);

  @Test
  void oldConstructorsKeepTheirArguments() {
    Frame frame = new Frame((byte) 7, new NodeId(2), 3, ByteBuffer.allocate(5));

    assertThat(frame.kind()).isEqualTo((byte) 7);
    assertThat(frame.group()).isEqualTo(3);
    assertThat(frame.body().remaining()).isEqualTo(5);
    assertThat(new LmdbOptions(1 << 20, 256, true))
        .isEqualTo(LmdbOptions.forLog().withMapSizeBytes(1 << 20));
  }

  @Test
  void snapshotIsStagedAndReceivedWithTheOldId(@TempDir Path temp) throws Exception {
    ByteBuffer file = ByteBuffer.allocate(1 << 20);
    try (StateDirectory sender = StateDirectory.create(temp.resolve("sender"), OPTIONS);
        LmdbTables tables = sender.openTables()) {
      VersionedStore.initialize(tables, new Applied(70, 5, 0, 0, 0, new byte[0]));
      try (StagedSnapshot staged = sender.stage(tables, 3)) {
        staged.read(0, file);
      }
    }
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    sha256.update(file.flip().duplicate());

    try (StateDirectory receiver = StateDirectory.create(temp.resolve("receiver"), OPTIONS)) {
      IncomingSnapshot incoming =
          receiver.receive(new SnapshotId(3, 70, 5, file.remaining(), sha256.digest()));
      incoming.write(0, file);
      receiver.install(incoming);

      try (LmdbTables tables = receiver.openTables()) {
        assertThat(VersionedStore.appliedOf(tables).index()).isEqualTo(70);
      }
    }
  }

  @Test
  void digestOfFewerThanEightBytesIsRefused(@TempDir Path temp) {
    try (StateDirectory receiver = StateDirectory.create(temp.resolve("receiver"), OPTIONS)) {
      assertThatThrownBy(() -> receiver.receive(new SnapshotId(3, 70, 5, 100, new byte[4])))
          .hasMessage("sha256: 4 bytes (expected: 8 or more)");
    }
  }
}
