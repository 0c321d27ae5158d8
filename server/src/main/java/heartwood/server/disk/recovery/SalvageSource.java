package heartwood.server.disk.recovery;

import static heartwood.server.disk.directory.NodeFile.LOG;
import static heartwood.server.disk.directory.NodeFile.STATE;
import static java.util.Objects.requireNonNull;

import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.FileOwner;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.StartPlan.Need;
import heartwood.server.disk.directory.StartPlan.Origin;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.Applied;
import heartwood.storage.DirectoryLock;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.FileRemains;
import heartwood.storage.lmdb.IntactEntries;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.snapshot.StateRemains;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the damaged files of a node, and finds the best state to replay its log on. Confined to one
 * thread.
 */
final class SalvageSource implements AutoCloseable {
  final IntactEntries log;
  final boolean isLogSound;

  /** Whether the files were copied from a running node, so that they may be of several moments. */
  final boolean isCopy;

  private final ServerConfig config;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private @Nullable FileRemains file;

  /** Null if the replay begins with the log's first entry. */
  private @Nullable StateRemains state;

  private @Nullable Configuration members;
  private long membersIndex = -1;
  private long lastIndex;

  /** The log has all entries after this one, up to {@link #lastIndex}. */
  private long lastMissingIndex;

  /** Null if it cannot be read. */
  private @Nullable Applied lastCheckpoint;

