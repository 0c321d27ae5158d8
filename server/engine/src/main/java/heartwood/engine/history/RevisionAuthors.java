package heartwood.engine.history;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.AuthorTable;
import heartwood.storage.Past;
import heartwood.storage.Sender;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who wrote a revision. Expiry and other housekeeping have no author, and neither have
 * revisions before cluster version 4. Confined to the thread of its keyspace, valid within one
 * command.
 */
public final class RevisionAuthors {
  private final Keyspace present;
  private final Map<Integer, Author> known = new HashMap<>();

  // Caches the last lookup, because most changes have the author of the one before.
  private int lastNumber = Past.NO_AUTHOR;
  private @Nullable Author last;

  public RevisionAuthors(Keyspace present) {
    this.present = present;
  }

  /** Null if the revision has no author, changed no key, or is not above the horizon. */
  public @Nullable Author of(long revision) {
    if (revision <= present.history().past().horizon()) {
      return null;
    }
    try (Past.Changes changes = present.history().past().changes(revision - 1, revision)) {
      return changes.next() ? of(changes) : null;
    }
  }

  /** Unknown if the revision has no sender, changed no key, or is not above the horizon. */
  public Sender senderOf(long revision) {
    if (revision <= present.history().past().horizon()) {
      return Sender.UNKNOWN;
    }
    try (Past.Changes changes = present.history().past().changes(revision - 1, revision)) {
      return changes.next() ? changes.sender() : Sender.UNKNOWN;
    }
  }

  /** The author of the current change, or null. */
  public @Nullable Author of(Past.Changes changes) {
    int wanted = changes.author();
    if (wanted != lastNumber) {
      last =
          wanted == Past.NO_AUTHOR
              ? null
              : known.computeIfAbsent(
                  wanted, number -> AuthorTable.read(present.history().latest(), number));
      lastNumber = wanted;
    }
    return last;
  }
}
