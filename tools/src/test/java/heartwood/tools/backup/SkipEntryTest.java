package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.version.ClusterVersion;
import heartwood.raft.log.LogBatch;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.Recovery;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.StepBudget;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a recovery says about the entries that it skips, and about those after them. */
@Tag("slow")
@Tag("long")
class SkipEntryTest {
  private final Path directory;
  private final ServerConfig config;

  SkipEntryTest(@TempDir Path directory) throws ConfigException {
    this.directory = directory;
    config = ConfigReader.read(List.of("--dir", directory.toString()));
    try (TestNode node = new TestNode(directory)) {
      node.run("SET before 1");
    }
  }

  @Test
  void secondFatalEntryIsNamedAndAnotherRecoverySkipsIt() throws ConfigException {
    long first = append(PlantedEntry.fatal("MSET", "a", "1", "b", "2"));
    long second = append(PlantedEntry.fatal("INCR", "a"));
    append(PlantedEntry.of(0, "SET", "after", "2"));

    assertThat(skipping(first).plan("one")).contains("  mset \"a\" \"b\" in database 0");
    assertThatThrownBy(() -> skipping(first).carryOut("one"))
        .hasMessageContainingAll("command: incr", "--skip-entry " + second);
    assertThat(skipping(second).carryOut("two")).isEmpty();

    try (TestNode node = new TestNode(directory)) {
      assertThat(node.call("MGET", "before", "a", "after")).isEqualTo("1 (nil) 2");
    }
  }

  @Test
  void unreadableEntryIsSkippedButAnAppliedOneIsRefused() {
    long index = append(new byte[3]);

    assertThatThrownBy(() -> skipping(2)).hasMessageContaining("already includes");
    assertThat(skipping(index).plan("one")).anyMatch(line -> line.contains("cannot be read"));
    assertThat(skipping(index).carryOut("one")).isEmpty();
  }

  @Test
  void cutsThatMayHaveMovedAreReported() {
    long fatal = append(PlantedEntry.fatal("INCR", "a"));
    long resuming = append(withFlags(EntryFormat.RESUME));
    long cutting = append(withFlags(EntryFormat.flagsOf(new StepBudget(1))));

    assertThat(String.join("\n", skipping(fatal).carryOut("one")))
        .contains("Entry " + resuming + " repeats", "Entry " + cutting + " used up");
  }

  private static byte[] withFlags(int flags) {
    byte[] payload = PlantedEntry.of(0, "MSET", "a", "1", "b", "2");
    EntryFormat.seal(payload, flags, ClusterVersion.LATEST, 0, 0, 1);
    return payload;
  }

  private Recovery skipping(long index) {
    return Recovery.of(config, new Recovery.Options(false, Set.of(index), false));
  }

  private long append(byte[] payload) {
    try (LmdbLogStore log = LmdbLogStore.open(directory.resolve("log"), LmdbOptions.forLog())) {
      LogEntry entry =
          new LogEntry(
              log.lastIndex() + 1, log.hardState().currentTerm(), EntryKind.COMMANDS, payload);
      log.write(new LogBatch(List.of(entry), log.hardState()));
      return entry.index();
    }
  }
}
