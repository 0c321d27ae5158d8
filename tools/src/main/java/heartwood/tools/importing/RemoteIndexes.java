package heartwood.tools.importing;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.SavedIndex;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Rebuilds the index definitions of a running server from FT._LIST and FT.INFO. Stateless. */
final class RemoteIndexes {
  /** An attribute begins with these names, each followed by its value. */
  private static final List<String> HEAD = List.of("identifier", "attribute", "type");

  private static final Map<String, String> OPTIONS =
      Map.of(
          "key_type",
          "ON",
          "default_score",
          "SCORE",
          "default_language",
          "LANGUAGE",
          "data_type",
          "TYPE");

  /**
   * Vector options that are dropped, as in an import of a file. They tune an approximate search,
   * and ours is exact.
   */
  private static final List<String> APPROXIMATIONS = List.of("compression", "training_threshold");

  private RemoteIndexes() {}

  /** Whether a Heartwood cluster has an index. */
  static boolean hasAny(RetryingClient cluster) {
    return IntStream.range(0, Keyspace.DEFAULT_DATABASES)
        .anyMatch(database -> !strings(cluster.callIn(database, "FT._LIST")).isEmpty());
  }

  static boolean areDenied(RetryingClient server) {
    return ServerError.of(server.callIn(0, "FT._LIST")).is("NOPERM");
  }

  static void read(RetryingClient server, FileVisitor visitor, Settings settings) {
    Reply listed = server.callIn(0, "FT._LIST");
    String error = Words.error(listed);
    if (error != null) {
      if (ServerError.of(error).is("NOPERM")) {
        visitor.unsupported("the indexes of " + server + ": " + error, null, 0);
      } else if (!ServerError.of(error).isUnknownCommand()) {
        settings.report("Could not list the indexes. %s answers: %s", server, error);
      }
      return;
    }
    boolean isHeartwood = server.info("raft").containsKey("raft_cluster_version");
    Collection<Integer> databases =
        isHeartwood
            ? IntStream.range(0, Keyspace.DEFAULT_DATABASES).boxed().toList()
            : RemoteValues.keyCounts(server).keySet();
    boolean hasIndex = false;
    for (int database : databases) {
      for (String name : strings(server.callIn(database, "FT._LIST"))) {
        hasIndex = true;
        // RediSearch lists the indexes of database 0 in every database.
        if (isHeartwood || database == 0 || !strings(listed).contains(name)) {
          visit(
              database, name, server.callIn(database, "FT.INFO", ByteStrings.bytes(name)), visitor);
        }
      }
    }
    if (hasIndex) {
      settings.report(
          "FT.INFO does not show a vector's EPSILON, INITIAL_CAP or BLOCK_SIZE, so --scan leaves them out. They have no effect in Heartwood.");
    }
    if (!isHeartwood && !strings(listed).isEmpty()) {
      settings.report(
          "Warning: FT.INFO shows no aliases, synonyms, PHONETIC or TEMPORARY. So --check does not"
              + " see them, and --scan does not copy them.");
    }
  }

  private static void visit(int database, String name, Reply info, FileVisitor visitor) {
    SavedIndex index;
    try {
      index =
          new SavedIndex(database, arguments(name, info), strings(Words.field(info, "aliases")));
    } catch (Failure e) {
      String reason = Words.error(info) != null ? Words.error(info) : "FT.INFO has an unknown form";
      visitor.unsupported(SavedIndex.describe(name) + ": " + reason, null, 0);
      return;
    }
    visitor.index(index);
  }

  /** Passes unknown options on, so that FT.CREATE refuses them by name. */
  static List<String> arguments(String name, Reply info) {
    List<String> words = new ArrayList<>(List.of(name));
    List<Reply> definition = Words.list(Words.field(info, "index_definition"));
    List<String> options = new ArrayList<>();
    for (int i = 0; i + 1 < definition.size(); i += 2) {
      String option = Words.text(definition.get(i));
      options.add(option);
      if (option.equals("prefixes")) {
        addCounted(words, "PREFIX", strings(definition.get(i + 1)));
      } else if (!option.equals("indexes_all")) { // It changes no answer.
        Collections.addAll(
            words, OPTIONS.getOrDefault(option, option), string(definition.get(i + 1)));
      }
    }
    if (!options.contains("default_score") && options.contains("indexes_all")) {
      // RediSearch leaves out a score of 0. Servers without indexes_all may never show a score.
      Collections.addAll(words, "SCORE", "0");
    }
    words.addAll(strings(Words.field(info, "index_options")));
    if (Words.field(info, "stopwords_list") instanceof Reply.Array stopWords) {
      addCounted(words, "STOPWORDS", strings(stopWords));
    }
    words.add("SCHEMA");
    Words.list(Words.field(info, "attributes")).forEach(each -> addField(words, each));
    return words;
  }

  private static void addField(List<String> words, Reply attribute) {
    List<String> head = HEAD.stream().map(name -> string(Words.field(attribute, name))).toList();
    Collections.addAll(words, head.get(0), "AS", head.get(1), head.get(2));
    List<String> all = strings(attribute);
    int next = 2 * HEAD.size();
    if (head.get(2).equals("VECTOR")) {
      List<String> pairs = new ArrayList<>();
      // The algorithm is the first pair. At most one flag follows the last.
      for (next += 2; next + 1 < all.size(); next += 2) {
        if (!APPROXIMATIONS.contains(all.get(next))) {
          Collections.addAll(
              pairs, OPTIONS.getOrDefault(all.get(next), all.get(next)), all.get(next + 1));
        }
      }
      addCounted(words, string(Words.field(attribute, "algorithm")), pairs);
    }
    words.addAll(all.subList(next, all.size()));
  }

  private static void addCounted(List<String> words, String option, List<String> values) {
    Collections.addAll(words, option, Integer.toString(values.size()));
    words.addAll(values);
  }

  /** Empty if the reply is no array. */
  private static List<String> strings(Reply reply) {
    return reply instanceof Reply.Array array
        ? array.elements().stream().map(RemoteIndexes::string).toList()
        : List.of();
  }

  private static String string(Reply reply) {
    if (reply instanceof Reply.IntegerReply integer) {
      return Long.toString(integer.value());
    }
    return ByteStrings.of(
        reply instanceof Reply.SimpleString simple
            ? Words.word(simple.text())
            : Words.bytes(reply));
  }
}
