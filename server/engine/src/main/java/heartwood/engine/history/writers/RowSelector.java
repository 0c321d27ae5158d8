package heartwood.engine.history.writers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.rewind.ConnectionRange;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.Sender;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a row, in the terms of an undo. An empty set stands for any value. Confined to one
 * thread, and not changed once its row is counted.
 */
public final class RowSelector {
  final WriterRow.Kind kind;
  final int database;

  /** Decides which proposals are counted, if there are too many. */
  final long guessedKeyCount;

  // The row's first and last write lie within these revisions.
  long lowestRevision;
  long highestRevision = Long.MAX_VALUE;

  GlobPattern match;
  List<GlobPattern> excluded = List.of();
  @Nullable Author author;
  final Set<String> addresses = new TreeSet<>();
  List<ConnectionRange> connections = List.of();
  final Set<Integer> commands = new TreeSet<>();
  boolean isOnlyDeleted;

  /** Names of fields, in ISO 8859-1. */
  final Set<String> fields = new TreeSet<>();

  /** The selected writes that do not belong to the row, and that no option can leave out. */
  long otherWriteCount;

  /** Whether it may select writes of the application that look like the row's own. */
  boolean hasLookalikes;

  /** The lists; null until the next write is tested. */
  private @Nullable WriteSelector lists;

  RowSelector(WriterRow.Kind kind, int database, long guessedKeyCount, Survey survey) {
    this(kind, database, guessedKeyCount, survey.log, survey.window.from() + 1);
  }

  RowSelector(
      WriterRow.Kind kind, int database, long guessedKeyCount, WriteLog log, long lowestRevision) {
    this.kind = kind;
    this.database = database;
    this.guessedKeyCount = guessedKeyCount;
    this.lowestRevision = lowestRevision;
    match = log.match;
  }

  /** Selects the connections, and their addresses if all of them are known. */
  void addConnections(List<Sender> senders) {
    connections =
        ConnectionRange.disjoint(
            senders.stream()
                .filter(Sender::isKnown)
                .map(each -> ConnectionRange.of(each.connection()))
                .toList());
    if (senders.stream().allMatch(each -> each.address() != null)) {
      senders.forEach(each -> addresses.add(Objects.requireNonNull(each.address())));
    }
  }

  /** Selects the connections as far as the undo's options can. Without ranges, it may be all. */
  void addConnections(ConnectionSet set, WriteLog log) {
    if (log.hasNewOptions) {
      connections = set.ranges();
      hasLookalikes |= set.isTooWide();
    } else if (set.isListed()) {
      connections = set.singles();
    }
  }

  /** Call it after a change of the commands. */
  void onChanged() {
    lists = null;
  }

  boolean takes(WriteLog.Scan write) {
    if (write.database() != database
        || write.revision() < lowestRevision
        || write.revision() > highestRevision) {
      return false;
    } else if (lists == null) {
      Removal removal = isOnlyDeleted ? Removal.EMPTIED : Removal.NONE;
      lists = new WriteSelector(null, null, addresses(), connections, commands(), removal);
    }
    // The commands of a transaction cost a lookup, so the pattern is tested first if they matter.
    return (commands.isEmpty() || write.matches(match))
        && lists.matches(write)
        && (author == null || author.equals(write.author())) // Quicker than its pattern.
        && (!commands.isEmpty() || write.matches(match))
        && (excluded.isEmpty() || excluded.stream().noneMatch(write::matches))
        && (fields.isEmpty() || write.changedFields().stream().anyMatch(fields::contains));
  }

  public GlobPattern match() {
    return match;
  }

  public List<GlobPattern> excluded() {
    return excluded;
  }

  public @Nullable Author author() {
    return author;
  }

  public List<String> addresses() {
    return List.copyOf(addresses);
  }

  public List<ConnectionRange> connections() {
    return connections;
  }

  public List<Integer> commands() {
    return List.copyOf(commands);
  }

  /** As patterns. */
  public List<byte[]> fields() {
    return fields.stream().map(each -> KeyPatterns.globOf(each.getBytes(ISO_8859_1))).toList();
  }

  /** If so, it has commands. */
  public boolean isOnlyDeleted() {
    return isOnlyDeleted;
  }

  public long otherWriteCount() {
    return otherWriteCount;
  }

  public boolean hasLookalikes() {
    return hasLookalikes;
  }
}
