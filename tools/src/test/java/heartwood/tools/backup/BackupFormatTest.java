package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.users.PasswordChange;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.tools.console.Failure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupFormatTest {
  private static final Manifest MANIFEST =
      new Manifest(
          7,
          4,
          new Point(
              "if0000001-f000000000000002",
              9,
              20,
              -3,
              1_700_000_000_000L,
              new PasswordChange(2, 0, 0, "sha256:ab")));

  @Test
  void fileIsReadAsItWasWritten() throws IOException {
    assertThat(read(file())).containsExactly(new byte[] {1, 2}, new byte[] {3, 4});
    assertThat(MANIFEST.incarnation()).isEqualTo(0xf0000001L);
    assertThat(MANIFEST.clusterId()).isEqualTo(0xf000000000000002L);
  }

  @Test
  void everyTruncationNamesItsOffset() throws IOException {
    byte[] whole = file();
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> read(part))
          .hasMessage("f is truncated: it ends at offset " + length + ".");
    }
  }

  @Test
  void everyFlippedBitIsFound() throws IOException {
    byte[] whole = file();
    for (int bit = 0; bit < 8 * whole.length; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThatThrownBy(() -> read(damaged))
          .isInstanceOf(Failure.class)
          .hasMessageContaining("offset");
    }
  }

  @Test
  void missingBlockAndExtraBytesAreFound() throws IOException {
    byte[] whole = file();
    int end = whole.length - BackupFormat.BLOCK_HEADER_BYTES;
    int lastState = end - BackupFormat.BLOCK_HEADER_BYTES - 2;
    byte[] shorter = Arrays.copyOf(whole, lastState + BackupFormat.BLOCK_HEADER_BYTES);
    System.arraycopy(whole, end, shorter, lastState, BackupFormat.BLOCK_HEADER_BYTES);

    assertThatThrownBy(() -> read(shorter)).hasMessageContaining("damaged at offset " + lastState);
    assertThatThrownBy(() -> read(Arrays.copyOf(whole, whole.length + 1)))
        .hasMessageContaining("damaged at offset " + whole.length);
  }

  private static byte[] file() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(bytes, MANIFEST);
    writer.write(BackupFormat.STATE, new byte[] {1, 2});
    writer.write(BackupFormat.STATE, new byte[] {3, 4});
    assertThat(writer.finish()).isEqualTo(bytes.size());
    return bytes.toByteArray();
  }

  private static List<byte[]> read(byte[] file) throws IOException {
    BackupReader reader = new BackupReader("f", new ByteArrayInputStream(file));
    assertThat(reader.manifest()).isEqualTo(MANIFEST);
    List<byte[]> payloads = new ArrayList<>();
    for (BackupReader.Block block = reader.next(); block != null; block = reader.next()) {
      payloads.add(block.payload());
    }
    return payloads;
  }
}
