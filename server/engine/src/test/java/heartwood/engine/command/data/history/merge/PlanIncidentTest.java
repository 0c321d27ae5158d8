package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.commands.Incident;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A game's writes were wanted, and only partly wrong. All of them come from one connection. A
 * second server gets the writes as they were meant, and one selection must make the values equal
 * again.
 */
@NullMarked
class PlanIncidentTest {
  private static final int PLAYERS = 60;
  private static final int ROUNDS = 400;

  /** What a client does with one player. It may read first, and returns its commands. */
  @FunctionalInterface
  private interface Action {
    String lines(IncidentServer server, int player, int amount, boolean isBroken);
  }

  @SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
  enum Mistake {
    DROPPED_MEMBER(
        "SET p%1$d {\"email\":\"%1$d@example.com\",\"level\":1}",
        (server, player, amount, isBroken) -> {
          String text = KeyValue.unquoted(server.call("GET p" + player));
          String email = "\"email\":\"" + player + "@example.com\",";
          return "SET p%d {%s\"level\":%d}"
              .formatted(player, isBroken || !text.contains("email") ? "" : email, amount);
        },
        "PATH $.email CHANGE removed"),
    DOUBLED_SCORE(
        "ZADD p0 0 m%d",
        (server, player, amount, isBroken) ->
            "ZINCRBY p0 %d m%d".formatted(isBroken ? 2 * amount : amount, player),
        "COMMAND zincrby SCALE 0.5"),
    DOUBLED_CREDIT(
        "HSET p%d cents 1000",
        (server, player, amount, isBroken) ->
            amount % 2 == 0
                ? "HINCRBY p%d cents -%d".formatted(player, amount)
                : "HGET p%1$d cents; ".formatted(player)
                    + "HINCRBY p%d cents %d; ".formatted(player, amount).repeat(isBroken ? 2 : 1),
        "CHANGE increased SCALE 0.5"),
    TTL_IN_THE_WRONG_UNIT(
        "HSET p%d kills 7",
        (server, player, amount, isBroken) ->
            "HINCRBY p%1$d kills %2$d; PEXPIRE p%1$d %3$d"
                .formatted(player, amount, isBroken ? 60 : 60_000),
        "CHANGE ttl:60 SCALE 1000"),
    WRONG_ROLES(
        "SADD p%d user beta",
        (server, player, amount, isBroken) ->
            (isBroken ? "SADD p%1$d admin; SREM p%1$d beta" : "SADD p%d badge%d")
                .formatted(player, amount),
        "FIELD admin CHANGE added",
        "FIELD beta CHANGE removed"),
    PRICE_WITH_TAX(
        "HSET p%1$d price 1%1$d49 stock 9",
        (server, player, amount, isBroken) -> {
          long price = Long.parseLong(KeyValue.unquoted(server.call("HGET p" + player + " price")));
          return "HSET p%d price %d stock %d"
              .formatted(player, isBroken ? Math.round(price * 1.19) : price, amount);
        },
        "FIELD price CHANGE factor:1.19");

    final String setup;
    final Action action;
    final List<String> selections;

    Mistake(String setup, Action action, String... selections) {
      this.setup = setup;
      this.action = action;
      this.selections = List.of(selections);
    }
  }

  @ParameterizedTest
  @EnumSource
  void oneSelectionForEachSymptomRepairsEveryValue(Mistake mistake) {
    SplittableRandom random = new SplittableRandom(mistake.name().hashCode());
    IncidentServer damaged = new IncidentServer();
    IncidentServer meant = new IncidentServer();
    long[] revisions = new long[3];
    for (int player = 0; player < PLAYERS; player++) {
      damaged.write("", mistake.setup.formatted(player));
      meant.write("", mistake.setup.formatted(player));
    }
    for (int round = 0; round < 3 * ROUNDS; round++) {
      int player = random.nextInt(PLAYERS);
      int amount = 1 + random.nextInt(99);
      boolean isBroken = round / ROUNDS == 1;
      send(damaged, mistake.action.lines(damaged, player, amount, isBroken));
      // The job that changed the roles should not have run at all.
      boolean isUnwanted = isBroken && mistake == Mistake.WRONG_ROLES;
      send(meant, isUnwanted ? "PING" : mistake.action.lines(meant, player, amount, false));
      revisions[round / ROUNDS] = damaged.data.revision;
    }
    List<String> keys = IntStream.range(0, PLAYERS).mapToObj(player -> "p" + player).toList();
    assertThat(wrongKeys(keys, damaged, meant)).isNotEmpty();

    for (String selection : mistake.selections) {
      String interval = "TO @" + revisions[0] + " UNTIL @" + revisions[1];
      Map<String, String> named =
          new PlanRunner(damaged).undo(keys, interval + " ONCONFLICT SUBTRACT " + selection);

      // A script that has read a wrong balance may have decided by it.
      assertThat(named.values())
          .isSubsetOf(mistake == Mistake.DOUBLED_CREDIT ? Set.of("doubt") : Set.of());
      assertThat(named.isEmpty()).isEqualTo(mistake != Mistake.DOUBLED_CREDIT);
    }

    assertThat(wrongKeys(keys, damaged, meant)).isEmpty();
  }

  /** Commands that begin with a read run as a script. */
  private static void send(IncidentServer server, String lines) {
    List<Incident.Command> commands =
        Stream.of(lines.split("; ", -1))
            .filter(line -> !line.isEmpty())
            .map(Incident.Command::new)
            .toList();
    if (lines.equals("PING")) {
      server.data.stampMillis += 2;
    } else {
      server.runAtomically(
          "",
          new Incident.Write(
              server.data.stampMillis + 2, false, lines.startsWith("HGET"), commands));
    }
  }

  /** A restored member comes last in its object, so the members of a text are sorted. */
  private static List<String> wrongKeys(
      List<String> keys, IncidentServer left, IncidentServer right) {
    Function<Object, List<String>> words =
        value -> Stream.of(value.toString().split("[{},]", -1)).sorted().toList();
    return keys.stream()
        .filter(key -> !words.apply(left.read(key)).equals(words.apply(right.read(key))))
        .toList();
  }
}
