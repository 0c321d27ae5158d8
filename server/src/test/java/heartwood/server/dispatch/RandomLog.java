package heartwood.server.dispatch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RandomRequests;
import heartwood.engine.command.spec.ArgumentDoc;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.search.PlainRecord;
import heartwood.engine.search.RandomRecords;
import heartwood.engine.search.RandomSearch;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.replication.StepBudget;
import heartwood.testsupport.commands.CommandFamily;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomJsonCommands;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Fills the log of {@link Twins} from a seed: with all commands on data, with changes of what
 * history keeps, and with queries of history inside writes. Confined to one thread.
 */
final class RandomLog {
  /** Most commands use these keys. Only a row has the whole of a long name. */
  private static final String[] KEYS = {
    "k0", "k1", "j1", "k" + "x".repeat(520), "j" + "x".repeat(520)
  };

  private final CommandTable table = ReplayCommands.table();
  private final Twins twins;
  private final DispatchRig leader;
  private final RandomCommands draws;
  private final Random random;
  private final RandomRecords records;
  private final RandomRequests requests;
  private final List<Supplier<List<String>>> families = new ArrayList<>();

  /** The revision and the time before each step. */
  private final List<List<String>> moments = new ArrayList<>();

  /** The key of the last write of a family. */
  private String otherKey = "k2";

  private boolean hasCache;

  RandomLog(Twins twins, long seed) {
    this.twins = twins;
    leader = twins.leader;
    draws = new RandomCommands(seed);
    random = draws.random;
    if (seed % 2 == 0) {
      leader.engine.limitSteps(new StepBudget(4)); // Some entries then cut the log.
    }
    records = new RandomRecords(random);
    requests =
        new RandomRequests(
            random,
            argument ->
                argument.type() == ArgumentDoc.Type.KEY
                    ? key()
                    : draws.oneOf("1", "f0", "*", "$", "hashes"));
    for (CommandFamily family : CommandFamily.values()) {
      Supplier<byte[][]> commands = family.commands(draws, seed, feature -> true);
      families.add(() -> words(commands.get()));
    }
    RandomJsonCommands json = new RandomJsonCommands(draws);
    families.add(() -> List.of(random.nextBoolean() ? json.write() : json.read()));
    families.add(() -> words(draws.timed()));
    families.add(records::write);
    families.add(() -> new RandomSearch(random, "n").command(draws.oneOf("hashes", "documents")));
  }

  /** Lets some of the changes of what history keeps be those of a cache. */
  RandomLog withCache() {
    hasCache = true;
    return this;
  }

  /** Sends each command of the table once by its syntax, with random steps in between. */
  void fill() {
    List<CommandSpec> all = new ArrayList<>(table.all());
    all.removeIf(spec -> !(spec.isRead() || spec.isWrite()));
    all.sort(Comparator.comparing(CommandSpec::name));
    Collections.shuffle(all, random);
    // While an import runs, other writes are refused.
    all.sort(Comparator.comparing(spec -> spec.name().equals("import|begin")));
    for (CommandSpec spec : all) {
      for (int i = 0; i < 4; i++) {
        moments.add(List.of("@" + leader.state.revision(), "" + (leader.clockMillis - 1)));
        advance((long) random.nextInt(3) * random.nextInt(8));
        step();
      }
      send(List.of(requests.next(spec)));
    }
  }

  private void step() {
    if (random.nextInt(60) == 0) {
      hideVersionsAndQuery();
    }
    switch (random.nextInt(22)) {
      case 0 -> leader.tick(); // Sweeps and backfills.
      case 1, 2 -> send(rule());
      case 3 -> {
        List<List<String>> commands = Stream.generate(records.pick(families)).limit(8).toList();
        commands.stream()
            .filter(words -> words.size() > 1 && words.get(1).matches("\\w+"))
            .forEach(words -> otherKey = words.get(1));
        send(commands);
      }
      case 4 -> send(List.of(records.whole(key(), random.nextBoolean())));
      case 5 -> send("MULTI", write(), write(), query(), write(), "EXEC");
      case 6 -> send("TIMELINE WATCH " + moment() + " " + key(), "MULTI", write(), "EXEC");
      case 7, 8 -> {
        leader.engine.limitJobs(
            random.nextBoolean() ? JobLimits.DEFAULT : new JobLimits(1000, 5000));
        send(rewind());
      }
      case 9, 10, 11, 12, 13 ->
          send(
              draws.oneOf(write(), "PING"),
              "MULTI",
              query(),
              query(),
              query(),
              query(),
              write(),
              "EXEC");
      case 14 -> send("ONCE " + leader.clockMillis + "-" + random.nextInt(2) + " " + write());
      case 15 ->
          send(
              "EVAL return(redis.call('SET','answer',cjson.encode(redis.pcall(unpack(ARGV))))) 0 "
                  + query());
      default -> send(write(), write());
    }
  }

