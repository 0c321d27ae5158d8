package heartwood.engine.command.data.history;

import static heartwood.engine.command.ReplyParts.bulkOrNull;
import static heartwood.engine.command.ReplyParts.textOrNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.KeyAuthors;
import heartwood.engine.history.KeyDiff;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.PassedGroups;
import heartwood.engine.history.rewind.Problem;
import heartwood.engine.history.rewind.SelectedWrites;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UndoneWrites;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The reads that prepare a REWIND: who wrote in an interval, and which conflicts a key has. */
final class UndoCommands {
  private static final int MAX_CONFLICTS = 1000;
  private static final int RESULT_WORDS = 5;

  /** The maximum number of damaged fields in the reply to VERDICT. */
  private static final int NAMED_FIELDS = 4;

  private static final Arguments SELECT = Arguments.of("SELECT", "1");

  private UndoCommands() {}

  static void register(CommandTable table, UndoScope.Operations operations) {
    table.read(
        "timeline|authors",
        (args, keyspace, reply) -> authors(args, keyspace, table, operations, reply));
    table.read(
        "timeline|conflicts",
        (args, keyspace, reply) -> conflicts(args, keyspace, table, operations, reply));
  }

  record Interval(Timeline.Point to, Timeline.Point until) {
    /**
     * Reads two consecutive arguments as moments. If the cursor is not 0, they must not be
     * relative.
     */
    static Interval at(Arguments args, int argument, Keyspace keyspace, long cursor) {
      Moments moments = new Moments(keyspace);
      Moment first = moments.parse(args.text(argument));
      Moment second = moments.parse(args.text(argument + 1));
      Moments.requireFixed(first, cursor);
      Moments.requireFixed(second, cursor);
      Interval interval = new Interval(moments.find(first), moments.find(second));
      if (interval.to.revision() > interval.until.revision()) {
        throw new CommandException("ERR the first time is later than the second");
      }
      return interval;
    }
  }

  /**
   * TIMELINE AUTHORS time time [MATCH pattern] [EXCLUDE pattern ...] [CURSOR cursor] [COUNT n]:
   * replies with the next cursor or 0, and for each author with the user, the client's name and the
   * number of this page's keys that the author wrote.
   */
  private static void authors(
      Arguments args,
      Keyspace keyspace,
      CommandTable table,
      UndoScope.Operations operations,
      ReplySink reply) {
    TimelineCommands.PageOptions page = new TimelineCommands.PageOptions();
    UndoOptions options = new UndoOptions(keyspace, table);
    OptionCursor words = new OptionCursor(args, 4);
    boolean isSummary = options.rules.selectsSenders() && words.tryTake("summary");
    boolean hasAllDatabases = false;
    while (words.hasNext()) {
      if (isSummary && words.tryTake("alldbs")) {
        hasAllDatabases = true;
      } else if (!(isSummary && options.tryTake(words)) && !page.tryTakePattern(words)) {
        page.takeCursorOrCount(words);
      }
    }
    Interval interval = Interval.at(args, 2, keyspace, page.cursor);
    long to = interval.to().revision();
    long until = interval.until().revision();
    if (isSummary) {
      SelectedWrites.Keys keys = keysOf(args, page, options, hasAllDatabases, keyspace);
      SelectedWrites writes = new SelectedWrites(keyspace, options.selector(), keys, operations);
      if (page.cursor != 0 && (page.cursor < to || page.cursor > until)) {
        throw new CommandException(Errors.INVALID_CURSOR);
      }
      keyspace.budget().willVisit(page.count);
      replySummary(writes.page(Math.max(to, page.cursor), until, page.count), writes, reply);
      return;
    }
    long stampMillis = interval.to().stampMillis();
    KeyDiff diff =
        new KeyDiff(
            keyspace,
            keyspace.at(to, stampMillis),
            to,
            keyspace.at(until, stampMillis),
            until,
            true);
    Set<ByteBuffer> keys = new LinkedHashSet<>();
    PageNames names = new PageNames(keyspace);
    Predicate<byte[]> add =
        key -> {
          if (page.matches(key, keyspace) && keyspace.rights().mayRead(args, key)) {
            keys.add(ByteBuffer.wrap(key));
            names.add(key);
          }
          return keys.size() < page.count && !names.isFull();
        };
    diff.visitTransient(add);
    TimelineCommands.requireCursor(diff, page.cursor);
    keyspace.budget().willVisit(page.count * TimelineCommands.ROWS_A_DIFFERENCE);
    long next = diff.page(page.cursor, page.count, (key, change, type, was, is) -> add.test(key));

    Map<@Nullable Author, Long> counts = new LinkedHashMap<>();
    RevisionAuthors authors = new RevisionAuthors(keyspace);
    for (ByteBuffer key : keys) {
      KeyAuthors.of(keyspace, authors, KeyLayout.bytes(key), to, until)
          .forEach(author -> counts.merge(author, 1L, Long::sum));
    }
    reply.array(2);
    reply.bulk(Long.toString(next));
    reply.array(counts.size());
    counts.forEach(
        (author, count) -> {
          reply.array(3);
          textOrNull(reply, author == null ? null : author.user());
          textOrNull(reply, author == null ? null : author.client());
          reply.integer(count);
        });
  }

