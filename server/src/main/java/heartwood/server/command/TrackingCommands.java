package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.tracking.Tracking;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.engine.tracking.TrackingOptions.Mode;
import heartwood.engine.tracking.TrackingTable;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** CLIENT TRACKING, CACHING, TRACKINGINFO and GETREDIR. The client's own node runs them. */
public final class TrackingCommands {
  private static final String FULL =
      "OOM command not allowed when tracked prefixes use a sixteenth of this node's memory"
          + KeptMemory.OR_ALL;

  private static final String SWITCH =
      " mode%s before disabling tracking for this client, and then re-enabling it with a different"
          + " mode.";

  private final TrackingTable trackingTable;
  private final ClientRegistry clients;

  private TrackingCommands(TrackingTable trackingTable, ClientRegistry clients) {
    this.trackingTable = trackingTable;
    this.clients = clients;
  }

  /**
   * Registers all of these commands.
   *
   * @param trackingTable which keys the clients of this node have read
   */
  public static void register(
      CommandTable table, TrackingTable trackingTable, ClientRegistry clients) {
    TrackingCommands commands = new TrackingCommands(trackingTable, clients);
    table.connection("client|tracking", commands::tracking);
    table.connection("client|caching", TrackingCommands::caching);
    table.connection("client|trackinginfo", TrackingCommands::info);
    table.connection("client|getredir", TrackingCommands::redirect);
  }

  /**
   * CLIENT TRACKING ON | OFF [REDIRECT client-id] [PREFIX prefix [PREFIX prefix ...]] [BCAST]
   * [OPTIN] [OPTOUT] [NOLOOP]. Errors come in Redis' order.
   */
  private void tracking(Arguments args, Connection connection, ReplySink reply) {
    Request request = new Request(args);
    Tracking client = connection.state().tracking();
    if (args.is(2, "on")) {
      TrackingOptions options = request.options(client.options());
      Errors.require(trackingTable.hasRoom(client, options), FULL);
      trackingTable.start(client, options);
    } else if (args.is(2, "off")) {
      trackingTable.stop(client);
    } else {
      throw Errors.syntax();
    }
    reply.ok();
  }

  /** The options of one CLIENT TRACKING command. */
  @SuppressWarnings("ByteBufferBackingArray") // A prefix wraps a whole array, which sorts faster.
  private final class Request {
    private long redirect;
    private boolean isBroadcast;
    private boolean isOptin;
    private boolean isOptout;
    private boolean isNoLoop;
    private final List<ByteBuffer> prefixes = new ArrayList<>();

    Request(Arguments args) {
      for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
        if (words.tryTake("redirect", 1)) {
          redirectTo(words.takeLong());
        } else if (words.tryTake("prefix", 1)) {
          Errors.require(prefixes.size() < TrackingTable.MAX_PREFIXES, FULL);
          prefixes.add(ByteBuffer.wrap(words.takeBytes()));
        } else if (words.tryTake("bcast")) {
          isBroadcast = true;
        } else if (words.tryTake("optin")) {
          isOptin = true;
        } else if (words.tryTake("optout")) {
          isOptout = true;
        } else if (words.tryTake("noloop")) {
          isNoLoop = true;
        } else {
          throw Errors.syntax();
        }
      }
    }

    private void redirectTo(long id) {
      Errors.require(redirect == 0, "ERR A client can only redirect to a single other client");
      boolean[] exists = new boolean[1];
      clients.forEach(client -> exists[0] |= client.id() == id);
      Errors.require(exists[0], "ERR The client ID you want redirect to does not exist");
      redirect = id;
    }

    TrackingOptions options(@Nullable TrackingOptions present) {
      require(isBroadcast || prefixes.isEmpty(), "PREFIX option requires BCAST mode to be enabled");
      boolean wasBroadcast = present != null && present.mode() == Mode.BROADCAST;
      require(
          present == null || wasBroadcast == isBroadcast,
          "You can't switch BCAST" + SWITCH.formatted(" on/off"));
      require(
          !isBroadcast || !(isOptin || isOptout), "OPTIN and OPTOUT are not compatible with BCAST");
      require(!isOptin || !isOptout, "You can't specify both OPTIN mode and OPTOUT mode");
      boolean isOpposite =
          present != null
              && ((isOptin && present.mode() == Mode.OPTOUT)
                  || (isOptout && present.mode() == Mode.OPTIN));
      require(!isOpposite, "You can't switch OPTIN/OPTOUT" + SWITCH.formatted(""));
      Mode mode =
          isBroadcast ? Mode.BROADCAST : isOptin ? Mode.OPTIN : isOptout ? Mode.OPTOUT : Mode.READ;
      return new TrackingOptions(
          mode, isNoLoop, redirect, allPrefixes(present == null ? List.of() : present.prefixes()));
    }

    private static void require(boolean condition, String error) {
      if (!condition) {
        throw new CommandException("ERR " + error);
      }
    }

