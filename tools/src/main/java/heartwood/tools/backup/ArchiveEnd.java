package heartwood.tools.backup;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.server.disk.backup.EntryBlock;
import heartwood.storage.Hash64;
import heartwood.tools.backup.BackupReader.Block;
import heartwood.tools.console.Failure;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The last entries of an archive, which prove whether a cluster continues it. Not thread-safe.
 *
 * <p>Indexes and terms prove nothing: nodes that start from old copies of their directories use
 * both again. But an entry with commands has a timestamp and a random seed, so no other history has
 * it. The proof is the last such entry, the <i>anchor</i>, and the entries after it.
 */
final class ArchiveEnd {
  /** Whether a cluster has the archive's history. */
  enum Continuity {
    PROVED,
    FORKED,
    /** The archive or the node lacks the entries to compare. */
    UNKNOWN
  }

  private final long index;
  private final long revision;

  /** Empty if the last file is damaged. */
  private OptionalLong digest = OptionalLong.empty();

  private boolean isProved;

  /** The index of the last entry with commands that was added, or 0. */
  private long anchor;

  /** The hashes of the entries from the anchor on, by index. */
  private final NavigableMap<Long, Long> hashes = new TreeMap<>();

  private ArchiveEnd(long index, long revision) {
    this.index = index;
    this.revision = revision;
  }

  /** The end at a point, before its entries are added. */
  static ArchiveEnd at(Point point) {
    ArchiveEnd end = new ArchiveEnd(point.index(), point.revision());
    end.digest = OptionalLong.of(point.digest());
    return end;
  }

  /** Reads the newest files of a catalog, back to the anchor. */
  static ArchiveEnd read(Storage storage, Catalog catalog, Consumer<String> events)
      throws IOException {
    List<ArchiveFile> files = catalog.newestFirst();
    ArchiveEnd end = new ArchiveEnd(files.get(0).index(), files.get(0).revision());
    long missingIndex = end.index;
    try {
      for (ArchiveFile file : files) {
        if (end.anchor > 0 || file.index() < missingIndex) {
          break;
        }
        if (end.digest.isEmpty() || file.afterIndex() < missingIndex) {
          end.add(storage, file);
          missingIndex = Math.min(missingIndex, file.afterIndex());
        }
      }
    } catch (Failure e) {
      events.accept(String.valueOf(e.getMessage())); // Damage must not stop the archive.
    }
    return end;
  }

  private void add(Storage storage, ArchiveFile file) throws IOException {
    try (InputStream in = new BufferedInputStream(storage.open(file.name()))) {
      BackupReader reader = Restorer.reader(storage, file, in);
      if (digest.isEmpty()) {
        digest = OptionalLong.of(reader.manifest().end().digest());
        isProved = reader.manifest().afterDigest().isPresent();
      }
      for (Block block = reader.next();
          block != null && block.kind() == BackupFormat.ENTRIES;
          block = reader.next()) {
        add(block.payload());
      }
    }
  }

  /** The end after a segment that continues this one, before the segment's entries are added. */
  ArchiveEnd movedTo(Point point) {
    ArchiveEnd end = at(point);
    end.anchor = anchor;
    end.hashes.putAll(hashes);
    return end;
  }

  /** Takes note of an {@link EntryBlock}. Blocks may come in any order. */
  void add(byte[] block) {
    List<LogEntry> entries = EntryBlock.decode(block);
    for (int i = entries.size() - 1; i >= 0 && entries.get(i).index() >= anchor; i--) {
      LogEntry entry = entries.get(i);
      long seed = Hash64.mix(entry.term(), entry.kind().code());
      hashes.put(entry.index(), Hash64.hash(seed, entry.payload()));
      if (entry.kind() == EntryKind.COMMANDS) {
        anchor = entry.index();
        hashes.headMap(anchor).clear();
      }
    }
  }

  long index() {
    return index;
  }

  /** Whether the last file that {@link #read} found was proved to continue those before it. */
  boolean isProved() {
    return isProved;
  }

  /** The digest of the state after the last entry. */
  OptionalLong digest() {
    return digest;
  }

  /**
   * Compares a node's history with the archive's.
   *
   * @param present what the cluster has now
   */
  Continuity compare(NodeSource node, Point present) throws IOException {
    if (present.index() < index || present.revision() < revision) {
      return Continuity.FORKED;
    }
    if (present.index() == index && digest.isPresent()) {
      return verdict(present.revision() == revision && present.digest() == digest.getAsLong());
    }
    if (anchor == 0 || hashes.size() != index - anchor + 1) {
      return Continuity.UNKNOWN;
    }
    ArchiveEnd ofNode = new ArchiveEnd(index, revision);
    return node.tryReadLog(present.origin(), anchor - 1, index, ofNode::add)
        ? verdict(ofNode.hashes.equals(hashes))
        : Continuity.UNKNOWN;
  }

  private static Continuity verdict(boolean isEqual) {
    return isEqual ? Continuity.PROVED : Continuity.FORKED;
  }
}
