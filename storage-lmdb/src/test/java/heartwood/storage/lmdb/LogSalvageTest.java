package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import heartwood.storage.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage to the real files of a log is harmless or noticed, and the rest can be salvaged. */
class LogSalvageTest {
  private static final NodeIdentity IDENTITY = new NodeIdentity(7, new NodeId(1), 99);
  private static final LmdbOptions OPTIONS = LmdbOptions.forLog().withMapSizeBytes(16 << 20);
  private static final int PAGE = 4096;
  private static final int LAST = 100;
  private static final long TERM = entry(LAST).term();

  private enum Fault {
    BIT,
    HEADER_BIT,
    ZEROED_PAGE,
    OTHER_PAGE,
    OLD_PAGE,
    OLD_FILE,
    TRUNCATED,
    DELETED
  }

  private final Path temp;

  /** The files at several times. The last item has them after the stop. */
  private final List<Map<String, byte[]>> versions = new ArrayList<>();

  LogSalvageTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    try (LmdbLogStore log = LmdbLogStore.create(directory(), IDENTITY, OPTIONS, 16 * PAGE)) {
      log.setRepairable(true);
      for (int index = 1; index <= LAST; index++) {
        write(log, entry(index));
        log.awaitMover();
        if (index % 11 == 0) {
          versions.add(files());
        }
      }
    }
    versions.add(files());
  }

  @Test
  @Tag("long")
  void damageToAnyFileNeverYieldsAShorterLog() throws IOException {
    int salvaged = 0;
    for (int seed = Integer.getInteger("first", 0);
        seed < Integer.getInteger("seeds", 48);
        seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Map<String, byte[]> intact = versions.get(versions.size() - 1);
      restore(intact);
      String name =
          random.nextBoolean()
              ? "data.mdb"
              : List.copyOf(intact.keySet()).get(random.nextInt(intact.size()));
      Fault fault = Fault.values()[seed % Fault.values().length];
      damage(name, fault, random);
      try {
        salvaged += openAndRepair() ? 1 : 0;
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + fault + " in " + name, e);
      }
    }
    assertThat(salvaged).isPositive();
  }

  /** Does what a node and its leader would do. Returns whether the log had to be salvaged. */
  private boolean openAndRepair() {
    boolean isSalvaged = false;
    try (LmdbLogStore log = open()) {
      assertThat(log.lastIndex()).isEqualTo(LAST);
    } catch (LogException.Corrupt damage) {
      salvage().close();
      isSalvaged = true;
    }
    try (LmdbLogStore log = open()) {
      assertThat(log.identity()).isEqualTo(IDENTITY);
      assertThat(log.hardState()).isEqualTo(hardState(TERM));
      assertThat(log.suspectTerm()).isEqualTo(isSalvaged ? TERM : 0);
      List<LogEntry> lost = new ArrayList<>();
      for (long index = log.lastIndex() + 1; index <= LAST + 40; index++) {
        lost.add(entry(index));
      }
      log.write(new LogBatch(lost, hardState(TERM + 1)));
    }
    try (LmdbLogStore log = open()) {
      assertThat(log.suspectTerm()).isZero();
      for (long index = 1; index <= LAST + 40; index++) {
        try {
          log.read(index, index, 1);
        } catch (LogException.Corrupt damage) {
          log.repair(entry(damage.index()));
        }
        assertThat(log.read(index, index, 1).get(0).payload()).isEqualTo(entry(index).payload());
      }
    }
    return isSalvaged;
  }

  @Test
  void lostLastRecordIsDamageBelowTheMarkAndATornWriteBeyondIt() throws IOException {
    Map<String, byte[]> beforeLastWrite = versions.get(versions.size() - 2);
    restore(beforeLastWrite, "journal-");
    assertThatThrownBy(this::open).isInstanceOf(LogException.Corrupt.class);

    restore(beforeLastWrite, "SYNCED-");
    try (LmdbLogStore log = open()) {
      assertThat(log.lastIndex()).isEqualTo(LAST - 1);
      assertThat(log.suspectTerm()).isZero();
    }
  }

  @Test
  void voteIsMarkedBeforeTheWriteReturns() throws IOException {
    Map<String, byte[]> before;
    Map<String, byte[]> atCrash;
    try (LmdbLogStore log = open()) {
      log.awaitMover();
      before = files();
      log.write(new LogBatch(List.of(), hardState(9)));
      atCrash = files();
    }
    restore(before);
    restore(atCrash, "SYNCED-");

    assertThatThrownBy(this::open).isInstanceOf(LogException.Corrupt.class);
    try (LmdbLogStore log = salvage()) {
      assertThat(log.hardState()).isEqualTo(hardState(9));
      assertThat(log.lastIndex()).isEqualTo(LAST);
    }
  }

  @Test
  void lostResetIsNoticedThoughItBypassesTheJournal() throws IOException {
    Map<String, byte[]> before;
    try (LmdbLogStore log = open()) {
      log.awaitMover();
      before = files();
      log.reset(500, TERM);
    }
    restore(before, "data.mdb");

    assertThatThrownBy(this::open).isInstanceOf(LogException.Corrupt.class);
  }

  @Test
  void truncationByANewLeaderIsNoDamage() {
    try (LmdbLogStore log = open()) {
      write(log, new LogEntry(5, 9, EntryKind.NOOP, new byte[0]));
    }

    try (LmdbLogStore log = open()) {
      assertThat(log.lastIndex()).isEqualTo(5);
      assertThat(log.suspectTerm()).isZero();
    }
  }

  private void damage(String name, Fault fault, SplittableRandom random) throws IOException {
    Path file = directory().resolve(name);
    byte[] bytes = Files.readAllBytes(file);
    byte[] old =
        Objects.requireNonNull(versions.get(random.nextInt(versions.size() - 1)).get(name));
    int length = Math.min(PAGE, bytes.length);
    int page = PAGE * random.nextInt(bytes.length / length);
    switch (fault) {
      case BIT -> bytes[usedOffset(bytes, page, random)] ^= (byte) (1 << random.nextInt(8));
      case HEADER_BIT ->
          bytes[page + random.nextInt(Math.min(length, page < 2 * PAGE ? 152 : 24))] ^=
              (byte) (1 << random.nextInt(8));
      case ZEROED_PAGE -> Arrays.fill(bytes, page, page + length, (byte) 0);
      case OTHER_PAGE ->
          System.arraycopy(
              bytes, PAGE * random.nextInt(bytes.length / length), bytes, page, length);
      case OLD_PAGE ->
          System.arraycopy(Arrays.copyOf(old, bytes.length), page, bytes, page, length);
      case OLD_FILE -> bytes = old;
      case TRUNCATED ->
          bytes = Arrays.copyOf(bytes, random.nextBoolean() ? page : random.nextInt(bytes.length));
      case DELETED -> {
        Files.delete(file);
        return;
      }
    }
    Files.write(file, bytes);
  }

  /** Prefers a byte that is not zero, because most pages are nearly empty. */
  private static int usedOffset(byte[] bytes, int page, SplittableRandom random) {
    return random
        .ints(200, page, Math.min(page + PAGE, bytes.length))
        .filter(offset -> bytes[offset] != 0)
        .findFirst()
        .orElse(page);
  }

  private Map<String, byte[]> files() throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (Path file : Directories.list(directory())) {
      if (Files.size(file) > 0) {
        files.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    }
    return files;
  }

  private void restore(Map<String, byte[]> files) throws IOException {
    restore(files, "");
  }

  private void restore(Map<String, byte[]> files, String prefix) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      if (file.getKey().startsWith(prefix)) {
        Files.write(directory().resolve(file.getKey()), file.getValue());
      }
    }
  }

  private Path directory() {
    return temp.resolve("log");
  }

  private LmdbLogStore open() {
    return LmdbLogStore.open(directory(), OPTIONS);
  }

  private LmdbLogStore salvage() {
    LogSalvage salvage = Objects.requireNonNull(LogSalvage.of(directory(), OPTIONS));
    assertThat(salvage.isRepairable()).isTrue();
    return salvage.open();
  }

  private static void write(LmdbLogStore log, LogEntry entry) {
    log.write(new LogBatch(List.of(entry), hardState(entry.term())));
  }

  private static HardState hardState(long term) {
    return new HardState(term, new NodeId(2), 0);
  }

  private static LogEntry entry(long index) {
    byte[] payload = new byte[index % 30 == 0 ? 3000 : 100];
    Arrays.fill(payload, (byte) index);
    return new LogEntry(index, 1 + index / 40, EntryKind.COMMANDS, payload);
  }
}
