package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.Pins;
import heartwood.engine.history.TimeGaps;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.List;

/**
 * TIMELINE PIN, UNPIN and PINS: named moments, which are kept until the pin expires. Only a pin's
 * owner or an administrator may move or remove it.
 */
public final class PinCommands {
  /** Pins expire, so that a forgotten pin does not fill the disk. */
  private static final long DEFAULT_SECONDS = 7 * 86_400;

  private static final long MAX_SECONDS = 100 * 366L * 86_400;

  /** The maximum number of pins of a user who is not an administrator. */
  private static final int MAX_PINS_PER_USER = 32;

  /** How many of the {@link Pins#MAX_PINS} pins only administrators may create. */
  private static final int RESERVED_PINS = 16;

  /**
   * A user who may run this command counts as an administrator, because it can erase the moment of
   * any pin.
   */
  private static final Arguments SET = Arguments.of("timeline", "set", "history-retention", "0");

  private PinCommands() {}

  public static void register(CommandTable table) {
    table.write("timeline|pin", PinCommands::pin);
    table.write("timeline|unpin", PinCommands::unpin);
    table.read("timeline|pins", PinCommands::pins);
  }

  /** TIMELINE PIN name time [EX seconds]: replies with the pin, in the format of PINS. */
  private static void pin(Arguments args, Keyspace keyspace, ReplySink reply) {
    String name = requireName(args);
    long seconds = DEFAULT_SECONDS;
    if (args.count() == 6 && args.is(4, "ex")) {
      seconds = Numbers.requireLong(args, 5);
      if (seconds < 1 || seconds > MAX_SECONDS) {
        throw Errors.invalidExpireTime("timeline|pin");
      }
    } else if (args.count() != 4) {
      throw Errors.syntax();
    }
    Moments moments = new Moments(keyspace);
    long revision = moments.find(args, 3).revision();
    boolean isAdmin = isAdmin(keyspace);
    Pins.Pin pin =
        new Pins.Pin(
            name,
            revision,
            keyspace.history().stampOf(revision),
            keyspace.context().stampMillis() + seconds * 1000,
            keyspace.has(Feature.PIN_OWNERS)
                ? new Pins.Owner(keyspace.rights().user(), isAdmin)
                : null);
    if (!isAdmin) {
      requireOwn(name, keyspace);
      requireWithinLimits(pin, keyspace);
    }
    if (!new Pins(keyspace).put(pin)) {
      throw new CommandException(
          "ERR there are " + Pins.MAX_PINS + " pins already: remove one with TIMELINE UNPIN");
    }
    reply(pin, reply);
  }

  /** Whether the caller may manage all pins. Before {@link Feature#PIN_OWNERS}, every user may. */
  private static boolean isAdmin(Keyspace keyspace) {
    return !keyspace.has(Feature.PIN_OWNERS) || keyspace.rights().allows(SET);
  }

  private static void requireOwn(String name, Keyspace keyspace) {
    Pins.Pin pin = new Pins(keyspace).find(name);
    if (pin != null && !pin.isOwnedBy(keyspace.rights().user())) {
      throw new CommandException("NOPERM The pin '" + name + "' belongs to another user");
    }
  }

  private static void requireWithinLimits(Pins.Pin pin, Keyspace keyspace) {
    long dueMillis = pin.expiry() - Pins.MAX_EXTRA_MILLIS;
    if (dueMillis > keyspace.context().stampMillis()
        && pin.stampMillis()
            < TimeGaps.of(keyspace)
                .before(dueMillis, HistorySettings.read(keyspace.reads()).retentionMillis())) {
      throw new CommandException(
          "NOPERM Only an administrator can keep a moment for more than 7 days beyond"
              + " history-retention");
    }
    List<Pins.Pin> all = new Pins(keyspace).ofUsers();
    if (all.stream().anyMatch(each -> each.name().equals(pin.name()))) {
      return;
    }
    int user = keyspace.rights().user();
    if (all.stream().filter(each -> each.isOwnedBy(user)).count() >= MAX_PINS_PER_USER) {
      throw new CommandException(
          "ERR this user has "
              + MAX_PINS_PER_USER
              + " pins already: remove one with TIMELINE UNPIN");
    }
    if (all.size() >= Pins.MAX_PINS - RESERVED_PINS) {
      throw new CommandException("ERR the remaining pins are reserved for administrators");
    }
  }

  private static String requireName(Arguments args) {
    String name = args.text(2);
    if (name.isEmpty() || args.length(2) > Pins.MAX_NAME_BYTES || !RedisText.isName(name)) {
      throw new CommandException(
          "ERR a pin's name has 1 to "
              + Pins.MAX_NAME_BYTES
              + " printable ASCII characters without spaces");
    }
    return name;
  }

  /** TIMELINE UNPIN name: replies 1 if it removed a pin, else 0. */
  private static void unpin(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (!isAdmin(keyspace)) {
      requireOwn(args.text(2), keyspace);
    }
    reply.integer(new Pins(keyspace).remove(args.text(2)) ? 1 : 0);
  }

  /**
   * TIMELINE PINS: replies for each pin with its name, its revision, the revision's time in two
   * forms, and the pin's expiry. A user that may read only some keys sees only its own pins.
   */
  private static void pins(Arguments args, Keyspace keyspace, ReplySink reply) {
    boolean seesAll = isAdmin(keyspace) || keyspace.rights().mayReadAnyKey(args);
    List<Pins.Pin> pins =
        new Pins(keyspace)
            .all().stream()
                .filter(pin -> seesAll || pin.isOwnedBy(keyspace.rights().user()))
                .toList();
    reply.array(pins.size());
    pins.forEach(pin -> reply(pin, reply));
  }

  private static void reply(Pins.Pin pin, ReplySink reply) {
    reply.array(5);
    reply.bulk(pin.name());
    reply.integer(pin.revision());
    reply.integer(pin.stampMillis());
    reply.bulk(Timeline.iso(pin.stampMillis()));
    reply.integer(pin.expiry());
  }
}
