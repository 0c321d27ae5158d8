package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.commands.CommandFamily;
import heartwood.testsupport.commands.RandomCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends the commands of all families to the source of an import, with their options in random
 * orders. Confined to one thread.
 *
 * <p>The families work in databases 0 and 1, and soon overwrite or flush a wrong result. So after
 * every few commands, the source copies the keys that they named into database 2. The importer
 * repeats that COPY, which preserves the value that the cluster had at that point.
 */
final class RandomSourceWrites {
  private static final int COMMANDS_BETWEEN_COPIES = 10;

  private static final String KEEP_COPIES =
      """
      for database = 0, 1 do
        redis.call('SELECT', database)
        for i = 2, #ARGV do
          redis.call('COPY', ARGV[i], ARGV[1] .. database .. ':' .. ARGV[i], 'DB', 2)
        end
      end""";

  /**
   * Commands whose result does not follow from what the source replicates. It replicates neither a
   * BITFIELD that only grows its key, nor an XDELEX that only removes pending entries.
   */
  private static final Pattern INEXACT =
      Pattern.compile(
          "(?s)(XADD|XTRIM) .*ACKED.*|GEO.* (STOREDIST|ANY)\\b.*|BITFIELD .* FAIL.*"
              + "|XDELEX .*DELREF.*");

  /** The words of the options that other arguments may follow. */
  private static final Map<String, Integer> OPTION_LENGTHS =
      Map.of("MAXLEN", 2, "MINID", 2, "LIMIT", 2, "IDMPAUTO", 2, "IDMP", 3);

  private final Client client;
  private final long seed;
  private final RandomCommands random;
  private final boolean isExact;
  private final boolean hasUnsupportedKeys;
  private final Map<String, Boolean> features = new HashMap<>();
  private int roundCount;

  /**
   * @param isExact leaves out the commands after which the importer must copy a key again
   * @param wantsUnsupportedKeys turns some keys into arrays and vector sets, if the source has them
   */
  RandomSourceWrites(Client client, long seed, boolean isExact, boolean wantsUnsupportedKeys) {
    this.client = client;
    this.seed = seed;
    this.isExact = isExact;
    random = new RandomCommands(seed);
    hasUnsupportedKeys = wantsUnsupportedKeys && has("ARSET");
  }

  boolean hasUnsupportedKeys() {
    return hasUnsupportedKeys;
  }

  /** Sends at least this many commands, and returns when the source has run them. */
  void send(int count) throws IOException {
    int each = count / (CommandFamily.values().length + 2) + 1;
    try (RawConnection source = RawConnection.open(client.port, Client.BOUND)) {
      round(source, "TIMED", each, random::timed);
      for (CommandFamily family : CommandFamily.values()) {
        round(source, family.name(), each, family.commands(random, seed, this::has));
      }
      round(source, "REWRITTEN", each, () -> RandomCommands.bytes(rewritten().split(" ", -1)));
    }
  }

  private void round(RawConnection source, String name, int count, Supplier<byte[][]> family)
      throws IOException {
    roundCount++;
    for (String line : List.of("CLIENT REPLY OFF", "SELECT 1", "FLUSHDB", "SELECT 0", "FLUSHDB")) {
      source.send(line.split(" ", -1));
    }
    Set<String> named = new LinkedHashSet<>();
    for (int i = 1; i <= count; i++) {
      List<String> command = next(family);
      source.send(command.toArray(String[]::new));
      named.addAll(command.subList(1, Math.min(command.size(), 8)));
      named.add(command.get(command.size() - 1));
      if (i % COMMANDS_BETWEEN_COPIES == 0) {
        String prefix = name + ":" + roundCount + ":" + i + ":";
        source.send(
            Stream.concat(Stream.of("EVAL", KEEP_COPIES, "0", prefix), named.stream())
                .toArray(String[]::new));
        source.flush();
        named.clear();
      }
      if (hasUnsupportedKeys && random.random.nextInt(30) == 0) {
        String key = random.key();
        source.send("DEL", key);
        source.send(
            random.oneOf("ARSET K 0 v", "VADD K VALUES 1 1 e").replace("K", key).split(" "));
      }
    }
    source.send("DISCARD"); // A round may end inside a transaction.
    source.call("CLIENT", "REPLY", "ON");
  }

