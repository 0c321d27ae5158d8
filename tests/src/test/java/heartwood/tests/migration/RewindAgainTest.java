package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code heartwood rewind} after an earlier undo. At cluster version 12 that undo may be in the
 * way, and the tests run the commands that the tool prints. From version 13 on, a plan obeys it.
 */
@Tag("slow")
@NullMarked
@ParameterizedClass(name = "cluster version {0}")
@ValueSource(ints = {12, 13})
class RewindAgainTest extends MigrationRig {
  /** An undo also looks at the writes before its interval, so tests share no history. */
  @AutoClose private final LocalCluster cluster;

  private final int version;

  RewindAgainTest(int version) {
    this.version = version;
    cluster = LocalCluster.of(1, "--cluster-version-max", Integer.toString(version));
  }

  @Override
  int version() {
    return version;
  }

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void badDeployIsUndoneAfterAFlushWas() {
    String output = undoFlushAndThenDeploy(heartwood);

    assertThat(output)
        .contains("Changed 2 keys")
        .doesNotContain("WARNING")
        .endsWith("to check           0 keys\n");
    assertThat(Replied.texts(heartwood.call("MGET", "a", "b"))).containsExactly("100", "100");
  }

  @Test
  @Tag("long")
  void intervalThatBeginsInsideAnEarlierOneIsUndone() {
    heartwood.run("CLIENT SETNAME good", "SET stock 100");
    String early = now(heartwood);
    heartwood.run("CLIENT SETNAME bad", "DECRBY stock 5", "SET junk 1");
    String late = now(heartwood);
    heartwood.run("INCRBY stock 5", "CLIENT SETNAME good", "DECR stock");
    rewind(heartwood, "--client bad --on-conflict subtract --to " + early);
    heartwood.run("CLIENT SETNAME bad", "INCRBY stock 70", "CLIENT SETNAME good", "DECR stock");

    String output = rewind(heartwood, "--client bad --on-conflict subtract --to " + late);

    if (version == 12) {
      assertThat(output).contains("to check           1 key\nblocked, 1 key");
      output = runAdvice(output, "To get past it");
    }
    assertThat(output).contains("Changed 1 key").endsWith("to check           0 keys\n");
    assertThat(Replied.texts(heartwood.call("MGET", "stock"))).containsExactly("98");
  }

  @Test
  @Tag("long")
  void keyThatTwoIncidentsShareLosesTheWritesOfBoth() {
    String before = now(heartwood);
    heartwood.run("CLIENT SETNAME good", "RPUSH jobs* a", "RPUSH jobs2 a");
    heartwood.run("CLIENT SETNAME bad", "RPUSH jobs* bad", "CLIENT SETNAME good", "RPUSH jobs* b");
    heartwood.run("CLIENT SETNAME worse", "RPUSH jobs* worse", "CLIENT SETNAME good");
    rewind(heartwood, "--client worse --to " + before);
    heartwood.run("RPUSH jobs2 b");

    String output = rewind(heartwood, "--client bad --to " + before);

    if (version == 12) {
      assertThat(output).contains("entangled, 1 key");
      output = runAdvice(output, "DROP the key's good writes");
    }
    assertThat(output).contains("Changed 1 key");
    assertThat(Replied.texts(heartwood.call("LRANGE", "jobs*", "0", "-1")))
        .isEqualTo(version == 12 ? List.of("a") : List.of("a", "b"));
    assertThat(Replied.number(heartwood.call("LLEN", "jobs2"))).isEqualTo(2);
    assertThat(rewind(heartwood, "--client bad --to " + before)).contains("Nothing to undo");
  }

  /** Returns the output of the second undo. */
  private static String undoFlushAndThenDeploy(Client client) {
    client.run("MSET a 100 b 100");
    String before = now(client);
    client.run("SET other 1");
    String beforeFlush = now(client);
    client.run("FLUSHALL");
    rewind(client, "--all --to " + beforeFlush);
    client.run("CLIENT SETNAME billing-v2", "MSET a 0 b 0");
    return rewind(client, "--client billing-v2* --on-conflict subtract --to " + before);
  }

  /** Runs the command on the line after a text. None of its quoted words has a space. */
  private static String runAdvice(String output, String text) {
    List<String> lines = output.substring(output.lastIndexOf(text)).lines().toList();
    Stream<String> words = Stream.of((lines.get(1).strip() + " --yes").split(" ", -1));
    return new ToolRun(words.skip(1).map(word -> word.replace("'", "")).toArray()).expect(0);
  }

  private static String rewind(Client client, String options) {
    String line = "rewind --yes -p " + client.port + " " + options;
    return new ToolRun((Object[]) line.split(" ", -1)).expectVerdict();
  }

  private static String now(Client client) {
    return "@" + Replied.number(Replied.elements(client.call("TIMELINE", "NOW")).get(0));
  }
}
