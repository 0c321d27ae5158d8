package heartwood.engine.history;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Past;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds who wrote one key in a revision, and with which command. Revisions must be asked for in
 * ascending order. Confined to the thread of its keyspace; close it before the next write.
 *
 * <p>A search in the list of changes costs as much as 200 steps along it. So the finder keeps its
 * place, and steps on if the next revision is near, as those of a busy key are.
 */
public final class ChangeFinder implements AutoCloseable {
  private static final int NEAR_CHANGES = 128;

  /** One step of a search compares this many keys, which are all that most transactions have. */
  private static final int NEAR_KEYS = 8;

  /** The operation of a key that its revision does not list. */
  public static final int NOT_LISTED = 0;

  /**
   * @param first the operation of the revision's first change. A flush or a swap is listed first
   * @param operation the key's own operation with its mark, or {@link #NOT_LISTED}
   */
  public record Found(@Nullable Author author, Sender sender, int first, int operation) {}

  private final Keyspace present;
  private final Past past;
  private final RevisionAuthors authors;

  /** It stands on a change after the last revision that was asked for; null if there is none. */
  private Past.@Nullable Changes next;

  public ChangeFinder(Keyspace present) {
    this.present = present;
    past = present.history().past();
    authors = new RevisionAuthors(present);
  }

  /**
   * @param rawKey the key of the metadata row. It is only needed if the revision has several
   *     changes
   */
  public Found find(long revision, Supplier<byte[]> rawKey) {
    Past.Changes changes = moveTo(revision);
    if (changes == null) {
      return new Found(null, Sender.UNKNOWN, NOT_LISTED, NOT_LISTED);
    }
    Author author = authors.of(changes);
    Sender sender = changes.sender();
    int first = changes.operation();
    ByteBuffer listed = changes.listedKey();
    boolean isReset = listed.get(listed.position()) == KeyLayout.META;
    boolean isAlone = !step(changes) || changes.revision() != revision;
    int operation = isAlone && !isReset ? first : search(revision, rawKey.get());
    return new Found(author, sender, first, operation);
  }

  /** The list at the first change of a revision; null if it has none. */
  private Past.@Nullable Changes moveTo(long revision) {
    for (int i = 0; next != null && next.revision() < revision; i++) {
      if (i == NEAR_CHANGES || revision - next.revision() > NEAR_CHANGES) {
        close();
      } else {
        step(next);
      }
    }
    if (next == null) {
      next = past.changes(revision - 1, present.history().lastRevision());
      step(next);
    }
    return next != null && next.revision() == revision ? next : null;
  }

  private boolean step(Past.Changes changes) {
    if (!changes.next()) {
      close();
    }
    return next != null;
  }

  /** A revision's changes are sorted, but their number is unknown, so the steps double at first. */
  private int search(long revision, byte[] rawKey) {
    long low = 0;
    long end = Long.MAX_VALUE;
    while (low < end) {
      long from = Math.min(2 * low, low + (end - low) / 2);
      present.budget().onRow();
      try (Past.Changes changes = past.changes(revision - 1, revision)) {
        long number = changes.skip(from);
        int order = -1;
        for (; order < 0 && number < from + NEAR_KEYS; number++) {
          if (!changes.next()) {
            order = 1;
          } else if (number >= from) {
            order = Arrays.compareUnsigned(KeyLayout.bytes(changes.key()), rawKey);
          }
        }
        if (order == 0) {
          return changes.operation();
        } else if (order < 0) {
          low = number;
        } else {
          end = from;
        }
      }
    }
    return NOT_LISTED;
  }

  @Override
  public void close() {
    if (next != null) {
      next.close();
      next = null;
    }
  }
}
