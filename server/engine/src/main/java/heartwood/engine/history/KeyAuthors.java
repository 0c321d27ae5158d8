package heartwood.engine.history;

import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds out who wrote a key. Stateless. */
public final class KeyAuthors {
  private KeyAuthors() {}

  /**
   * The authors of the revisions {@code after < r <= until} that wrote, deleted or flushed a key of
   * the selected database. The set has null if a revision has no author. Expiry does not count.
   */
  public static Set<@Nullable Author> of(
      Keyspace keyspace, RevisionAuthors authors, byte[] key, long after, long until) {
    Set<@Nullable Author> found = new LinkedHashSet<>();
    long[] top = {until};
    try {
      boolean isWhole;
      do {
        isWhole =
            new KeyHistory(keyspace, key)
                .walk(
                    after + 1,
                    top[0],
                    event -> {
                      keyspace.budget().onRow();
                      top[0] = event.revision() - 1;
                      Author author = authors.of(event.revision());
                      if (author != null || !LaterWrites.isSweep(keyspace, event)) {
                        found.add(author);
                      }
                      return true;
                    });
      } while (!isWhole && top[0] > after);
      return found;
    } catch (BelowFloorException e) {
      return Set.of(); // One of its values was purged under another name.
    }
  }
}