    /**
     * Combines the existing prefixes with the new ones, which must not overlap. With no prefix, all
     * keys match.
     */
    private List<ByteBuffer> allPrefixes(List<ByteBuffer> former) {
      List<ByteBuffer> all = new ArrayList<>(former);
      all.addAll(prefixes);
      ByteBuffer everything = ByteBuffer.allocate(0);
      if (isBroadcast && prefixes.isEmpty() && !all.contains(everything)) {
        all.add(everything);
      }
      all.sort((one, other) -> Arrays.compareUnsigned(one.array(), other.array()));
      Set<ByteBuffer> overlapping = overlapping(all);
      for (int i = 0; i < prefixes.size(); i++) {
        ByteBuffer prefix = prefixes.get(i);
        if (overlapping.contains(prefix)) {
          requireApart(prefix, former, "an existing");
          requireApart(prefix, prefixes.subList(i + 1, prefixes.size()), "another provided");
        }
      }
      return List.copyOf(all);
    }

    /**
     * Finds the prefixes that overlap with another. In sorted order, a prefix is directly followed
     * by all that begin with it.
     */
    private static Set<ByteBuffer> overlapping(List<ByteBuffer> sorted) {
      Set<ByteBuffer> found = new HashSet<>();
      ByteBuffer shortest = null;
      for (ByteBuffer prefix : sorted) {
        if (shortest != null && overlap(shortest, prefix)) {
          found.add(shortest);
          found.add(prefix);
        } else {
          shortest = prefix;
        }
      }
      return found;
    }

    private static boolean overlap(ByteBuffer one, ByteBuffer other) {
      int length = Math.min(one.remaining(), other.remaining());
      return Arrays.equals(one.array(), 0, length, other.array(), 0, length);
    }

    private static void requireApart(ByteBuffer prefix, List<ByteBuffer> others, String which) {
      for (ByteBuffer other : others) {
        if (overlap(prefix, other)) {
          throw new CommandException(
              "ERR Prefix '"
                  + text(prefix)
                  + "' overlaps with "
                  + which
                  + " prefix '"
                  + text(other)
                  + "'. Prefixes for a single client must not overlap.");
        }
      }
    }

    private static String text(ByteBuffer prefix) {
      return StandardCharsets.UTF_8.decode(prefix.duplicate()).toString();
    }
  }

  /** CLIENT CACHING YES | NO: whether the keys that the next command reads are remembered. */
  private static void caching(Arguments args, Connection connection, ReplySink reply) {
    Tracking client = connection.state().tracking();
    TrackingOptions options = client.options();
    Mode mode = options == null ? Mode.READ : options.mode();
    if (mode != Mode.OPTIN && mode != Mode.OPTOUT) {
      throw new CommandException(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
    }
    if (args.is(2, "yes")) {
      requireMode(mode == Mode.OPTIN, "YES", Mode.OPTIN);
    } else if (args.is(2, "no")) {
      requireMode(mode == Mode.OPTOUT, "NO", Mode.OPTOUT);
    } else {
      throw Errors.syntax();
    }
    client.choose();
    reply.ok();
  }

  private static void requireMode(boolean isRight, String word, Mode mode) {
    if (!isRight) {
      throw new CommandException(
          "ERR CLIENT CACHING "
              + word
              + " is only valid when tracking is enabled in "
              + mode
              + " mode.");
    }
  }

  /**
   * CLIENT GETREDIR: replies with the id of the client that gets the invalidations, 0 if they are
   * not redirected, or -1 if tracking is off.
   */
  private static void redirect(Arguments args, Connection connection, ReplySink reply) {
    reply.integer(connection.state().tracking().redirect());
  }

  /** CLIENT TRACKINGINFO: replies with what CLIENT TRACKING has set. */
  private static void info(Arguments args, Connection connection, ReplySink reply) {
    Tracking client = connection.state().tracking();
    List<String> flags = flags(client);
    TrackingOptions options = client.options();
    List<ByteBuffer> prefixes = options == null ? List.of() : options.prefixes();
    reply.map(3);
    reply.bulk("flags");
    reply.set(flags.size());
    flags.forEach(reply::bulk);
    field(reply, "redirect", client.redirect());
    reply.bulk("prefixes");
    reply.array(prefixes.size());
    prefixes.forEach(prefix -> reply.bulk(prefix.duplicate()));
    if (client.isChosen()) {
      client.choose(); // Keep the CLIENT CACHING choice for the next command.
    }
  }

  private static List<String> flags(Tracking client) {
    TrackingOptions options = client.options();
    if (options == null) {
      return List.of("off");
    }
    List<String> flags = new ArrayList<>(List.of("on"));
    switch (options.mode()) {
      case READ -> {}
      case OPTIN -> flags.add("optin");
      case OPTOUT -> flags.add("optout");
      case BROADCAST -> flags.add("bcast");
    }
    if (client.isChosen()) {
      flags.add(options.mode() == Mode.OPTIN ? "caching-yes" : "caching-no");
    }
    if (options.isNoLoop()) {
      flags.add("noloop");
    }
    if (client.isRedirectBroken()) {
      flags.add("broken_redirect");
    }
    return flags;
  }
}
