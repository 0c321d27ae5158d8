package heartwood.engine.types.toy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.TreeSink;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.dump.ValueDump;
import heartwood.engine.command.feed.CursorAge;
import heartwood.engine.command.feed.Effort;
import heartwood.engine.command.feed.FeedRead;
import heartwood.engine.command.feed.FeedRequest;
import heartwood.engine.history.ChangeId;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.types.DataCommands;
import heartwood.engine.types.string.StringType;
import heartwood.storage.version.VersionedStore;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new type needs one folder and one registration. */
class ToyTypeTest {
  private static final List<DataType> TYPES = List.of(StringType.STRING, NotesType.NOTES);

  private final CommandTable table = new CommandTable();
  private final VersionedStore store = StrictStore.stepped(1 << 20);
  private final DataServer server = new DataServer(store, table, TYPES);
  private long first;

  @BeforeEach
  void writeTwoNotes() {
    DataCommands.register(table, TYPES);
    call("NOTE k a");
    first = server.revision;
    call("NOTE k b");
  }

  @Test
  void hasAPastAndAHistory() {
    assertThat(server.callAt(first, CommandLine.parse("NOTES k"))).hasToString("\"a\"");
    assertThat(call("HISTORY k")).contains("\"note\", \"notes\", 2", "\"note\", \"notes\", 1");
  }

  @Test
  void isComparedAndRewound() {
    assertThat(call("REWIND k TO @" + first)).contains("restored");
    assertThat(call("NOTES k")).isEqualTo("\"a\"");
    assertThat(call("REWIND k TO @" + first)).contains("unchanged");
  }

  @Test
  void isMergedByItsOwnUnits() {
    long before = server.revision;
    call("DEL k");
    String interval = "@" + before + " UNTIL @" + server.revision;
    call("NOTE k x");
    Object reply =
        server.rewind(
            "REWIND k TO " + interval + " ONCONFLICT MERGE",
            JobLimits.DEFAULT,
            slices -> slices < 10);

    assertThat(reply.toString()).contains("\"merged\"", "\"notes\", 1, 1, 1");
    assertThat(call("NOTES k")).isEqualTo("\"x b\"");
  }

  @Test
  void appearsInTheFeed() {
    call("NOTES k");
    FeedRequest request = new FeedRequest(ChangeId.endOf(first), null, 10);
    FeedRead read = new FeedRead("__changes__:*".getBytes(UTF_8), request, server.keyspace, table);
    TreeSink reply = new TreeSink();

    read.collect(server.keyspace, key -> true, Rights.ALL, new Effort());
    read.reply(CursorAge.Limits.of(server.keyspace, server.stampMillis), reply);

    assertThat(reply.take().toString()).contains("\"type\", \"notes\", \"command\", \"note\"");
  }

  @Test
  void isCopiedAndExpires() {
    call("COPY k copy");
    call("PEXPIRE k 10");
    server.stampMillis += 11;

    assertThat(call("TYPE k")).isEqualTo("none");
    assertThat(call("NOTES copy")).isEqualTo("\"a b\"");
    assertThat(call("GET copy")).startsWith("-WRONGTYPE");
  }

  @Test
  void isDumpedAndRestored() {
    call("NOTES k");
    byte[][] restore = CommandLine.parse("RESTORE copy 0 payload");
    restore[3] = ValueDump.payloadOf(server.keyspace, server.keyspace.find("k".getBytes(UTF_8)));

    server.call(restore);

    assertThat(call("NOTES copy")).isEqualTo("\"a b\"");
  }

  @Test
  void twoTypesCannotShareACode() {
    assertThatThrownBy(() -> new KeyspaceLifecycle(List.of(NotesType.NOTES, NotesType.NOTES)))
        .hasMessage("two types have the code 15");
  }

  private String call(String line) {
    String reply = server.ask(line).toString();
    server.endEntry();
    return reply;
  }
}
