package heartwood.engine.command.data.history;

import static heartwood.engine.command.ReplyParts.bulkOrNull;
import static heartwood.engine.command.ReplyParts.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.rewind.ConnectionRange;
import heartwood.engine.history.rewind.LaterUndos;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.history.writers.RowSelector;
import heartwood.engine.history.writers.Window;
import heartwood.engine.history.writers.WriteLog;
import heartwood.engine.history.writers.WriterRow;
import heartwood.engine.history.writers.WriterSearch;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.resp.ReplySink;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** TIMELINE WRITERS: who wrote what in an interval, as a few rows with their undo. */
final class WritersCommand {
  /**
   * The default of COUNT. At two lines a row, these rows and those of steady writers fit on one
   * screen of the command-line tool.
   */
  private static final int DEFAULT_COUNT = 8;

  /**
   * The default of LIMIT. Reading this many changes, and the baseline before them, takes about half
   * of the default long-read-max-ms.
   */
  private static final long DEFAULT_LIMIT = 12_000_000;

  private final Keyspace keyspace;
  private final CommandTable table;
  private final ReplySink reply;

  /** Whether the reply has the extra fields of WITHOPTIONS, which DELETIONS implies. */
  private boolean hasOptions;

  private WritersCommand(Keyspace keyspace, CommandTable table, ReplySink reply) {
    this.keyspace = keyspace;
    this.table = table;
    this.reply = reply;
  }

  static void register(CommandTable table) {
    table.read(
        "timeline|writers",
        (args, keyspace, reply) -> new WritersCommand(keyspace, table, reply).run(args));
  }

  /**
   * TIMELINE WRITERS time time [MATCH pattern] [COUNT n] [LIMIT changes] [WITHOPTIONS | DELETIONS]
   */
  private void run(Arguments args) {
    GlobPattern match = new GlobPattern(new byte[] {'*'});
    long rowCount = DEFAULT_COUNT;
    long maxChanges = DEFAULT_LIMIT;
    boolean isOnlyDeletions = false;
    for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
      if (!hasOptions && words.tryTake("withoptions")) {
        hasOptions = true;
      } else if (!hasOptions && words.tryTake("deletions")) {
        hasOptions = true;
        isOnlyDeletions = true;
      } else if (words.tryTake("match", 1)) {
        match = new GlobPattern(words.takeBytes());
      } else if (words.tryTake("count", 1)) {
        rowCount = HistoryCommand.takeCount(words, WriterSearch.MAX_ROWS);
      } else if (words.tryTake("limit", 1)) {
        maxChanges = words.takeLong();
        Errors.require(maxChanges >= 1, "ERR LIMIT must be positive");
      } else {
        throw Errors.syntax();
      }
    }
    Moments moments = new Moments(keyspace);
    Moment first = moments.parse(args.text(2));
    Timeline.Point until = moments.find(args, 3);
    long horizon = keyspace.history().past().horizon();
    boolean isBeforeHorizon = moments.isBeforeHorizon(first);
    Timeline.Point from =
        isBeforeHorizon
            ? new Timeline.Point(horizon, keyspace.history().stampOf(horizon))
            : moments.find(first);
    if (from.revision() > until.revision() || from.stampMillis() > until.stampMillis()) {
      throw new CommandException("ERR the first time is later than the second");
    }
    keyspace.budget().willVisit(TimelineCommands.MAX_COUNT); // So it runs on a reader thread.

