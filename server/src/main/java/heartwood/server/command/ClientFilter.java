package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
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
    for (int option = first; option < args.count(); option += 2) {
      if (option + 1 == args.count()) {
        throw Errors.syntax();
      }
      int value = option + 1;
      if (args.is(option, "id")) {
        ids = Set.of(positive(args, value, "client-id"));
      } else if (args.is(option, "maxage")) {
        maxAgeSeconds = positive(args, value, "maxage");
      } else if (args.is(option, "type")) {
        type(args.text(value));
      } else if (args.is(option, "addr")) {
        address = args.text(value);
      } else if (args.is(option, "laddr")) {
        localAddress = args.text(value);
      } else if (args.is(option, "user")) {
        user = knownUser(args.text(value), users);
      } else if (args.is(option, "skipme") && args.is(value, "no")) {
        skipped = null;
      } else if (!args.is(option, "skipme") || !args.is(value, "yes")) {
        throw Errors.syntax();
      }
    }
  }

  private static long positive(Arguments args, int argument, String what) {
    return Numbers.requireAtLeast(args, argument, 1, "ERR " + what + " should be greater than 0");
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
