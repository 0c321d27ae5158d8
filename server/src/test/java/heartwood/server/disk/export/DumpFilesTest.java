package heartwood.server.disk.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.config.Directives;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.RedisFiles;
import heartwood.server.disk.directory.Replacement;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DumpFilesTest {
  private final Path volume;

  DumpFilesTest(@TempDir Path root) throws IOException {
    volume = Files.createDirectory(root.resolve("volume"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"dump.rdb", "appendonly.aof", "appendonlydir"})
  void aCrashAtEachStepLeavesWholeDataAndTheFilesOfRedis(String place) throws IOException {
    importFrom(place);
    List<Path> crashes = new ArrayList<>();
    DumpFiles files = filesIn(volume);
    files.afterStep = () -> crashes.add(copy(COPY_ATTRIBUTES));

    publish(files, volume.resolve(place), "one");
    publish(files, volume.resolve(place), "two");

    assertThat(crashes).hasSizeGreaterThan(6);
    for (Path crashed : crashes) {
      assertThat(loaded(crashed.resolve(place))).isIn("of Redis", export("one"), export("two"));
      assertThat(filesIn(crashed).putBack()).isEmpty();
      publish(filesIn(crashed), crashed.resolve(place), "three");
      assertThat(loaded(crashed.resolve(place))).isEqualTo(export("three"));
      assertThat(loaded(crashed.resolve(place + ".before-heartwood"))).isEqualTo("of Redis");
      assertThat(crashed.resolve("appendonlydir/appendonly.aof.1.incr.aof")).doesNotExist();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"of Redis", "older", "latest"})
  void aDumpThatWasPutBackOutlivesTheNextExport(String which) throws IOException {
    importFrom("dump.rdb");
    Path dump = volume.resolve("dump.rdb");
    publish(filesIn(volume), dump, "older");
    publish(filesIn(volume), dump, "latest");
    String backup = which.equals("of Redis") ? which : export(which);

    Files.setLastModifiedTime(Files.writeString(dump, backup, ISO_8859_1), FileTime.fromMillis(7));
    publish(filesIn(volume), dump, "next");

    assertThat(filesIn(volume).keepPutBack()).containsExactly(volume.resolve("dump.rdb.put-back"));
    assertThat(loaded(volume.resolve("dump.rdb.put-back"))).isEqualTo(backup);
    assertThat(loaded(dump)).isEqualTo(export("next"));
  }

  @Test
  void aCopyWithNewTimesStillKnowsItsDump() throws IOException {
    publish(filesIn(volume), volume.resolve("dump.rdb"), "one");

    assertThat(filesIn(copy()).putBack()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"dump.rdb, true", "dump.rdb, false", "appendonlydir, true", "appendonlydir, false"})
  void aLiveCopyMayHaveTheRecordOfAnotherExport(String place, boolean isRecordLate)
      throws IOException {
    importFrom(place);
    publish(filesIn(volume), volume.resolve(place), "one");
    Path early = copy();
    publish(filesIn(volume), volume.resolve(place), "two");
    Path torn = isRecordLate ? early : volume;
    Directories.rename((isRecordLate ? volume : early).resolve("DUMPED"), torn.resolve("DUMPED"));
    Path foreign = Files.writeString(torn.resolve("appendonly.aof"), "of another Redis");
    assertThat(filesIn(torn).putBack()).contains(torn.resolve(place));

    filesIn(torn).onLiveCopy();

    assertThat(filesIn(torn).putBack()).containsExactly(foreign);
    publish(filesIn(torn), torn.resolve(place), "three");
    assertThat(loaded(torn.resolve(place + ".kept")))
        .isEqualTo(export(isRecordLate ? "one" : "two"));
  }

  @Test
  void theDumpOfAnEarlierReleaseIsKeptWithoutAWarning() throws IOException {
    Files.writeString(volume.resolve("dump.rdb"), export("old"), ISO_8859_1);

    publish(filesIn(volume), volume.resolve("dump.rdb"), "new");

    assertThat(loaded(volume.resolve("dump.rdb.kept"))).isEqualTo(export("old"));
    assertThat(filesIn(volume).keepPutBack()).isEmpty();
  }

  @Test
  void theLastDumpBeforeARecoveryIsKept() throws IOException {
    List<Integer> incarnations = List.of(1, 1, 2, 2);
    for (int revision = 0; revision < incarnations.size(); revision++) {
      DumpFiles files = filesIn(volume);
      files.record.beforeExport(incarnations.get(revision), revision);
      publish(files, volume.resolve("dump.rdb"), "at " + revision);
    }

    assertThat(volume.toFile().list()).containsOnly("DUMPED", "dump.rdb", "dump.rdb.kept");
    assertThat(loaded(volume.resolve("dump.rdb.kept"))).isEqualTo(export("at 1"));
  }

  @Test
  void anEraseLeavesADumpUnderAnEarlierName() throws IOException {
    publish(filesIn(volume), volume.resolve("monday.rdb"), "monday");
    publish(filesIn(volume), volume.resolve("dump.rdb"), "friday");

    assertThat(filesIn(volume).ownPlaces()).containsExactly(volume.resolve("dump.rdb"));
  }

  @Test
  void theLastDumpBeforeALoadIsKept() throws IOException {
    publish(filesIn(volume), volume.resolve("dump.rdb"), "today");

    filesIn(volume).onImported(volume, false);
    publish(filesIn(volume), volume.resolve("dump.rdb"), "last week");

    assertThat(loaded(volume.resolve("dump.rdb.kept"))).isEqualTo(export("today"));
  }

  @Test
  void aReadOnlyDumpIsKeptAndReplaced() throws IOException { // Root may write any file.
    importFrom("dump.rdb");
    Path dump = volume.resolve("dump.rdb");
    assertThat(dump.toFile().setReadOnly()).isTrue();

    publish(filesIn(volume), dump, "new");

    assertThat(loaded(dump)).isEqualTo(export("new"));
    assertThat(loaded(volume.resolve("dump.rdb.before-heartwood"))).isEqualTo("of Redis");
  }

  @Test
  void failedExportsDoNotAddUpInTheRecord() throws IOException {
    for (String data : List.of("one", "two", "three")) {
      DumpFiles files = filesIn(volume);
      files.afterStep = () -> Directories.delete(volume.resolve("dump.rdb.copy.partial"));
      assertThatThrownBy(() -> publish(files, volume.resolve("dump.rdb"), data))
          .isInstanceOf(UncheckedIOException.class);
    }

    assertThat(filesIn(volume).record.ownFiles()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\302\0\312\232\73", "\0121000000000"})
  void theAgeOfADumpIsItsOwnAndNotThatOfItsCopy(String time) throws IOException {
    Path dump =
        Files.writeString(volume.resolve("a.rdb"), "REDIS0009\372\5ctime" + time, ISO_8859_1);

    assertThat(DumpFiles.ages(dump, 1_000_000_060_999L))
        .isEqualTo(
            "It is from 2001-09-09T01:46:40Z, and the node's data from 2001-09-09T01:47:40Z or later.");
  }

  private void importFrom(String place) throws IOException {
    if (place.equals("appendonlydir")) {
      Path folder = Files.createDirectory(volume.resolve(place));
      Files.writeString(folder.resolve("appendonly.aof.1.base.rdb"), "of ");
      Files.writeString(folder.resolve("appendonly.aof.1.incr.aof"), "Redis");
      Files.writeString(
          folder.resolve("appendonly.aof.manifest"),
          "file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n");
    } else {
      Files.writeString(volume.resolve(place), "of Redis");
    }
    List<String> lines = new ArrayList<>();
    for (Path file : DumpFiles.filesOf(settingsOf(volume))) {
      lines.add(RedisFiles.fingerprint(volume.relativize(file), file));
    }
    Files.write(NodeFile.IMPORTED.in(volume), lines);
    filesIn(volume).onImported(volume, true);
  }

  private static String loaded(Path place) throws IOException {
    if (!Files.isDirectory(place)) {
      return Files.readString(place, ISO_8859_1);
    }
    StringBuilder all = new StringBuilder();
    for (String line : Files.readAllLines(place.resolve("appendonly.aof.manifest"))) {
      all.append(loaded(place.resolve(line.split(" ", -1)[1])));
    }
    return all.toString();
  }

  private static void publish(DumpFiles files, Path place, String data) throws IOException {
    Path partial = place.resolveSibling(NodeExports.PARTIAL_FILE);
    files.publish(Files.writeString(partial, export(data), ISO_8859_1), place);
  }

  private static String export(String data) {
    return RdbExport.MARK + data + "\377checksum";
  }

  private static DumpFiles filesIn(Path directory) throws IOException {
    return new DumpFiles(settingsOf(directory));
  }

  private static DumpSettings settingsOf(Path directory) {
    return new DumpSettings(ServerConfig.defaults().with(Directives.DIR, directory.toString()));
  }

  private Path copy(CopyOption... options) {
    Path copy = Replacement.freeName(volume.resolveSibling(""), "copy");
    try (Stream<Path> files = Files.walk(volume)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(volume.relativize(file)), options);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return copy;
  }
}
