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
 * The writes of one row of TIMELINE WRITERS, described by the options of an undo. An empty set or
 * list selects any value. Confined to one thread, and not changed once its row is counted.
 */
public final class RowSelector {
  final WriterRow.Kind kind;
  final int database;

  /** A rough number of its keys. If there are too many selectors, only the largest get a row. */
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

  /** The selected hash fields, with each byte as one character (ISO 8859-1). */
  final Set<String> fields = new TreeSet<>();

  /**
   * The number of selected writes that do not belong to the row, but that no option can leave out.
   */
  long otherWriteCount;

  /** Whether it may also select usual writes that cannot be told from the row's own, or counted. */
  boolean hasLookalikes;

  /** Tests the addresses, connections and commands. It is built on first use. */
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

  /**
   * Selects the connections of a set. If the undo cannot use ranges, and they are too many to list,
   * the selector is not limited by connection.
   */
  void addConnections(ConnectionSet set, WriteLog log) {
    if (log.hasNewOptions) {
      connections = set.ranges();
      hasLookalikes |= set.isTooWide();
    } else if (set.isListed()) {
      connections = set.singles();
    }
  }

  /** Must be called after {@link #commands} has changed. */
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
    // Testing the commands of a transaction costs a lookup, so then the pattern goes first.
    return (commands.isEmpty() || write.matches(match))
        && lists.matches(write)
        // Otherwise the pattern is the slower test.
        && (author == null || author.equals(write.author()))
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

  /** The selected fields, escaped as glob patterns. */
  public List<byte[]> fields() {
    return fields.stream().map(each -> KeyPatterns.globOf(each.getBytes(ISO_8859_1))).toList();
  }

  /** Whether it selects only writes that removed a key. Such a selector also has commands. */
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
