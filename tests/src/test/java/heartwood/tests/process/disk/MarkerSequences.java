package heartwood.tests.process.disk;

import static heartwood.testsupport.commands.RemovedMarkers.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Random sequences of writes on three keys each. Those on "person:" keys write the marker with
 * their number, and delete their keys at last. Those on "other:" keys do neither. Not thread-safe.
 */
@NullMarked
final class MarkerSequences {
  /**
   * A line for each type, which begins with a large value. K and L are keys, M is the marker, and
   * PAD is 2 KB. "A*n" stands for n words, in which # is their number. Commas separate words too.
   */
  private static final List<String> TYPES =
      """
      SET K M-PAD; SET K M; APPEND K M-PAD; SETRANGE K 9000 M; GETDEL K; MSET K M-PAD K M-PAD; BITOP OR L K; GETSET K M-PAD; PFADD L M-#*150
      HSET K f#,M*150; HSET K f1 M; HSET K M 1; HDEL K M f#*150; HDEL K f1; HPEXPIRE K SOON FIELDS 1 f1; HEXPIRE K 900 FIELDS 1 f1
      SADD K M-#*150; SADD K M-1; SREM K M-#*150; SREM K M-1; SMOVE K L M-1; SUNIONSTORE L K; SINTERSTORE K K L; SDIFFSTORE L K L; SADD K M-#*1100 + SPOP K 1050
      ZADD K #,M-#*150; ZADD K 1 M-1; ZPOPMIN K 150; ZUNIONSTORE L 1 K; ZRANGESTORE L K 0 140; GEOADD K 1 1 M; ZADD K #,M-#*1100 + ZREMRANGEBYRANK K 0 1050
      RPUSH K M-#*300; LPUSH K M-PAD; LPOP K 300; LMOVE K L LEFT LEFT; LSET K 1 M; LREM K 0 M-9; SORT K ALPHA STORE L; RPUSH K M-#*2500 + LTRIM K 0 3
      XADD K * f M-PAD; XADD K MAXLEN 1 * M 1; XTRIM K MAXLEN 0; XGROUP CREATE K M 0 MKSTREAM + XREADGROUP GROUP M M STREAMS K >; XGROUP DESTROY K M; XGROUP DELCONSUMER K M M
      JSON.SET K $ {"a":["M-PAD"]}; JSON.SET K $ {"a":["M"]}; JSON.ARRAPPEND K $.a "M-PAD"; JSON.DEL K $.a; JSON.DEL K $; JSON.MERGE K $ {"M":"M-PAD"}; JSON.CLEAR K $
      """
          .lines()
          .toList();

  private static final String ANY_TYPE =
      "DEL K; UNLINK L; RENAME K L; RENAME L K; COPY K L REPLACE; COPY K L DB 1 REPLACE; MOVE K 1; PEXPIRE K SOON; EXPIRE K 0; SET K M";
  private static final String DATABASES =
      "FLUSHDB; SWAPDB 0 1; FLUSHDB + SET K M-PAD + SET L M + FLUSHDB; RENAME K L + FLUSHALL;"
          + " SELECT 1 + SET L M + FLUSHDB + SELECT 0 + MOVE K 1 + FLUSHALL";
  private static final String HISTORY =
      "REWIND K TO ~1; REWIND K TO ~2; REWIND K TO ~1 AS L; TIMELINE PURGE K";
  private static final String SETTINGS =
      "history-max-versions-per-key 0; history-max-versions-per-key 1; history-max-versions-per-key 2;"
          + " history-exclude-pattern none; history-exclude-pattern *:a; history-exclude-pattern *:b";

  /** Its arguments are commands, each after its number of words. */
  private static final String SCRIPT =
      "local i = 1 while ARGV[i] do redis.pcall(unpack(ARGV, i + 1, i + ARGV[i])) i = i + 1 + ARGV[i] end";

  private final SplittableRandom random;
  private final String setting;
  private final Map<String, String> texts = new HashMap<>();
  private final List<String> readsOfOthers = new ArrayList<>();

  // The present sequence.
  private final List<String[]> commands = new ArrayList<>();
  private String number = "";
  private String prefix = "";
  private String value = "";

  /**
   * @param setting a name and a value, or "changing"
   */
  MarkerSequences(long seed, String setting) {
    this.random = new SplittableRandom(seed);
    this.setting = setting;
  }

