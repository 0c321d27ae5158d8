package heartwood.tests.replay;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryFormat;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes of two releases apply the same entries during an upgrade, and must compute the same bytes.
 * If a released version fails here, do not record it again: put the change behind a new Feature.
 *
 * <p>It replays the last two versions, and all of them under {@code -Plong}. The recordings have
 * every write command, but no forwarded or pipelined writes.
 */
@Order(1)
class OldEntriesTest {
  private static final CommandTable TABLE = ReplayCommands.table();
  private static final Set<String> COLLECTIONS =
      Set.of("hash", "list", "set", "sorted-set", "geo", "stream", "json");

  static IntStream versions() {
    return IntStream.rangeClosed(0, ClusterVersion.LATEST);
  }

  /** The versions of a rolling upgrade to this release; with {@code -Plong}, all versions. */
  static IntStream replayedVersions() {
    return versions().skip(Sizes.of("replay.firstVersion", ClusterVersion.LATEST - 1, 0));
  }

  @ParameterizedTest
  @MethodSource("replayedVersions")
  void entriesReplayToTheRecordedRepliesAndDigests(int version) throws Exception {
    Replayer.requireSameResults("version", version);
  }

  static IntStream loadVersions() {
    return IntStream.rangeClosed(Sizes.of("replay.firstLoadVersion", 9, 8), 9);
  }

  @ParameterizedTest
  @MethodSource("loadVersions")
  @Tag("long")
  void tunedCommandsKeepTheResultsAndChargesOfTheirRelease(int version) throws Exception {
    Replayer.requireSameResults("loads", version);
  }

  static IntStream undoVersions() {
    int first = Sizes.of("replay.firstUndoVersion", 12, 4);
    return IntStream.of(4, 5, 6, 7, 11, 12).filter(version -> version >= first);
  }

  @ParameterizedTest
  @MethodSource("undoVersions")
  @Tag("long")
  void undosReplayByTheRulesOfTheirRelease(int version) throws Exception {
    Replayer.requireSameResults("undos", version);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void everyWriteCommandIsRecorded(int version) throws IOException {
    Set<CommandSpec> recorded = recordedCommands(version, "");

    assertThat(writeCommands(version).filter(command -> !recorded.contains(command)))
        .as("writes that the recording of version %d lacks; see docs/internals/testing.md", version)
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("versions")
  void everyWriteOfACollectionIsRecordedOnALargeOne(int version) throws IOException {
    Set<CommandSpec> recorded = recordedCommands(version, " large:");

    assertThat(writeCommands(version).filter(command -> !recorded.contains(command)))
        .filteredOn(command -> COLLECTIONS.contains(command.facts().group()))
        .as("writes without a key large:… in version %d; see docs/internals/testing.md", version)
        .isEmpty();
  }

  private static Stream<CommandSpec> writeCommands(int version) {
    return Stream.concat(TABLE.all().stream(), Stream.of(InternalCommand.values()).map(TABLE::get))
        .filter(command -> command.isWrite() && command.facts().clusterVersion() <= version);
  }

  /** The commands that contain a text and succeeded at a version, both as sent and as logged. */
  private static Set<CommandSpec> recordedCommands(int version, String text) throws IOException {
    Set<CommandSpec> commands = new HashSet<>();
    for (Recording.Step step : Recording.read(version).steps()) {
      boolean counts = step.command().contains(text) && !step.reply().startsWith("-");
      for (byte[] payload : step.writes()) {
        if (counts && EntryFormat.version(payload) == version) {
          Arguments sent = Arguments.of(step.command().split(" ", -1));
          Optional.ofNullable(TABLE.lookup(sent)).ifPresent(commands::add);
          EntryCommands logged = new EntryCommands(payload);
          while (logged.next()) {
            commands.add(TABLE.requireId(logged.id()));
          }
          if (step.command().contains(" XRESTORE ")) { // It exists only inside IMPORT APPLY.
            commands.add(TABLE.get(InternalCommand.RESTORE_STREAM_PART));
          }
        }
      }
    }
    return commands;
  }
}
