package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserTable;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the connections for CLIENT LIST and CLIENT KILL. A connection must pass all given
 * filters.
 */
final class ClientFilter {
  private @Nullable Set<Long> ids;
  private @Nullable String type;
  private @Nullable String user;
  private @Nullable String address;
  private @Nullable String localAddress;
  private long maxAgeSeconds;
  private @Nullable Connection skipped;

  void ids(Set<Long> wanted) {
    ids = wanted;
  }

  void address(String wanted) {
    address = wanted;
  }

  void skip(Connection connection) {
    skipped = connection;
  }

  /** Adds a filter for a client type, given by its name in CLIENT LIST TYPE. */
  void type(String word) {
    String lower = word.toLowerCase(Locale.ROOT);
    if (!Set.of("normal", "master", "primary", "replica", "slave", "pubsub").contains(lower)) {
      throw new CommandException("ERR Unknown client type '" + word + "'");
    }
    type = lower;
  }

  /** Reads the filters of CLIENT KILL, each a name and a value. */
  void readKillOptions(Arguments args, int first, UserTable users) {
    for (OptionCursor words = new OptionCursor(args, first); words.hasNext(); ) {
      if (words.tryTake("id", 1)) {
        ids = Set.of(words.takeLong(1, Long.MAX_VALUE, "ERR client-id should be greater than 0"));
      } else if (words.tryTake("maxage", 1)) {
        maxAgeSeconds = words.takeLong(1, Long.MAX_VALUE, "ERR maxage should be greater than 0");
      } else if (words.tryTake("type", 1)) {
        type(words.takeText());
      } else if (words.tryTake("addr", 1)) {
        address = words.takeText();
      } else if (words.tryTake("laddr", 1)) {
        localAddress = words.takeText();
      } else if (words.tryTake("user", 1)) {
        user = knownUser(words.takeText(), users);
      } else if (words.tryTake("skipme", 1)) {
        if (words.tryTake("no")) {
          skipped = null;
        } else if (!words.tryTake("yes")) {
          throw Errors.syntax();
        }
      } else {
        throw Errors.syntax();
      }
    }
  }

  private static String knownUser(String name, UserTable users) {
    if (users.named(name) == null && !name.equals(User.RESCUE.name())) {
      throw new CommandException("ERR No such user '" + name + "'");
    }
    return name;
  }

  boolean matches(Connection client, long nowMillis) {
    return (ids == null || ids.contains(client.id()))
        && (type == null || isOfType(client, type))
        && (user == null || user.equals(client.user()))
        && (address == null || address.equals(client.address()))
        && (localAddress == null || localAddress.equals(client.localAddress()))
        && nowMillis - client.createdMillis() >= 1000 * maxAgeSeconds
        && (skipped == null || skipped.id() != client.id());
  }

  private static boolean isOfType(Connection client, String type) {
    return type.equals(client.isSubscriber() ? "pubsub" : "normal");
  }
}
