package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Commands that write a marker into every type, and remove it in each way that the type has. Each
 * case has one key, which begins with "person:". Stateless.
 */
public final class RemovedMarkers {
  public static final String MARKER = "ada.lovelace@example.com";

  /** So long after the commands, the markers with an expiry are gone. */
  public static final long EXPIRY_MILLIS = 50;

  /** An index on the keys of the cases "indexed…". */
  public static final List<String> INDEX =
      List.of(
          "FT.CREATE people PREFIX 1 person:indexed SCHEMA mail TAG age NUMERIC".split(" ", -1));

  /** K is the key and M the marker. "A*n" stands for n words, in which # is their number. */
  private static final String CASES =
      """
      set: SET K M; SET K new
      del: SET K M; DEL K
      expired: SET K M PX 20
      getdel: SET K M; GETDEL K
      setrange: SETRANGE K 20000 M; SETRANGE K 20000 0123456789012345678901234567890
      long: SETRANGE K 20000 M; SET K short
      renamed: SET K:old M; RENAME K:old K; DEL K
      hdel: HSET K f M g 1; HDEL K f
      hset: HSET K f M f#,v*200; HSET K f new
      field: HSET K M 1 f#,v*200; HDEL K M
      hexpire: HSET K f M g 1; HPEXPIRE K 20 FIELDS 1 f
      srem: SADD K M a; SREM K M
      srem-rows: SADD K M m#*200; SREM K M
      spop: SADD K M; SPOP K
      smove: SADD K M a; SMOVE K K:other M; DEL K:other
      zrem: ZADD K 1 M 2 a; ZREM K M
      zrem-rows: ZADD K 0,M#*200 0,z#*200; ZREM K M#*200
      zpop: ZADD K 0,M#*200 0,z#*200; ZPOPMIN K 200
      zremrange: ZADD K 0,M#*1500 0,z#*200; ZREMRANGEBYRANK K 0 1499
      lpop: RPUSH K M e#*100; LPOP K
      rpop: LPUSH K M e#*100; RPOP K
      buried: RPUSH K M e#*100; LPOP K; LPUSH K e#*2000
      ltrim: RPUSH K M e#*100; LTRIM K 1 -1
      lrem: RPUSH K e#*100 M e#*100; LREM K 0 M
      lset: RPUSH K e#*100 M e#*100; LSET K 100 new
      lmove: RPUSH K M e#*100; LMOVE K K:other LEFT LEFT; DEL K:other
      xdel: XADD K 1 f M; XADD K 2 f v; XDEL K 1
      xtrim: XADD K 1 f M; XADD K 2 f v; XTRIM K MAXLEN 1
      unlinked: XADD K 1 f M; EVAL for(i)=1,1500(do)redis.call('XADD',KEYS[1],'*','f',i)end 1 K; XTRIM K MAXLEN 1
      consumer: XADD K 1 f v; XGROUP CREATE K g 0; XREADGROUP GROUP g M STREAMS K >; XGROUP DELCONSUMER K g M
      group: XADD K 1 f v; XGROUP CREATE K g 0; XREADGROUP GROUP g M STREAMS K >; XGROUP DESTROY K g
      json: JSON.SET K $ {"a":"M","b":1}; JSON.DEL K $.a
      json-name: JSON.SET K $ {"M":1,PAGES}; JSON.DEL K $["M"]
      json-set: JSON.SET K $ {"a":"M",PAGES}; JSON.SET K $.a 1
      json-pop: JSON.SET K $ {"a":["M"],PAGES}; JSON.ARRPOP K $.a
      json-clear: JSON.SET K $ {"a":{"M":"M",PAGES}}; JSON.CLEAR K $.a
      indexed: HSET K mail M age 1; HSET K mail new
      indexed-del: HSET K mail M; DEL K
      indexed-bad: HSET K age M; HSET K age 1
      """;

  public record Case(String key, List<List<String>> commands) {
    @Override
    public String toString() {
      return key;
    }
  }

  private RemovedMarkers() {}

  public static List<Case> cases() {
    return CASES.lines().map(RemovedMarkers::caseOf).toList();
  }

  private static Case caseOf(String line) {
    String[] parts = line.split(": ", 2);
    String key = "person:" + parts[0];
    String pages =
        IntStream.range(0, 600)
            .mapToObj(i -> "\"n" + i + "\":" + i)
            .collect(Collectors.joining(","));
    List<List<String>> commands = new ArrayList<>();
    for (String command : parts[1].split("; ", -1)) {
      List<String> words = new ArrayList<>();
      for (String word : command.split(" ", -1)) {
        String text = word.replaceAll("\\bK\\b", key).replaceAll("\\bM\\b", MARKER);
        if (text.matches(".*\\*\\d+")) {
          int star = text.lastIndexOf('*');
          for (int i = 0; i < Integer.parseInt(text.substring(star + 1)); i++) {
            words.addAll(List.of(text.substring(0, star).replace("#", "" + i).split(",", -1)));
          }
        } else {
          words.add(text.replace("PAGES", pages).replace("(i)", " i").replace("(do)", " do "));
        }
      }
      commands.add(words);
    }
    return new Case(key, commands);
  }
}
