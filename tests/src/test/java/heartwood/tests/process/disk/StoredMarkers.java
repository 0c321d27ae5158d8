package heartwood.tests.process.disk;

import static heartwood.testsupport.commands.RemovedMarkers.MARKER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Hash64;
import heartwood.storage.TablesReader;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.history.RunReader;
import heartwood.storage.history.RunTables;
import heartwood.storage.history.RunWalk;
import heartwood.storage.history.VersionWalk;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Searches files for the marker. Stateless. */
@NullMarked
final class StoredMarkers {
  private static final Pattern NUMBERED = Pattern.compile(Pattern.quote(MARKER) + "(\\d*)");

  private StoredMarkers() {}

  static List<Path> filesWithMarker(Path directory) {
    return files(directory).filter(file -> read(file).contains(MARKER)).toList();
  }

  /** The numbers that follow markers. It also decodes the history, whose compression hides some. */
  static Set<String> inStoppedNode(Path directory) {
    Set<String> numbers = new TreeSet<>();
    files(directory).forEach(file -> search(read(file), numbers));
    List<Path> states =
        files(directory.resolve("state")).filter(file -> file.endsWith("data.mdb")).toList();
    assertThat(states).isNotEmpty();
    states.forEach(file -> searchHistory(file.resolveSibling("."), numbers));
    return numbers;
  }

  private static void searchHistory(Path state, Set<String> numbers) {
    try (LmdbTables file = LmdbTables.open(state, LmdbOptions.forState())) {
      CheckedTables tables = new CheckedTables(file);
      RunTables runTables = new RunTables(tables);
      try (TablesReader reader = tables.read();
          RunReader runs = runTables.reader(reader)) {
        long versionCount = 0;
        for (String key : keysOf(runs)) {
          search(key, numbers);
          byte[] raw = key.getBytes(ISO_8859_1);
          try (VersionWalk versions =
              runs.versions(raw, Hash64.hash(0, raw), 0, Long.MAX_VALUE - 1)) {
            for (; versions.next(); versionCount++) {
              search(ISO_8859_1.decode(versions.value().slice()), numbers);
            }
          }
        }
        assertThat(versionCount).isEqualTo(runTables.check(reader));
      }
    }
  }

  private static Set<String> keysOf(RunReader runs) {
    Set<String> keys = new TreeSet<>();
    for (RunWalk walk : runs.walks(0)) {
      try (walk) {
        for (boolean on = walk.seek(new byte[0]); on; on = walk.next()) {
          keys.add(ISO_8859_1.decode(walk.key().slice()).toString());
        }
      }
    }
    return keys;
  }

  private static void search(CharSequence text, Set<String> numbers) {
    NUMBERED.matcher(text).results().forEach(match -> numbers.add(match.group(1)));
  }

  private static Stream<Path> files(Path directory) {
    assertThat(directory).isDirectory();
    // Closing a lock's file would release the lock of a node in this process.
    return below(directory)
        .filter(file -> Files.isRegularFile(file) && !file.toString().matches(".*(LOCK|lock.mdb)"));
  }

  /** {@link Files#walk} would fail if a running node deleted a file meanwhile. */
  private static Stream<Path> below(Path top) {
    if (!Files.isDirectory(top)) {
      return Stream.of(top);
    }
    try (Stream<Path> children = Files.list(top)) {
      return children.flatMap(StoredMarkers::below).toList().stream();
    } catch (NoSuchFileException e) {
      return Stream.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (NoSuchFileException e) {
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
