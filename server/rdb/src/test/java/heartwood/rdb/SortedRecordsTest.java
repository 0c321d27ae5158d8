package heartwood.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedRecordsTest {
  private record Key(int rank, String hex) {}

  private final Random random = new Random(1);
  private final Path path;

  SortedRecordsTest(@TempDir Path directory) {
    path = directory.resolve("dump.rdb");
  }

  @Test
  void keysMoveWithTheirPrefixesAndPassNoOtherRecord() throws Exception {
    StringBuilder given = new StringBuilder();
    StringBuilder wanted = new StringBuilder();
    String expiryBeforeAux = "fc" + Sample.time(7) + "fa 0161 0162 00 0163 0164";
    for (String fixed : List.of("", "fe01", "f5 0161", expiryBeforeAux)) {
      given.append(fixed);
      wanted.append(fixed);
      List<Key> keys = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        int rank = random.nextInt(100);
        String prefix = List.of("", "f805", "fc" + Sample.time(i) + "f907").get(random.nextInt(3));
        keys.add(new Key(rank, prefix + "00 01%02x 02%04x".formatted(rank, i)));
      }
      keys.forEach(key -> given.append(key.hex));
      keys.stream().sorted(Comparator.comparing(Key::rank)).forEach(key -> wanted.append(key.hex));
    }
    byte[] expected = Sample.file(10, wanted.toString());
    Arrays.fill(expected, expected.length - Long.BYTES, expected.length, (byte) 0);

    assertThat(sorted(Sample.file(10, given.toString()))).isEqualTo(expected);
  }

  @Test
  void theChecksumIsVerifiedBeforeItIsDropped() {
    byte[] file = Sample.file(10, "00 0161 0162");
    file[file.length - 1]++;

    assertThatThrownBy(() -> sorted(file)).hasMessageContaining("wrong checksum");
  }

  private byte[] sorted(byte[] bytes) throws IOException, RdbException {
    try (FileChannel file = FileChannel.open(Files.write(path, bytes))) {
      return new SortedRecords(file, MemoryLimit.NONE, 100, key -> key[0]).readAllBytes();
    }
  }
}
