package heartwood.tests.process.limits;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A deep, wide or long value under the key {@code k}, as large as a heap of 128 MB lets a client
 * write it.
 *
 * @param wholeRead reads all of the value
 * @param writes the commands that give it a version, from 1 on
 */
record LargeHistory(String name, String wholeRead, IntFunction<List<List<String>>> writes) {
  private static final int MB = 1_000_000;

  static List<LargeHistory> all(Random random) {
    int width = 180_000 + random.nextInt(10_000);
    int depth = 100 + random.nextInt(20);
    int length = 3 * MB + random.nextInt(100_000);
    String longName = "n".repeat(length);
    String members = members(width, "0");
    return List.of(
        string(
            "nested wide objects in a string",
            version -> ("{" + members + ",\"next\":").repeat(4) + version + "}".repeat(4)),
        string(
            "a long name above many members in a string",
            version -> "{\"" + longName + "\":{" + members(20_000, version) + "}}"),
        string(
            "a long name of escapes in a string",
            version -> "{\"\\u20ac" + "\\n".repeat(length) + "\":" + version + "}"),
        document(
            "a long name of quotes above many members",
            version ->
                "{\"\\u20ac" + "\\\"".repeat(length) + "\":{" + members(500, version) + "}}"),
        document(
            "a deep document",
            version ->
                ("{\"" + longName.substring(0, 30_000) + "\":").repeat(depth)
                    + ("{" + members(100, version) + "}")
                    + "}".repeat(depth)),
        document("a wide document", version -> "{" + members(width / 4, version) + "}"),
        new LargeHistory(
            "a document whose text is six times its size",
            "JSON.GET k",
            version ->
                List.of(
                    List.of("JSON.SET", "k", "$", "{\"a\":[" + "0,".repeat(39) + "0]}"),
                    List.of(
                        "JSON.SET",
                        "k",
                        "$.a[*]",
                        "\"" + ("\\u000" + version).repeat(length / 20) + "\""))),
        scripted(
            "many versions of a long field",
            "HGETALL k",
            3,
            "redis.call('HSET','k','f',('x'):rep(LENGTH)..V..N)".replace("LENGTH", "" + length)),
        scripted(
            "long names of fields",
            "HGETALL k",
            4,
            "for i=1,10 do redis.call('HSET','k',V..N..i..('x'):rep(6e5),V) end"),
        scripted(
            "a wide sorted set",
            "ZRANGE k 0 -1",
            1,
            "for i=1,30000 do redis.call('ZADD','k',V*10^V,i) end"),
        scripted(
            "long elements of a list", "LRANGE k 0 -1", 2, "redis.call('RPUSH','k',V:rep(3e6))"),
        scripted(
            "long entries of a stream",
            "XRANGE k - +",
            2,
            "redis.call('XADD','k','*',V:rep(1e6),V:rep(2e6))"),
        scripted("long names of keys", "KEYS *", 14, "redis.call('SET',V..N..('x'):rep(3e6),V)"),
        scripted(
            "many keys with deep paths of long names",
            "KEYS *",
            1,
            """
            for key=1,150 do
              local name = 'k'..string.char(97+key%26,97+math.floor(key/26))..':'
              local members = {}
              for i=1,16 do members[i] = '"'..('ab:'):rep(80)..i..'":'..V end
              local above = ('{"'..('cd:'):rep(85)..'":'):rep(15)
              redis.call('SET', name, above..'{'..table.concat(members,',')..('}'):rep(16))
            end
            """));
  }

  /** Members with names of up to three characters. */
  private static String members(int count, Object value) {
    return IntStream.range(0, count)
        .mapToObj(i -> "\"" + letter(i) + letter(i / 62) + letter(i / 62 / 62) + "\":" + value)
        .collect(joining(","));
  }

  private static char letter(int number) {
    return "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789".charAt(number % 62);
  }

  private static LargeHistory string(String name, IntFunction<String> text) {
    return new LargeHistory(
        name, "GET k", version -> List.of(List.of("SET", "k", text.apply(version))));
  }

  private static LargeHistory document(String name, IntFunction<String> text) {
    return new LargeHistory(
        name, "JSON.GET k", version -> List.of(List.of("JSON.SET", "k", "$", text.apply(version))));
  }

  /** The script gets the version as V, and the number of its call as N. */
  private static LargeHistory scripted(String name, String wholeRead, int calls, String script) {
    String whole = "local V, N = ARGV[1], ARGV[2] " + script;
    return new LargeHistory(
        name,
        wholeRead,
        version ->
            IntStream.range(0, calls)
                .mapToObj(call -> List.of("EVAL", whole, "0", "" + version, "" + call))
                .toList());
  }
}
