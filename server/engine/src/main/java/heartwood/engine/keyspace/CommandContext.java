package heartwood.engine.keyspace;

import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import org.jspecify.annotations.Nullable;

/**
 * The only source of time and randomness for a command. The leader stamps both into the entry, so
 * every node computes the same bytes. A read gets the stamp of the last applied entry. Immutable.
 *
 * @param stampMillis milliseconds since 1970; never decreases along the log
 * @param seed for the command's random numbers
 * @param revision of this command; for a read, of the last command applied
 * @param clockMillis the time from which remaining times are counted: the stamp, or this node's
 *     clock for a stale read, or a read on a node alone. Never before the stamp. It affects neither
 *     what is stored nor which keys are visible
 * @param rights of the command's user
 * @param author of a client's write; null for a read, and for the node's own work
 * @param sender of a client's write, as its entry has it; otherwise unknown
 */
public record CommandContext(
    long stampMillis,
    long seed,
    long revision,
    long clockMillis,
    Rights rights,
    @Nullable Author author,
    Sender sender) {
  /** A command with all rights. */
  public CommandContext(long stampMillis, long seed, long revision, long clockMillis) {
    this(stampMillis, seed, revision, clockMillis, Rights.ALL, null, Sender.UNKNOWN);
  }

  /** A command that sees only the time of the log. */
  public CommandContext(long stampMillis, long seed, long revision) {
    this(stampMillis, seed, revision, stampMillis);
  }

  /** This context for a user. */
  public CommandContext as(Rights ofUser) {
    return ofUser == rights
        ? this
        : new CommandContext(stampMillis, seed, revision, clockMillis, ofUser, author, sender);
  }

  /** This context for a write of an author. */
  public CommandContext by(@Nullable Author writer, Sender from) {
    return new CommandContext(stampMillis, seed, revision, clockMillis, rights, writer, from);
  }
}
