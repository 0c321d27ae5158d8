package heartwood.server.command;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Moment;
import heartwood.engine.command.spec.SyntaxText;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * HELP for every container, written from the descriptions of its subcommands in the command files.
 */
final class HelpCommands {
  private static final String SUFFIX = "|help";

  /** The forms of a moment that {@link Moment#parse} reads. */
  private static final List<String> TIMES =
      List.of(
          "A time is",
          "    now",
          "    -5m or -1h30m: a time ago, with the units w d h m s ms",
          "    @48213: a revision; or @48213.i7f30a12c, with the incarnation that TIMELINE INFO"
              + " shows",
          "    1700000000s or 1700000000000: seconds or milliseconds since 1970",
          "    2026-11-21T03:15:55.120Z: a date, with Z or an offset",
          "    #name: a moment named by TIMELINE PIN");

  private static final List<String> REWIND_OPTIONS =
      List.of(
          "AS copies the old value of one key to a new key. It takes only ONEXPIRED RENEW and DRYRUN.",
          "UNTIL undoes only the changes up to that time. Keys that were written later are skipped.",
          "    ONCONFLICT KEEP|RESTORE|MERGE says what happens to such keys. MERGE restores their"
              + " unwritten parts.",
          "    ONCONFLICT SUBTRACT merges, and takes the bad increments out of counters.",
          "    ONEXPIRED DELETE|RENEW deletes or renews the keys whose old value has expired.",
          "    BY and CLIENT undo only the writes of a user, or of clients whose names match.",
          "    ADDRESS, CONNECTION and COMMAND select writes too. Repeat them for more values.",
          "    ONLYDELETED undoes only the writes that deleted a key.",
          "    FIELD and PATH undo only some fields or members, and change no other part of a key.",
          "    REQUEUE gives a deleted list its old elements back, beside the new ones.",
          "    CHANGE selects writes by what they did, such as factor:100, value:0, ttl:60000 or removed.",
          "    SCALE multiplies the selected amounts, numbers or TTLs in place of taking them back.",
          "MATCH and DB do one page. They reply with the number of changed keys, the next cursor,"
              + " and their revision.",
          "    Repeat the command with CURSOR until the cursor is 0, or let 'heartwood rewind' do"
              + " that.",
          "    WITHKEYS adds the result of each key. ONLYREWOUND takes only keys that a REWIND wrote"
              + " last.",
          "    WITHMISSING also adds the keys whose history was trimmed, purged or excluded.",
          "    WITHCAUSES adds the cause of each conflict, and the indexes that were dropped.",
          "    WITHPLAN adds the net totals, and with WITHCAUSES the reason of each key to check.",
          "    SPACE adds to a DRYRUN the bytes that the undo needs, and a warning if they do not fit.",
          "    EXCLUDE leaves out the keys that match a pattern. KEY takes only the keys that it names.",
          "    DB needs UNTIL, DRYRUN, or CONFIRM with the last revision that you have seen.");

  private HelpCommands() {}

  static void register(CommandTable table) {
    for (String name : table.describedNames()) {
      if (name.endsWith(SUFFIX)) {
        register(table, name.substring(0, name.length() - SUFFIX.length()));
      }
    }
  }

  static void register(CommandTable table, String container) {
    table.connection(
        container + SUFFIX, (args, connection, reply) -> help(table, container, reply));
  }

  private static void help(CommandTable table, String container, ReplySink reply) {
    CommandSpec parent = table.named(container);
    List<String> lines = new ArrayList<>();
    if (parent != null && parent.hasOnlyHelp()) {
      add(parent, lines);
      if (parent.isWrite()) {
        lines.addAll(REWIND_OPTIONS);
      }
      lines.addAll(TIMES);
    } else {
      lines.add(
          container.toUpperCase(Locale.ROOT)
              + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    }
    if (parent != null) {
      parent.subcommands().forEach(each -> add(each, lines));
    }
    reply.array(lines.size());
    lines.forEach(reply::simpleString);
  }

  private static void add(CommandSpec command, List<String> lines) {
    String syntax = SyntaxText.of(command.facts().arguments());
    String word = command.facts().ownName().toUpperCase(Locale.ROOT);
    lines.add(syntax.isEmpty() ? word : word + " " + syntax);
    lines.add("    " + command.facts().summary());
  }
}
