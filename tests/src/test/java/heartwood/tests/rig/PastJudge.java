package heartwood.tests.rig;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.PastNotes.Note;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks every node of a cluster about the past, each by what it has itself, and fails where they
 * tell different stories, or one that does not fit together. Confined.
 */
public final class PastJudge implements AutoCloseable {

  private final LocalCluster cluster;
  private final List<RawConnection> nodes = new ArrayList<>();
  private final long lastRevision;

  private int selected;

  /** Of the past up to now: all nodes have come so far, or this waits for them. */
  public PastJudge(LocalCluster cluster) throws IOException {
    this.cluster = cluster;
    cluster.awaitAllAnswering();
    try (RawConnection leader = cluster.connectRedirect(cluster.awaitLeader())) {
      cluster.awaitServing(leader);
      lastRevision = Replied.lastRevision(leader);
    }
    for (int node = 1; node <= cluster.size(); node++) {
      RawConnection connection = cluster.connectRedirect(node);
      nodes.add(connection);
      connection.call("READONLY");
      String[] last = {"AT", "@" + lastRevision, "DBSIZE"};
      Await.until(
          () -> "a node at @" + lastRevision + ": " + errorOf(connection, last),
          () -> errorOf(connection, last) == null);
    }
  }

  private static @Nullable String errorOf(RawConnection connection, String... words) {
    return RawConnection.errorOf(connection.ask(words));
  }

  public long lastRevision() {
    return lastRevision;
  }

  void select(int database) throws IOException {
    if (database != selected) {
      ask("SELECT", "" + database);
      selected = database;
    }
  }

  /** The reply of all nodes. Fails if they differ. */
  public Reply ask(String... words) throws IOException {
    return askAll(List.<String[]>of(words)).get(0);
  }

  /** Like {@link #ask}, for a pipeline. The nodes work on it at the same time. */
  private List<Reply> askAll(List<String[]> commands) throws IOException {
    for (RawConnection node : nodes) {
      commands.forEach(node::send);
      node.flush();
    }
    List<Reply> replies = new ArrayList<>();
    for (String[] words : commands) {
      Reply first = nodes.get(0).receive();
      for (int i = 1; i < nodes.size(); i++) {
        assertThat(nodes.get(i).receive())
            .as("node %d against node 1: %s", i + 1, List.of(words))
            .isEqualTo(first);
      }
      replies.add(first);
    }

    return replies;
  }

  public PastDigest digest(int database, long revision) throws IOException {
    select(database);
    PastDigest first = PastDigest.of(nodes.get(0), database, revision);
    for (int i = 1; i < nodes.size(); i++) {
      assertThat(PastDigest.of(nodes.get(i), database, revision).keys())
          .as("node " + (i + 1) + ", database " + database + " @" + revision)
          .isEqualTo(first.keys());
    }

    return first;
  }

  /** What a client was told once is told still, by every node. */
  public void requireStillTrue(List<Note> notes) throws IOException {
    for (int database = 0; database < PastWriter.DATABASES; database++) {
      select(database);
      List<Note> ofDatabase = notes.stream().filter(note -> note.database() == selected).toList();
      List<Reply> replies = askAll(ofDatabase.stream().map(PastJudge::commandOf).toList());
      for (int i = 0; i < replies.size(); i++) {
        Note note = ofDatabase.get(i);
        assertThat(replies.get(i))
            .as("database %d: %s", database, List.of(commandOf(note)))
            .isEqualTo(note.reply());
      }
    }
  }

  private static String[] commandOf(Note note) {
    return Stream.concat(Stream.of("AT", note.moment()), note.command().stream())
        .toArray(String[]::new);
  }

  /** One event of a key's history. */
  record Event(
      long revision, long millis, String operation, String type, Reply value, long expiry) {
    static Event of(Reply reply) {
      List<Reply> parts = Replied.elements(reply);
      return new Event(
          Replied.number(parts.get(0)),
          Replied.number(parts.get(1)),
          Replied.text(parts.get(2)),
          Replied.text(parts.get(3)),
          parts.get(4),
          Replied.number(parts.get(5)));
    }
  }

  /** Asks for the last 1000 events of a key up to the last revision, the newest first. */
  private String[] history(String... keyAndOptions) {
    List<String> words = new ArrayList<>();
    words.add("HISTORY");
    words.addAll(List.of(keyAndOptions));
    words.addAll(List.of("TO", "@" + lastRevision, "COUNT", "1000", "WITHAUTHOR"));
    return words.toArray(String[]::new);
  }

  private static List<Event> events(Reply history) {
    assertThat(RawConnection.errorOf(history)).isNull();
    return Replied.elements(history).stream().map(Event::of).toList();
  }

