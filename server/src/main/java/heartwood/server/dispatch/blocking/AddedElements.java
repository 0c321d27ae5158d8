package heartwood.server.dispatch.blocking;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.server.dispatch.client.WaitedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Works out from a command's arguments which keys may gain elements that blocked clients wait for.
 * Confined to the raft loop.
 */
final class AddedElements {
  /** A plain decimal number, which is certain to be a valid score. */
  private static final Pattern SCORE = Pattern.compile("\\d+(\\.\\d+)?");

  private static final int MAX_SCORE_BYTES = 24;

  /**
   * The data types that have blocking commands. A blocking command can take only elements of its
   * own type.
   */
  private static final Set<String> GROUPS_WITH_CLIENTS = Set.of("list", "sorted-set", "stream");

  private final KeyPositions positions = new KeyPositions();

  /** The keys at which a command may create a non-empty value. */
  List<WaitedKey> keys(CommandSpec spec, Arguments args, int database) {
    List<WaitedKey> keys = new ArrayList<>();
    if (spec.has(CommandTrait.EXTENDS_ONLY)) {
      return keys;
    }
    spec.findKeys(args, positions);
    for (int i = 0; i < positions.count(); i++) {
      List<String> flags = positions.spec(i).flags();
      if (flags.contains("insert")
          || flags.contains("OW")
          || spec.has(CommandTrait.ADDS_SCORES)
          || spec.has(CommandTrait.ADDS_ENTRIES)
          || spec.has(CommandTrait.RUNS_SCRIPT)) {
        keys.add(WaitedKey.at(positions.position(i), args, database));
      }
    }
    return keys;
  }

  /** The most elements that a command adds to its key. */
  static int most(CommandSpec spec, Arguments args) {
    if (spec.has(CommandTrait.PUSHES)) {
      return args.count() - 2;
    }
    return spec.has(CommandTrait.ADDS_SCORES) ? (args.count() - 2) / 2 : 1;
  }

  /**
   * Whether {@link #most} elements are certain to exist after the command, so that each can serve a
   * client.
   */
  static boolean isSure(CommandSpec spec, Arguments args) {
    return spec.has(CommandTrait.PUSHES) || setsOneScore(spec, args);
  }

  private static boolean setsOneScore(CommandSpec spec, Arguments args) {
    return spec.has(CommandTrait.ADDS_SCORES)
        && args.count() == 4
        && args.length(2) <= MAX_SCORE_BYTES
        && SCORE.matcher(args.text(2)).matches();
  }

  /**
   * The data type, such as {@code list}, whose blocking commands may take what a command adds; null
   * if it may be any.
   */
  static @Nullable String takers(CommandSpec adding) {
    String added = adding.has(CommandTrait.ADDS_SCORES) ? "sorted-set" : adding.facts().group();
    return GROUPS_WITH_CLIENTS.contains(added) ? added : null;
  }
}
