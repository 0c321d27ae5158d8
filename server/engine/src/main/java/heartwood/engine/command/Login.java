package heartwood.engine.command;

import org.jspecify.annotations.Nullable;

/**
 * The user of a connection. Immutable.
 *
 * @param number identifies the user in the log. A deleted user's number is never reused
 * @param unconfirmed null unless the node may have had outdated users when the client logged in
 */
public record Login(int number, String name, @Nullable Unconfirmed unconfirmed) {
  public static final int DEFAULT_NUMBER = 0;
  public static final String DEFAULT_NAME = "default";
  public static final Login DEFAULT = new Login(DEFAULT_NUMBER, DEFAULT_NAME, null);

  /**
   * What is needed to check a login again when the node has caught up.
   *
   * @param passwordHash of the password that the client gave; empty if it gave none
   */
  public record Unconfirmed(String passwordHash) {}
}