  /** Independent steps rarely give a query whose interval has versions that a checkpoint drops. */
  private void hideVersionsAndQuery() {
    String key = "new" + moments.size();
    String trim = "TIMELINE SET history-max-versions-per-key ";
    String exclude = "TIMELINE SET history-exclude-pattern ";
    send(trim + 0, exclude, "SET old 1");
    String from = "@" + leader.state.revision();
    boolean flushes = random.nextBoolean();
    send(flushes ? "FLUSHDB" : "PING");
    send("HSET " + key + " n 1", "HSETEX " + key + " PX 1 FIELDS 1 f0 1");
    send(flushes ? trim + 1 : exclude + "*", "HINCRBY " + key + " n 1");
    String due = "" + (leader.clockMillis + 1);
    advance(3);
    // An undo's page is full only after hundreds of visits.
    send(("SET " + key + " 1,DEL " + key + ",").repeat(flushes ? 475 : 1).split(",", 0));
    for (int i = 0; i < 20; i++) { // A twin probably checkpoints meanwhile.
      send("INCR old");
    }
    send(trim + 0, exclude, write());
    send("TIMELINE DIFF " + from + " " + due + count());
    send("TIMELINE AUTHORS " + from + " now" + count());
    send("REWIND MATCH * TO " + from + " UNTIL now CLIENT bad COUNT 1000");
  }

  private void advance(long millis) {
    leader.clockMillis += millis;
    leader.monotonicNanos += millis * 1_000_000; // The clocks of the peers run with it.
  }

  private String rule() {
    if (hasCache && random.nextBoolean()) {
      return switch (random.nextInt(8)) {
        case 0, 1, 2 -> "TIMELINE SET cache-databases " + draws.oneOf("", "0", "1", "0\t1");
        case 3, 4 -> "TIMELINE SET cache-keys " + draws.oneOf("", "k*", "*x");
        case 5 -> "TIMELINE SET cache-max-bytes " + draws.oneOf("0", "10k", "10k");
        default -> "SWAPDB 0 1";
      };
    }
    return switch (random.nextInt(16)) {
      case 0, 1, 2 ->
          "TIMELINE SET history-max-versions-per-key " + draws.oneOf("0", "0", "0", "1", "3");
      case 3, 4, 5, 6 ->
          "TIMELINE SET history-exclude-pattern " + draws.oneOf("", "", "k*", "j*", "*x");
      case 7, 8 -> "TIMELINE PURGE " + key() + maybe(" BEFORE " + moment());
      case 9 ->
          "TIMELINE SET "
              + draws.oneOf(
                  "history-retention 500ms",
                  "history-retention 1h",
                  "history-max-bytes 100000",
                  "history-max-bytes 0");
      case 10 -> draws.oneOf("TIMELINE PIN p " + moment(), "TIMELINE UNPIN p");
      case 11 ->
          draws.oneOf(
              "FT.CREATE hashes" + PlainRecord.ON_HASH,
              "FT.CREATE documents" + PlainRecord.ON_JSON);
      default -> draws.oneOf("FLUSHDB", "FLUSHDB", "SWAPDB 0 1");
    };
  }

  private String write() {
    String key = key();
    String member = "f" + random.nextInt(3);
    int number = 1 + random.nextInt(40);
    String value = draws.oneOf("1", "2", "v".repeat(100 * number)); // A long one is not packed.
    return switch (random.nextInt(16)) {
      case 0, 1 -> "SET " + key + " " + value + maybe(" PX " + number);
      case 2, 3, 4 -> "DEL " + key;
      case 5, 6 -> "HSET " + key + " n " + number + " " + member + " " + value;
      case 7, 8 -> "HSETEX " + key + " PX " + number + " FIELDS 1 " + member + " 1";
      case 9 -> draws.oneOf("HDEL " + key + " " + member, "HINCRBY " + key + " n 1");
      case 10 -> "PEXPIRE " + key + " " + number;
      case 11, 12 -> "RENAME " + key + " " + key();
      case 13 ->
          draws.oneOf(
              "COPY " + key + " " + key() + " REPLACE",
              "MOVE " + key + " 1",
              "RPOPLPUSH " + key + " " + key(),
              "SMOVE " + key + " " + key() + " 1");
      default ->
          draws.oneOf("SADD # ", "RPUSH # ", "ZINCRBY # 1 ", "XADD # * f ").replace("#", key)
              + value;
    };
  }

