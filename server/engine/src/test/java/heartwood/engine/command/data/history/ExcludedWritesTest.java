package heartwood.engine.command.data.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the writes of a key without history count as written bytes. */
@NullMarked
class ExcludedWritesTest extends SteppedServer {
  private static final String EXCLUDE = "TIMELINE SET history-exclude-pattern c:*";

  /** The raw key of {@code c:1}. */
  private static final int ENTRY_BYTES = 20;

  /** A version of the key counts, of which a whole entry writes at most one. */
  private static final int COUNTS_BYTES = 47;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET c:1 SMALL EX 900|SET c:1 SMALL EX 901|PERSIST c:1|DEL c:1",
        "SET c:1 LARGE|APPEND c:1 LARGE|SET c:1 LARGE|DEL c:1",
        "HSET c:1 f LARGE|HSET c:1 g SMALL|HEXPIRE c:1 900 FIELDS 2 f g|HDEL c:1 f",
        "RPUSH c:1 LARGE SMALL|LPOP c:1",
        "ZADD c:1 1 LARGE|ZINCRBY c:1 1 LARGE",
        "XADD c:1 * f LARGE|XADD c:1 MAXLEN 1 * f SMALL",
        "SADD c:1 LARGE SMALL|SREM c:1 LARGE"
      })
  void eachCountsItsEntryInTheChangeList(String commands) {
    run(EXCLUDE);
    for (String command : commands.split("\\|", -1)) {
      assertThat(bytesOf(command)).as(command).isBetween(ENTRY_BYTES, ENTRY_BYTES + COUNTS_BYTES);
    }
  }

  @Test
  void version9CountsANewKeyWholeAndAnOverwriteNotAtAll() {
    startAtVersion(9);
    run(EXCLUDE);

    assertThat(bytesOf("SET c:1 SMALL")).isGreaterThan(500);
    assertThat(bytesOf("SET c:1 SMALL")).isZero();
  }

  @Test
  void versionThatIsOlderThanTheExclusionOutlivesADeleteAndANewKey() {
    run("SET c:1 old EX 900");
    long before = run(EXCLUDE) - 1;
    run("DEL c:1", "SET c:1 new EX 900", "DEL c:1", "SET c:1 newer");

    assertThat(at(before, "GET c:1")).contains("old");
    quiet();
    assertThat(at(before, "GET c:1")).contains("old");
  }

  private int bytesOf(String command) {
    server.endEntry();
    long before = store.past().writtenBytes(server.revision);
    run(command.replace("SMALL", "s".repeat(500)).replace("LARGE", "l".repeat(9000)));
    server.endEntry();
    return (int) (store.past().writtenBytes(server.revision) - before);
  }
}
