package heartwood.engine.users;

import java.util.Comparator;

/**
 * A change of the default user's password. All nodes adopt the latest change. Immutable.
 *
 * @param number greater than that of the previous change, and at least {@code millis}. So the
 *     change of a node that has missed others is still the latest. 0 if the password is only in the
 *     configuration
 * @param millis the time of the change, on the clock of the node that made it
 * @param node the node that made the change
 * @param requirepass the directive's value without the password's text; empty: no password
 */
public record PasswordChange(long number, long millis, int node, String requirepass)
    implements Comparable<PasswordChange> {
  private static final Comparator<PasswordChange> ORDER =
      Comparator.comparingLong(PasswordChange::number)
          .thenComparingLong(PasswordChange::millis)
          .thenComparingInt(PasswordChange::node);

  /** This change, with a number that is greater than those of all changes before a time. */
  public PasswordChange notBefore(long nowMillis) {
    return new PasswordChange(Math.max(number, nowMillis), millis, node, requirepass);
  }

  /** Orders changes: the latest is the greatest. */
  @Override
  public int compareTo(PasswordChange other) {
    return ORDER.compare(this, other);
  }
}