  private List<String> next(Supplier<byte[][]> family) {
    while (true) {
      List<String> command =
          Stream.of(family.get())
              .map(word -> new String(word, ISO_8859_1).replace("FLUSHALL", "FLUSHDB"))
              .toList();
      // KEEPTTL keeps the expiry of a skipped key, which the cluster never had.
      boolean isInexact =
          INEXACT.matcher(String.join(" ", command)).matches()
              || (hasUnsupportedKeys && command.contains("KEEPTTL"));
      if (!isExact || !isInexact) {
        return random.random.nextBoolean() ? command : withShuffledOptions(command);
      }
    }
  }

  /**
   * An option begins with a word in capitals. The source refuses an order that it does not take.
   */
  private List<String> withShuffledOptions(List<String> command) {
    boolean hasTail = command.get(0).matches("XADD|ZADD|GEOADD");
    List<String> words = new ArrayList<>(command.subList(0, Math.min(2, command.size())));
    List<List<String>> options = new ArrayList<>();
    int i = words.size();
    while (i < command.size()) {
      if (isOption(command.get(i))) {
        int end = hasTail ? endOfOption(command, i) : nextOption(command, i + 1);
        options.add(command.subList(i, end));
        i = end;
      } else if (hasTail) {
        break;
      } else {
        words.add(command.get(i++));
      }
    }
    Collections.shuffle(options, random.random);
    options.forEach(words::addAll);
    words.addAll(command.subList(i, command.size()));
    return words;
  }

  private static int endOfOption(List<String> command, int start) {
    int end = start + OPTION_LENGTHS.getOrDefault(command.get(start), 1);
    boolean hasSign = end <= command.size() && command.get(end - 1).matches("[=~]");
    return Math.min(command.size(), hasSign ? end + 1 : end);
  }

  private static int nextOption(List<String> command, int from) {
    int position = from;
    while (position < command.size() && !isOption(command.get(position))) {
      position++;
    }
    return position;
  }

  private static boolean isOption(String word) {
    return word.matches("[A-Z][A-Z-]+");
  }

  /** Commands that the source rewrites, and that the families lack because their replies vary. */
  private String rewritten() {
    String key = random.key();
    String set = "set" + random.random.nextInt(2);
    String trimming = random.oneOf(" MAXLEN ~ 9", " MINID ~ 9999999999999", " MAXLEN 30");
    String limit = trimming.contains("~") ? random.oneOf("", " LIMIT 0", " LIMIT 5") : "";
    String library = "lib" + random.random.nextInt(3);
    return random.oneOf(
        "XADD events" + trimming + limit + random.oneOf("", " NOMKSTREAM") + " * f v",
        "XADD events" + random.oneOf("", " IDMP p i" + key, " IDMPAUTO p") + " * f " + key,
        "XTRIM events" + trimming + limit,
        "XGROUP CREATE events g 0 MKSTREAM",
        "XREADGROUP GROUP g ann COUNT 3 STREAMS events >",
        "SADD " + set + " a b c d 1 2 3",
        "SPOP " + set + random.oneOf("", " 2", " 100"),
        "SET " + key + " 1 EX 90000" + random.oneOf("", " NX", " XX", " GET"),
        "EXPIRE " + key + " 90000" + random.oneOf("", " GT", " NX"),
        "HSETEX " + key + random.oneOf("", " FNX", " FXX") + " EX 90000 FIELDS 1 f v",
        "HEXPIRE " + key + " 80000" + random.oneOf("", " LT", " XX") + " FIELDS 2 f g",
        "HINCRBYFLOAT " + key + " g 0.1",
        random.oneOf("RENAME ", "RENAMENX ", "COPY ") + key + " " + random.key(),
        "COPY " + key + " " + random.key() + " REPLACE DB " + random.oneOf("0", "1"),
        "EVAL redis.call('RESTORE',KEYS[1],90000000,redis.call('DUMP',KEYS[2]),'REPLACE') 2 "
            + (key + " " + random.key()),
        "PUBLISH channel message",
        "FUNCTION DELETE " + library,
        "FUNCTION LOAD REPLACE #!lua\tname="
            + library
            + ("\nredis.register_function('" + library + "',function()return'" + set + "'end)"));
  }

  private boolean has(String feature) {
    return features.computeIfAbsent(
        feature,
        unknown -> {
          String[] words = feature.split(" ", -1);
          Reply docs = client.call("COMMAND", "DOCS", words[0]);
          return contains(docs, Reply.BulkString.utf8(words.length == 1 ? "summary" : words[1]));
        });
  }

  private static boolean contains(Reply tree, Reply word) {
    return tree instanceof Reply.Array
        ? Replied.elements(tree).stream().anyMatch(each -> contains(each, word))
        : tree.equals(word);
  }
}