  /**
   * The histories of the keys, and of the fields of hashes, say of the moment what the digest says.
   */
  public void requireHistoriesFit(PastDigest digest, Iterable<String> names) throws IOException {
    select(digest.database());
    long stamp =
        Replied.number(
            Replied.elements(ask("AT", "@" + digest.revision(), "WITHREV", "DBSIZE")).get(1));
    for (String name : names) {
      List<Event> events = events(ask(history(name)));
      Event last =
          events.stream().filter(e -> e.revision() <= digest.revision()).findFirst().orElse(null);
      List<Reply> told = digest.keys().get(name);
      String where = name + " in database " + digest.database() + " @" + digest.revision();
      if (told == null) {
        boolean isGone =
            last == null
                || last.type().equals("none")
                || last.type().equals("hash")
                || (last.expiry() >= 0 && last.expiry() <= stamp);
        assertThat(isGone).as(() -> where + " is gone, " + last).isTrue();
      } else if (last != null || events.size() < 1000) {
        assertThat(last).as(() -> where + " is " + told + ": " + events).isNotNull();
        Event event = Objects.requireNonNull(last);
        assertThat(told.get(0)).as(where).isEqualTo(new Reply.SimpleString(event.type()));
        assertThat(told.get(1))
            .as("expiry of " + where)
            .isEqualTo(new Reply.IntegerReply(event.expiry()));
        if (event.type().equals("string")) {
          assertThat(told.get(2)).as(where).isEqualTo(event.value());
        } else {
          requireFieldHistoriesFit(digest, name, told);
        }
      }
    }
  }

  private void requireFieldHistoriesFit(PastDigest digest, String name, List<Reply> told)
      throws IOException {
    Map<String, Reply> values = new HashMap<>();
    List<Reply> flat = Replied.elements(told.get(2));
    for (int i = 0; i < flat.size(); i += 2) {
      values.put(Replied.text(flat.get(i)), flat.get(i + 1));
    }
    List<Reply> histories =
        askAll(
            IntStream.range(0, PastWriter.FIELDS)
                .mapToObj(i -> history(name, "FIELD", "f" + i))
                .toList());
    for (int i = 0; i < PastWriter.FIELDS; i++) {
      String field = "f" + i;
      List<Event> events = events(histories.get(i));
      Event last =
          events.stream().filter(e -> e.revision() <= digest.revision()).findFirst().orElse(null);
      String where = name + " " + field + " in " + digest.database() + " @" + digest.revision();
      Reply value = values.get(field);
      if (value == null) {
        boolean isGone = last == null || !last.type().equals("hash") || last.expiry() >= 0;
        assertThat(isGone).as(() -> where + " is gone, " + last).isTrue();
      } else if (last != null || events.size() < 1000) {
        assertThat(last).as(() -> where + ": " + events).isNotNull();
        assertThat(Objects.requireNonNull(last).value()).as(where).isEqualTo(value);
      }
    }
  }

  /** TIMELINE DIFF tells what the difference of two digests tells. */
  public void requireDiffFits(PastDigest first, PastDigest second, int pageSize)
      throws IOException {
    select(first.database());
    Map<String, String> told = new TreeMap<>();
    String cursor = "0";
    do {
      Reply reply =
          ask(
              "TIMELINE",
              "DIFF",
              "@" + first.revision(),
              "@" + second.revision(),
              "CURSOR",
              cursor,
              "COUNT",
              "" + pageSize);
      assertThat(RawConnection.errorOf(reply)).isNull();
      List<Reply> page = Replied.elements(reply);
      cursor = Replied.text(page.get(0));
      for (Reply each : Replied.elements(page.get(1))) {
        List<String> parts = Replied.texts(each);
        assertThat(told.put(parts.get(0), parts.get(1))).as("met twice: " + parts).isNull();
      }
    } while (!cursor.equals("0"));

    TreeSet<String> names = new TreeSet<>(first.keys().keySet());
    names.addAll(second.keys().keySet());
    names.addAll(told.keySet());
    for (String name : names) {
      List<Reply> before = first.keys().get(name);
      List<Reply> after = second.keys().get(name);
      String what =
          before == null
              ? after == null ? "nowhere" : "created"
              : after == null ? "deleted" : "changed";
      boolean mayBeSilent = before != null && before.equals(after);
      String said = told.get(name);
      if (said == null ? !mayBeSilent : !said.equals(what)) {
        throw new AssertionError(
            "DIFF @"
                + first.revision()
                + " @"
                + second.revision()
                + " of database "
                + first.database()
                + " says of "
                + name
                + " "
                + said
                + ", which is "
                + what
                + "\nbefore: "
                + before
                + "\nafter: "
                + after);
      }
    }
  }

  /** Waits until no node remembers a revision. */
  public void awaitForgotten(long revision) {
    Await.until(
        () -> "@" + revision + " is forgotten\n" + cluster.describe(),
        () -> {
          for (RawConnection node : nodes) {
            String error = errorOf(node, "AT", "@" + revision, "DBSIZE");
            if (error == null || !error.startsWith("COMPACTED ")) {
              return false;
            }
          }
          return true;
        });
  }

  @Override
  public void close() {
    nodes.forEach(RawConnection::close);
  }
}
