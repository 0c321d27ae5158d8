package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportCommandsTest extends SteppedServer {
  private static final String LATER = "4000000000000";

  private int position;

  @Test
  void anImportNeedsAnEmptyClusterOrReplace() {
    run("SELECT 9", "SET k v");

    assertThat(call("IMPORT BEGIN 0")).isEqualTo("-ERR the cluster is not empty");
    assertThat(call("IMPORT BEGIN 0 REPLACE")).isEqualTo("OK");
    assertThat(call("IMPORT BEGIN 0 REPLACE")).startsWith("-POSITION");
  }

  @Test
  void aBatchThatIsSentTwiceIsAppliedOnce() {
    run("IMPORT BEGIN a", "IMPORT APPLY a b 2 INCR n");

    assertThat(call("IMPORT APPLY a b 2 INCR n")).startsWith("-POSITION");
    assertThat(call("GET n")).isEqualTo("\"1\"");
    assertThat(call("IMPORT STATUS")).isEqualTo("\"b\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "3 LPUSH k x",
        "2 JSON.DEL k",
        "1 SET",
        "2 SELECT 16",
        "9 SET k",
        "x",
        "2 IMPORT END",
        "4 REWIND k TO -1s",
        "3 XRESTORE s STATE",
        "4 XRESTORE s RELEASED g",
        "8 XRESTORE s STATE 0 0 -1 0 0"
      })
  void anErrorDiscardsTheWholeBatch(String words) {
    run("IMPORT BEGIN a");

    assertThat(call("IMPORT APPLY a b 3 SET k v " + words)).startsWith("-ERR");
    assertThat(call("DBSIZE")).isEqualTo("0");
    assertThat(call("IMPORT STATUS")).isEqualTo("\"a\"");
    assertThat(call("SET k v")).startsWith("-READONLY");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET other v",
        "HDEL h f",
        "FLUSHALL",
        "SWAPDB 0 1",
        "REWIND h TO @1",
        "EVAL \"return redis.pcall('DEL', 'h')\" 0"
      })
  void onlyTheImporterChangesKeys(String line) {
    run("IMPORT BEGIN 0");
    apply("HSET h f v");
    server.reload();

    assertThat(call(line)).startsWith("-READONLY an import is running");
    assertThat(call("KEYS *")).isEqualTo("[\"h\"]");
    run("IMPORT END", line);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k 1 PXAT 5",
        "SET k 1; PEXPIREAT k 5",
        "SET k 0 PXAT 5; INCR k",
        "INCREX k PXAT 5",
        "MSETEX 1 k 1 PXAT 5",
        "SET other 1 PXAT 5; RENAME other k",
        "SET other 1 PXAT 5; COPY other k",
        "RESTORE k 5 \"\\x00\\x01\\x76\\x0a\\x00\\x91\\x08\\xce\\xb2\\x19\\x38\\x8a\\xce\" ABSTTL"
      })
  void aKeyWhoseLifeTheSourceExtendsLaterIsNotLost(String lines) {
    run("IMPORT BEGIN 0");
    apply(lines.split("; ", -1));
    assertThat(call("EXISTS k")).as("readers see no expired key").isEqualTo("0");
    server.sweepExpired(100);

    apply("PEXPIREAT k " + LATER);

    assertThat(call("PEXPIRETIME k")).isEqualTo(LATER);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HSET k f v; HPEXPIREAT k 5 FIELDS 1 f",
        "HSETEX k PXAT 5 FIELDS 1 f v; HSET k other v",
        "HSET k f v; HGETEX k PXAT 5 FIELDS 1 f",
        "HSETEX other PXAT 5 FIELDS 1 f v; COPY other k"
      })
  void aFieldWhoseLifeTheSourceExtendsLaterIsNotLost(String lines) {
    run("IMPORT BEGIN 0");
    apply(lines.split("; ", -1));
    server.sweepExpired(100);

    apply("HPEXPIREAT k " + LATER + " FIELDS 1 f");

    assertThat(call("HPEXPIRETIME k FIELDS 1 f")).isEqualTo("[" + LATER + "]");
  }

  @Test
  void theEndDropsAPartialKeyAndResumesExpiry() {
    run("IMPORT BEGIN 0");
    apply("SET old v PXAT 5", "SELECT 3", "RPUSH heartwood:import:partial a");

    assertThat(call("IMPORT END 0")).startsWith("-POSITION");
    run("IMPORT END 1");
    server.sweepExpired(100);

    assertThat(server.keyspace.writer().expiredKeyCount()).isEqualTo(1);
    run("SELECT 3");
    assertThat(call("DBSIZE")).isEqualTo("0");
  }

  @Test
  void onlyTheImporterSetsAnIdBelowADeletedOne() {
    run("XADD s 5 f v", "XDEL s 5");
    assertThat(call("XSETID s 0")).contains("max_deleted_entry_id");
    run("IMPORT BEGIN 0 REPLACE");

    apply("XSETID s 0", "XADD s 1 f v");

    assertThat(call("XLEN s")).isEqualTo("1");
  }

  private void apply(String... commands) {
    StringBuilder line = new StringBuilder("IMPORT APPLY " + position + " " + ++position);
    for (String command : commands) {
      line.append(' ').append(CommandLine.parse(command).length).append(' ').append(command);
    }
    run(line.toString());
  }
}
