package heartwood.engine.command.data.history.writers;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Replies;
import heartwood.engine.command.data.history.writers.WritersRig.Fields;
import heartwood.engine.history.writers.Deletion;
import heartwood.storage.Sender;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Mass deletions on the application's own host. Its pool logs users out, which removes the sessions
 * from 100,000 on.
 */
class DeletionRowsTest {
  private static final String HOST = "10.0.0.1";
  private static final Sender APP = new Sender(1, HOST);
  private static final int FIRST_USER = 100_000;

  private final WritersRig rig = new WritersRig();
  private long millis;
  private long lastConnection = 10;
  private int nextUser = FIRST_USER;

  @BeforeEach
  void logIn() {
    fill("sess:", FIRST_USER, FIRST_USER + 400);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 50, 500, 5000})
  @Tag("long")
  void xargsIsOneDeletionWithoutTheLogoutsOfItsHost(int batch) {
    int count = batch == 1 ? 9000 : 5001;
    fill("sess:", 0, count);
    serve(APP, 20);
    Sender reopened = APP;
    for (int first = 0; first < count; first += batch) {
      rig.write(
          millis += 3 + batch / 20,
          open(),
          "DEL" + keys(first, Math.min(count, first + batch), i -> "sess:" + i));
      if (first == 1000) {
        reopened = open();
        rig.write(millis, reopened, "INCR visits");
      } else if (first % 500 == 0) {
        logOut(reopened);
      }
    }
    serve(APP, 20);

    Fields row = undoOnlyDeletion(count);

    assertThat(row.undo().text("match")).isEqualTo("sess:*");
    assertThat(row.undo().texts("addresses")).containsExactly(HOST);
    assertThat(row.undo().number("requeue")).isZero();
    assertThat(existing(0, count, "sess:")).isEqualTo(count);
  }

  @Test
  void logoutsOnConnectionsOfTheirOwnStayBesideBatches() {
    fill("sess:", 0, 2000);
    for (int first = 0; first < 2000; first += 50) {
      rig.write(millis += 5, open(), "DEL" + keys(first, first + 50, i -> "sess:" + i));
      logOut(open());
    }

    undoOnlyDeletion(2000);
  }

  @Test
  void aConnectionThatOnlyLogsOutIsNoPartOfALoop() {
    Sender logouts = open();
    fill("sess:", 0, 1500);
    for (int i = 0; i < 1500; i++) {
      rig.write(millis += 3, open(), "DEL sess:" + i);
      if (i % 40 == 0) {
        logOut(logouts);
      }
    }

    undoOnlyDeletion(1500);
  }

  @Test
  void aRowWarnsIfLogoutsLookLikeItsLoop() {
    fill("sess:", 0, 1500);
    for (int i = 0; i < 5; i++) {
      rig.write(millis += 2000, open(), "DEL sess:" + nextUser++);
    }
    millis += 2000;
    for (int i = 0; i < 1500; i++) {
      rig.write(millis += 3, open(), "DEL sess:" + i);
    }

    assertThat(undoOnlyDeletion(1500).undo().number("lookalikes")).isOne();
  }

  @Test
  @Tag("long")
  void aJobThatReconnectsIsOneDeletion() {
    fill("user:", 0, 3000);
    fill("cart:", 0, 3000);
    int user = 0;
    for (int count : new int[] {30, 2570, 400}) {
      Sender job = open();
      for (int end = user + count; user < end; user++) {
        rig.write(millis++, job, "DEL user:" + user + " cart:" + user);
      }
      serve(APP, 50);
    }

    undoOnlyDeletion(6000);

    assertThat(existing(0, 3000, "user:") + existing(0, 3000, "cart:")).isEqualTo(6000);
  }

  @Test
  void aScanOfEverythingIncludesItsRarePatterns() {
    fill("item:", 0, 2000);
    fill("rare:", 0, 20);
    for (int first = 0; first < 2000; first += 100) {
      rig.write(
          millis += 5,
          open(),
          "DEL rare:" + first / 100 + keys(first, first + 100, i -> "item:" + i));
      logOut(APP);
    }

    undoOnlyDeletion(2020);
  }

  @ParameterizedTest
  @ValueSource(strings = {"item:", "sess:"})
  @Tag("long")
  void logoutsAfterABurstOnASharedConnectionStay(String prefix) {
    fill(prefix, 0, 3000);
    for (int i = 0; i < 3000; i++) {
      rig.write(millis += i % 10 / 9, APP, "UNLINK " + prefix + i);
    }
    for (int i = 0; i < 20; i++) {
      rig.write(millis += 500, APP, (i % 2 == 0 ? "DEL" : "UNLINK") + " sess:" + nextUser++);
    }

    undoOnlyDeletion(3000);
  }

  @Test
  @Tag("long")
  void aNegativeExpireLeavesTheGoodOnesAndTheLastPop() {
    expireBesideGoodWrites();

    undoOnlyDeletion(3000);

    assertThat(existing(0, 30, "cart:")).isEqualTo(30);
    assertThat(rig.server.ask("EXISTS jobs")).hasToString("0");
    assertThat(rig.server.ask("PERSIST item:3000")).hasToString("1");
  }

  @Test
  void withoutOptionsAnUndoAlsoTakesTheGoodExpiries() {
    expireBesideGoodWrites();

    rig.undo(plainRowOfDeletion());

    assertThat(existing(0, 3000, "item:") + existing(0, 30, "cart:")).isEqualTo(3030);
  }

  private Fields plainRowOfDeletion() {
    return rig.plainWriters(0, millis, "").rows().stream()
        .filter(row -> row.text("kind").equals("deletion"))
        .findFirst()
        .orElseThrow();
  }

  private void expireBesideGoodWrites() {
    fill("item:", 0, 3001);
    for (int i = 0; i < 3000; i++) {
      rig.write(millis++, APP, "EXPIRE item:" + i + " -5");
      if (i % 100 == 50) {
        rig.write(millis, APP, "HSET cart:%d a 1; EXPIRE cart:%d 900".formatted(i / 100, i / 100));
        rig.write(millis, APP, "EXPIRE item:3000 " + (1000 + i));
        rig.write(millis, APP, "LPUSH jobs " + i);
        rig.write(millis, APP, "RPOP jobs");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50})
  void withoutOptionsAnUndoHasNoRanges(int batch) {
    fill("sess:", 0, 1500);
    for (int first = 0; first < 1500; first += batch) {
      rig.write(millis += 3, open(), "DEL" + keys(first, first + batch, i -> "sess:" + i));
      if (first % 500 == 250) {
        logOut(APP);
      }
    }

    Fields row = plainRowOfDeletion();
    rig.undo(row);

    assertThat(row.undo().texts("connections")).hasSize(batch == 1 ? 0 : 30);
    assertThat(existing(FIRST_USER, nextUser, "sess:")).isEqualTo(batch == 1 ? 3 : 0);
    assertThat(existing(0, 1500, "sess:")).isEqualTo(1500);
  }

  @Test
  @Tag("long")
  void steadyRemovalsAreNoPartOfACleanupThatShrinksTheirDatabase() {
    fill("item:", 0, 3000);
    for (int i = 0; i < 1500; i++) {
      rig.write(millis += 20, APP, "SET lock:" + i + " 1");
      rig.write(millis, APP, "DEL lock:" + i);
      if (i == 1200) {
        rig.write(millis, open(), "DEL" + keys(0, 3000, each -> "item:" + each));
      }
    }

    undoOnlyDeletion(3000);
  }

  @Test
  void deletedAndFlushedListsAreRequeued() {
    fill("item:", 0, 1000);
    rig.write(millis, APP, "RPUSH jobs a b");
    rig.write(millis += 5, open(), "DEL jobs" + keys(0, 1000, i -> "item:" + i));
    rig.write(millis, APP, "RPUSH jobs c");
    rig.write(millis += 5, open(), "FLUSHDB");

    assertThat(rig.writers(0, millis, "DELETIONS").rows())
        .map(row -> row.text("kind") + " " + row.undo().number("requeue"))
        .containsExactly("deletion 1", "flush 1");
  }

  @Test
  @Tag("long")
  void undoneDeletionsShareOneRowAfterANewOne() {
    fill("item:", 0, 30_000);
    serve(APP, 1000);
    long since = millis;
    for (int count : new int[] {6000, 1500, 500}) { // Only the first one is a mass deletion.
      for (int first = 0; first < count; first += 100) {
        rig.write(millis += 5, open(), "DEL" + keys(first, first + 100, i -> "item:" + i));
      }
      if (count > 500) {
        rig.undo(rig.writers(since, millis, "").rows().get(0));
      }
      serve(APP, 150);
    }

    Fields list = rig.writers(since, millis, "");

    assertThat(list.rowsWithUndo())
        .map(Fields::summary)
        .containsExactly("connection 500 [del] [item:*]");
    assertThat(list.rows()).map(row -> row.text("kind")).containsOnlyOnce("undone");
  }

  /**
   * A node's notice and the first row after the fills must be this deletion, whose undo revives no
   * logout.
   */
  private Fields undoOnlyDeletion(int keyCount) {
    List<Deletion> noticed = rig.finder.end(0);
    List<Fields> rows = rig.writers(0, millis, "").rowsWithUndo();
    Fields row =
        rows.stream()
            .filter(each -> !each.texts("commands").contains("mset"))
            .findFirst()
            .orElseThrow();

    assertThat(noticed).map(Deletion::keyCount).containsExactly((long) keyCount);
    assertThat(row.summary()).startsWith("deletion " + keyCount + " ");
    assertThat(row.undo().number("deleted")).isOne();
    assertThat(row.undo().number("others")).isZero();
    String notice =
        "TIMELINE WRITERS @%d @%d DELETIONS"
            .formatted(noticed.get(0).firstRevision() - 1, noticed.get(0).lastRevision());
    assertThat(new Fields(Replies.list(rig.server.ask(notice))).rows()).containsExactly(row);

    long before = number("DBSIZE");
    rig.undo(row);

    assertThat(number("DBSIZE") - before).isEqualTo(keyCount);
    assertThat(existing(FIRST_USER - 1, nextUser, "sess:")).isZero();
    assertThat(new Fields(Replies.list(rig.server.ask(notice))).rows())
        .map(each -> each.text("kind"))
        .containsExactly("undone");
    return row;
  }

  /** Ten requests a second, of which every tenth is a logout. */
  private void serve(Sender sender, int requestCount) {
    for (int i = 0; i < requestCount; i++) {
      rig.write(millis += 100, sender, i % 10 == 5 ? "DEL sess:" + nextUser++ : "INCR visits");
    }
  }

  private void logOut(Sender sender) {
    rig.write(millis, sender, "DEL sess:" + nextUser++);
  }

  private Sender open() {
    return new Sender(++lastConnection, HOST);
  }

  private void fill(String prefix, int from, int to) {
    rig.write(millis++, APP, "MSET" + keys(from, to, i -> prefix + i + " x"));
  }

  private long existing(int from, int to, String prefix) {
    return number("EXISTS" + keys(from, to, i -> prefix + i));
  }

  private long number(String line) {
    return Long.parseLong(rig.server.ask(line).toString());
  }

  private static String keys(int from, int to, IntFunction<String> name) {
    return IntStream.range(from, to)
        .mapToObj(i -> " " + name.apply(i))
        .collect(Collectors.joining());
  }
}
