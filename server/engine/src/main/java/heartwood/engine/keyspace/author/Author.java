package heartwood.engine.keyspace.author;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Who wrote a revision. Immutable. It is comparable so that names with equal hashes cannot slow
 * down a hash map.
 *
 * @param user the name of the authenticated user, who may have been deleted since
 * @param client the name that the connection gave itself, after {@link #cut}. Empty if it had none,
 *     and null if the name is unknown
 */
public record Author(String user, @Nullable String client) implements Comparable<Author> {
  public static final int MAX_CLIENT_BYTES = 128;

  private static final Comparator<Author> ORDER =
      Comparator.comparing(Author::user)
          .thenComparing(Author::client, Comparator.nullsLast(Comparator.naturalOrder()));

  /** The part of a connection's name that is kept. Such names are ASCII. */
  public static String cut(String client) {
    return client.length() <= MAX_CLIENT_BYTES ? client : client.substring(0, MAX_CLIENT_BYTES);
  }

  boolean isNamed() {
    return client != null && !client.isEmpty();
  }

  @Override
  public int compareTo(Author other) {
    return ORDER.compare(this, other);
  }
}
