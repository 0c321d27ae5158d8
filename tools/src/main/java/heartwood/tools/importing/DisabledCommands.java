package heartwood.tools.importing;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.CommandFile;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the commands that a server lacks although its release has them. That is the only trace of
 * {@code rename-command}, which CONFIG GET does not show. Stateless.
 */
final class DisabledCommands {
  /** The commands of these groups belong to modules, or to Heartwood. */
  private static final Set<String> NOT_IN_REDIS = Set.of("json", "search", "history", "raft");

  /**
   * Redis commands to check besides those in Heartwood's command files, which lack them. Operators
   * often disable these.
   */
  private static final List<String> ONLY_IN_REDIS = List.of("debug", "migrate", "psync");

  /** Redis 6 has QUIT outside its table, and only Valkey has DELIFEQ. */
  private static final Set<String> NOT_ALWAYS_LISTED = Set.of("quit", "delifeq");

  private DisabledCommands() {}

  /** The names in lower case; null if the server does not say. */
  static @Nullable List<String> of(RetryingClient server) {
    String version =
        Words.infoFields(server.call("INFO", "server")).getOrDefault("redis_version", "");
    if (!version.matches("\\d{1,9}(\\.\\d{1,9})*")) {
      return null;
    }
    List<String> names = namesIn(version);
    Reply reply =
        server.call(Stream.concat(Stream.of("COMMAND", "INFO"), names.stream()).toArray());
    if (ServerError.of(reply).isUnknownCommand()) {
      return List.of("command");
    }
    if (!(reply instanceof Reply.Array found) || found.elements().size() != names.size()) {
      return null;
    }
    return IntStream.range(0, names.size())
        .filter(i -> found.elements().get(i) instanceof Reply.Null)
        .mapToObj(names::get)
        .toList();
  }

  private static List<String> namesIn(String version) {
    Set<String> names = new TreeSet<>(ONLY_IN_REDIS);
    for (String group : CommandTable.GROUPS) {
      for (CommandDescription command : CommandFile.read(group)) {
        boolean isOwn = NOT_IN_REDIS.contains(group) || command.since().startsWith("0.");
        if (!isOwn
            && command.container() == null
            && Arrays.compare(numbers(command.since()), numbers(version)) <= 0) {
          names.add(command.name());
        }
      }
    }
    names.removeAll(NOT_ALWAYS_LISTED);
    return List.copyOf(names);
  }

  private static int[] numbers(String version) {
    return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }
}
