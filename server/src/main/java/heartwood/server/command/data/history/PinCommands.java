package heartwood.server.command.data.history;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.Numbers;
import heartwood.server.command.RedisText;
import heartwood.server.command.Timeline;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.Pins;
import java.util.List;

/** TIMELINE PIN, UNPIN and PINS: named moments, which are kept until the pin expires. */
public final class PinCommands {
  /** Pins expire, so that a forgotten pin does not fill the disk. */
  private static final long DEFAULT_SECONDS = 7 * 86_400;

  private static final long MAX_SECONDS = 100 * 366L * 86_400;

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
    Pins.Pin pin =
        new Pins.Pin(
            name,
            revision,
            keyspace.stampOf(revision),
            keyspace.context().stampMillis() + seconds * 1000);
    if (!new Pins(keyspace).put(pin)) {
      throw new CommandException(
          "ERR there are " + Pins.MAX_PINS + " pins already: remove one with TIMELINE UNPIN");
    }
    reply(pin, reply);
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
    reply.integer(new Pins(keyspace).remove(args.text(2)) ? 1 : 0);
  }

  /**
   * TIMELINE PINS: replies for each pin with its name, its revision, the revision's time in two
   * forms, and the pin's expiry.
   */
  private static void pins(Arguments args, Keyspace keyspace, ReplySink reply) {
    List<Pins.Pin> pins = new Pins(keyspace).all();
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