  void write(LocalCluster cluster, int count) throws IOException {
    try (RawConnection connection = cluster.connect(1)) {
      for (int i = 0; i < count * 3 / 2; i++) {
        boolean isOther = i % 3 == 2;
        number = "" + i;
        prefix =
            (isOther ? "other:" : "person:")
                + i
                + (random.nextInt(20) == 0 ? "n".repeat(500) : "")
                + ":";
        value = isOther ? "some.other.value" : MARKER + i;
        generate(isOther);
        List<Reply> replies = Replied.pipelined(connection, commands);
        for (int at = 0; at < replies.size(); at++) {
          assertThat("" + Words.error(replies.get(at)))
              .as(describe(number))
              .doesNotContain(
                  "syntax", "unknown", "wrong number", "EXECABORT", "internal", "CONFIG");
          if (isOther && List.of(commands.get(at)).contains("NOW")) {
            long revision = Replied.number(Replied.elements(replies.get(at)).get(0));
            Stream.of("a", "b", "c")
                .forEach(key -> readsOfOthers.add("AT @" + revision + " DUMP " + prefix + key));
          }
        }
      }
    }
  }

  private void generate(boolean isOther) {
    commands.clear();
    boolean isChanging = setting.equals("changing");
    add("CONFIG SET " + (isChanging ? pick(SETTINGS) : setting));
    add("FT.CREATE people PREFIX 1 person: SCHEMA f1 TAG"); // A flush may have dropped it.
    String type = TYPES.get(random.nextInt(TYPES.size()));
    for (int steps = random.nextInt(3, 10); steps > 0; steps--) {
      switch (random.nextInt(10)) {
        case 0, 1 -> add("MULTI + " + writes(type, random.nextInt(2, 5)) + " + EXEC");
        case 2, 3 -> addScript(writes(type, random.nextInt(2, 5)));
        case 4 -> add(withKeys(pick(HISTORY)));
        default -> add(writes(type, 1));
      }
      add("TIMELINE NOW");
      if (isChanging && random.nextInt(4) == 0) {
        add("CONFIG SET " + pick(SETTINGS));
      }
    }
    if (isChanging && random.nextInt(15) == 0) {
      // A trim follows only the last thousand versions to their values.
      add("CONFIG SET history-max-versions-per-key 0");
      IntStream.range(0, 1010).forEach(i -> commands.add(new String[] {"SET", prefix + "a", "1"}));
      add("CONFIG SET history-max-versions-per-key 2 + SET <a 2");
    }
    if (!isOther) {
      add("SELECT 1 + DEL <a <b <c + SELECT 0 + DEL <a <b <c");
    }
  }

  private String writes(String type, int count) {
    List<String> lines = new ArrayList<>();
    while (lines.size() < count) {
      int percent = random.nextInt(100);
      String choices = percent < 2 ? DATABASES : percent < 35 ? ANY_TYPE : type;
      lines.add(withKeys(percent < 75 ? pick(choices) : type.split("; ", 2)[0]));
    }
    return String.join(" + ", lines);
  }

  /** The sign before a key stands for the prefix. */
  private String withKeys(String line) {
    return line.replaceAll("\\bK\\b", pick("<a; <a; <b")).replaceAll("\\bL\\b", pick("<b; <c"));
  }

  private String pick(String choices) {
    String[] all = choices.split("; ", -1);
    return all[random.nextInt(all.length)];
  }

  private void add(String lines) {
    texts.merge(number, "; " + lines, String::concat);
    expand(lines).forEach(words -> commands.add(words.toArray(String[]::new)));
  }

  private void addScript(String lines) {
    texts.merge(number, "; script: " + lines, String::concat);
    List<String> call = new ArrayList<>(List.of("EVAL", SCRIPT, "0"));
    for (List<String> words : expand(lines)) {
      call.add("" + words.size());
      call.addAll(words);
    }
    commands.add(call.toArray(String[]::new));
  }

  private List<List<String>> expand(String lines) {
    // A late sweep could trim the history of the other keys while a test compares it.
    String millis = prefix.startsWith("other:") ? "900000" : "1";
    String text =
        lines
            .replaceAll("\\bM\\b", value)
            .replace("PAD", "x".repeat(2100))
            .replace("SOON", millis)
            .replace("<", prefix);
    return Stream.of(text.split(" \\+ ", -1))
        .map(line -> Stream.of(line.split(" ", -1)).flatMap(MarkerSequences::wordsOf).toList())
        .toList();
  }

  private static Stream<String> wordsOf(String word) {
    if (!word.contains("#")) {
      return Stream.of(word);
    }
    String[] parts = word.split("\\*", 2);
    return IntStream.range(0, Integer.parseInt(parts[1]))
        .boxed()
        .flatMap(i -> Stream.of(parts[0].replace("#", "" + i).split(",", -1)));
  }

  /** The values of the other keys after each of their steps, as far as they can be read. */
  Map<String, String> historyOfOthers(LocalCluster cluster) throws IOException {
    Map<String, String> values = new HashMap<>();
    try (RawConnection connection = cluster.connect(1)) {
      for (String read : readsOfOthers) {
        Reply reply = connection.call(read.split(" ", -1));
        if (Words.error(reply) == null) {
          values.put(read, Words.textOrEmpty(reply));
        }
      }
    }
    return values;
  }

  String describe(String sequence) {
    return "sequence " + sequence + texts.getOrDefault(sequence, "").replace("; TIMELINE NOW", "");
  }
}
