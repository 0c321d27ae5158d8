package heartwood.engine.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.search.schema.VectorOptions;
import heartwood.engine.search.schema.VectorOptions.Algorithm;
import heartwood.engine.search.schema.VectorOptions.ElementType;
import heartwood.engine.search.schema.VectorOptions.Metric;
import heartwood.engine.search.vector.RandomVectors;
import heartwood.engine.search.vector.RandomVectors.Shape;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each vector search runs twice on one state, with and without the copy, and must get the same
 * bytes. Some searches keep their snapshots while later writes and searches pass them. Twelve seeds
 * have each metric, number type and type of key. {@code -Dsearch.seed} and {@code -Dvector.seeds}
 * choose other runs.
 */
@Tag("long")
@Tag("slow")
class VectorModelTest {
  private static final int STEPS = 120;
  private static final int KEYS = 2400;
  private static final Pattern DISTANCE = Pattern.compile("\\$1 d \\$\\d+ (\\S+)");

  private static final List<String> FILTERS =
      List.of("@n:[0 60]", "@n:[0 15]", "@n:[7 7]", "-@n:[0 20]", "@t:{a}", "@t:{a} @n:[0 9]");

  static LongStream seeds() {
    long first = Long.getLong("search.seed", 1);
    return LongStream.range(first, first + Sizes.of("vector.seeds", 1, 2));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void copyChangesNoReply(long seed) {
    new History(seed).run();
  }

  /** A search that has its snapshot, and has not run yet. */
  private record Waiting(
      String query, ScriptedClient client, List<Runnable> tasks, String expected) {}

  private static final class History {
    private final DispatchRig rig = new DispatchRig().lead();
    private final ScriptedClient client = rig.proxiedClient();
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<Long> revisions = new ArrayList<>();
    private final Random random;
    private final VectorOptions options;
    private final RandomVectors vectors;
    private final boolean isJson;
    private long limitBytes = Long.MAX_VALUE;
    private int keyCount = KEYS;
    private int searchesWithCopy;

    /** Writes and searches favour this vector, so that a missed change shows in a reply. */
    private double[] favourite;

    History(long seed) {
      random = new Random(seed);
      isJson = Math.floorMod(seed, 4) > 1;
      ElementType type = List.of(ElementType.values()).get(Math.floorMod(seed, 2));
      Metric metric = List.of(Metric.values()).get(Math.floorMod(seed, 3));
      options = new VectorOptions(Algorithm.FLAT, type, 1 + random.nextInt(13), metric, List.of());
      Shape shape = List.of(Shape.values()).get(Math.floorMod(seed, Shape.values().length));
      vectors = new RandomVectors(random, options, shape);
      favourite = vectors.next();
      rig.state.vectors().limitTo(() -> limitBytes);
    }

    void run() {
      createIndex();
      backfill();
      putAll(0, KEYS);
      for (int i = 0; i < STEPS; i++) {
        revisions.add(revision());
        step();
        rig.advance(random.nextInt(20));
        search();
        while (waiting.size() > random.nextInt(8)) {
          finish(waiting.remove(random.nextInt(waiting.size())));
        }
      }
      waiting.forEach(this::finish);
      assertThat(searchesWithCopy).isGreaterThan(STEPS / 4);
    }

    private void step() {
      int first = random.nextInt(keyCount);
      switch (random.nextInt(40)) {
        case 0, 1, 2 -> putAll(keyCount, keyCount += 1 + random.nextInt(60));
        case 3 -> putAll(first, Math.min(keyCount, first + 400));
        case 4 ->
            ask(
                "EVAL",
                "for i=ARGV[1],ARGV[1]+200 do redis.call('DEL','k'..i) end",
                "0",
                "" + first);
        case 5, 6, 7 -> write("DEL k" + hotKey());
        case 8, 9, 10 -> write("PEXPIRE k" + hotKey() + " " + (1 + random.nextInt(60)));
        case 11, 12 -> write((isJson ? "JSON.DEL k%d $.v" : "HDEL k%d v").formatted(hotKey()));
        case 13, 14 -> write("REWIND MATCH k* TO @" + recentRevision() + " COUNT 10000");
        case 15 -> maybeReplaceIndex();
        case 16, 17 -> discardWrites();
        case 18 -> rig.state.store().checkpoint();
        case 19, 20 -> sweep();
        case 21 -> limitBytes = random.nextBoolean() ? 100_000 : Long.MAX_VALUE;
        case 24, 25 -> ask("RENAME", "k" + hotKey(), "k" + hotKey());
        case 26, 27, 28 -> favourite = vectors.nextOrOdd(4);
        default -> {
          for (int i = 0; i < 4; i++) {
            ask(put(hotKey(), random.nextBoolean() ? favourite : vectors.nextOrOdd(4)));
          }
        }
      }
    }

    private int hotKey() {
      return random.nextInt(12) * (KEYS / 12);
    }

    private void createIndex() {
      String fields =
          isJson
              ? "JSON SCHEMA $.n AS n NUMERIC $.t AS t TAG $.v[*] AS v"
              : "HASH SCHEMA n NUMERIC t TAG v";
      write(
          "FT.CREATE idx ON %s VECTOR FLAT 6 TYPE %s DIM %d DISTANCE_METRIC %s"
              .formatted(fields, options.elementType(), options.dimensions(), options.metric()));
    }

    private void maybeReplaceIndex() {
      switch (random.nextInt(5)) {
        case 0 -> flushAndUndo();
        case 1 -> recreateIndex();
        case 2 -> write("FT.ALTER idx SCHEMA ADD $.absent" + revision() + " TAG");
        default -> rig.state.vectors().clear();
      }
    }

    private void recreateIndex() {
      write("FT.DROPINDEX idx");
      assertThat(rig.state.vectors().usage().bytes()).isZero();
      createIndex();
      backfill();
    }

    private void flushAndUndo() {
      long before = revision();
      write("FLUSHALL");
      assertThat(rig.state.vectors().usage().bytes()).isZero();
      write("REWIND DB TO @" + before + " CONFIRM " + revision() + " COUNT 10000");
      backfill();
    }

    private void backfill() {
      for (int i = 0; !client.ask("FT.INFO idx").matches(".* indexing (:|\\$1 )0 .*"); i++) {
        assertThat(i).isLessThan(50);
        rig.tick(10);
        sweep();
        if (i == 0) {
          search();
        }
      }
    }

    private void sweep() {
      rig.advance(100);
      rig.tick();
    }

    /** The script exceeds the command budget after the index has got the writes. */
    private void discardWrites() {
      write("MULTI");
      ask(put(hotKey(), favourite));
      ask(put(keyCount, favourite));
      write("DEL k" + hotKey());
      write("FT.SEARCH idx * LIMIT 0 0");
      write("EVAL return#string.rep('x',2^30+2^29) 0");
      assertThat(ask("EXEC")).startsWith("-").contains("budget");
    }

    private void putAll(int from, int to) {
      for (int key = from; key < to; key++) {
        client.sendBytes(bytes(put(key, vectors.nextOrOdd(200))));
      }
      rig.settle();
      assertThat(client.heard).hasSize(to - from).noneMatch(reply -> reply.startsWith("-"));
      client.heard.clear();
    }

    private String[] put(int key, double[] vector) {
      String number = "" + random.nextInt(100);
      String tag = random.nextBoolean() ? "a" : "b";
      if (!isJson) {
        return new String[] {"HSET", "k" + key, "n", number, "t", tag, "v", blob(vector)};
      }
      int count = random.nextInt(2000) == 0 ? 600 : random.nextInt(4) == 0 ? random.nextInt(4) : 1;
      double[][] all = new double[count][];
      Arrays.setAll(all, i -> i == count - 1 ? vector : vectors.next());
      String json =
          "{\"n\":" + number + ",\"t\":\"" + tag + "\",\"v\":" + Arrays.deepToString(all) + "}";
      return new String[] {"JSON.SET", "k" + key, "$", json};
    }

    /** The radius is a distance from the first reply, so that vectors lie on the border. */
    private void search() {
      String target = blob(random.nextInt(3) > 0 ? favourite : vectors.nextOrOdd(5));
      String filter = FILTERS.get(random.nextInt(FILTERS.size()));
      int count = List.of(0, 1, 3, 10, 10, 10, 150).get(random.nextInt(7));
      String among = random.nextBoolean() ? "*" : "(" + filter + ")";
      Matcher found = DISTANCE.matcher(begin(among + "=>[KNN " + count + " @v $b AS d]", target));
      String radius = found.find() ? found.group(1) : "0.5";
      String range = "@v:[VECTOR_RANGE " + radius + " $b]=>{$YIELD_DISTANCE_AS: d}";
      List<String> forms = List.of("%s", "%s", "%s %s", "(%s) | (%s)", "-(%s %s)");
      begin(forms.get(random.nextInt(forms.size())).formatted(range, filter), target);
    }

    /** Returns the reply without the copy. */
    private String begin(String query, String target) {
      boolean isAggregate = random.nextInt(5) == 0;
      String rest = (isAggregate ? "LOAD 1 @__key" : "RETURN 1 d") + " LIMIT 0 200 DIALECT 2";
      String[] command =
          Stream.concat(
                  Stream.of(
                      isAggregate ? "FT.AGGREGATE" : "FT.SEARCH",
                      "idx",
                      query,
                      "PARAMS",
                      "2",
                      "b",
                      target),
                  Stream.of(rest.split(" ", -1)))
              .toArray(String[]::new);
      long limit = limitBytes;
      limitBytes = 0;
      String expected = ask(command);
      assertThat(expected).as(query).startsWith("*");
      limitBytes = limit;

      ScriptedClient searcher = rig.proxiedClient();
      rig.areReadersStuck = true;
      searcher.sendBytes(bytes(command));
      rig.settle();
      waiting.add(new Waiting(query, searcher, List.copyOf(rig.readers), expected));
      rig.readers.clear();
      rig.areReadersStuck = false;
      return expected;
    }

    private void finish(Waiting search) {
      search.tasks.forEach(Runnable::run);
      rig.settle();
      assertThat(search.client.heard)
          .as("%s in %s", search.query, options)
          .containsExactly(search.expected);
      search.client.disconnect();
      long bytes = rig.state.vectors().usage().bytes();
      searchesWithCopy += bytes > 0 && !search.tasks.isEmpty() ? 1 : 0;
    }

    private long recentRevision() {
      return revisions.get(Math.max(0, revisions.size() - 1 - random.nextInt(5)));
    }

    private long revision() {
      return rig.state.applied().present().revision();
    }

    private String blob(double[] vector) {
      return new String(vectors.bytes(vector), ISO_8859_1);
    }

    private void write(String line) {
      assertThat(client.ask(line)).as(line).doesNotStartWith("-");
    }

    private String ask(String... words) {
      client.sendBytes(bytes(words));
      rig.settle();
      assertThat(client.heard).hasSize(1);
      return client.heard.remove(0);
    }

    private static byte[][] bytes(String[] words) {
      return Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
    }
  }
}