  private String query() {
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> "TIMELINE DIFF " + interval(" ") + page();
      case 3, 4 -> "TIMELINE AUTHORS " + interval(" ") + page();
      case 5, 6 ->
          "TIMELINE CONFLICTS "
              + key()
              + " "
              + interval(" ")
              + undoOptions()
              + draws.oneOf("", " WITHSUMS", " WRITES", " PREVIEW");
      case 7, 8 ->
          "HISTORY "
              + key()
              + draws.oneOf("", "", " FIELD f0", " PATH $.n")
              + maybe(" FROM " + interval(" TO "))
              + maybe(" REV")
              + maybe(" WITHAUTHOR")
              + count();
      default -> "TIMELINE " + draws.oneOf("INFO", "RESOLVE " + moment(), "REVISION " + key());
    };
  }

  private String rewind() {
    String to = " TO " + draws.oneOf(moment(), interval(" UNTIL ") + undoOptions());
    return switch (random.nextInt(6)) {
      case 0 ->
          "REWIND " + key() + " TO " + draws.oneOf("~1", "~3", moment()) + maybe(" AS " + key());
      case 1, 2 -> "REWIND " + key() + to;
      case 3 -> "REWIND DB" + to + draws.oneOf(" DRYRUN", " CONFIRM " + leader.state.revision());
      default -> "REWIND MATCH *" + to + page() + maybe(" WITHKEYS") + maybe(" WITHMISSING");
    };
  }

  private String undoOptions() {
    return maybe(" CLIENT bad") + maybe(" ONCONFLICT MERGE");
  }

  /** The cursor is a revision, or the beginning of a scan of all keys. */
  private String page() {
    String cursor = draws.oneOf("1", "" + 2 * Math.max(0, leader.state.revision() - age()));
    return count() + (random.nextInt(6) == 0 ? " CURSOR " + cursor : "");
  }

  private String count() {
    return " COUNT " + draws.oneOf("1000", "" + (1 + random.nextInt(10)));
  }

  private String maybe(String option) {
    return draws.oneOf(option, "");
  }

  private String key() {
    return random.nextInt(10) == 0 ? otherKey : draws.oneOf(KEYS);
  }

  private String interval(String separator) {
    int age = age();
    return moment(age + 1 + age())
        + separator
        + (random.nextInt(4) == 0
            ? draws.oneOf("now", "-1ms", "@" + (leader.state.revision() + 1))
            : moment(age));
  }

  private String moment() {
    return moment(age());
  }

  private String moment(int age) {
    return records.pick(moments.get(Math.max(0, moments.size() - 1 - age)));
  }

  /** A number of steps, most often a small one. */
  private int age() {
    return random.nextInt(4 << random.nextInt(6));
  }

  /** A tab stands for a space inside a word. */
  private void send(String... commands) {
    send(
        Stream.of(commands)
            .map(
                command ->
                    Stream.of(command.split(" ", -1)).map(word -> word.replace('\t', ' ')).toList())
            .toList());
  }

  /** A read is logged only if its transaction writes. */
  private void send(List<List<String>> commands) {
    List<List<String>> all = new ArrayList<>();
    all.add(List.of("CLIENT", "SETNAME", draws.oneOf("good", "bad")));
    all.add(List.of("SELECT", random.nextInt(10) == 0 ? "1" : "0"));
    for (List<String> words : commands) {
      CommandSpec spec = table.lookup(Arguments.of(words.toArray(String[]::new)));
      if (spec != null
          && (spec.isRead() || spec.blocking() != null)
          && !commands.contains(List.of("MULTI"))) {
        all.addAll(List.of(List.of("MULTI"), List.of("DEL", "nothing"), words, List.of("EXEC")));
      } else {
        all.add(words);
      }
    }
    twins.send(all);
  }

  private static List<String> words(byte[][] command) {
    return Stream.of(command).map(word -> new String(word, ISO_8859_1)).toList();
  }
}