  private static SelectedWrites.Keys keysOf(
      Arguments args,
      TimelineCommands.PageOptions page,
      UndoOptions options,
      boolean hasAllDatabases,
      Keyspace keyspace) {
    String denial =
        hasAllDatabases ? keyspace.rights().refusal(SELECT, Rights.Place.TOPLEVEL) : null;
    if (denial != null) {
      throw new CommandException(denial);
    }
    int selected = keyspace.databases().selected();
    boolean mayReadAll = keyspace.rights().mayReadAnyKey(args);
    return new SelectedWrites.Keys(
        database -> hasAllDatabases || database == selected,
        key -> page.matches(key, keyspace) && options.hasKey(key),
        key -> mayReadAll || keyspace.rights().mayRead(args, key));
  }

  /**
   * With SUMMARY, the reply has the cursor, the numbers of selected writes, of those with an
   * unknown sender and of those that are undone in part, and then the selected writers.
   */
  private static void replySummary(long next, SelectedWrites writes, ReplySink reply) {
    reply.array(5);
    reply.bulk(Long.toString(next));
    reply.integer(writes.writeCounts().values().stream().mapToLong(Long::longValue).sum());
    reply.integer(writes.unknownCount());
    reply.integer(writes.partialCount());
    reply.array(writes.writeCounts().size());
    writes
        .writeCounts()
        .forEach(
            (writer, count) -> {
              Author author = writer.author();
              boolean isKnown = writer.connection() != Sender.NO_CONNECTION;
              reply.array(4);
              textOrNull(reply, author == null ? null : author.user());
              textOrNull(reply, author == null ? null : author.client());
              textOrNull(reply, isKnown ? SenderText.connection(writer.connection()) : null);
              reply.integer(count);
            });
  }

