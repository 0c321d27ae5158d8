package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.rdb.DumpPayload;
import heartwood.rdb.KeyText;
import heartwood.rdb.RdbException;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Translates a command of a replication stream or an append-only file into commands with the same
 * result in Heartwood. Stateless.
 *
 * <p>Such a command has succeeded at the source, which may have rewritten it into a form that no
 * client may send. Its conditions were true there. They may be false here, where a key was skipped
 * or has another encoding, so they are removed. A malformed command is left to the cluster, which
 * refuses it.
 */
final class ReplicatedForms {
  record Step(int database, List<byte[]> command) {}

  /**
   * Commands that change no data that Heartwood keeps. PFDEBUG only changes an encoding, and BLESS
   * protects a key from eviction.
   */
  private static final Set<String> IGNORED =
      Set.of(
          "ping",
          "replconf",
          "publish",
          "spublish",
          "pfcount",
          "pfdebug",
          "bless",
          "xidmprecord",
          "multi",
          "exec");

  /** The conditions of SET, MSETEX and HSETEX, with the number of words that each has. */
  private static final Map<String, Integer> CONDITIONS =
      Map.of("nx", 1, "xx", 1, "fnx", 1, "fxx", 1, "ifeq", 2, "ifne", 2, "ifdeq", 2, "ifdne", 2);

  /** The key to rename is absent if it was skipped. It still replaces the other key. */
  private static final String RENAME_OR_DELETE =
      "if redis.call('EXISTS', KEYS[1]) == 1 then redis.call('RENAME', KEYS[1], KEYS[2])"
          + " else redis.call('DEL', KEYS[2]) end";

  private ReplicatedForms() {}

  static boolean isIgnored(String name) {
    return IGNORED.contains(name);
  }

  /** Describes the data of a command that Heartwood cannot hold. Null if there is none. */
  static @Nullable String unsupported(List<byte[]> command, IndexCheck indexes) {
    String name = Words.name(command);
    if (ReplicatedSearch.isSearch(name)) {
      return indexes.unsupported(command);
    }
    if (!DryRun.isKnown(name) && !isIgnored(name)) {
      return describe(command);
    }
    if (namesReservedKey(command)) {
      return Unsupported.describe(Unsupported.RESERVED, Unsupported.PARTIAL_KEY);
    }
    return name.startsWith("restore") ? unsupportedPayload(command) : null;
  }

  private static boolean namesReservedKey(List<byte[]> command) {
    return command.stream().anyMatch(Unsupported::isReserved)
        && DryRun.keysOf(command).stream().anyMatch(Unsupported::isReserved);
  }

  /** The name and the first argument, which is the key of most commands. */
  static String describe(List<byte[]> command) {
    String name = "the command " + KeyText.quote(command.get(0));
    return command.size() == 1 ? name : name + " " + KeyText.quote(command.get(1));
  }

  private static @Nullable String unsupportedPayload(List<byte[]> restore) {
    try {
      if (restore.size() > 3) {
        byte[] payload = DumpPayload.downgrade(restore.get(3));
        DumpPayload.of(payload, 0, payload.length).type();
      }
      return null;
    } catch (RdbException e) {
      boolean isUnsupported =
          e.kind() == RdbException.Kind.UNSUPPORTED || e.kind() == RdbException.Kind.NEWER;
      return isUnsupported
          ? Unsupported.describe(String.valueOf(e.getMessage()), restore.get(1))
          : null;
    }
  }

  /**
   * @param hasSkipped whether the source may have keys that the cluster lacks
   * @param keepsEmptyRoot see {@link JsonRules#keepsEmptyRoot}
   */
  static List<Step> steps(
      int database, List<byte[]> command, boolean hasSkipped, boolean keepsEmptyRoot) {
    String name = Words.name(command);
    if (ReplicatedSearch.isSearch(name)) {
      return ReplicatedSearch.commands(command).stream()
          .map(each -> new Step(database, each))
          .toList();
    }
    boolean isSkipped =
        !DryRun.isKnown(name) || (namesReservedKey(command) && DryRun.keysOf(command).size() == 1);
    if (isSkipped || isIgnored(name)) {
      return List.of();
    }
    if (name.startsWith("json.")) {
      return List.of(new Step(database, ReplicatedJson.command(command, keepsEmptyRoot)));
    }
    if (hasSkipped && name.equals("copy") && command.size() > 2) {
      Step delete = new Step(targetOfCopy(database, command), Words.of("DEL", command.get(2)));
      return List.of(delete, new Step(database, command));
    }
    List<byte[]> translated =
        switch (name) {
          case "xadd", "xtrim" -> withPlainTrimming(command, name.equals("xadd"));
          case "set" -> withoutConditions(command, 3, command.size());
          case "msetex" -> withoutConditions(command, 2 + 2 * count(command, 1), command.size());
          case "hsetex" -> hsetex(command);
          case "hexpire", "hpexpire", "hexpireat", "hpexpireat" -> withFieldsLast(command, 1);
          case "restore", "restore-asking" -> restore(command);
          case "function" -> function(command);
          case "rename", "renamenx" ->
              hasSkipped && command.size() == 3
                  ? Words.of("EVAL", RENAME_OR_DELETE, 2, command.get(1), command.get(2))
                  : command;
          default -> command;
        };
    return translated.isEmpty() ? List.of() : List.of(new Step(database, translated));
  }

