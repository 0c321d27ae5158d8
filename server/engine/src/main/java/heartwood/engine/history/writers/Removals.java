package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one pattern that one connection has removed with one command, within a few
 * milliseconds and without another write in between. Confined to one thread.
 */
final class Removals {
  final long connection;
  final @Nullable String address;
  final int command;
  final long firstRevision;
  final long firstMillis;

  /**
   * The number of the connection's earlier revisions with writes that removed no key. It restarts
   * at 0 if the finder forgets the connection.
   */
  final int otherWriteCount;

  /** The number of keys in the database before the first removal. */
  final long keysBefore;

  /** The keys' pattern. Each search looks it up again, because it may have got more stars since. */
  Pattern pattern;

  long count;
  long lastRevision;
  long lastMillis;
  long keysAfter;

  /**
   * If a revision removed several keys, these among them: the largest {@code Removals} of that
   * revision. Otherwise null.
   */
  @Nullable Removals batch;

  Removals(
      DeletionFinder.Revision first,
      int command,
      Pattern pattern,
      int otherWriteCount,
      long keysBefore) {
    connection = first.sender().connection();
    address = first.sender().address();
    firstRevision = first.revision();
    firstMillis = first.stampMillis();
    this.command = command;
    this.pattern = pattern;
    this.otherWriteCount = otherWriteCount;
    this.keysBefore = keysBefore;
  }
}
