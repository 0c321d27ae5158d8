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

  /** The connection's other writes before these, as far as they are remembered. */
  final int workCount;

  /** The keys of the database before the first removal. */
  final long keysBefore;

  /** It is replaced if the patterns have learned more since. */
  Pattern pattern;

  long count;
  long lastRevision;
  long lastMillis;
  long keysAfter;

  /** The largest part of a revision in which these were not the only key; otherwise null. */
  @Nullable Removals batch;

  Removals(
      DeletionFinder.Revision first, int command, Pattern pattern, int workCount, long keysBefore) {
    connection = first.sender().connection();
    address = first.sender().address();
    firstRevision = first.revision();
    firstMillis = first.stampMillis();
    this.command = command;
    this.pattern = pattern;
    this.workCount = workCount;
    this.keysBefore = keysBefore;
  }
}
