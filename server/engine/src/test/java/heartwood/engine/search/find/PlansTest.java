package heartwood.engine.search.find;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Random queries get the same matches and scores from an index's rows as from the keys alone. */
class PlansTest extends SearchServer {
  private static final int KEYS = 250;
  private static final List<String> WORDS = List.of("run", "runs", "rust", "swim", "slim", "walk");

  private final Random random = new Random(Long.getLong("plans.seed", 1));

  @Test
  void answerIsTheSameNowAfterMoreWritesAndWithoutTheIndex() {
    IntStream.range(0, KEYS).forEach(this::write);
    run(CREATE);
    List<Runnable> checks = new ArrayList<>();
    for (int round = 0; round < 6; round++) {
      random.ints(6, 0, KEYS).forEach(this::write);
      server.backfill(3000);
      long moment = moment();
      for (int i = 0; i < Integer.getInteger("plans.queries", 8); i++) {
        String search = search();
        String answer = ask(search);
        assertThat(answer).as(search).startsWith("[");
        checks.add(() -> assertThat(askAt(moment, search)).as(search).isEqualTo(answer));
      }
    }

    checks.forEach(Runnable::run);
    run("FT.DROPINDEX idx");
    checks.forEach(Runnable::run);
  }

  /** Ages and vectors are distinct, because the past breaks ties differently. */
  private void write(int number) {
    String key = "p:" + number;
    String bio = word() + "," + word() + "," + word();
    run(
        "HSET %s age %d city c%d bio %s home 10,%d v %s"
            .formatted(key, number, random.nextInt(3), bio, random.nextInt(60), vector(number)));
    switch (random.nextInt(40)) {
      case 0, 1 -> run("DEL " + key);
      case 2, 3 -> run("HDEL " + key + " city v");
      case 4 -> run("PEXPIRE " + key + " 20");
      case 5 -> run("HPEXPIRE " + key + " 20 FIELDS 2 city bio");
      case 6 -> run("HSET " + key + " age broken");
      case 7, 8 -> run("HSET " + key + " bio " + bio + joined(40, "", i -> ",w" + i));
      default -> {}
    }
  }

  private String search() {
    String query = random.nextInt(4) == 0 ? "(" + query(2) + ")=>[KNN 5 @v $b]" : query(3);
    return keys(query)
        + " SORTBY age WITHSCORES PARAMS 2 b "
        + vector(random.nextInt(KEYS) + 0.25f);
  }

  private String query(int depth) {
    int from = random.nextInt(KEYS);
    return switch (depth == 0 || random.nextInt(5) == 0
        ? 5 + random.nextInt(8)
        : random.nextInt(5)) {
      case 0, 1 -> "(" + query(depth - 1) + ") (" + query(depth - 1) + ")";
      case 2, 3 -> "(" + query(depth - 1) + ")|(" + query(depth - 1) + ")";
      case 4 -> (from % 4 == 0 ? "~(" : "-(") + query(depth - 1) + ")";
      case 5 -> "@city:{c" + random.nextInt(3) + "}";
      case 6, 7 -> "@age:[" + from + " " + (from + (1 << random.nextInt(8))) + "]";
      case 8 -> List.of("%s", "%s*", "%%%s%%").get(random.nextInt(3)).formatted(word());
      case 9 -> "'" + word() + " " + word() + "'";
      case 10 -> "ismissing(@city)";
      case 11 -> "@home:[10 30 " + (1 + 10 * from) + " km]";
      default -> "@v:[VECTOR_RANGE " + from * from + " $b]";
    };
  }

  private String word() {
    return WORDS.get(random.nextInt(WORDS.size()));
  }
}
