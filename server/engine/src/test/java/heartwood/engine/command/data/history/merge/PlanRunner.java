package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.data.history.merge.KeyValue.number;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.Replies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the replies of TIMELINE PLAN with ordinary commands, as a user's script would. It has
 * none of the planner's rules. Not thread-safe.
 */
@NullMarked
final class PlanRunner {
  /** A part's content in a reply. */
  record Value(List<String> data, long expiry, long revision) {}

  record Row(
      String kind, String name, @Nullable Value now, @Nullable Value planned, String reason) {}

  /** All pages of a plan. An absent reason is {@code nil}. */
  record Reply(String outcome, String reason, String type, List<Row> rows) {}

  private final IncidentServer server;

  PlanRunner(IncidentServer server) {
    this.server = server;
  }

  /**
   * Plans all keys, and then changes them. Returns the reason of each key to check.
   *
   * @param options as in REWIND, from TO on
   */
  Map<String, String> undo(Collection<String> keys, String options) {
    Map<String, Reply> plans = new TreeMap<>();
    keys.forEach(key -> plans.put(key, plan(key, options)));
    Map<String, String> reasons = new TreeMap<>();
    plans.forEach(
        (key, plan) -> {
          apply(key, plan);
          assertThat(server.call("TYPE " + key)).as("type after %s", plan).hasToString(plan.type);
          if (plan.outcome.equals("check")) {
            reasons.put(key, plan.reason);
          }
        });
    return reasons;
  }

  Reply plan(String key, String options) {
    String ask = "TIMELINE PLAN " + key + " " + options.replaceFirst("^TO (\\S+) UNTIL", "$1");
    List<Row> rows = new ArrayList<>();
    for (String cursor = "0"; ; ) {
      Object reply = server.call(ask + " CURSOR " + cursor);
      assertThat(reply).isInstanceOf(List.class);
      List<?> page = list(reply);
      list(page.get(4)).forEach(row -> rows.add(rowOf(list(row))));
      cursor = text(page.get(0));
      if (cursor.equals("0")) {
        return new Reply(text(page.get(1)), text(page.get(2)), text(page.get(3)), rows);
      }
    }
  }

  private static Row rowOf(List<?> row) {
    return new Row(
        text(row.get(0)),
        text(row.get(1)),
        valueOf(row.get(2)),
        valueOf(row.get(3)),
        text(row.get(4)));
  }

  private static @Nullable Value valueOf(Object reply) {
    return reply instanceof List<?> value
        ? new Value(
            list(value.get(0)).stream().map(PlanRunner::text).toList(),
            number(value.get(1)),
            number(value.get(2)))
        : null;
  }

  private static String text(Object reply) {
    return reply.toString().replaceAll("^\"|\"$", "").replaceAll("\\\\([\"\\\\])", "$1");
  }

  private void apply(String key, Reply plan) {
    long expiry = number(server.call("PEXPIRETIME " + key));
    List<Row> rows = new ArrayList<>();
    for (Row row : plan.rows) {
      if (row.kind.equals("expiry")) {
        expiry = row.planned == null ? -1 : Long.parseLong(row.planned.data.get(0));
      } else if (!Objects.equals(row.now, row.planned)) {
        rows.add(row);
      }
    }
    if (!server.call("TYPE " + key).toString().equals(plan.type)) {
      send("DEL", key);
    }
    switch (plan.type) {
      case "none" -> {}
      case "stream" -> applyToStream(key, rows);
      case "list" -> applyToList(key, rows);
      case "string" -> rows.stream().limit(1).forEach(row -> applyToPart(key, plan.type, row));
      default -> rows.forEach(row -> applyToPart(key, plan.type, row));
    }
    if (expiry > 0) {
      send("PEXPIREAT", key, "" + expiry);
    } else {
      send("PERSIST", key);
    }
  }

  private void applyToPart(String key, String type, Row row) {
    Value value = row.planned;
    if (value == null) {
      Map<String, String> removals =
          Map.of("hash", "HDEL", "set", "SREM", "zset", "ZREM", KeyValue.JSON, "JSON.DEL");
      if (row.now != null && removals.containsKey(type) && !row.name.equals("$")) {
        send(requireNonNull(removals.get(type)), key, row.name);
        if (type.equals(KeyValue.JSON)) {
          send("JSON.SET", key, "$", "{}", "NX"); // The key has gone with its last member.
        }
      }
      return;
    }
    String data = String.join("", value.data);
    switch (type) {
      case "hash" -> send("HSET", key, row.name, data);
      case "set" -> send("SADD", key, row.name);
      case "zset" -> send("ZADD", key, data, row.name);
      case KeyValue.JSON -> send("JSON.SET", key, row.name, data);
      default ->
          send("SET", key, row.kind.equals("value") ? data : text(readAt(value, "GET " + key)));
    }
    if (value.expiry > 0) {
      send("HPEXPIREAT", key, "" + value.expiry, "FIELDS", "1", row.name);
    }
  }

