package heartwood.engine.command.data.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each command about the past, with each type. */
class EveryTypeHistoryTest extends SteppedServer {
  @ParameterizedTest
  @CsvSource({
    "string, SET k secret, set k other, GET k",
    "string, PFADD k secret, pfadd k other, PFCOUNT k",
    "hash, HSET k f secret, hset k f other, HGETALL k",
    "list, RPUSH k secret other, lpop k, LRANGE k 0 -1",
    "set, SADD k secret other, srem k secret, SMEMBERS k",
    "zset, ZADD k 1 secret 2 other, zpopmin k, ZRANGE k 0 -1",
    "zset, GEOADD k 1 1 secret 2 2 other, zrem k secret, GEOPOS k secret",
    "ReJSON-RL, JSON.SET k $ {\"a\":\"secret\"}, json.set k $.a 1, JSON.GET k",
    "ReJSON-RL, JSON.SET k $ {\"a\":\"secretLONG\"};JSON.SET k $.b [\"LONG\"], json.del k $.a,"
        + " JSON.GET k",
    "stream, XADD k 1 f secret, xdel k 1, XRANGE k - +",
    "stream, XADD k 1 f v;XGROUP CREATE k g 0;XREADGROUP GROUP g secret STREAMS k >,"
        + " xgroup DELCONSUMER k g secret, XPENDING k g"
  })
  void everyTypeSupportsHistoryReadDiffCopyRewindAndPurge(
      String type, String writes, String change, String read) {
    run(writes.replace("LONG", "x".repeat(3000)).split(";", -1));
    long then = server.revision;
    String old = call(read);
    run("COPY k copy", change);
    quiet();
    String changed = call(read);

    assertThat(at(then, read)).isEqualTo(old).isNotEqualTo(changed);
    assertThat(call(read.replace(" k", " copy"))).isEqualTo(old);
    assertThat(call("HISTORY k COUNT 1")).contains(change.split(" ", -1)[0], '"' + type + '"');
    assertThat(call("TIMELINE DIFF @" + then + " now TYPE " + type)).contains("\"k\", \"changed\"");

    run("REWIND k TO @" + then);
    assertThat(call(read)).isEqualTo(old);

    run(change, "DEL copy", "TIMELINE PURGE k", "TIMELINE PURGE copy");
    quiet();
    assertThat(at(then, read)).startsWith("-PURGED");
    assertThat(call(read)).isEqualTo(changed);
    assertThat(isOnDisk("secret")).isFalse();
  }
}
