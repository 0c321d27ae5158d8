package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.LogException;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.storage.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log when all payloads stay in the journal, so that LMDB's rows only refer to them. */
@Tag("slow")
class KeptJournalTest extends SmallJournalTest {
  private static final JournalRetentionRule EVERYTHING = new JournalRetentionRule(0, 0);

  KeptJournalTest(@TempDir Path temp) {
    super(temp);
  }

  @Override
  void setUp(LmdbLogStore log) {
    log.keepInJournal(EVERYTHING);
  }

  /** Its last rows may still fit. */
  @Override
  void requireFullAtStart(Path directory, LmdbOptions small) {}

  @Test
  void payloadIsStoredOnDiskOnlyOnce() throws IOException {
    LmdbLogStore log = log();
    String text = "only once on this disk";
    log.write(
        batch(
            TERM_9,
            List.of(
                new LogEntry(1, 1, EntryKind.COMMANDS, text.getBytes(StandardCharsets.UTF_8)))));
    log.write(batch(TERM_9, run(2, 200, 1)));
    log.awaitMover();

    assertThat(log.read(1, 1, 0).get(0).payload()).asString().isEqualTo(text);
    int files = 0;
    for (Path file : Directories.list(directory())) {
      files += Files.readString(file, StandardCharsets.ISO_8859_1).contains(text) ? 1 : 0;
    }
    assertThat(files).isEqualTo(1);
  }

  /** The entry is then fetched from another node. */
  @Test
  void corruptedPayloadInTheJournalIsFoundAndRepaired() throws IOException {
    LmdbLogStore log = log();
    List<LogEntry> written = run(1, 300, 1);
    for (LogEntry entry : written) {
      log.write(batch(TERM_9, List.of(entry)));
    }
    log.awaitMover();
    byte[] bytes = Files.readAllBytes(directory().resolve("journal-0"));
    for (int at = 512; at < bytes.length; at++) {
      bytes[at] ^= 1;
    }
    Files.write(directory().resolve("journal-0"), bytes);

    assertThatThrownBy(log::verify).isInstanceOf(LogException.Corrupt.class);
    for (LogEntry entry : written) {
      log.repair(entry);
    }

    log.verify();
    assertSame(log.read(1, 300, Integer.MAX_VALUE), written);
  }

  @Test
  void compactionFreesTheJournalsFiles() {
    LmdbLogStore log = log();
    for (int index = 1; index <= 2000; index++) {
      log.write(batch(TERM_9, run(index, 1, 1)));
      if (index % 100 == 0) {
        log.compact(index - 50);
      }
    }

    assertThat(fileCount()).isLessThan(40);
  }

  /** A node with a nearly full disk refuses writes, so it must not need one to get space back. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void freeFilesAreDeletedWithoutAnotherWrite(boolean isReset) {
    LmdbLogStore log = logOfThousandEntries();
    int filesBefore = fileCount();

    if (isReset) {
      log.reset(2000, 1);
    } else {
      log.compact(950);
    }
    log.awaitMover();

    assertThat(fileCount()).isLessThan(filesBefore / 2);
    log.verify();
  }

  @Test
  void spareFilesAreGivenUpWhenTheDiskIsLow() {
    LmdbLogStore log = logOfThousandEntries();
    log.compact(300);
    log.awaitMover();
    int filesBefore = fileCount();

    log.setDiskLow(true);
    log.awaitMover();

    assertThat(fileCount()).isLessThan(filesBefore * 4 / 5);
    log.verify();
  }

  private LmdbLogStore logOfThousandEntries() {
    LmdbLogStore log = log();
    for (int index = 1; index <= 1000; index++) {
      log.write(batch(TERM_9, run(index, 1, 1)));
    }
    log.awaitMover();
    return log;
  }

  private int fileCount() {
    return Directories.list(directory()).size();
  }
}
