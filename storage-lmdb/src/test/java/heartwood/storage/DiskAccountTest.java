package heartwood.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.DiskAccount.Reservation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("reserves most of the disk")
class DiskAccountTest {
  @Test
  void twoCopiesDoNotCountOnTheSameBytes(@TempDir Path directory) throws IOException {
    long bytes = DiskAccount.spareBytes(directory) / 3 * 2;
    Path first = directory.resolve("first");

    Reservation space = DiskAccount.reserve(directory, first, bytes, 0);
    try (space) {
      assertThat(DiskAccount.refusal(directory, bytes)).contains(" MB free, but the new files");
      assertThatThrownBy(() -> DiskAccount.reserve(directory, directory.resolve("b"), bytes, 0))
          .isInstanceOf(StorageException.Full.class);

      try (RandomAccessFile file = new RandomAccessFile(first.toFile(), "rw")) {
        file.setLength(bytes); // It is sparse, so the disk stays free.
      }
      assertThat(DiskAccount.refusal(directory, bytes)).as("what is written").isNull();
      Directories.delete(first);
    }

    assertThat(DiskAccount.refusal(directory, bytes)).isNull();
  }
}
