package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.Replies.map;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.commands.Incident;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A key as ordinary reads show it, split into the units of a merge. Immutable.
 *
 * @param units by their kind and name, such as {@code field "f"}
 * @param rest what belongs to no unit: the last id of a stream, or the order of members
 */
record KeyValue(String type, SortedMap<String, Unit> units, String rest) {
  static final String WHOLE = "key nil";
  static final String EXPIRY = Incident.EXPIRY;
  static final String JSON = "ReJSON-RL";

  /** An object of a document. Its members are units of their own. */
  static final Unit OBJECT = new Unit(List.of(), KeyValue.NEVER);

  static final long NEVER = -1;
  static final KeyValue ABSENT = new KeyValue("none", new TreeMap<>(), "");

  /**
   * @param content as TIMELINE CONFLICTS shows it
   * @param shares the consumers of a group, and how many pending entries each has
   * @param details the pending entries of a group. A merge restores them, but does not compare them
   */
  record Unit(List<?> content, long expiry, String shares, String details) {
    Unit(List<?> content, long expiry) {
      this(content, expiry, "", "");
    }
  }

  static KeyValue read(String key, Function<String, Object> server) {
    String type = server.apply("TYPE " + key).toString();
    SortedMap<String, Unit> units = new TreeMap<>();
    String rest = "";
    switch (type) {
      case "string" -> units.put(WHOLE, unit(server.apply("GET " + key)));
      case "list" ->
          units.put(WHOLE, new Unit(list(server.apply("LRANGE " + key + " 0 -1")), NEVER));
      case "set" -> {
        List<?> members = list(server.apply("SMEMBERS " + key));
        members.forEach(name -> units.put("member " + name, unit()));
        rest = members.toString();
        assertThat(number(server.apply("SCARD " + key))).isEqualTo(units.size());
      }
      case "zset" -> {
        Map<String, Object> scores = map(server.apply("ZRANGE " + key + " 0 -1 WITHSCORES"));
        scores.forEach((name, score) -> units.put("member " + name, unit(score)));
        String names = String.join(" ", scores.keySet());
        assertThat(server.apply("ZMSCORE " + key + " " + names))
            .isEqualTo(List.copyOf(scores.values()));
        assertThat(number(server.apply("ZCARD " + key))).isEqualTo(units.size());
      }
      case "hash" -> rest = readHash(key, server, units);
      case "stream" -> rest = readStream(key, server, units);
      case JSON -> {
        rest = server.apply("JSON.GET " + key).toString();
        readMember(key, "$", server, units);
      }
      default -> assertThat(type).isEqualTo("none");
    }
    long expiry = number(server.apply("PEXPIRETIME " + key));
    if (expiry > 0) {
      units.put(EXPIRY, new Unit(List.of(), expiry));
    }
    return new KeyValue(type, units, rest);
  }

  private static void readMember(
      String key, String path, Function<String, Object> server, Map<String, Unit> units) {
    String arguments = key + " " + (path.equals("$") ? "." : path.substring(1));
    boolean isObject = unquoted(server.apply("JSON.TYPE " + arguments)).equals("object");
    units.put(
        "member \"" + path + "\"", isObject ? OBJECT : unit(server.apply("JSON.GET " + arguments)));
    for (Object name : isObject ? list(server.apply("JSON.OBJKEYS " + arguments)) : List.of()) {
      readMember(key, path + "." + unquoted(name), server, units);
    }
  }

  private static String readHash(
      String key, Function<String, Object> server, Map<String, Unit> units) {
    Map<String, Object> fields = map(server.apply("HGETALL " + key));
    String names = fields.size() + " " + String.join(" ", fields.keySet());
    var expiries = list(server.apply("HPEXPIRETIME " + key + " FIELDS " + names)).iterator();
    fields.forEach(
        (name, value) ->
            units.put("field " + name, new Unit(List.of(value), number(expiries.next()))));
    assertThat(number(server.apply("HLEN " + key))).isEqualTo(units.size());
    // Only a packed hash has an order of its own.
    return server.apply("OBJECT ENCODING " + key).equals("\"listpack\"") ? names : "";
  }

  private static String readStream(
      String key, Function<String, Object> server, Map<String, Unit> units) {
    Map<String, Object> stream = map(server.apply("XINFO STREAM " + key + " FULL COUNT 0"));
    for (Object each : list(get(stream, "entries"))) {
      List<?> entry = list(each);
      units.put("entry " + entry.get(0), new Unit(list(entry.get(1)), NEVER));
    }
    assertThat(number(get(stream, "length"))).isEqualTo(units.size());
    String lastId = get(stream, "last-generated-id").toString();
    assertThat(list(server.apply("XRANGE " + key + " (" + unquoted(lastId) + " +"))).isEmpty();
    for (Object each : list(get(stream, "groups"))) {
      Map<String, Object> group = map(each);
      List<?> content =
          List.of(get(group, "last-delivered-id"), "\"" + get(group, "pel-count") + "\"");
      String details = get(group, "pending").toString();
      String shares =
          list(get(group, "consumers")).stream()
              .map(consumer -> get(map(consumer), "name") + " " + get(map(consumer), "pel-count"))
              .collect(Collectors.joining());
      units.put("group " + get(group, "name"), new Unit(content, NEVER, shares, details));
    }
    return lastId;
  }

  /** A key with these units. Only a stream can exist without elements. */
  static KeyValue of(String type, SortedMap<String, Unit> units, String rest) {
    boolean hasElements = units.size() > (units.containsKey(EXPIRY) ? 1 : 0);
    return hasElements || type.equals("stream") ? new KeyValue(type, units, rest) : ABSENT;
  }

  private static Unit unit(Object... content) {
    return new Unit(List.of(content), NEVER);
  }

  static long number(Object reply) {
    return Long.parseLong(reply.toString());
  }

  static String unquoted(Object reply) {
    return reply.toString().replace("\"", "");
  }

  private static Object get(Map<String, Object> map, String name) {
    return requireNonNull(map.get("\"" + name + "\""), name);
  }
}