  /**
   * Reads the files, and locks them. Makes only the changes that a normal start makes.
   *
   * @throws StorageException.WrongDirectory if the node is running
   */
  SalvageSource(ServerConfig config, Consumer<String> progress) throws IOException {
    this.config = config;
    Path directory = NodeData.directoryOf(config);
    if (!LOG.isIn(directory) && !STATE.isIn(directory)) {
      throw new UnusableDirectoryException(
          "dir " + directory + " has no node's data. For a local cluster, add --node.");
    }
    try {
      Origin origin = FileIdentity.originOf(directory, false);
      isCopy = origin == Origin.LIVE_COPY;
      if (STATE.isIn(directory)) {
        opened.add(DirectoryLock.acquire(STATE.in(directory)));
        file = FileRemains.open(StateRemains.folderIn(STATE.in(directory)));
      }
      if (file != null) {
        opened.add(file);
      }
      progress.accept("reading the log");
      isLogSound = Files.exists(LOG.in(directory).resolve("data.mdb")) && isLogSound(config);
      if (LOG.isIn(directory)) {
        opened.add(DirectoryLock.acquire(LOG.in(directory)));
      }
      log = new IntactEntries(LOG.in(directory));
      opened.add(log);
      read(progress);
      if (!origin.isCopy()) {
        // These are the node's own files, and a later copy must not explain their damage.
        FileIdentity.forget(directory);
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private static boolean isLogSound(ServerConfig config) {
    try (LmdbLogStore log = NodeData.openLog(config)) {
      log.verify();
      return true;
    } catch (LogException.Corrupt damage) {
      return false;
    }
  }

  private void read(Consumer<String> progress) {
    lastIndex = log.baseIndex();
    lastMissingIndex = lastIndex;
    log.forEach(
        entry -> {
          lastMissingIndex = entry.index() == lastIndex + 1 ? lastMissingIndex : entry.index() - 1;
          lastIndex = entry.index();
          if (entry.kind() == EntryKind.CONFIGURATION) {
            noteMembers(entry.index(), entry.payload());
          }
        });
    progress.accept("reading the state");
    List<FileRemains.Commit> commits = file == null ? List.of() : file.commits();
    for (int i = 0; i < commits.size() && (state == null || !state.isComplete()); i++) {
      try {
        consider(new StateRemains(commits.get(i), progress), i == 0 && commits.size() > 1);
      } catch (StorageException.Corrupt e) {
        progress.accept("state: a commit cannot be used: " + e.getMessage());
      }
    }
    if (state != null && !state.isComplete() && hasEntries(0, state.applied().index())) {
      state = null;
    }
  }

  private void consider(StateRemains found, boolean isLastCommit) {
    Applied applied = found.applied();
    if (applied.isLost()) {
      return;
    }
    noteMembers(applied.index(), applied.configuration());
    lastCheckpoint = isLastCommit ? applied : lastCheckpoint;
    if (state == null
        || (cost(found) < cost(state)
            && (applied.index() >= state.applied().index()
                || hasEntries(applied.index(), state.applied().index())))) {
      state = found;
    }
  }

  private static long cost(StateRemains state) {
    return state.isComplete() ? -1 : state.mayBeStale() ? Long.MAX_VALUE - 1 : state.lostRowCount();
  }

  private void noteMembers(long index, byte[] configuration) {
    if (index > membersIndex) {
      membersIndex = index;
      members = ConfigurationCodec.decode(configuration);
    }
  }

  private boolean hasEntries(long afterIndex, long toIndex) {
    return lastMissingIndex <= afterIndex && lastIndex >= toIndex;
  }

  Need need() {
    if (soleMember() == null) {
      return Need.OPERATOR;
    } else if (losesRows() || hasGap()) {
      return Need.CONSENT;
    } else if (isLogSound) {
      return Need.REBUILD;
    }
    return log.isJournalGapless() ? Need.TRUNCATION : Need.CONSENT;
  }

  /** The membership, if the files prove that the node is its only member. Otherwise null. */
  @Nullable Configuration soleMember() {
    NodeIdentity identity = log.identity();
    if (log.isRepairable()) {
      return null;
    } else if (members != null) {
      boolean mayHaveGrown = log.hasMetPeers() && (hasGap() || log.lostEndRecords() != 0);
      return !mayHaveGrown && NodeData.isAlone(members, identity == null ? null : identity.nodeId())
          ? members
          : null;
    } else if (identity == null || lastIndex == 0 || !log.hasNeverMetPeers()) {
      return null;
    }
    // Only a leader writes entries, and this node has become one without any other vote.
    return NodeData.alone(config, identity.nodeId());
  }

  /** The newest membership that can be read. */
  @Nullable Configuration members() {
    return members;
  }

  @Nullable StateRemains state() {
    return state;
  }

  long stateIndex() {
    return state == null ? 0 : state.applied().index();
  }

  long lastIndex() {
    return lastIndex;
  }

  /** Whether the replay begins without some rows, even if only rows of history. */
  boolean losesRows() {
    return state != null && !state.keepsHistory();
  }

  /** Whether entries that the replay needs are missing, apart from the end of the journal. */
  boolean hasGap() {
    return lastMissingIndex > stateIndex()
        || Math.max(lastIndex, stateIndex()) < log.minLastIndex();
  }

  /**
   * Whether the last checkpoint can be read, and the log continues from it. It then has all users,
   * because a change of them is acknowledged only once a checkpoint has it.
   */
  boolean includesLastCheckpoint() {
    return lastCheckpoint != null && lastCheckpoint.index() >= log.baseIndex();
  }

  /** Whether a replay has reached the last checkpoint with another result. */
  boolean contradicts(Applied replayed) {
    return lastCheckpoint != null
        && lastCheckpoint.index() == replayed.index()
        && lastCheckpoint.digest() != replayed.digest();
  }

  /** The size of the entries that the replay applies. */
  long replayedBytes() {
    LongAdder bytes = new LongAdder();
    log.forEach(entry -> bytes.add(entry.index() > stateIndex() ? entry.payload().length : 0));
    return bytes.sum();
  }

  /** See {@link StateRemains#anyVersion}. */
  byte @Nullable [] anyVersion(byte[] rawKey) {
    return StateRemains.anyVersion(requireNonNull(file), rawKey);
  }

  @Override
  public void close() throws IOException {
    for (AutoCloseable each : opened) {
      try {
        each.close();
      } catch (Exception e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    opened.clear();
    FileOwner.keep(NodeData.directoryOf(config));
  }
}