  /**
   * TIMELINE CONFLICTS key time time [option ...]: replies with the next cursor or 0, and for each
   * conflict with its kind, its name, and its values before the damage, after it and now.
   */
  private static void conflicts(
      Arguments args,
      Keyspace keyspace,
      CommandTable table,
      UndoScope.Operations operations,
      ReplySink reply) {
    UndoOptions options = new UndoOptions(keyspace, table, true);
    boolean isOnlyRewound = false;
    UndoReport.Form form = UndoReport.Form.CONFLICTS;
    boolean listsWrites = false;
    boolean findsObstacle = false;
    boolean findsGroups = false;
    UndoReport.Result judged = null;
    TimelineCommands.PageOptions keys = new TimelineCommands.PageOptions();
    byte[] cursor = {};
    long count = TimelineCommands.DEFAULT_COUNT;
    for (OptionCursor words = new OptionCursor(args, 5); words.hasNext(); ) {
      // In a transaction that writes, all nodes run this, so older ones must know the option.
      boolean knowsAll = keyspace.has(Feature.WRITE_MARKS) || !keyspace.isWriting();
      boolean takesForm =
          knowsAll
              && form == UndoReport.Form.CONFLICTS
              && !listsWrites
              && !findsObstacle
              && !findsGroups
              && judged == null;
      if (takesForm && words.tryTake("withsums")) {
        form = UndoReport.Form.WITH_SUMS;
      } else if (takesForm && options.rules.findsCauses() && words.tryTake("withcauses")) {
        form = UndoReport.Form.WITH_CAUSES;
      } else if (takesForm && words.tryTake("preview")) {
        form = UndoReport.Form.PREVIEW;
      } else if (takesForm && words.tryTake("writes")) {
        listsWrites = true;
      } else if (takesForm
          && (keyspace.has(Feature.FINISHED_UNDOS) || !keyspace.isWriting())
          && words.tryTake("obstacle")) {
        findsObstacle = true;
      } else if (takesForm && !keyspace.isWriting() && words.tryTake("groups")) {
        findsGroups = true; // No budget bounds its search, so it is never logged.
      } else if (takesForm && !keyspace.isWriting() && words.tryTake("verdict", RESULT_WORDS)) {
        judged = takeResult(words);
      } else if (words.tryTake("onlyrewound")) {
        isOnlyRewound = true;
      } else if (words.tryTake("cursor", 1)) {
        cursor = parseCursor(words.takeText());
      } else if (words.tryTake("count", 1)) {
        count = HistoryCommand.takeCount(words, MAX_CONFLICTS);
      } else if (!options.tryTake(words) && !(knowsAll && keys.tryTakePattern(words))) {
        throw Errors.syntax();
      }
    }
    Interval interval = Interval.at(args, 3, keyspace, cursor.length);
    Timeline.Point to = interval.to();
    UndoScope scope =
        options
            .scope(to.revision(), to.stampMillis(), interval.until().revision(), isOnlyRewound)
            .within(keys.pattern, keys.excluded);
    UndoReport report =
        UndoReports.of(args, keyspace, table, operations, scope, options, form)
            .apply(args.bytes(2));
    if (listsWrites) {
      Predicate<byte[]> mayRead = key -> keyspace.rights().mayRead(args, key);
      replyWrites(report.writes(mayRead), cursor, count, table, reply);
      return;
    } else if (findsGroups) {
      List<PassedGroups.Group> groups = report.groups();
      beginOnlyPage(reply);
      replyGroups(groups, reply);
      return;
    } else if (judged != null) {
      replyFinding(report.judge(judged), reply);
      return;
    }
    if (!report.accepts(cursor)) {
      throw new CommandException(Errors.INVALID_CURSOR);
    } else if (findsObstacle) {
      Obstacle obstacle = report.obstacle();
      beginOnlyPage(reply);
      replyObstacle(obstacle, reply);
      return;
    }
    UndoReport.Page page = report.page(cursor, count);
    byte[] next = page.next();
    reply.array(2);
    reply.bulk(next.length == 0 ? "0" : HexFormat.of().formatHex(next));
    reply.array(page.rows().size());
    for (UndoReport.Conflict each : page.rows()) {
      replyConflict(each, form, reply);
    }
  }

  private static UndoReport.Result takeResult(OptionCursor words) {
    return new UndoReport.Result(
        takeConstant(words, Outcome.values()),
        words.takeText(),
        words.takeLong(),
        words.takeLong(),
        takeConstant(words, Cause.values()));
  }

  private static <T extends Enum<T>> T takeConstant(OptionCursor words, T[] constants) {
    T constant = words.tryTake(constants);
    if (constant == null) {
      throw new CommandException(
          "ERR VERDICT takes a key's result, type, conflicts, loss and cause, as REWIND replies them");
    }
    return constant;
  }

  private static void beginOnlyPage(ReplySink reply) {
    reply.array(2);
    reply.bulk("0");
  }

