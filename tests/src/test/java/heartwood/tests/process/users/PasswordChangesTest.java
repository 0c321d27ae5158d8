package heartwood.tests.process.users;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Edited {@code requirepass} lines and aclfiles, commands, restarts and leader changes in any
 * order. The last explicit change decides the password, and the cluster is open only if that change
 * opened it.
 */
@Tag("slow")
@Tag("long")
class PasswordChangesTest {
  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final int NODES = 3;
  private static final int STEPS = Integer.getInteger("password.steps", 6);
  private static final String NONE = "";

  private final Path aclFile;
  @AutoClose private final LocalCluster cluster;
  private final Map<Integer, String> lines =
      new TreeMap<>(Map.of(1, "first", 2, "first", 3, "first"));
  private final List<String> steps = new ArrayList<>();

  /** The password of all nodes. Null until a command has set one: then the lines decide. */
  private @Nullable String shared;

  private int stoppedNode;

  PasswordChangesTest(@TempDir Path directory) throws IOException {
    aclFile = Files.createFile(directory.resolve("users.acl"));
    cluster =
        LocalCluster.of(
            NODES,
            "--rescue-password",
            "rescue",
            "--requirepass",
            "first",
            "--aclfile",
            aclFile.toString());
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("password.seeds", 3))
        .map(i -> i + Long.getLong("seed", 1));
  }

  @BeforeEach
  void awaitUsers() {
    running().forEach(node -> Await.until("cluster version 3", BOUND, () -> hasUsers(node)));
  }

  @Test
  void removingAStaleLineKeepsThePasswordFromSetUser() throws IOException {
    command(1, "new", "ACL", "SETUSER", "default", "resetpass", ">new");

    restart(2, NONE);

    check();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void lastExplicitChangeDecides(long seed) throws IOException {
    Random random = new Random(new Random(seed).nextLong());
    steps.add("-Dseed=" + seed);
    int editsFirst = random.nextInt(STEPS); // One command ends the time in which lines decide.
    for (int step = 0; step < STEPS; step++) {
      int node = 1 + random.nextInt(NODES);
      String line = random.nextInt(3) == 0 ? "line" + step : NONE;
      if (random.nextInt(3) == 0) {
        loadUsersWithoutDefault(node, random.nextBoolean() ? "user app" + step + " off" : "");
      }
      switch (random.nextInt(step < editsFirst ? 5 : 10)) {
        case 0 -> replaceLeader(random.nextBoolean());
        case 1, 2, 3, 4 -> restart(node, line);
        case 5, 6 -> {
          stoppedNode = node;
          steps.add("stop n" + node);
          cluster.stop(node);
          randomCommand(random, node % NODES + 1, "missed" + step);
          restart(node, line);
        }
        default -> randomCommand(random, node, "set" + step);
      }
      check();
    }
  }

  /** This also removes a line for the default user that an earlier step has written. */
  private void loadUsersWithoutDefault(int node, String users) throws IOException {
    steps.add("n" + node + " loads '" + users + "'");
    Files.writeString(aclFile, users);
    try (RawConnection operator = cluster.connect(node)) {
      operator.call("AUTH", "rescue", "rescue");
      Await.until("ACL LOAD", BOUND, () -> isOk(operator, "ACL", "LOAD"));
    }
    check();
  }

  private void randomCommand(Random random, int node, String password) throws IOException {
    // Without a reply, only its effect shows that a command has run. So it must have one.
    boolean opens = !isOpen() && random.nextInt(3) == 0;
    if (random.nextBoolean()) {
      String value = opens ? NONE : password;
      command(node, value, "CONFIG", "SET", "requirepass", value);
    } else if (opens) {
      command(node, NONE, "ACL", "SETUSER", "default", "nopass");
    } else if (stoppedNode == 0 && random.nextInt(3) == 0) {
      Files.writeString(aclFile, "user default on >" + password + " ~* &* +@all");
      command(node, password, "ACL", "LOAD");
    } else if (stoppedNode == 0 && random.nextBoolean()) {
      command(node, password, "ACL", "SETUSER", "default", ">" + password);
    } else {
      command(node, password, "ACL", "SETUSER", "default", "resetpass", ">" + password);
    }
  }

  /** Does not wait for the reply, because a stopped node delays it by two seconds. */
  private void command(int node, String password, String... words) throws IOException {
    check();
    steps.add("n" + node + " " + List.of(words));
    try (RawConnection operator = cluster.connect(node)) {
      operator.call("AUTH", "rescue", "rescue");
      operator.send(words);
      operator.flush();
      shared = password;
      running().forEach(this::awaitPassword);
    }
  }

  private void restart(int node, String line) {
    steps.add("start n" + node + " with '" + line + "'");
    boolean wasOpen = isOpen();
    if (!line.equals(lines.put(node, line)) && !line.isEmpty() && shared != null) {
      shared = line;
    }
    cluster.stop(node);
    cluster.start(node, "--requirepass", line);
    stoppedNode = 0;
    if (wasOpen) {
      running().forEach(this::awaitPassword); // An edit needs a moment to reach the others.
    }
  }

  private void replaceLeader(boolean isCrash) {
    int leader = cluster.awaitLeader();
    if (isCrash) {
      steps.add("kill n" + leader);
      cluster.kill(leader);
    }
    restart(leader, lines.getOrDefault(leader, NONE));
  }

  private boolean isOpen() {
    return shared == null ? lines.values().stream().allMatch(NONE::equals) : shared.isEmpty();
  }

  /** A closed cluster serves no stranger at any time, not even a node that has just started. */
  private void check() {
    if (!isOpen()) {
      running().forEach(this::requireClosed);
    }
    running().forEach(this::awaitPassword);
    if (!isOpen()) {
      running().forEach(this::requireClosed);
    }
  }

  private void requireClosed(int node) {
    assertThat(serves(node, NONE)).as("n%d is open after %s", node, steps).isFalse();
  }

  private void awaitPassword(int node) {
    String own = lines.getOrDefault(node, NONE);
    List<String> wanted =
        shared != null
            ? List.of(shared)
            : own.isEmpty()
                ? lines.values().stream().filter(line -> isOpen() || !line.isEmpty()).toList()
                : List.of(own);
    Await.until(
        () -> "n" + node + " has one of the passwords " + wanted + " after " + steps,
        BOUND,
        () ->
            wanted.stream().anyMatch(password -> serves(node, password))
                && (isOpen() || !serves(node, NONE)));
  }

  private IntStream running() {
    return IntStream.rangeClosed(1, NODES).filter(node -> node != stoppedNode);
  }

  private boolean hasUsers(int node) {
    return isOk(node, "first", "ACL", "DELUSER", "nobody");
  }

  private boolean serves(int node, String password) {
    return isOk(node, password, "SET", "k", "v");
  }

  private boolean isOk(int node, String password, String... words) {
    try (RawConnection client = cluster.connect(node)) {
      return (password.isEmpty() || isOk(client, "AUTH", password)) && isOk(client, words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isOk(RawConnection client, String... words) {
    return RawConnection.errorOf(client.ask(words)) == null;
  }
}
