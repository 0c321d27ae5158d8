package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code heartwood rewind} with --change and --scale, its net totals and its three counts. */
@Tag("slow")
@NullMarked
class RewindCorrectionTest extends UndoRig {
  @AutoClose private static final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void pricesInCentsAreScaledOnceBesideGoodWritesAndTakenBack() {
    heartwood.run(
        "HSET item:1 price 4.5 stock 10",
        "HSET item:2 price 12",
        "HSET item:3 price 7",
        "HSET item:4 price 20");
    String interval =
        damage(
            "HSET item:1 price 450",
            "HINCRBY item:1 stock -1",
            "HSET item:2 price 1200",
            "HSET item:3 price 8",
            "HSET item:4 price 2000");
    heartwood.run("HSET item:4 price 21");
    String undo = "--match item:* --field price --change factor:100 --scale 0.01 --yes" + interval;

    String output = rewind(undo).expect(0);

    assertThat(prices()).containsExactly("4.5", "12", "8", "21");
    assertThat(texts("HMGET item:1 stock")).containsExactly("9");
    assertThat(output)
        .containsPattern("field price +2 +-1,633.5\n")
        .endsWith(
            """
            Result:
              restored           2 keys
              overwritten since  1 key
              to check           0 keys
            """);
    String again = commandAfter("resume it with", output);
    assertThat(again).endsWith(" --field 'price' --change 'factor:100' --scale '0.01'");

    assertThat(run(again + " --yes").expect(0)).contains("Nothing to undo");
    assertThat(prices()).containsExactly("4.5", "12", "8", "21");

    run(commandAfter("To undo this rewind", output) + " --yes").expect(0);
    assertThat(prices()).containsExactly("450", "1200", "8", "21");
  }

  @Test
  void changeAloneTakesBackOnlyTheWritesOfItsKinds() {
    heartwood.run("MSET a 1 b 2 c 3 d 4");
    String before = now();
    heartwood.call("SET", "a", "n/a é");
    heartwood.run("SET b 5", "DEL c", "SET d 6");
    String changes = " --escaped --change 'value:n/a \\xc3\\xa9' --change 'deleted'";

    String output = rewind("--db 0 --yes --to " + before + changes).expect(0);

    assertThat(texts("MGET a b c d")).containsExactly("1", "5", "3", "6");
    assertThat(commandAfter("resume it with", output))
        .contains(" --escaped ")
        .endsWith(changes.replace(" --escaped", ""));
  }

  @Test
  void undoThatChangesNoValueStillCountsForTheNextOne() {
    heartwood.run("SET k 100");
    String first = damage("SET k 0");
    String second = damage("SET k 50");
    heartwood.run("INCR k");

    rewind("--match k --on-conflict subtract --yes" + first).expect(0);
    rewind("--match k --on-conflict subtract --yes" + second).expect(0);

    assertThat(texts("MGET k")).containsExactly("101");
  }

  @Test
  void remedyKeepsTheScaleAndRepairsACounterOnce() {
    heartwood.run("SET credit 100");
    String interval = damage("INCRBY credit 30");
    heartwood.run("INCRBY credit 1");

    String output = rewind("--match credit --scale=-1 --yes" + interval).expect(4);

    assertThat(output).contains("to check           1 key");
    String remedy = commandAfter("incremented, 1 key", output);
    assertThat(remedy).endsWith(" --scale='-1' --on-conflict subtract");
    run(remedy + " --yes").expect(0);
    run(remedy + " --yes").expect(0);
    assertThat(texts("MGET credit")).containsExactly("71");
  }

  @Test
  void keyWithoutANumberIsNamedWithTheServersReason() {
    heartwood.run("MSET n 1 text a");
    String interval = damage("SET n 200", "SET text b");

    String output = rewind("--db 0 --command set --scale 0.01 --list --yes" + interval).expect(4);

    assertThat(output).contains("\"text\" possibly wrong: unscaled", "unscaled, 1 key: \"text\"");
    assertThat(texts("MGET n text")).containsExactly("2", "b");
  }

  @Test
  void netTotalIsSummedOverPagesAndDatabasesOfTheLastPreview() {
    String setAll = "for i = 1, 1500 do redis.call('HSET', 'item:' .. i, 'price', ARGV[1]) end";
    heartwood.call("EVAL", setAll, "0", "2");
    heartwood.run("SELECT 1", "HSET item:1 price 1", "SELECT 0");
    String before = now();
    heartwood.call("EVAL", setAll, "0", "200");
    heartwood.run("SELECT 1", "HSET item:1 price 100", "SELECT 0");

    String output = rewind("--change factor:100 --dry-run --list --to " + before).expect(0);

    assertThat(output).containsPattern("field price +1,501 +-297,099\n");
  }

  @Test
  void changeThatNoWriteHasMadeFails() {
    heartwood.run("HSET item:1 price 4");
    String interval = damage("HSET item:1 price 400");

    assertThat(rewind("--change factor:10 --yes" + interval).expect(1))
        .contains("No write in the interval matches --change 'factor:10'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --change factor                          | --change takes factor:N,
          --change factor:ten                      | not 'factor:ten'
          --db 0 --scale half                      | --scale takes a number
          --scale 2                                | say what to rewind
          --change added --on-conflict keep        | does not go with --change or --scale
          --db 0 --scale 2 --on-conflict restore   | does not go with --change or --scale
          --db 0 --change added --only-rewound     | --only-rewound does not go with --change
          """)
  void badOptionsFailBeforeAnyRequest(String options, String error) {
    assertThat(rewind(options + " --to now").expect(2)).contains(error).doesNotContain("revision");
  }

  @Test
  void clusterAtVersion12RefusesTheNewOptionsAndStillUndoes() throws IOException {
    try (LocalCluster held = LocalCluster.of(1, "--cluster-version-max", "12")) {
      held.awaitVersion(12);
      try (Client client = new Client(held.address(1).proxyPort())) {
        client.run("MSET a 1 b 1");
        long before = Replied.number(Replied.elements(client.call("TIMELINE", "NOW")).get(0));
        client.run("MSET a 100 b 100", "SET b 2");
        String undo =
            "heartwood rewind -p %s --db 0 --yes --to @%s --until @%s"
                .formatted(client.port, before, before + 1);

        assertThat(run(undo + " --scale 0.01").expect(1))
            .contains("--change and --scale need cluster version 13");
        assertThat(run(undo).expect(0))
            .contains("restored           1 key", "overwritten since  1 key")
            .doesNotContain("NET TOTAL");
        assertThat(Replied.texts(client.call("MGET", "a", "b"))).containsExactly("1", "2");
      }
    }
  }

  private List<String> prices() {
    return IntStream.rangeClosed(1, 4)
        .mapToObj(id -> Replied.text(heartwood.call("HGET", "item:" + id, "price")))
        .toList();
  }
}
