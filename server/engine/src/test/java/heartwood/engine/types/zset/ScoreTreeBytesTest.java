package heartwood.engine.types.zset;

import static heartwood.testsupport.Texts.latin1;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link ScoreTree} edits its rows as bytes, and must leave the rows of release 0.1.0. */
class ScoreTreeBytesTest {
  private static final int KIND_OFFSET = 18;
  private static final double[] RARE_SCORES = {
    Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, Double.MIN_VALUE, -Double.MAX_VALUE
  };

  private final DataServer server = new DataServer();
  private final ReferenceScoreTree reference = new ReferenceScoreTree();
  private final List<ScoredMember> members = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private int nameCount;

  /**
   * The last number is the checksum of all writes to the tree, in order, when each node was decoded
   * and encoded again. A write that changes no byte still counts in a digest.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "short names,            2500,    0,  30, 1000000, 3, 4257419743",
    "equal scores,           1500,    0,  60,       3, 3, 3502066329",
    "lengths of two bytes,    500,  110,  30,      50, 3, 2814265228",
    "names of a whole leaf,   200,  480,  40,       2, 3, 1812107892",
    "long limits,              80, 3000,  10,       1, 3, 3909572179"
  })
  @Tag("long")
  void randomChangesLeaveTheReleasedRows(
      String name, int size, int prefixBytes, int tailBytes, int scores, int height, long writes) {
    server.store.rules = 2;
    List<String> written = new ArrayList<>();
    server.store.recordWrites(written);

    add(prefixBytes, tailBytes, scores);
    for (int step = 0; members.size() < size; step++) {
      int choice = random.nextInt(8);
      if (choice < 5 || members.size() == 1) {
        add(prefixBytes, tailBytes, scores);
      } else if (choice < 7) {
        move(scores);
      } else {
        remove();
      }
      maybeCompare(step, size);
    }
    assertThat(reference.height()).isGreaterThanOrEqualTo(height);
    for (int step = 0; members.size() > 1; step++) {
      if (random.nextInt(4) == 0) {
        move(scores);
      } else {
        remove();
      }
      maybeCompare(step, size);
    }

    assertThat(storedRows()).isEqualTo(reference.rows());
    CRC32 checksum = new CRC32();
    written.stream()
        .filter(write -> isOfTree(write.split(" ", -1)[2]))
        .forEach(write -> checksum.update(latin1(write)));
    assertThat(checksum.getValue()).isEqualTo(writes);
  }

  @Test
  void shortMovesLeaveTheSameRows() {
    server.store.rules = 2; // Later versions would begin with a packed set.
    while (members.size() < 2500) {
      add(0, 30, 3000);
    }
    assertThat(reference.height()).isEqualTo(3);
    server.store.rules = Feature.SHORT_SCORE_MOVES.since();

    for (int step = 0; step < 2000; step++) {
      move(3000);
      maybeCompare(step, 2000);
    }

    assertThat(storedRows()).isEqualTo(reference.rows());
  }

  @Test
  void aBackfillAboveAFullLeafFillsHalfOfEachNewLeaf() {
    IntStream.concat(IntStream.range(0, 10 * 24), IntStream.range(0, 600).map(i -> 999 - i))
        .forEach(score -> zadd(new ScoredMember(latin1("event:%06d".formatted(score)), score)));

    assertThat(storedRows().size()).isLessThan(70); // A leaf holds 24 of these members.
  }

  private void add(int prefixBytes, int tailBytes, int scores) {
    byte[] tail = new byte[random.nextInt(tailBytes)];
    random.nextBytes(tail);
    String name = "p".repeat(prefixBytes) + new String(tail, ISO_8859_1) + ":" + nameCount++;
    ScoredMember member = new ScoredMember(latin1(name), anyScore(scores));
    members.add(member);
    reference.add(member);
    zadd(member);
  }

  private void move(int scores) {
    int position = random.nextInt(members.size());
    ScoredMember from = members.get(position);
    double score = random.nextBoolean() ? anyScore(scores) : from.score() + random.nextInt(-2, 3);
    ScoredMember to = new ScoredMember(from.member(), score);
    if (score != from.score()) {
      members.set(position, to);
      reference.move(from, to);
    }
    zadd(to);
  }

  private void remove() {
    ScoredMember member = members.remove(random.nextInt(members.size()));
    reference.remove(member);
    server.call(latin1("ZREM"), latin1("z"), member.member());
  }

  private double anyScore(int scores) {
    return random.nextInt(50) == 0
        ? RARE_SCORES[random.nextInt(RARE_SCORES.length)]
        : random.nextInt(scores) - scores / 2;
  }

  private void zadd(ScoredMember member) {
    server.call(
        latin1("ZADD"), latin1("z"), latin1(Double.toString(member.score())), member.member());
  }

  private void maybeCompare(int step, int size) {
    if (step % (size / 4) != 0) {
      return;
    }
    assertThat(storedRows()).isEqualTo(reference.rows());
    ScoredMember member = members.get(random.nextInt(members.size()));
    long rank = members.stream().filter(m -> SortedSetValue.ORDER.compare(m, member) < 0).count();
    assertThat(server.call(latin1("ZRANK"), latin1("z"), member.member())).isEqualTo("" + rank);
  }

  private Map<String, String> storedRows() {
    Map<String, String> rows = new TreeMap<>();
    for (String row : server.store.dump()) {
      if (isOfTree(row)) {
        List<String> parts = Arrays.asList(row.split(" ", -1));
        rows.put(parts.get(0).substring(KIND_OFFSET), parts.get(2));
      }
    }
    return rows;
  }

  private static boolean isOfTree(String hexKey) {
    return hexKey.startsWith("03")
        && (hexKey.startsWith("07", KIND_OFFSET) || hexKey.startsWith("0a", KIND_OFFSET));
  }
}
