package heartwood.engine.command.data.history.merge;

import heartwood.engine.command.Replies;
import heartwood.testsupport.commands.Incident;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** One incident on a server in memory, for tests that spell out their commands. Not thread-safe. */
@NullMarked
final class UndoCase {
  /** So small that each undo takes many slices. */
  private static final int SLICE_BYTES = 300;

  final IncidentServer server;
  private long to;
  private long until;

  /** The revision before the last undo. */
  private long beforeUndo;

  UndoCase(int clusterVersion) {
    server = new IncidentServer(clusterVersion);
  }

  /** Writes what was there before the incident. Each argument is one revision. */
  UndoCase given(String... revisions) {
    good(revisions);
    to = server.data.revision;
    return this;
  }

  /** Writes from the bad address. The interval ends with the last such write. */
  UndoCase bad(String... revisions) {
    write(Origin.A1, revisions);
    until = server.data.revision;
    return this;
  }

  UndoCase good(String... revisions) {
    return write(Origin.B1, revisions);
  }

  UndoCase write(Origin origin, String... revisions) {
    server.connect(origin);
    List.of(revisions).forEach(each -> server.write("", each));
    return this;
  }

  /** Runs commands, separated by semicolons, as one good script. */
  UndoCase goodScript(String lines) {
    server.connect(Origin.B1);
    server.runAtomically(
        "",
        new Incident.Write(
            server.data.stampMillis + 1,
            false,
            true,
            Stream.of(lines.split("; ", -1)).map(Incident.Command::new).toList()));
    return this;
  }

  /** Lets the interval end now. */
  UndoCase untilNow() {
    until = server.data.revision;
    return this;
  }

  String interval() {
    return "TO @" + to + " UNTIL @" + until;
  }

  /** The options of an undo after its interval. BAD selects the bad address. */
  String withInterval(String options) {
    return (interval() + " " + withAddress(options)).strip();
  }

  /**
   * Returns the cause of each key that has conflicts. In the options, BAD selects the bad address.
   */
  Map<String, String> undo(String options) {
    beforeUndo = server.data.revision;
    return server.undo(withInterval(options), SLICE_BYTES);
  }

  Map<String, String> takeBack(String policy) {
    return server.undo(
        "TO @%d UNTIL @%d ONLYREWOUND ONCONFLICT %s"
            .formatted(beforeUndo, server.data.revision, policy),
        SLICE_BYTES);
  }

  /** The kind and name of each row of TIMELINE CONFLICTS. */
  List<String> listed(String key, String options) {
    List<?> page =
        Replies.list(
            server.call(
                "TIMELINE CONFLICTS %s @%d @%d %s"
                    .formatted(key, to, until, withAddress(options))));
    return Replies.list(page.get(1)).stream()
        .map(row -> KeyValue.unquoted(Replies.list(row).get(0) + " " + Replies.list(row).get(1)))
        .toList();
  }

  private static String withAddress(String options) {
    return options.replace("BAD", Origin.A1.addressOption());
  }

  String read(String command) {
    return server.call(command).toString().replaceAll("\\\\|\"|\\(integer\\) ", "");
  }

  static String many(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining());
  }
}
