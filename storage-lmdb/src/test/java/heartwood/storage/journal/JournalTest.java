package heartwood.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTest {
  private static final long OWNER = 0x1234_5678_9ABC_DEF0L;
  private static final int FILE_BYTES = 4096; // One block for the header, seven for records.

  private final Path directory;

  JournalTest(@TempDir Path directory) {
    this.directory = directory;
    Journal.create(directory, OWNER, FILE_BYTES);
  }

  @Test
  void aNewJournalIsEmpty() {
    assertThat(recovered(0)).isEmpty();
  }

  @Test
  void recoveryReturnsTheRecordsAfterTheSavedOnesInOrder() throws IOException {
    write(0, "a", "b", "c");

    assertThat(recovered(1)).containsExactly("a", "b", "c");
    assertThat(recovered(3)).containsExactly("c");
    assertThat(recovered(4)).isEmpty();
  }

  /** The first size allows direct writes, in whole pages; the second does not. */
  @ParameterizedTest
  @ValueSource(ints = {128 * 4096, 128 * 4096 + 512})
  void recordsOfManySizesAreRecovered(int fileBytes) throws IOException {
    Journal.create(directory, OWNER, fileBytes);
    String[] bodies =
        IntStream.range(0, 40)
            .mapToObj(i -> i + "x".repeat(i * i * 37 % 9000))
            .toArray(String[]::new);

    write(0, bodies);

    assertThat(recovered(1)).containsExactly(bodies);
  }

  /** A power failure may garble every 4 KB sector that a write touches. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 17})
  void aTornWriteDamagesNoEarlierRecord(int earlierCount) throws IOException {
    Journal.create(directory, OWNER, 32 * 4096);
    List<String> earlier = IntStream.range(0, earlierCount).mapToObj(i -> "r" + i).toList();
    int tornPage;
    try (Journal journal = Journal.open(directory, OWNER)) {
      recover(journal, 0, body -> {});
      journal.turn(Set.of());
      for (String text : earlier) {
        journal.append(record(text));
      }
      journal.append(record("torn"));
      tornPage = journal.bodyPosition() / 4096;
    }

    byte[] bytes = Files.readAllBytes(file(0));
    Arrays.fill(bytes, tornPage * 4096, (tornPage + 1) * 4096, (byte) 0x5A);
    Files.write(file(0), bytes);

    assertThat(recovered(1)).isEqualTo(earlier);
  }

  /** Release 0.1.0 began records at multiples of 512 in files of every size. */
  @Test
  void tightlyPackedRecordsAreRecoveredFromALargeFile() throws IOException {
    write(0, "a", "x".repeat(1000), "c");
    for (int number = 0; number < 2; number++) {
      Files.write(file(number), Arrays.copyOf(Files.readAllBytes(file(number)), 32 * 4096));
    }

    assertThat(recovered(1)).containsExactly("a", "x".repeat(1000), "c");
  }

  @Test
  void recordsOfBothFilesAreOneSequence() throws IOException {
    try (Journal journal = Journal.open(directory, OWNER)) {
      recover(journal, 0, body -> {});
      journal.turn(Set.of());
      journal.append(record("a"));
      journal.turn(Set.of());
      journal.append(record("b"));
    }

    assertThat(recovered(1)).containsExactly("a", "b");
  }

  @Test
  void fileCapacityIsCountedInBlocks() throws IOException {
    try (Journal journal = Journal.open(directory, OWNER)) {
      recover(journal, 0, body -> {});
      journal.turn(Set.of());
      int most = 7 * 512 - Journal.HEADER_BYTES;

      assertThat(journal.fits(most)).isTrue();
      assertThat(journal.fits(most + 1)).isFalse();
      assertThat(journal.fits(Integer.MAX_VALUE)).isFalse();
      journal.append(record("x".repeat(most)));
      assertThat(journal.hasRoom(0)).isFalse();
      journal.turn(Set.of());
      assertThat(journal.hasRoom(most)).isTrue();
    }
    assertThat(recovered(1)).hasSize(1);
  }

  @Test
  void anUnfinishedRecordEndsTheJournal() throws IOException {
    write(0, "a", "b", "x".repeat(1000));
    damage(0, 512 * 4); // The second block of the last record.

    assertThat(recovered(1)).containsExactly("a", "b");
  }

  /**
   * Numbers are never reused, so an unfinished record that turns out to be complete later is
   * ignored.
   */
  @Test
  void theNumberOfAnUnfinishedRecordIsNotReused() throws IOException {
    write(0, "a", "torn");
    byte[] whole = Files.readAllBytes(file(0));
    damage(0, 512 * 2 + 24);
    assertThat(recovered(1)).containsExactly("a");

    long safe; // Do what the log does at a start: save "a" elsewhere, then write on.
    try (Journal journal = Journal.open(directory, OWNER)) {
      safe = recover(journal, 1, body -> {});
      journal.turn(Set.of());
      journal.append(record("new"));
    }
    byte[] revived = Files.readAllBytes(file(0));
    System.arraycopy(whole, 512 * 2, revived, 512 * 2, 512);
    Files.write(file(0), revived);

    assertThat(recovered(safe)).containsExactly("new");
  }

  @Test
  void aCompleteRecordAfterADamagedOneIsAnError() throws IOException {
    write(0, "a", "b", "c");
    damage(0, 512 * 2 + 24);

    assertThatThrownBy(() -> recovered(1))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining(
            "record 3 is missing or damaged, but the records up to 4 were written");
  }

  @Test
  void aMissingOrForeignFileIsNoticed() throws IOException {
    assertThatThrownBy(() -> Journal.open(directory, OWNER + 1))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("belongs to another data directory");
    Files.delete(file(1));
    assertThatThrownBy(() -> Journal.open(directory, OWNER))
        .isInstanceOf(StorageException.Corrupt.class)
        .hasMessageContaining("journal-1: missing");
  }

  /** A client's value may look like a record, but it cannot have the right checksum. */
  @Test
  void aValueIsNotMistakenForARecord() throws IOException {
    Path other = Files.createDirectory(directory.resolve("other"));
    Journal.create(other, OWNER + 1, FILE_BYTES);
    try (Journal journal = Journal.open(other, OWNER + 1)) {
      recover(journal, 2, body -> {});
      journal.turn(Set.of());
      journal.append(record("forged")); // Record 4.
    }
    byte[] forged = Arrays.copyOfRange(Files.readAllBytes(other.resolve("journal-0")), 512, 1024);
    write(0, "a"); // Record 2.
    byte[] bytes = Files.readAllBytes(file(0));
    System.arraycopy(forged, 0, bytes, 1024, 512);
    Files.write(file(0), bytes);

    assertThat(recovered(1)).containsExactly("a");
  }

  /**
   * Whatever is written, and wherever the journal switches files, recovery finds all records that
   * are not saved elsewhere.
   */
  @Test
  void noRecordAfterTheSavedOnesIsLost() throws IOException {
    for (long seed = 1; seed <= 30; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<String> unsafe = new ArrayList<>();
      long safe;
      Journal.create(directory, OWNER, FILE_BYTES);
      Journal journal = Journal.open(directory, OWNER);
      safe = recover(journal, 0, body -> {});
      journal.turn(Set.of());
      int inOther = 0;
      for (int step = 0; step < 40; step++) {
        String text = step + "-" + "y".repeat(random.nextInt(1500));
        if (!journal.hasRoom(text.length())) {
          // The other file's records are saved before it is overwritten.
          unsafe.subList(0, inOther).clear();
          safe += inOther;
          inOther = unsafe.size();
          journal.turn(Set.of());
        }
        journal.append(record(text));
        unsafe.add(text);
        if (random.nextInt(8) == 0) {
          journal.close();
          journal = Journal.open(directory, OWNER);
          List<String> found = new ArrayList<>();
          safe = recover(journal, safe, body -> found.add(text(body)));
          journal.turn(Set.of());
          assertThat(found).as("seed %d step %d", seed, step).isEqualTo(unsafe);
          unsafe.clear();
          inOther = 0;
        }
      }
      journal.close();
    }
  }

  @Test
  void retainedFileIsKeptUntilItIsReleased() throws IOException {
    try (Journal journal = Journal.open(directory, OWNER);
        JournalReader reader = journal.reader()) {
      recover(journal, 0, body -> {});
      journal.turn(Set.of());
      journal.append(record("a payload"));
      int kept = journal.number();
      JournalPlace place = new JournalPlace(kept, journal.bodyPosition() + 2, 7);

      for (int i = 0; i < 5; i++) {
        journal.turn(Set.of(kept));
        journal.append(record("x".repeat(1000)));
      }

      assertThat(new String(reader.read(place), StandardCharsets.US_ASCII)).isEqualTo("payload");
      assertThat(file(2)).exists();
      assertThatThrownBy(() -> reader.read(new JournalPlace(kept, FILE_BYTES - 1, 2)))
          .isInstanceOf(IOException.class);
      journal.turn(Set.of());
      assertThat(journal.number()).isEqualTo(kept);
    }
  }

  @Test
  void unneededFilesAreDeleted() throws IOException {
    try (Journal journal = Journal.open(directory, OWNER)) {
      recover(journal, 0, body -> {});
      Set<Integer> kept = new HashSet<>();
      for (int i = 0; i < 6; i++) {
        journal.turn(kept);
        kept.add(journal.number());
      }
      assertThat(file(5)).exists();

      journal.deleteSpare(Set.of(journal.number()), false);

      assertThat(directory.toFile().list())
          .containsExactlyInAnyOrder("journal-0", "journal-1", "journal-" + journal.number());
    }
  }

  private void write(long safe, String... texts) throws IOException {
    try (Journal journal = Journal.open(directory, OWNER)) {
      recover(journal, safe, body -> {});
      journal.turn(Set.of());
      for (String text : texts) {
        journal.append(record(text));
      }
    }
  }

  private List<String> recovered(long safe) {
    List<String> found = new ArrayList<>();
    try (Journal journal = Journal.open(directory, OWNER)) {
      recover(journal, safe, body -> found.add(text(body)));
    }
    return found;
  }

  /** Throws if a record is lost. Returns the number that the recovery has skipped. */
  private static long recover(Journal journal, long safe, Consumer<ByteBuffer> bodies) {
    String loss = journal.recover(safe, 0, Set.of(), bodies);
    if (loss != null) {
      throw new StorageException.Corrupt(loss);
    }
    return journal.lastSequence();
  }

  private static Consumer<ByteBuffer> record(String text) {
    byte[] body = text.getBytes(StandardCharsets.US_ASCII);
    return room -> room.position(Journal.HEADER_BYTES).put(body).flip();
  }

  private static String text(ByteBuffer body) {
    return StandardCharsets.US_ASCII.decode(body).toString();
  }

  private Path file(int number) {
    return directory.resolve("journal-" + number);
  }

  private void damage(int file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file(file));
    bytes[at] ^= 1;
    Files.write(file(file), bytes);
  }
}