  private void applyToList(String key, List<Row> rows) {
    Deque<String> elements = new ArrayDeque<>();
    List<String> real = texts(server.call("LRANGE " + key + " 0 -1"));
    Set<Long> removed = new HashSet<>();
    for (Row row : rows) {
      if (row.kind.equals("elements") && row.now != null) {
        LongStream.rangeClosed(number(row.now.data.get(0)), number(row.now.data.get(1)))
            .forEach(removed::add);
      }
    }
    IntStream.range(0, real.size())
        .filter(i -> !removed.contains((long) i))
        .forEach(i -> elements.add(real.get(i)));
    for (Row row : rows) {
      if (row.planned != null && row.kind.equals("list")) {
        elements.clear();
        elements.addAll(texts(readAt(row.planned, "LRANGE " + key + " 0 -1")));
      } else if (row.planned != null) {
        String range = "LRANGE " + key + " " + String.join(" ", row.planned.data);
        List<String> back = texts(readAt(row.planned, range));
        for (int i = 0; i < back.size(); i++) {
          if (row.name.equals("left")) {
            elements.addFirst(back.get(back.size() - 1 - i));
          } else {
            elements.addLast(back.get(i));
          }
        }
      }
    }
    send("DEL", key);
    elements.forEach(each -> send("RPUSH", key, each));
  }

  /** Builds the stream again, because no command inserts an entry. */
  private void applyToStream(String key, List<Row> rows) {
    String info = "XINFO STREAM " + key + " FULL COUNT 0";
    Map<String, List<String>> entries = new TreeMap<>(PlanRunner::compareIds);
    Map<String, Map<String, Object>> groups = new TreeMap<>();
    String lastId = "0-0";
    if (server.call("TYPE " + key).equals("stream")) {
      Map<String, Object> stream = Replies.map(server.call(info));
      lastId = text(get(stream, "last-generated-id"));
      list(get(stream, "entries"))
          .forEach(each -> entries.put(text(list(each).get(0)), texts(list(each).get(1))));
      groups.putAll(groupsIn(stream));
    }
    for (Row row : rows) {
      Value value = row.planned;
      if (row.kind.equals("last-id") && value != null) {
        lastId = value.data.get(0);
      } else if (row.kind.equals("entry")) {
        entries.compute(row.name, (id, old) -> value == null ? null : value.data);
      } else if (row.kind.equals("group")) {
        groups.compute(
            row.name,
            (name, old) ->
                value == null ? null : groupsIn(Replies.map(readAt(value, info))).get(name));
      }
    }
    Map<String, List<String>> added = new TreeMap<>(PlanRunner::compareIds);
    groups.values().stream()
        .flatMap(group -> list(get(group, "pending")).stream())
        .forEach(pending -> added.put(text(list(pending).get(0)), List.of("deleted", "")));
    added.putAll(entries);
    send("DEL", key);
    send("XGROUP", "CREATE", key, "", "0", "MKSTREAM");
    send("XGROUP", "DESTROY", key, "");
    added.forEach(
        (id, data) ->
            send(Stream.concat(Stream.of("XADD", key, id), data.stream()).toArray(String[]::new)));
    groups.forEach((name, group) -> addGroup(key, name, group));
    added.keySet().stream()
        .filter(id -> !entries.containsKey(id))
        .forEach(id -> send("XDEL", key, id));
    // It refuses an id below a deleted entry, and such a last id is in the past anyway.
    server.call("XSETID " + key + " " + lastId);
  }

  private void addGroup(String key, String name, Map<String, Object> group) {
    send("XGROUP", "CREATE", key, name, text(get(group, "last-delivered-id")));
    for (Object consumer : list(get(group, "consumers"))) {
      send("XGROUP", "CREATECONSUMER", key, name, text(get(Replies.map(consumer), "name")));
    }
    for (Object each : list(get(group, "pending"))) {
      List<String> pending = texts(each);
      String claim = "XCLAIM %s %s %s 0 %s TIME %s RETRYCOUNT %s FORCE JUSTID";
      send(
          claim
              .formatted(key, name, pending.get(1), pending.get(0), pending.get(2), pending.get(3))
              .split(" ", -1));
    }
  }

  private static Map<String, Map<String, Object>> groupsIn(Map<String, Object> stream) {
    return list(get(stream, "groups")).stream()
        .map(Replies::map)
        .collect(Collectors.toMap(group -> text(get(group, "name")), group -> group));
  }

  private static int compareIds(String left, String right) {
    Function<String, long[]> numbers =
        id -> Stream.of(id.split("-", -1)).mapToLong(Long::parseLong).toArray();
    return Arrays.compare(numbers.apply(left), numbers.apply(right));
  }

  private static Object get(Map<String, Object> map, String name) {
    return requireNonNull(map.get("\"" + name + "\""), name);
  }

  private static List<String> texts(Object reply) {
    return list(reply).stream().map(PlanRunner::text).toList();
  }

  private Object readAt(Value value, String line) {
    return server.data.callAt(value.revision, CommandLine.parse(line));
  }

  private void send(String... words) {
    Object reply =
        server.data.call(Stream.of(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new));
    server.data.endEntry();
    assertThat(reply.toString()).as("%s", List.of(words)).doesNotMatch("-[A-Z].*");
  }
}
