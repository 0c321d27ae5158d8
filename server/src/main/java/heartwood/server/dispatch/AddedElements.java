package heartwood.server.dispatch;

import heartwood.server.command.Arguments;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.KeyPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Works out from a command's arguments which keys may gain elements that blocked clients wait for.
 * Confined to the raft loop.
 */
final class AddedElements {
  /** Commands that may add elements to keys that they do not name, or in another database. */
  private static final Set<String> ADDING_ANYWHERE = Set.of("copy", "move", "swapdb", "rewind");

  /** Commands that add one element for each argument after the key. */
  private static final Set<String> PUSHES = Set.of("lpush", "rpush");

  /** Commands that add a member for each score among their arguments, unless the member exists. */
  private static final Set<String> SCORING = Set.of("zadd", "zincrby", "geoadd");

  /** The usual form of a score. */
  private static final Pattern SCORE = Pattern.compile("\\d+(\\.\\d+)?");

  private static final int MAX_SCORE_BYTES = 24;

  /** Commands after which a stream may have new entries for blocked clients. */
  private static final Set<String> ADDING_ENTRIES = Set.of("xadd", "xgroup|setid");

  /** Commands that add only to a non-empty list, on which no client is blocked. */
  private static final Set<String> NEEDING_A_LIST = Set.of("lpushx", "rpushx", "linsert");

  /**
   * The data types that have blocking commands. A blocking command can take only elements of its
   * own type.
   */
  private static final Set<String> GROUPS_WITH_CLIENTS = Set.of("list", "sorted-set", "stream");

  private final KeyPositions positions = new KeyPositions();

  /** The keys at which a command may create a non-empty value. */
  List<WaitedKey> keys(CommandSpec spec, Arguments args, int database) {
    List<WaitedKey> keys = new ArrayList<>();
    if (NEEDING_A_LIST.contains(spec.name())) {
      return keys;
    }
    spec.findKeys(args, positions);
    for (int i = 0; i < positions.count(); i++) {
      List<String> flags = positions.spec(i).flags();
      if (flags.contains("insert")
          || flags.contains("OW")
          || SCORING.contains(spec.name())
          || ADDING_ENTRIES.contains(spec.name())
          || isScript(spec)) {
        keys.add(WaitedKey.at(positions.position(i), args, database));
      }
    }
    return keys;
  }

  /** All keys that a command names. */
  List<WaitedKey> allKeys(CommandSpec spec, Arguments args, int database) {
    List<WaitedKey> keys = new ArrayList<>();
    spec.findKeys(args, positions);
    for (int i = 0; i < positions.count(); i++) {
      keys.add(WaitedKey.at(positions.position(i), args, database));
    }
    return keys;
  }

  /** How many elements a command adds, unless its key has another type. */
  static int most(CommandSpec spec, Arguments args) {
    if (isPush(spec)) {
      return args.count() - 2;
    }
    return SCORING.contains(spec.name()) ? (args.count() - 2) / 2 : 1;
  }

  /**
   * Whether {@link #most} elements are certain to exist after the command, so that each can serve a
   * client.
   */
  static boolean isSure(CommandSpec spec, Arguments args) {
    return isPush(spec) || setsOneScore(spec, args);
  }

  private static boolean isPush(CommandSpec spec) {
    return PUSHES.contains(spec.name());
  }

  private static boolean setsOneScore(CommandSpec spec, Arguments args) {
    return SCORING.contains(spec.name())
        && args.count() == 4
        && args.length(2) <= MAX_SCORE_BYTES
        && SCORE.matcher(args.text(2)).matches();
  }

  /** Whether a command may also add elements to keys that it does not name. */
  static boolean isAnywhere(CommandSpec spec) {
    return ADDING_ANYWHERE.contains(spec.name()) || isScript(spec);
  }

  /** Whether a blocking command may take what another command adds. */
  static boolean mayTake(CommandSpec blocking, CommandSpec adding) {
    String group = adding.facts().group();
    String added = group.equals("geo") ? "sorted-set" : group;
    return !GROUPS_WITH_CLIENTS.contains(added) || blocking.facts().group().equals(added);
  }

  private static boolean isScript(CommandSpec spec) {
    return spec.facts().group().equals("scripting");
  }
}
