package heartwood.engine.command.data.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import heartwood.testsupport.commands.RemovedMarkers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a purge, no row has a removed element, and all that remains reads as before. */
@NullMarked
class PurgedRemainsTest extends SteppedServer {
  @ParameterizedTest
  @MethodSource("heartwood.testsupport.commands.RemovedMarkers#cases")
  void noRowHasTheMarker(RemovedMarkers.Case example) {
    send(RemovedMarkers.INDEX);
    example.commands().forEach(this::send);
    server.stampMillis += RemovedMarkers.EXPIRY_MILLIS;
    String value = call("DUMP " + example.key());

    run("TIMELINE PURGE " + example.key(), "TIMELINE PURGE " + example.key() + ":other");
    server.sweepRows = 10_000;
    server.sweepExpired(100);
    quiet();

    assertThat(isOnDisk(RemovedMarkers.MARKER)).isFalse();
    assertThat(call("DUMP " + example.key())).isEqualTo(value);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void collectionThatWasDeletedWhileItsNameWasExcludedIsRemoved(boolean isMoved) {
    String first = isMoved ? "draft" : "s:1";
    for (int i = 0; i < 600; i++) {
      run("HSET " + first + " field" + i + " " + RemovedMarkers.MARKER);
    }
    run("TIMELINE SET history-exclude-pattern s:*");
    run(isMoved ? "RENAME draft s:1" : "HSET s:1 other 1");
    long excluded = Long.parseLong(call("TIMELINE REVISION s:1").replaceAll("\\D", ""));
    run("SET unrelated 1", "DEL s:1");
    assertThat(at(excluded, "HLEN s:1")).endsWith("see history-exclude-pattern");

    run("TIMELINE PURGE s:1");
    server.sweepRows = 10_000;
    quiet();

    assertThat(isOnDisk(RemovedMarkers.MARKER)).isFalse();
  }

  @Test
  void aSortedSetStillFindsAndTakesMembersAndKeepsItsRevision() {
    for (int i = 1000; i < 4000; i++) {
      run("ZADD k 0 member" + i);
    }
    for (int i = 1000; i < 4000; i += 2) {
      run("ZREM k member" + i);
    }
    String revision = call("TIMELINE REVISION k");

    run("TIMELINE PURGE k");

    assertThat(call("TIMELINE REVISION k")).isEqualTo(revision);
    for (int i = 1000; i < 4000; i++) {
      run("ZADD k 0 member" + i);
      assertThat(call("ZRANK k member" + i)).isEqualTo("" + (i - 1000));
    }
  }

  @Test
  void aVersionIsFoundBehindThousandsThatTheirFloorDoesNotCover() {
    // The slot of b is before that of a.
    run("TIMELINE PURGE b", "SET a " + RemovedMarkers.MARKER, "DEL a");
    for (int i = 0; i < 3000; i++) {
      run("INCR b");
    }
    quiet();
    assertThat(isOnDisk(RemovedMarkers.MARKER)).isTrue();

    run("TIMELINE PURGE a");
    quiet();

    assertThat(isOnDisk(RemovedMarkers.MARKER)).isFalse();
  }

  @Test
  void keysListsDeletedFlushedExpiredAndLongNamesOnce() {
    String longName = "a" + "x".repeat(600);
    run("SET a:flushed 1", "SET a:expired 1 PX 1", "SET " + longName + " 1", "DEL " + longName);
    run("FLUSHDB", "SET a:deleted 1", "DEL a:deleted", "SET a:there 1", "SET b 1");
    List<Object> names = new ArrayList<>();

    String cursor = "0";
    do {
      List<?> page = (List<?>) server.ask("TIMELINE KEYS a* COUNT 1 CURSOR " + cursor);
      cursor = page.get(0).toString().replace("\"", "");
      ((List<?>) page.get(1)).forEach(name -> names.add(name.toString().replace("\"", "")));
    } while (!cursor.equals("0"));

    assertThat(names)
        .containsExactlyInAnyOrder("a:flushed", "a:expired", longName, "a:deleted", "a:there");
  }

  private void send(List<String> words) {
    byte[][] command = words.stream().map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    assertThat(server.call(command).toString()).as(words.get(0)).doesNotStartWith("-");
    server.endEntry();
  }
}