  private static int targetOfCopy(int database, List<byte[]> copy) {
    int target = database;
    for (int i = 3; i < copy.size(); i++) {
      target = option(copy, i).equals("db") ? count(copy, i + 1) : target;
    }
    return target;
  }

  /**
   * The source replaces {@code ~} by {@code =} and its result, but keeps LIMIT. It also keeps IDMP
   * beside the id that it has chosen. If the id is still {@code *}, the message was a duplicate and
   * nothing was added: then the result is empty.
   */
  private static List<byte[]> withPlainTrimming(List<byte[]> command, boolean isAdding) {
    List<byte[]> kept = new ArrayList<>(part(command, 0, 2));
    List<byte[]> limit = List.of();
    boolean isApproximate = false;
    boolean isIdempotent = false;
    int i = 2;
    for (int length; (length = trimOptionLength(command, i)) > 0; i += length) {
      String option = option(command, i);
      if (option.equals("limit")) {
        limit = part(command, i, i + length);
      } else if (isAdding && option.startsWith("idmp")) {
        isIdempotent = true;
      } else {
        isApproximate |= option(command, i + 1).equals("~");
        kept.addAll(part(command, i, i + length));
      }
    }
    if (isIdempotent && option(command, i).equals("*")) {
      return List.of();
    }
    kept.addAll(isApproximate ? limit : List.of());
    kept.addAll(part(command, i, command.size()));
    return kept;
  }

  /** The number of words in the option of XADD or XTRIM at a position; 0 if there is none. */
  private static int trimOptionLength(List<byte[]> command, int position) {
    return switch (option(command, position)) {
      case "nomkstream", "keepref", "delref", "acked" -> 1;
      case "limit", "idmpauto" -> 2;
      case "idmp" -> 3;
      case "maxlen", "minid" -> Set.of("=", "~").contains(option(command, position + 1)) ? 3 : 2;
      default -> 0;
    };
  }

  private static List<byte[]> withoutConditions(List<byte[]> command, int from, int to) {
    List<byte[]> kept = new ArrayList<>(part(command, 0, from));
    for (int i = from; i < to; ) {
      int length = CONDITIONS.getOrDefault(option(command, i), 0);
      if (length == 0) {
        kept.add(command.get(i));
      }
      i += Math.max(1, length);
    }
    kept.addAll(part(command, Math.max(from, to), command.size()));
    return kept;
  }

  private static List<byte[]> hsetex(List<byte[]> command) {
    List<byte[]> ordered = withFieldsLast(command, 2);
    return withoutConditions(ordered, 2, fieldsAt(ordered));
  }

  /** Redis 8.8 also takes options after the fields. */
  private static List<byte[]> withFieldsLast(List<byte[]> command, int wordsAField) {
    int from = fieldsAt(command);
    int to = from + 2 + wordsAField * count(command, from + 1);
    List<byte[]> ordered = new ArrayList<>(part(command, 0, from));
    ordered.addAll(part(command, to, command.size()));
    ordered.addAll(part(command, from, to));
    return ordered;
  }

  private static int fieldsAt(List<byte[]> command) {
    int position = 2;
    while (position < command.size() && !option(command, position).equals("fields")) {
      position++;
    }
    return position;
  }

  private static List<byte[]> restore(List<byte[]> command) {
    if (unsupportedPayload(command) != null) {
      return Words.of("DEL", command.get(1));
    }
    List<byte[]> replacing = withDowngradedPayload(command, 3);
    replacing.addAll(command.size() > 3 ? Words.of("REPLACE") : List.of());
    return replacing;
  }

  /** With --replace, the cluster may have a library of the same name. */
  private static List<byte[]> function(List<byte[]> command) {
    if (option(command, 1).equals("load") && command.size() == 3) {
      return Words.of("FUNCTION", "LOAD", "REPLACE", command.get(2));
    }
    if (!option(command, 1).equals("restore")) {
      return command;
    }
    List<byte[]> restore = withDowngradedPayload(command, 2);
    boolean appends = command.size() == 3 || option(command, 3).equals("append");
    return appends ? Words.of("FUNCTION", "RESTORE", restore.get(2), "REPLACE") : restore;
  }

  /** The cluster's commands take no newer RDB version. Returns a new list. */
  private static List<byte[]> withDowngradedPayload(List<byte[]> command, int position) {
    List<byte[]> copy = new ArrayList<>(command);
    try {
      if (position < copy.size()) {
        copy.set(position, DumpPayload.downgrade(copy.get(position)));
      }
      return copy;
    } catch (RdbException e) {
      return copy; // The cluster refuses it.
    }
  }

  /** A word in lower case. Empty if there is none, or if it is too long for an option. */
  private static String option(List<byte[]> command, int position) {
    return position < command.size() && command.get(position).length <= "nomkstream".length()
        ? new String(command.get(position), ISO_8859_1).toLowerCase(Locale.ROOT)
        : "";
  }

  /** A word as a small number, or 0. */
  private static int count(List<byte[]> command, int position) {
    String word = option(command, position);
    return word.matches("\\d{1,9}") ? Integer.parseInt(word) : 0;
  }

  private static List<byte[]> part(List<byte[]> command, int from, int to) {
    return command.subList(Math.min(from, command.size()), Math.min(to, command.size()));
  }
}
