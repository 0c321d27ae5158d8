package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.KeyValue.unquoted;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ADDRESS, CONNECTION and COMMAND, and the counts of TIMELINE AUTHORS SUMMARY. */
@NullMarked
class SelectorUndoTest {
  private IncidentServer server = new IncidentServer();
  private long to;

  @Test
  void keyThatOtherCommandsWroteTooIsAConflict() {
    begin("MSET a 1 b 1 c 1");
    write(Origin.A1, "SET a 2; INCR b; SET c 2; INCR c");

    assertThat(summary("COMMAND set")).startsWith("1 0 1 ");
    assertThat(server.undo(interval() + " COMMAND set", 300)).isEqualTo(Map.of("c", "commands"));

    assertThat(text("MGET a b c")).isEqualTo("[1, 2, 3]");
  }

  @Test
  void writeAfterAFlushInOneTransactionIsNotTheFlush() {
    begin("MSET a 1 b 1");
    write(Origin.A1, "FLUSHDB; SET a 2");

    undo("COMMAND flushdb");

    assertThat(text("MGET a b")).isEqualTo("[2, 1]");
  }

  @Test
  void movedElementStaysIfALaterCommandHidesTheMoveInItsSource() {
    server = new IncidentServer(12);
    begin("RPUSH jobs one two");
    write(Origin.A1, "LMOVE jobs active LEFT RIGHT; EXPIRE jobs 1000");

    assertThat(server.undo(interval() + " COMMAND lmove", 300)).containsEntry("active", "move");

    assertThat(text("LRANGE active 0 -1")).isEqualTo("[one]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"11 | [two][one]", "12 | [one, two][]"})
  void planTakesAMoveBackOnlyIfHistoryShowsItInTheSource(int versionOfTheWrites, String lists) {
    server = new IncidentServer(versionOfTheWrites);
    begin("RPUSH jobs one two");
    write(Origin.A1, "LMOVE jobs active LEFT RIGHT; EXPIRE jobs 1000");
    server.upgrade();

    undo("COMMAND lmove");

    assertThat(text("LRANGE jobs 0 -1") + text("LRANGE active 0 -1")).isEqualTo(lists);
  }

  @Test
  void rewindFromTheSameConnectionIsNotSelected() {
    begin("SET a 1");
    long old = server.data.revision;
    begin("SET a 2");
    write(Origin.A1, "SET b 1");
    server.rewind("REWIND a TO @" + old, 300);

    undo(Origin.A1.addressOption() + Origin.A1.connectionOption());

    assertThat(text("MGET a b")).isEqualTo("[1, nil]");
  }

  @Test
  void undoOfAnAddressContainsThatOfItsConnection() {
    begin("SET n 100");
    write(Origin.A1, "DECRBY n 5");
    write(Origin.B1, "INCR n");
    write(Origin.A2, "DECRBY n 20");
    String address = "ONCONFLICT SUBTRACT" + Origin.A1.addressOption();
    undo(address + Origin.A1.connectionOption());

    assertThat(server.undo(interval() + " " + address, 300)).isEmpty();
    assertThat(server.undo(interval() + " " + address, 300)).isEmpty();

    assertThat(text("GET n")).isEqualTo("101");
  }

  @Test
  void namedKeysMayBeCalledLikeTheOptions() {
    begin("MSET address 1 command 1");
    write(Origin.C1, "MSET address 2 command 2");

    server.rewind(
        "REWIND address command " + interval() + " ADDRESS 2001:DB8:0::1 COMMAND MSET", 300);

    assertThat(text("MGET address command")).isEqualTo("[1, 1]");
  }

  @Test
  void eachKindTakes256ValuesInEverySlice() {
    begin("HSET h" + many(300, " f%d good"));
    write(Origin.A2, "HSET h" + many(300, " f%d bad"));
    write(Origin.B1, "HSET h f7 new");
    String options = many(256, " ADDRESS 10.0.0.%d") + many(255, " CONNECTION 3f09a61c2-10%d");

    undo(options + Origin.A2.connectionOption());

    assertThat(text("HMGET h f1 f7")).isEqualTo("[good, new]");
    assertThat(server.rewind("REWIND h " + interval() + options + " ADDRESS ::1", 300).toString())
        .contains("ADDRESS may be given at most 256 times");
  }

  @Test
  void summaryCountsWritesByConnectionInPages() {
    server = new IncidentServer(10);
    begin("SET other 1");
    write(Origin.A1, "SET old 1");
    server.upgrade();
    write(Origin.A1, "MSET k1 1 k2 1 other 2");
    write(Origin.A2, "SET k1 2 PX 5");
    write(Origin.A1, "SET k3 1");
    server.data.stampMillis += 100;
    server.data.sweepExpired(10);
    server.data.endEntry();

    assertThat(summary("")).isEqualTo("4 0 0 [nil=1, 3f09a61c2-1=2, 3f09a61c2-2=1]");
    assertThat(summary("MATCH k*")).isEqualTo("3 0 1 [3f09a61c2-1=2, 3f09a61c2-2=1]");
    assertThat(summary(Origin.A1.connectionOption())).isEqualTo("2 1 0 [3f09a61c2-1=2]");
    assertThat(summary("COMMAND set" + Origin.B1.addressOption())).isEqualTo("0 1 0 []");
    assertThat(summary("COUNT 1"))
        .isEqualTo("4 0 0 [nil=1, 3f09a61c2-1=1, 3f09a61c2-2=1, 3f09a61c2-1=1]");
  }

  @Test
  void summaryCoversOtherDatabasesOnlyOnRequest() {
    begin("SET k 1");
    write(Origin.A1, "MOVE k 1");

    assertThat(summary("")).startsWith("1 0 1 ");
    assertThat(summary("ALLDBS")).startsWith("1 0 0 ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          11 | k TO @1 COMMAND set                           | COMMAND need UNTIL
          11 | k TO ~1 UNTIL now COMMAND set                 | not ~n
          11 | k TO @1 UNTIL now COMMAND eval                | inside a script or a transaction
          11 | k TO @1 UNTIL now COMMAND EVALSHA             | inside a script or a transaction
          11 | k TO @1 UNTIL now COMMAND fcall               | inside a script or a transaction
          11 | k TO @1 UNTIL now COMMAND exec                | inside a script or a transaction
          11 | k TO @1 UNTIL now COMMAND once                | inside a script or a transaction
          11 | k TO @1 UNTIL now COMMAND get                 | a command that writes
          11 | k TO @1 UNTIL now COMMAND hsett               | the name of a command, not 'hsett'
          11 | k TO @1 UNTIL now COMMAND rewind              | ONLYREWOUND undoes a rewind
          11 | k TO @1 UNTIL now ADDRESS 10.0.0.1:6379       | without a port
          11 | k TO @1 UNTIL now ADDRESS 10.0.0.*            | an IP address
          11 | k TO @1 UNTIL now CONNECTION 17               | an id that HISTORY shows
          11 | DB TO @1 UNTIL now ONLYREWOUND COMMAND set    | does not go with
          10 | k TO @1 UNTIL now COMMAND set                 | syntax error
          10 | DB TO @1 UNTIL now ADDRESS 10.0.0.1           | syntax error
          10 | MATCH * TO @1 UNTIL now CONNECTION 3f09a61c2-1 | syntax error
          """)
  void isRefused(int clusterVersion, String arguments, String error) {
    server = new IncidentServer(clusterVersion);
    server.write("", "SET k v");

    assertThat(server.rewind("REWIND " + arguments, 1000).toString()).contains(error);
  }

  private void begin(String lines) {
    write(Origin.B2, lines);
    to = server.data.revision;
  }

  private void write(Origin origin, String lines) {
    server.connect(origin);
    server.write("", lines);
  }

  private String interval() {
    return "TO @" + to + " UNTIL @" + server.data.revision;
  }

  private void undo(String options) {
    server.undo(interval() + " " + options, 300);
  }

  /** The three counts over all pages, and the writes of each connection on each page. */
  private String summary(String options) {
    long[] counts = new long[3];
    List<String> writers = new ArrayList<>();
    String cursor = "0";
    do {
      String line = "TIMELINE AUTHORS @%d @%d SUMMARY %s CURSOR %s";
      List<?> page =
          Replies.list(server.call(line.formatted(to, server.data.revision, options, cursor)));
      IntStream.range(0, 3).forEach(i -> counts[i] += KeyValue.number(page.get(1 + i)));
      for (Object row : Replies.list(page.get(4))) {
        writers.add(
            unquoted(Replies.list(row).get(2)) + "=" + KeyValue.number(Replies.list(row).get(3)));
      }
      cursor = unquoted(page.get(0));
    } while (!cursor.equals("0"));
    return counts[0] + " " + counts[1] + " " + counts[2] + " " + writers;
  }

  private static String many(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(joining());
  }

  private String text(String command) {
    return server.call(command).toString().replaceAll("\"|\\(integer\\) ", "");
  }
}
