package heartwood.server.history.writers;


import heartwood.server.history.rewind.ConnectionRange;
import heartwood.server.history.rewind.Removal;
import heartwood.server.history.rewind.WriteSelector;
import heartwood.server.keyspace.author.Author;
import heartwood.server.keyspace.name.GlobPattern;
import heartwood.storage.Sender;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a row, in the terms of an undo. An empty set stands for any value. Confined to one
 * thread, and not changed after it was proposed.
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
  final Set<Long> connections = new TreeSet<>();
  final Set<Integer> commands = new TreeSet<>();

  /** The three sets; null until the first write is tested. */
  private @Nullable WriteSelector lists;

  RowSelector(WriterRow.Kind kind, int database, long guessedKeyCount, Survey survey) {
    this.kind = kind;
    this.database = database;
    this.guessedKeyCount = guessedKeyCount;
    match = survey.log.match;
    lowestRevision = survey.window.from() + 1;
  }

  /** Selects the connections, and their addresses if all of them are known. */
  void addConnections(List<Sender> senders) {
    senders.stream()
        .filter(each -> each.connection() != Sender.NO_CONNECTION)
        .forEach(each -> connections.add(each.connection()));
    if (senders.stream().allMatch(each -> each.address() != null)) {
      senders.forEach(each -> addresses.add(Objects.requireNonNull(each.address())));
    }
  }

  boolean takes(WriteLog.Scan write) {
    if (write.database() != database
        || write.revision() < lowestRevision
        || write.revision() > highestRevision) {
      return false;
    } else if (lists == null) {
      lists =
          new WriteSelector(
              null,
              null,
              addresses(),
              connections.stream().map(ConnectionRange::of).toList(),
              commands(),
              Removal.NONE);
    }
    return lists.matches(write)
        && (author == null || author.equals(write.author())) // Quicker than its pattern.
        && write.matches(match)
        && (excluded.isEmpty() || excluded.stream().noneMatch(write::matches));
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

  public List<Long> connections() {
    return List.copyOf(connections);
  }

  public List<Integer> commands() {
    return List.copyOf(commands);
  }
}
