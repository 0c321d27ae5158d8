package heartwood.tools.importing;

import heartwood.tools.client.Words;
import java.util.List;

/**
 * Translates the commands that RediSearch replicates, such as FT._CREATEIFNX, into plain ones. Each
 * shard sends them, so IMPORT APPLY allows them to be repeated. Stateless.
 */
final class ReplicatedSearch {
  private ReplicatedSearch() {}

  static boolean isSearch(String name) {
    return name.startsWith("ft.") || name.startsWith("_ft.");
  }

  /** Empty if Heartwood has no such command. */
  static List<List<byte[]>> commands(List<byte[]> command) {
    if (command.size() < 2) {
      return List.of();
    }
    String verb = Words.name(command).replaceAll("^_?ft\\._?|ifn?x$", "");
    String option = command.size() > 2 ? Words.name(command.subList(2, 3)) : "";
    return switch (verb) {
      case "create", "alter", "aliasdel" -> List.of(renamed(verb, command));
      // The alias leaves its old index even if the new one was skipped.
      case "aliasadd", "aliasupdate" ->
          List.of(Words.of("ft.aliasdel", command.get(1)), renamed("aliasadd", command));
      case "dropindex" -> drop(command.get(1), option.equals("dd"));
      case "drop" -> drop(command.get(1), !option.endsWith("keepdocs"));
      default -> List.of();
    };
  }

  private static List<byte[]> renamed(String verb, List<byte[]> command) {
    List<byte[]> plain = Words.of("ft." + verb);
    plain.addAll(command.subList(1, command.size()));
    return plain;
  }

  private static List<List<byte[]>> drop(byte[] index, boolean deletesDocuments) {
    return List.of(
        deletesDocuments ? Words.of("ft.dropindex", index, "DD") : Words.of("ft.dropindex", index));
  }
}