    Rights rights = keyspace.rights();
    WriteLog.Access access =
        new WriteLog.Access(
            key -> rights.mayRead(args, key), rights.maySeeAddresses(), rights.mayReadAnyKey(args));
    WriterSearch search =
        new WriterSearch(
            new WriteLog(keyspace, new WriterOperations(table), access, match, hasOptions),
            maxChanges);
    WriterSearch.Result result =
        isOnlyDeletions
            ? search.findDeletions(
                from.revision(), from.stampMillis(), until.revision(), (int) rowCount)
            : search.find(
                from.revision(),
                from.stampMillis(),
                until.revision(),
                until.stampMillis(),
                (int) rowCount);
    reply(result, until, isBeforeHorizon);
  }

  private void reply(WriterSearch.Result result, Timeline.Point until, boolean isBeforeHorizon) {
    Window window = result.window();
    long firstEnd =
        result.rows().stream()
            .filter(row -> hasOptions && row.selector() != null)
            .mapToLong(WriterRow::lastRevision)
            .min()
            .orElse(keyspace.history().lastRevision());
    LaterUndos undos = new LaterUndos(keyspace, firstEnd);
    reply.map(hasOptions ? 11 : 10);
    field(reply, "from", outsideGaps(window.from()));
    field(reply, "from-ms", window.fromMillis());
    field(reply, "until", until.revision());
    field(reply, "until-ms", until.stampMillis());
    reply.bulk("cut");
    if (window.isCut() || isBeforeHorizon) {
      reply.bulk(window.isCut() ? "limit" : "horizon");
    } else {
      reply.nullBulk();
    }
    field(reply, "baseline", outsideGaps(window.baseline()));
    field(reply, "baseline-changes", window.hasBaseline() ? window.baselineChangeCount() : 0);
    field(reply, "changes", window.changeCount());
    field(reply, "more", result.moreCount());
    if (hasOptions) {
      field(reply, "middle", outsideGaps(result.middle()));
    }
    reply.bulk("rows");
    reply.array(result.rows().size());
    result.rows().forEach(row -> replyRow(row, window, undos));
  }

  private void replyRow(WriterRow row, Window window, LaterUndos undos) {
    long firstMillis = keyspace.history().stampOf(row.firstRevision());
    long lastMillis = keyspace.history().stampOf(row.lastRevision());
    reply.map(18);
    field(reply, "kind", row.kind().name().toLowerCase(Locale.ROOT));
    field(reply, "db", row.database());
    field(reply, "first", row.firstRevision());
    field(reply, "first-ms", firstMillis);
    field(reply, "last", row.lastRevision());
    field(reply, "last-ms", lastMillis);
    field(reply, "keys", row.keyCount());
    field(reply, "estimated", row.isEstimate() ? 1 : 0);
    field(reply, "writes", row.writeCount());
    texts("users", row.authors().stream().map(Author::user));
    texts(
        "clients",
        row.authors().stream()
            .map(each -> Objects.toString(each.client(), ""))
            .filter(each -> !each.isEmpty()));
    texts("addresses", row.addresses().stream());
    texts("connections", row.connections().stream().map(SenderText::connection));
    field(reply, "connection-count", row.connectionCount());
    commands(row.commands());
    field(reply, "patterns", row.patterns());
    RowSelector selector = row.selector();
    // A run may have begun earlier if the time before it is no longer than its usual pauses.
    long pauseMillis = (lastMillis - firstMillis) / Math.min(20, row.writeCount());
    boolean mayBeEarlier = selector != null && firstMillis - window.baselineMillis() <= pauseMillis;
    boolean isWhole = row.kind() == WriterRow.Kind.FLUSH || row.kind() == WriterRow.Kind.DELETION;
    field(reply, "earlier", mayBeEarlier && !isWhole ? 1 : 0);
    reply.bulk("undo");
    if (selector == null) {
      reply.nullArray();
    } else {
      replyUndo(row, selector, undos);
    }
  }

  private void replyUndo(WriterRow row, RowSelector selector, LaterUndos undos) {
    Author author = selector.author();
    String client = author == null ? null : author.client();
    reply.map(hasOptions ? 17 : 9);
    field(reply, "to", outsideGaps(row.firstRevision() - 1));
    field(reply, "until", row.lastRevision());
    field(reply, "match", selector.match().bytes());
    field(reply, "exclude", selector.excluded().stream().map(GlobPattern::bytes).toList());
    reply.bulk("by");
    bulkOrNull(reply, author == null ? null : author.user().getBytes(UTF_8));
    reply.bulk("client");
    bulkOrNull(reply, client == null ? null : KeyPatterns.globOf(RedisText.ascii(client)));
    texts("addresses", selector.addresses().stream());
    texts("connections", selector.connections().stream().map(ConnectionRange::text));
    commands(selector.commands());
    if (hasOptions) {
      field(reply, "fields", selector.fields());
      field(reply, "deleted", selector.isOnlyDeleted() ? 1 : 0);
      field(reply, "requeue", row.hasDeletedList() ? 1 : 0);
      field(reply, "subtract", row.hasIncrement() ? 1 : 0);
      field(reply, "others", selector.otherWriteCount());
      field(reply, "lookalikes", selector.hasLookalikes() ? 1 : 0);
      LaterUndos.Run run = undos.find(writesOf(row, selector));
      field(reply, "undone", run == null ? 0 : run.revision());
      field(reply, "complete", run != null && run.isComplete() ? 1 : 0);
    }
  }

  private static LaterUndos.Writes writesOf(WriterRow row, RowSelector selector) {
    Author author = selector.author();
    String client = author == null ? null : author.client();
    return new LaterUndos.Writes(
        row.database(),
        row.firstRevision(),
        row.lastRevision(),
        new WriteSelector(
            author == null ? null : author.user(),
            client == null ? null : new String(KeyPatterns.globOf(RedisText.ascii(client)), UTF_8),
            selector.addresses(),
            selector.connections(),
            selector.commands(),
            selector.isOnlyDeleted() ? Removal.DELETED : Removal.NONE),
        selector.match(),
        selector.excluded(),
        new Parts(selector.fields().stream().map(GlobPattern::new).toList(), List.of()));
  }

  /**
   * The revision itself, or the last one before it if a restore has skipped its number. A client
   * cannot use a skipped number as a moment.
   */
  private long outsideGaps(long revision) {
    RevisionGaps.Gap gap = keyspace.history().gaps().around(revision);
    return gap == null ? revision : gap.before();
  }

  private void commands(List<Integer> operations) {
    texts("commands", operations.stream().map(each -> RevisionCauses.name(each, table)));
  }

  private void texts(String name, Stream<String> texts) {
    field(reply, name, texts.distinct().map(each -> each.getBytes(UTF_8)).toList());
  }
}
