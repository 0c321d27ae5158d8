package heartwood.tools.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.rdb.EntryId;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * Spells the parts of a stream with Redis' commands. {@code ValueCommands} writes them as XRESTORE,
 * which only an import may send. Consumers get new idle times this way, and an entry that was
 * deleted cannot be made pending. Stateless.
 */
final class StreamCommands {
  /** The words of one pending entry: the two parts of its id, its time and its count. */
  private static final int PENDING_WORDS = 4;

  private StreamCommands() {}

  /** Any other command stays as it is. */
  static List<List<byte[]>> ordinaryFormOf(List<byte[]> command) {
    if (!Words.name(command).equals("xrestore")) {
      return List.of(command);
    }
    return switch (text(command, 2)) {
      case "STATE" -> state(command);
      case "GROUP" ->
          List.of(
              Words.of(
                  "XGROUP",
                  "CREATE",
                  command.get(1),
                  command.get(3),
                  id(command, 4),
                  "ENTRIESREAD",
                  command.get(6)));
      case "CONSUMER" -> consumer(command);
      case "RELEASED" ->
          List.of(
              Words.of(
                  "XNACK",
                  command.get(1),
                  command.get(3),
                  "FAIL",
                  "IDS",
                  1,
                  id(command, 4),
                  "RETRYCOUNT",
                  command.get(7),
                  "FORCE"));
      default -> throw new AssertionError(text(command, 2));
    };
  }

  /** Only a group can create a stream that has no entries. */
  private static List<List<byte[]>> state(List<byte[]> command) {
    byte[] key = command.get(1);
    return List.of(
        Words.of("XGROUP", "CREATE", key, "first", 0, "MKSTREAM"),
        Words.of("XGROUP", "DESTROY", key, "first"),
        Words.of(
            "XSETID",
            key,
            id(command, 3),
            "ENTRIESADDED",
            command.get(5),
            "MAXDELETEDID",
            id(command, 6)));
  }

  private static List<List<byte[]>> consumer(List<byte[]> command) {
    byte[] key = command.get(1);
    byte[] group = command.get(3);
    byte[] consumer = command.get(4);
    List<List<byte[]>> commands = new ArrayList<>();
    commands.add(Words.of("XGROUP", "CREATECONSUMER", key, group, consumer));
    for (int i = 7; i < command.size(); i += PENDING_WORDS) {
      commands.add(
          Words.of(
              "XCLAIM",
              key,
              group,
              consumer,
              0,
              id(command, i),
              "TIME",
              command.get(i + 2),
              "RETRYCOUNT",
              command.get(i + 3),
              "FORCE",
              "JUSTID"));
    }
    return commands;
  }

  /** Whether one of these commands has not found the entry that it should make pending. */
  static boolean hasIgnoredEntry(List<byte[]> command, Reply reply) {
    return switch (Words.name(command)) {
      case "xclaim" -> Words.list(reply).isEmpty();
      case "xnack" -> Words.number(reply) == 0;
      default -> false;
    };
  }

  /** XRESTORE has the two halves of an id as signed numbers. */
  private static EntryId id(List<byte[]> command, int position) {
    return new EntryId(
        Long.parseLong(text(command, position)), Long.parseLong(text(command, position + 1)));
  }

  private static String text(List<byte[]> command, int position) {
    return new String(command.get(position), UTF_8);
  }
}
