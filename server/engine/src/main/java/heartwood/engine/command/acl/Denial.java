package heartwood.engine.command.acl;

import heartwood.engine.keyspace.Rights;

/**
 * Why a user may not run a request. Immutable.
 *
 * @param object the name of the command, key or channel
 * @param position the argument that has the key or channel
 */
public record Denial(Reason reason, String object, int position) {
  /** In rising order of precedence. {@code ACL LOG} shows the name in lower case. */
  public enum Reason {
    COMMAND,
    KEY,
    AUTH,
    CHANNEL
  }

  /** Of the denials of several selectors, Redis reports the one that came furthest. */
  boolean outranks(Denial other) {
    return reason == other.reason ? position > other.position : reason.compareTo(other.reason) > 0;
  }

  /** The error for the client. */
  public String error(String user, Rights.Place place) {
    String text =
        switch (reason) {
          case KEY -> "No permissions to access a key";
          case CHANNEL -> "No permissions to access a channel";
          case COMMAND, AUTH -> explanation(user);
        };
    return (place == Rights.Place.LUA ? "ERR ACL failure in script: " : "NOPERM ") + text;
  }

  /** The reply of {@code ACL DRYRUN}. */
  public String explanation(String user) {
    String action =
        switch (reason) {
          case KEY -> "access the '" + object + "' key";
          case CHANNEL -> "access the '" + object + "' channel";
          case COMMAND, AUTH -> "run the '" + object + "' command";
        };
    return "User " + user + " has no permissions to " + action;
  }
}
