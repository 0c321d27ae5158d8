package heartwood.server.disk.recovery;

import static heartwood.server.disk.directory.NodeFile.LOG;
import static heartwood.server.disk.directory.NodeFile.STATE;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.server.config.Directives;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.FileOwner;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.directory.PasswordFile;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.disk.export.DumpFiles;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of a stopped node that a restore replaces in place. They may be damaged or missing.
 * Each swap moves them to {@code before-load}, from where they can return, and returns that folder.
 * It returns null if there was no data. Immutable.
 */
public final class OldFiles {
  private static final List<String> PASSWORD = List.of("PASSWORD", "PASSWORD.copy");

  /**
   * The cluster that the old files belong to, if it has other members.
   *
   * @param id 0 if the files show no other member
   */
  public record Cluster(long id, List<PeerAddress> otherMembers) {
    public static final Cluster NONE = new Cluster(0, List.of());
  }

  private final ServerConfig config;
  private final Path directory;
  private final @Nullable Path keptByInterrupted;

  private OldFiles(ServerConfig config, @Nullable Path keptByInterrupted) {
    directory = NodeData.directoryOf(config);
    this.config = config.with(Directives.DIR, directory.toString());
    this.keptByInterrupted = keptByInterrupted;
  }

  /**
   * Finishes an interrupted replacement, and checks that the files are those of a stopped node.
   *
   * @throws UnusableDirectoryException if the node or another tool is running
   */
  public static OldFiles open(ServerConfig config) {
    Replacement.Finished finished = NodeData.finishInterrupted(config);
    OldFiles files = new OldFiles(config, finished == null ? null : finished.oldFiles());
    files.requireNodeFiles();
    files.requireStopped();
    return files;
  }

  private void requireStopped() {
    if (LOG.isIn(directory)) {
      try {
        DirectoryLock.acquire(LOG.in(directory)).close();
        FileOwner.keep(directory);
      } catch (StorageException.WrongDirectory e) {
        throw new UnusableDirectoryException(
            e.getMessage() + ". Nothing was changed. Stop the node, and repeat this command.", e);
      }
    }
  }

  /**
   * Throws if {@code log} or {@code state} is not a node's, because other programs use these names
   * too.
   */
  private void requireNodeFiles() {
    if (Stream.of("log/LOCK", "log/data.mdb", "state/LOCK")
        .anyMatch(name -> Files.exists(directory.resolve(name)))) {
      return;
    }
    for (Path part : List.of(LOG.in(directory), STATE.in(directory))) {
      if (Files.isDirectory(part) ? !Directories.list(part).isEmpty() : Files.exists(part)) {
        throw new UnusableDirectoryException(
            part
                + " does not belong to a node. Nothing was changed. Correct --dir, or move it away.");
      }
    }
  }

  /** Reads the log and the state. */
  public Cluster readCluster() {
    try (SalvageSource source = new SalvageSource(config, step -> {})) {
      NodeIdentity self = source.log.identity();
      Configuration members = source.members();
      if (self == null || members == null) {
        return Cluster.NONE;
      }
      List<PeerAddress> others =
          members.members().stream()
              .filter(each -> !each.id().equals(self.nodeId()))
              .map(each -> MemberAddress.of(each).peer())
              .toList();
      return others.isEmpty() ? Cluster.NONE : new Cluster(self.clusterId(), others);
    } catch (IOException | RuntimeException unreadable) {
      return Cluster.NONE; // Damage can cause any exception, and must not prevent a restore.
    }
  }

  /**
   * Commits a restore in place of the old files.
   *
   * @param isOfDump whether the source is an RDB dump. It has no password, so the old one stays,
   *     and its state has the users and settings of the old files, if any
   */
  public @Nullable Path replaceWith(Replacement next, boolean isOfDump) {
    // A backup from before the first password must not open the node.
    boolean keepsPassword =
        isOfDump
            || (!NodeFile.PASSWORD.isIn(next.folder())
                && PasswordFile.hasChangedPassword(directory));
    List<String> names = new ArrayList<>(keepsPassword ? List.of() : PASSWORD);
    names.addAll(namesOf(NodeFile.METERED, NodeFile.RECOVERIES));
    names.addAll(
        isOfDump && OldFolder.hasData(directory)
            ? List.of()
            : namesOf(NodeFile.CONFIGURED, NodeFile.LISTED));
    return commit(next, names);
  }

  /** Leaves the directory without data, so that the node joins its peers. */
  public @Nullable Path moveAway() {
    if (!OldFolder.hasData(directory)) {
      return null;
    }
    try (Replacement next = Replacement.begin(directory, Replacement.Kind.LOAD)) {
      // If 0.8.0 takes over, it can start on a log without a state, but not the other way round.
      List<String> names =
          new ArrayList<>(namesOf(STATE, LOG, NodeFile.CONFIGURED, NodeFile.LISTED));
      names.addAll(PASSWORD);
      return commit(next, names);
    }
  }

  /**
   * Moves back the files that an earlier replacement has kept. They are not copied, because a
   * member that returned to them twice would forget its votes and entries.
   */
  public @Nullable Path returnTo(Path earlier) throws IOException {
    if (!Files.isDirectory(directory) || !Files.isSameFile(earlier.resolve(".."), directory)) {
      throw new UnusableDirectoryException(
          "%s is not in %s. A node can return only to its own old files."
              .formatted(earlier, directory));
      // The interrupted replacement was this very return.
    } else if (keptByInterrupted != null && !OldFolder.hasData(earlier)) {
      deleteIfWithoutValues(earlier);
      return OldFolder.hasData(keptByInterrupted) ? keptByInterrupted : null;
    } else if (!LOG.isIn(earlier) || !STATE.isIn(earlier)) {
      throw new UnusableDirectoryException(
          earlier + " lacks log or state, or has a broken link to one. Nothing was changed.");
    }
    Path kept;
    try (Replacement next = Replacement.begin(directory, Replacement.Kind.REPLACE)) {
      next.takeFrom(earlier);
      FileIdentity.note(earlier, true); // Clients may have stored later revisions.
      List<String> names = new ArrayList<>(NodeFile.PASSWORD.isIn(earlier) ? PASSWORD : List.of());
      names.addAll(namesOf(NodeFile.CONFIGURED, NodeFile.LISTED));
      kept = commit(next, names);
    }
    deleteIfWithoutValues(earlier);
    return kept;
  }

  private @Nullable Path commit(Replacement next, List<String> names) {
    names.addAll(namesOf(NodeFile.RECENT, NodeFile.ORIGIN));
    try {
      new DumpFiles(new DumpSettings(config)).onRestored(next.folder());
      next.include(names);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Path folder = Objects.requireNonNull(next.commit());
    deleteIfWithoutValues(folder);
    return OldFolder.hasData(folder) ? folder : null;
  }

  private static List<String> namesOf(NodeFile... files) {
    return Stream.of(files).map(NodeFile::fileName).toList();
  }

  /**
   * Deletes a folder of old files, unless it has values, or files that the operator has put there.
   */
  private static void deleteIfWithoutValues(Path folder) {
    List<Path> others = new ArrayList<>(Directories.list(folder));
    others.removeAll(NodeFile.list(folder, file -> !file.holdsValues()));
    if (others.stream().allMatch(file -> file.endsWith(DirectoryLock.FILE_NAME))) {
      Directories.delete(folder);
    }
  }
}
