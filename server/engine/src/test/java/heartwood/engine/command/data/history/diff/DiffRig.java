package heartwood.engine.command.data.history.diff;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.Replies.map;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.TreeSink;
import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.command.feed.CursorAge;
import heartwood.engine.command.feed.Effort;
import heartwood.engine.command.feed.FeedRead;
import heartwood.engine.command.feed.FeedRequest;
import heartwood.engine.history.ChangeId;
import heartwood.engine.keyspace.Rights;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A stepped server whose replies are decoded. Each character of a string is one byte. */
abstract class DiffRig extends SteppedServer {
  /** Runs a command, and returns strings, lists and "nil". */
  static Object ask(DataServer on, String... words) {
    return decoded(
        on.call(Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new)));
  }

  static Object decoded(Object reply) {
    if (reply instanceof List<?> list) {
      return list.stream().map(DiffRig::decoded).toList();
    }
    String text = reply.toString();
    return text.startsWith("\"") ? new String(CommandLine.parse(text)[0], ISO_8859_1) : text;
  }

  /** A text with each number from 1 on in place of %. */
  static String repeat(int count, String text) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> text.replace("%", "" + i))
        .collect(Collectors.joining());
  }

  /** The keys of all pages from a cursor on. */
  final List<Map<String, Object>> show(long revision, String firstCursor) {
    List<Map<String, Object>> keys = new ArrayList<>();
    String cursor = firstCursor;
    do {
      Map<String, Object> page =
          map(ask(server, "TIMELINE", "SHOW", "@" + revision, "CURSOR", cursor));
      list(page.get("keys")).forEach(key -> keys.add(map(key)));
      assertThat(cursor.equals("0") || !cursor.equals(page.get("cursor"))).as("progress").isTrue();
      cursor = String.valueOf(page.get("cursor"));
    } while (!cursor.equals("0"));
    return keys;
  }

  /** The entries of a revision in the selected database's feed with diffs. */
  final List<Map<String, Object>> feed(long revision) {
    FeedRequest request =
        new FeedRequest(
            new ChangeId(revision, 0), new ChangeId(revision, Long.MAX_VALUE), Long.MAX_VALUE);
    KeyspaceCommand xrange =
        (args, present, reply) -> {
          FeedRead read = new FeedRead(args.bytes(1), request, present, server.table);
          while (!read.collect(present, key -> true, Rights.ALL, new Effort())) {}
          read.reply(CursorAge.Limits.of(present, server.stampMillis), reply);
        };
    TreeSink sink = new TreeSink();
    server.executor.read(
        xrange,
        Arguments.of("XRANGE", "__diffs__:*"),
        server.database,
        store.read(),
        server.context(),
        sink);
    return list(decoded(sink.take())).stream().map(entry -> map(list(entry).get(1))).toList();
  }

  /** Runs the valid ones of some commands in one revision. */
  final void transaction(List<byte[][]> commands) {
    server.exec(commands.stream().filter(each -> isValidWrite(Arguments.of(each))).toList());
  }

  private boolean isValidWrite(Arguments args) {
    CommandSpec spec = server.table.lookup(args);
    return spec != null && spec.isWrite() && spec.accepts(args.count());
  }
}
