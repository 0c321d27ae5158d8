package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A client that damages a hash of its own, and undoes that with a merging REWIND while it goes on
 * writing the hash. It sends each request again, to any node, until it gets a result. Each read
 * must show all of its writes, and all of the merge or none. Half of the hashes are JSON documents.
 * Confined to the simulation.
 */
final class MergeClient extends SimClient {
  private static final int FIELD_COUNT = 5;
  private static final String GOOD = "good";
  private static final String BAD = "bad";

  /** Too long for a packed hash. It is written first and never removed, so the hash stays. */
  private static final String ANCHOR = "a".repeat(65);

  /** Makes a document too long for one row. */
  private static final String PADDING = ",\"padding\":\"" + "p".repeat(2100) + "\"";

  /** Runs numbered writes once, however often and however late they arrive. */
  private static final String ONCE =
      "if (redis.call('GET', KEYS[2]) or 0) + 0 < ARGV[1] + 0 then "
          + "redis.call('SET', KEYS[2], ARGV[1]) "
          + "redis.call(ARGV[2], KEYS[1], unpack(ARGV, 3)) end return 1";

  private final String name;
  private final RetryingSender writer;
  private final RetryingSender merger;
  private long writeCount;
  private int hashCount;

  MergeClient(Simulation simulation, KeyspaceWorkload workload, String name) {
    super(simulation);
    this.name = name;
    long patienceMicros = 100_000 + random.skewedUpTo(simulation.plan().maxPatienceMicros());
    writer = new RetryingSender(simulation, workload, patienceMicros, this::isActive);
    merger = new RetryingSender(simulation, workload, patienceMicros, this::isActive);
    new Hash().fill();
  }

  @Override
  protected void ask() {
    writer.ask();
    merger.ask();
  }

  /** The life of one hash. Each step begins with the reply to the one before. */
  private final class Hash {
    private final String key = "{" + name + "}" + ++hashCount;
    private final boolean isDocument = random.chance(0.5);
    private final Map<String, String> unmerged = new TreeMap<>();
    private final Map<String, String> merged = new TreeMap<>();
    private boolean namesFields;
    private boolean isMergeSeen;
    private boolean isMergeAnswered;
    private boolean isMergeRefused;

    void fill() {
      List<String> words = new ArrayList<>(List.of("HSET", ANCHOR, "old"));
      for (int i = 0; i < FIELD_COUNT; i++) {
        words.addAll(List.of("f" + i, "old"));
      }
      write(GOOD, words, () -> now(this::damage));
    }

    private void damage(String to) {
      List<String> words =
          switch (random.below(3)) {
            case 0 -> List.of("DEL");
            case 1 -> List.of("HDEL", "f0", "f1", "f2");
            default -> List.of("HSET", "f0", BAD, "f1", BAD, "extra", BAD);
          };
      namesFields = hashCount % 2 == 0 && !words.get(0).equals("DEL");
      List<String> later = List.of("HSET", ANCHOR, "new");
      if (random.chance(0.5)) {
        write(BAD, words, () -> now(until -> write(GOOD, later, () -> merge(to, until))));
      } else {
        write(
            BAD,
            words,
            () -> write(GOOD, later, () -> now(until -> merge(to, until, "CLIENT", BAD))));
      }
    }

    private void merge(String to, String until, String... options) {
      List<String> words =
          new ArrayList<>(List.of("REWIND", key, "TO", to, "UNTIL", until, "ONCONFLICT", "MERGE"));
      words.addAll(List.of(options));
      for (String field : namesFields ? List.of("f0", "f1", "f2", "extra") : List.<String>of()) {
        words.addAll(isDocument ? List.of("PATH", "$." + field) : List.of("FIELD", field));
      }
      long writesBefore = writeCount;
      merger.ask(
          GOOD,
          words,
          reply -> {
            // An undo gives up on a document once writes have spoiled five plans.
            boolean mayBeBusy = isDocument && writeCount - writesBefore >= 5;
            isMergeRefused = reply.startsWith("-") || (mayBeBusy && reply.contains("skipped"));
            isMergeAnswered = true;
          });
      change();
    }

    /** Only a field that is there in any case is removed: a HDEL of nothing leaves no trace. */
    private void change() {
      String field = "f" + random.below(FIELD_COUNT + 2);
      boolean isRemoval = unmerged.containsKey(field) && random.chance(0.3);
      write(
          GOOD,
          isRemoval ? List.of("HDEL", field) : List.of("HSET", field, "w" + writeCount),
          random.chance(0.5) ? this::read : this::change);
    }

    private void read() {
      boolean isLast = isMergeAnswered;
      writer.ask(
          GOOD,
          List.of(isDocument ? "JSON.GET" : "HGETALL", key),
          reply -> {
            Map<String, String> found = new TreeMap<>();
            // *4 $2 f0 $3 old …, or $12 {"f0":"old",…
            String[] parts = reply.split(isDocument ? "\"" : " ", -1);
            for (int i = isDocument ? 1 : 2; i < parts.length; i += 4) {
              found.put(parts[i], parts[i + 2]);
            }
            found.remove("padding");
            boolean mustBeMerged = isMergeSeen || (isLast && !isMergeRefused);
            require(
                found.equals(merged) || (!mustBeMerged && found.equals(unmerged)),
                () -> key + " is " + found + ", merged " + merged + ", unmerged " + unmerged);
            if (!isMergeSeen && !found.equals(unmerged)) {
              isMergeSeen = true;
              simulation.coverage().hit(isDocument ? "merge: document seen" : "merge: seen");
            }
            reads++;
            if (isLast) {
              new Hash().fill();
            } else {
              change();
            }
          });
    }

    /**
     * @param words a command without its key
     */
    private void write(String client, List<String> words, Runnable next) {
      List<String> script =
          new ArrayList<>(List.of("EVAL", ONCE, "2", key, "{" + name + "}", "" + ++writeCount));
      script.addAll(isDocument ? asPatch(words) : words);
      writer.ask(
          client,
          script,
          reply -> {
            apply(words, unmerged);
            if (client.equals(GOOD)) {
              apply(words, merged);
            }
            writes++;
            next.run();
          });
    }

    private void now(Consumer<String> next) {
      writer.ask(
          GOOD,
          List.of("AT", "now", "WITHREV", "EXISTS", key),
          reply -> next.accept("@" + KeyspaceRequest.revision(reply)));
    }
  }

  /** The command that does the same to a document. */
  private static List<String> asPatch(List<String> words) {
    if (words.get(0).equals("DEL")) {
      return words;
    }
    boolean isRemoval = words.get(0).equals("HDEL");
    List<String> members = new ArrayList<>();
    for (int i = 1; i < words.size(); i += isRemoval ? 1 : 2) {
      members.add('"' + words.get(i) + "\":" + (isRemoval ? "null" : '"' + words.get(i + 1) + '"'));
    }
    String padding = words.size() > 2 * FIELD_COUNT ? PADDING : "";
    return List.of("JSON.MERGE", "$", "{" + String.join(",", members) + padding + "}");
  }

  private static void apply(List<String> words, Map<String, String> hash) {
    switch (words.get(0)) {
      case "DEL" -> hash.clear();
      case "HDEL" -> words.forEach(hash::remove);
      default -> {
        for (int i = 1; i < words.size(); i += 2) {
          hash.put(words.get(i), words.get(i + 1));
        }
      }
    }
  }
}
