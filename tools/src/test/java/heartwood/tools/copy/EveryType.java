package heartwood.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.backup.TestNode;
import java.util.List;
import java.util.stream.Stream;

/** Writes a key of each type, and names the commands that show all of each. */
final class EveryType {
  private static final String SCRIPT =
      """
      local count, far = tonumber(ARGV[1]), '9999999999999'
      redis.call('json.set', 'k:json', '$', '{"all":[]}')
      for i = 1, count do
        local value = string.rep('v', 1000) .. i
        redis.call('append', 'k:string', value .. '\\0\\255')
        redis.call('rpush', 'k:list', value)
        redis.call('sadd', 'k:set', value)
        redis.call('zadd', 'k:zset', i / 3, value)
        redis.call('hset', 'k:hash', i, value)
        redis.call('xadd', 'k:stream', i .. '-1', 'field', value)
      end
      redis.call('json.set', 'k:json', '$.all', cjson.encode(redis.call('lrange', 'k:list', 0, -1)))
      redis.call('zadd', 'k:zset', '-inf', 'lowest')
      redis.call('hpexpireat', 'k:hash', far, 'fields', 1, 2)
      redis.call('pexpireat', 'k:list', far)
      redis.call('pexpireat', 'k:string', far)
      redis.call('xadd', 'k:stream', '9000-0', 'field', 'deleted')
      redis.call('xdel', 'k:stream', '9000-0')
      redis.call('xgroup', 'create', 'k:stream', 'workers', 0)
      redis.call('xgroup', 'createconsumer', 'k:stream', 'workers', 'idle')
      redis.call('xreadgroup', 'group', 'workers', 'busy', 'count', 2, 'streams', 'k:stream', '>')
      redis.call('xclaim', 'k:stream', 'workers', 'busy', 0, '1-1', 'retrycount', 7)
      if count > 1000 then -- DUMP gives a released entry to a consumer without a name.
        redis.call('xnack', 'k:stream', 'workers', 'fail', 'ids', 1, '2-1')
      end
      """;

  private EveryType() {}

  static List<String> write(TestNode node, int elementCount) {
    assertThat(node.call("EVAL", SCRIPT, "0", "" + elementCount)).isEqualTo("(nil)");
    Stream<String> expiries =
        Stream.of("string", "list", "set", "zset", "hash", "stream", "json")
            .map(type -> "PEXPIRETIME k:" + type);
    Stream<String> values =
        Stream.of(
            "GET k:string",
            "LRANGE k:list 0 -1",
            "SORT_RO k:set ALPHA",
            "ZRANGE k:zset 0 -1 WITHSCORES",
            "HGETALL k:hash",
            "HPEXPIRETIME k:hash FIELDS 2 1 2",
            "XINFO STREAM k:stream",
            "XRANGE k:stream - +",
            "XINFO GROUPS k:stream",
            "XPENDING k:stream workers - + 10",
            "JSON.GET k:json");
    return Stream.concat(expiries, values).toList();
  }

  /** The reply, without idle times and the stream's layout, and with the fields in order. */
  static String read(TestNode node, String command) {
    String reply = node.call(command.split(" ", -1));
    if (command.startsWith("XINFO") || command.startsWith("XPENDING")) {
      return reply.replaceAll("(busy|radix-tree-\\w+) \\d+ ", "$1 ");
    }
    // The space comes first, so that the search looks back only at a space.
    return command.startsWith("HGETALL")
        ? String.join("\n", Stream.of(reply.split(" (?<=v\\d{1,9} )", -1)).sorted().toList())
        : reply;
  }
}
