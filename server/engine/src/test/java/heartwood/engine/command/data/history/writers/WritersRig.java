package heartwood.engine.command.data.history.writers;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.history.writers.DeletionFinder;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.storage.Sender;
import heartwood.storage.version.VersionedStore;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A server in memory that takes timed writes, lists its writers, and runs a row's undo. */
final class WritersRig {
  static final Author UNNAMED = new Author("default", "");
  private static final Pattern ERROR = Pattern.compile("-[A-Z].*");

  final VersionedStore store;
  final DataServer server;

  /** Gets the writes as a node's finder does. */
  final DeletionFinder finder;

  private final long startMillis;

  WritersRig() {
    store = StrictStore.stepped(1 << 28, VersionedStore.LAST_RULES);
    server = new DataServer(store);
    CommandTable table = server.table;
    finder = new DeletionFinder(id -> requireNonNull(table.byId(id)).isIn(AclCategory.KEYSPACE));
    startMillis = server.stampMillis;
  }

  /** A map of the reply. */
  record Fields(List<?> pairs) {
    Object get(String name) {
      for (int i = 0; i < pairs.size(); i += 2) {
        if (unquoted(pairs.get(i)).equals(name)) {
          return pairs.get(i + 1);
        }
      }
      throw new AssertionError("no field " + name + " in " + pairs);
    }

    boolean has(String name) {
      return pairs.stream().map(WritersRig::unquoted).anyMatch(name::equals);
    }

    long number(String name) {
      return Long.parseLong(get(name).toString());
    }

    String text(String name) {
      return unquoted(get(name));
    }

    List<String> texts(String name) {
      return Replies.list(get(name)).stream().map(WritersRig::unquoted).toList();
    }

    List<Fields> rows() {
      return Replies.list(get("rows")).stream().map(row -> new Fields(Replies.list(row))).toList();
    }

    List<Fields> rowsWithUndo() {
      return rows().stream().filter(row -> row.get("undo") instanceof List<?>).toList();
    }

    Fields undo() {
      return new Fields(Replies.list(get("undo")));
    }

    /** A row in one line. */
    String summary() {
      return "%s %d %s %s"
          .formatted(text("kind"), number("keys"), texts("commands"), texts("patterns"));
    }
  }

  static String unquoted(Object reply) {
    String text = reply.toString();
    String rest = text.startsWith("\"") ? text.substring(1) : text;
    return rest.endsWith("\"") ? rest.substring(0, rest.length() - 1) : rest;
  }

  /** Runs commands, separated by semicolons, as one revision. Returns it. */
  long write(long millis, Sender sender, String lines) {
    return write(millis, UNNAMED, sender, lines);
  }

  long write(long millis, Author author, Sender sender, String lines) {
    server.stampMillis = Math.max(server.stampMillis, startMillis + millis);
    server.author = author;
    server.sender = sender;
    Object reply =
        lines.contains("; ")
            ? server.exec(Stream.of(lines.split("; ", -1)).map(CommandLine::parse).toList())
            : server.ask(lines);
    if (reply instanceof String text && ERROR.matcher(text).matches()) {
      throw new AssertionError(lines + ": " + reply);
    }
    long revision = server.revision;
    if (sender.isKnown()) {
      server
          .keyspace
          .writer()
          .deletedKeys()
          .counts()
          .forEach(each -> finder.add(each, sender, revision, server.stampMillis));
    }
    server.endEntry();
    return revision;
  }

  /** The writers from one time to another. The clock moves on to the second. */
  Fields writers(long fromMillis, long untilMillis, String options) {
    return plainWriters(
        fromMillis, untilMillis, (options.contains("DELETIONS") ? "" : "WITHOPTIONS ") + options);
  }

  /** The same, but it does not add WITHOPTIONS. */
  Fields plainWriters(long fromMillis, long untilMillis, String options) {
    server.stampMillis = Math.max(server.stampMillis, startMillis + untilMillis);
    write(untilMillis, Sender.UNKNOWN, "DEL nothing");
    String line = "TIMELINE WRITERS " + (startMillis + fromMillis) + " now " + options;
    return new Fields(Replies.list(server.ask(line.strip())));
  }

  /** Runs all pages of a row's undo. Returns the keys that it names for their conflicts. */
  Set<String> undo(Fields row) {
    Fields undo = row.undo();
    StringBuilder line = new StringBuilder("REWIND MATCH " + undo.get("match"));
    line.append(" TO @" + undo.number("to") + " UNTIL @" + undo.number("until"));
    for (String name : List.of("by", "client")) {
      line.append(undo.text(name).equals("nil") ? "" : " " + name + " " + undo.get(name));
    }
    undo.texts("exclude").forEach(each -> line.append(" EXCLUDE \"" + each + '"'));
    undo.texts("addresses").forEach(each -> line.append(" ADDRESS " + each));
    undo.texts("connections").forEach(each -> line.append(" CONNECTION " + each));
    undo.texts("commands").forEach(each -> line.append(" COMMAND " + each));
    if (undo.has("fields")) {
      undo.texts("fields").forEach(each -> line.append(" FIELD " + each));
      line.append(undo.number("deleted") == 0 ? "" : " ONLYDELETED");
      line.append(undo.number("requeue") == 0 ? "" : " REQUEUE");
      line.append(undo.number("subtract") == 0 ? "" : " ONCONFLICT SUBTRACT");
    }

    server.database = (int) row.number("db");
    server.author = UNNAMED;
    server.sender = new Sender(Long.MAX_VALUE, "127.0.0.1");
    Set<String> named = new HashSet<>();
    String cursor = "0";
    do {
      String request = line + " COUNT 1000 WITHCAUSES CURSOR " + cursor;
      List<?> page =
          Replies.list(server.rewind(request, new JobLimits(1 << 18, 60_000), slices -> true));
      cursor = unquoted(page.get(1));
      for (Object each : Replies.list(page.get(3))) {
        List<?> key = Replies.list(each);
        if (!key.get(4).toString().equals("0")) {
          named.add(unquoted(key.get(0)));
        }
      }
    } while (!cursor.equals("0"));
    return named;
  }
}