  private static void replyFinding(UndoReport.Finding finding, ReplySink reply) {
    Problem problem = finding.problem();
    UndoReport.Conflict example = finding.example();
    List<byte[]> fields =
        finding.damaged().stream()
            .filter(each -> each.kind().equals("field"))
            .map(each -> Objects.requireNonNull(each.name()))
            .limit(NAMED_FIELDS)
            .toList();
    beginOnlyPage(reply);
    reply.array(1);
    reply.array(6);
    textOrNull(reply, problem == null ? null : problem.word());
    reply.integer(finding.isRepairable() ? 1 : 0);
    reply.array(fields.size());
    fields.forEach(reply::bulk);
    reply.array(example == null ? 0 : 1);
    if (example != null) {
      replyConflict(example, UndoReport.Form.WITH_CAUSES, reply);
    }
    replyObstacle(finding.obstacle(), reply);
    replyGroups(finding.groups(), reply);
  }

  private static void replyGroups(List<PassedGroups.Group> groups, ReplySink reply) {
    reply.array(groups.size());
    for (PassedGroups.Group group : groups) {
      reply.array(4);
      reply.bulk(group.name());
      reply.bulk(group.id());
      reply.integer(group.missedCount());
      reply.integer(group.twiceCount());
    }
  }

  private static void replyObstacle(@Nullable Obstacle obstacle, ReplySink reply) {
    reply.array(obstacle == null ? 0 : 1);
    if (obstacle != null) {
      reply.array(4);
      reply.integer(obstacle.undoRevision());
      reply.integer(obstacle.toRevision());
      reply.integer(obstacle.untilRevision());
      reply.bulk(obstacle.restoresKey() ? "restore" : "repeat");
    }
  }

  private static void replyWrites(
      UndoneWrites writes, byte[] cursor, long count, CommandTable table, ReplySink reply) {
    if (cursor.length != 0 && cursor.length != Long.BYTES) {
      throw new CommandException(Errors.INVALID_CURSOR);
    }
    long next = writes.page(cursor.length == 0 ? 0 : ByteBuffer.wrap(cursor).getLong(), count);
    reply.array(2);
    reply.bulk(next == 0 ? "0" : HexFormat.of().toHexDigits(next));
    reply.array(writes.found().size());
    for (UndoneWrites.Write write : writes.found()) {
      reply.array(6);
      reply.integer(write.revision());
      reply.bulk(RevisionCauses.name(write.command(), table));
      ShowCommand.reply(write.changes(), reply);
      reply.integer(write.isCut() ? 1 : 0);
      reply.integer(write.otherCount());
      reply.array(write.others().size());
      for (UndoneWrites.Key other : write.others()) {
        reply.array(2);
        reply.integer(other.database());
        reply.bulk(other.name());
      }
    }
  }

  static byte[] parseCursor(String text) {
    try {
      return HexFormat.of().parseHex(text.equals("0") ? "" : text);
    } catch (IllegalArgumentException e) {
      throw new CommandException(Errors.INVALID_CURSOR);
    }
  }

  private static void replyConflict(
      UndoReport.Conflict conflict, UndoReport.Form form, ReplySink reply) {
    boolean hasCause = form == UndoReport.Form.WITH_CAUSES;
    reply.array(hasCause ? 7 : form.hasSums() ? 6 : 5);
    reply.bulk(conflict.kind());
    bulkOrNull(reply, conflict.name());
    replyValue(conflict.before(), reply);
    replyValue(conflict.after(), reply);
    replyValue(conflict.now(), reply);
    if (form.hasSums()) {
      textOrNull(reply, conflict.sum() == null ? null : conflict.sum().toPlainString());
    }
    if (hasCause) {
      reply.bulk(conflict.cause().word());
    }
  }

  private static void replyValue(@Nullable ShownValue value, ReplySink reply) {
    if (value == null) {
      reply.nullArray();
      return;
    }
    reply.array(5);
    reply.bulk(value.type().redisName());
    reply.integer(value.size());
    reply.integer(value.expiry() == KeyEntry.NO_EXPIRY ? -1 : value.expiry());
    reply.integer(value.revision());
    reply.array(value.content().size());
    value.content().forEach(reply::bulk);
  }
}
