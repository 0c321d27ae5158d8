package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Reads all that a key has: its type, value, scores, expiry, and the expiries of its fields. */
final class WholeKeys {
  private static final Map<String, String> READS =
      Map.of(
          "none", "EXISTS %s",
          "string", "GET %s",
          "hash", "HGETALL %s",
          "list", "LRANGE %s 0 -1",
          "set", "SMEMBERS %s",
          "zset", "ZRANGE %s 0 -1 WITHSCORES",
          "stream", "XINFO STREAM %s FULL COUNT 0",
          "ReJSON-RL", "JSON.GET %s");

  private WholeKeys() {}

  /** The keys of all databases. */
  static Map<String, List<Reply>> read(LoneNode node) throws IOException {
    Map<String, List<Reply>> found = new HashMap<>();
    for (int database = 0; database < 16; database++) {
      List<String> keys = Replied.texts(node.run("SELECT " + database, "KEYS *"));
      assertThat(Replied.number(node.run("DBSIZE"))).isEqualTo(keys.size());
      found.putAll(read(node, database, keys));
    }
    return found;
  }

  /** Those of the keys that exist, under their {@link #name}s. Selects database 0 afterwards. */
  static Map<String, List<Reply>> read(LoneNode node, int database, List<String> keys)
      throws IOException {
    node.run("SELECT " + database);
    List<String> types =
        ask(node, keys.stream().map(key -> "TYPE " + key).toList()).stream()
            .map(Replied::plain)
            .toList();
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      commands.add(READS.getOrDefault(types.get(i), "unknown").formatted(keys.get(i)));
      commands.add("PEXPIRETIME " + keys.get(i));
    }
    Iterator<Reply> replies = ask(node, commands).iterator();
    Map<String, List<Reply>> found = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      Reply value = replies.next();
      Reply expiry = replies.next();
      Reply fields =
          types.get(i).equals("hash") ? fieldExpiries(node, keys.get(i), value) : Reply.Null.PLAIN;
      if (!types.get(i).equals("none")) {
        found.put(
            name(database, keys.get(i)),
            List.of(new Reply.SimpleString(types.get(i)), value, expiry, fields));
      }
    }
    node.run("SELECT 0");
    return found;
  }

  /** As a salvage's report has it. */
  static String name(int database, String key) {
    return database + " \"" + key + '"';
  }

  private static Reply fieldExpiries(LoneNode node, String key, Reply pairs) {
    List<String> texts = Replied.texts(pairs);
    List<String> fields =
        IntStream.range(0, texts.size() / 2).mapToObj(i -> texts.get(2 * i)).toList();
    return fields.isEmpty() // It has just expired.
        ? Reply.Null.PLAIN
        : node.run(
            "HPEXPIRETIME %s FIELDS %d %s".formatted(key, fields.size(), String.join(" ", fields)));
  }

  /** Sends one pipeline of commands whose words have no spaces. None may fail. */
  static List<Reply> ask(LoneNode node, List<String> commands) throws IOException {
    List<Reply> replies =
        Replied.pipelined(node.client, commands.stream().map(line -> line.split(" ", -1)).toList());
    assertThat(replies).noneMatch(reply -> reply instanceof Reply.SimpleError);
    return replies;
  }
}
