package heartwood.engine.command.data.history.summary;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.storage.Sender;
import heartwood.storage.version.VersionedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A server in memory that takes writes, sums them up, and runs a row's undo. */
final class SummaryRig {
  static final String GOOD = "10.0.0.1";
  static final String BAD = "10.0.0.2";

  final VersionedStore store = StrictStore.stepped(1 << 28);
  final DataServer server = new DataServer(store);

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

    long number(String name) {
      return Long.parseLong(get(name).toString());
    }

    String text(String name) {
      return unquoted(get(name));
    }

    boolean has(String name) {
      return get(name) instanceof List<?>;
    }

    Fields map(String name) {
      return new Fields(Replies.list(get(name)));
    }

    List<String> texts(String name) {
      return Replies.list(get(name)).stream().map(SummaryRig::unquoted).toList();
    }

    List<Fields> maps(String name) {
      return Replies.list(get(name)).stream().map(each -> new Fields(Replies.list(each))).toList();
    }

    /** The rows, each in one line. */
    List<String> lines() {
      return maps("rows").stream().map(Fields::line).toList();
    }

    String line() {
      return "%s %s %s %s%d"
          .formatted(
              text("pattern"),
              text("field").equals("nil") ? "(" + text("part") + ")" : text("field"),
              text("change"),
              number("estimated") == 0 ? "" : "~",
              number("keys"));
    }

    /** The only row whose line begins so. */
    Fields row(String beginning) {
      List<Fields> rows =
          maps("rows").stream().filter(row -> row.line().startsWith(beginning)).toList();
      if (rows.size() != 1) {
        throw new AssertionError("not one row '" + beginning + "' in " + lines());
      }
      return rows.get(0);
    }

    String rule() {
      Fields rule = map("rule");
      return rule.text("kind") + " " + rule.text("amount") + " but " + rule.number("unexplained");
    }

    String example() {
      return text("key") + " " + text("old") + " -> " + text("new");
    }

    /** The options of a row's undo, without its moments. */
    String undo() {
      Fields undo = map("undo");
      StringBuilder line = new StringBuilder("MATCH " + undo.get("match"));
      Replies.list(undo.get("exclude")).forEach(each -> line.append(" EXCLUDE " + each));
      Replies.list(undo.get("fields")).forEach(each -> line.append(" FIELD " + each));
      Replies.list(undo.get("paths")).forEach(each -> line.append(" PATH " + each));
      undo.texts("commands").forEach(each -> line.append(" COMMAND " + each));
      line.append(undo.number("deleted") == 0 ? "" : " ONLYDELETED");
      line.append(undo.number("requeue") == 0 ? "" : " REQUEUE");
      line.append(undo.text("on-conflict").equals("nil") ? "" : " ONCONFLICT SUBTRACT");
      return line.toString();
    }
  }

  SummaryRig() {
    server.author = new Author("default", "");
  }

  static String unquoted(Object reply) {
    return reply.toString().replaceAll("^\"|\"$", "");
  }

  /** Runs each line as one revision. Semicolons separate the commands of a transaction. */
  void write(String... lines) {
    for (String line : lines) {
      writeFrom(GOOD, line);
    }
  }

  /** Text in single quotes is one word, as it stands. */
  void writeFrom(String address, String text) {
    String line =
        Pattern.compile("'([^']*)'")
            .matcher(text)
            .replaceAll(
                each ->
                    Matcher.quoteReplacement(
                        '"' + each.group(1).replaceAll("[\"\\\\]", "\\\\$0") + '"'));
    server.stampMillis++;
    server.sender = new Sender(1 + (address.hashCode() & 0xffff), address);
    Object reply =
        line.contains("; ")
            ? server.exec(Stream.of(line.split("; ", -1)).map(CommandLine::parse).toList())
            : server.ask(line);
    if (reply.toString().matches("-[A-Z].*")) {
      throw new AssertionError(line + ": " + reply);
    }
    server.endEntry();
  }

  /** Writes a line for each number from 1 on, which replaces its hash signs. */
  void writeEach(int count, String address, String line) {
    for (int i = 1; i <= count; i++) {
      writeFrom(address, line.replace("#", Integer.toString(i)));
    }
  }

  String now() {
    return "@" + Replies.list(server.ask("TIMELINE NOW")).get(0);
  }

  List<Fields> pages(String from, String to, String options) {
    List<Fields> pages = new ArrayList<>();
    String cursor = "0";
    do {
      String line = "TIMELINE SUMMARY %s %s CURSOR %s %s".formatted(from, to, cursor, options);
      pages.add(new Fields(Replies.list(server.ask(line.strip()))));
      cursor = pages.get(pages.size() - 1).text("cursor");
    } while (!cursor.equals("0"));
    return pages;
  }

  Fields summary(String from, String to, String options) {
    List<Fields> pages = pages(from, to, options);
    return pages.get(pages.size() - 1);
  }

  Fields since(String from, String options) {
    return summary(from, "now", options);
  }

  void undo(Fields row, String selectors) {
    Fields undo = row.map("undo");
    server.database = (int) row.number("db");
    rewind("@" + undo.number("to"), "@" + undo.number("until"), row.undo() + " " + selectors);
  }

  /** Runs all pages of an undo. Its options begin with MATCH. */
  void rewind(String to, String until, String options) {
    String[] words = options.split(" ", 3);
    String line =
        "REWIND MATCH %s TO %s UNTIL %s %s"
            .formatted(words[1], to, until, words.length == 3 ? words[2] : "");
    String cursor = "0";
    do {
      String request = line.strip() + " COUNT 1000 CURSOR " + cursor;
      Object page = server.rewind(request, new JobLimits(1 << 18, 60_000), slices -> true);
      cursor = unquoted(Replies.list(page).get(1));
    } while (!cursor.equals("0"));
  }

  String ask(String line) {
    return unquoted(server.ask(line));
  }
}
