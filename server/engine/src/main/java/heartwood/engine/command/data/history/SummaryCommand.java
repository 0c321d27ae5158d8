package heartwood.engine.command.data.history;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.Pins;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.summary.ChangeSource;
import heartwood.engine.history.summary.CursorReader;
import heartwood.engine.history.summary.CursorWriter;
import heartwood.engine.history.summary.KeyWalk;
import heartwood.engine.history.summary.Listing;
import heartwood.engine.history.summary.NetChanges;
import heartwood.engine.history.summary.Summary;
import heartwood.engine.history.summary.UndoPreview;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.resp.ReplySink;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** TIMELINE SUMMARY: what has changed between two moments, or what an undo would change. */
final class SummaryCommand {
  private static final Arguments SELECT = Arguments.of("SELECT", "1");
  private static final int MAX_COUNT = 1_000_000;

  /** A page ends after this time, so that a client can show progress. */
  private static final long PAGE_NANOS = 500_000_000;

  /** The margin after a moving horizon is this part of the interval, up to a maximum. */
  private static final int MARGIN_DIVISOR = 16;

  private static final long MAX_MARGIN_MILLIS = 10 * 60_000;

  /** Why a summary does not begin where it was asked to. */
  private enum Start {
    AS_ASKED(null),
    HORIZON("horizon"),
    FIRST_VALUES("first-values");

    final @Nullable String word;

    Start(@Nullable String word) {
      this.word = word;
    }
  }

  private record Interval(Timeline.Point from, Timeline.Point until, Start start) {}

  private final Arguments args;
  private final Keyspace keyspace;
  private final CommandTable table;
  private final UndoScope.Operations operations;
  private final UndoOptions options;
  private final TimelineCommands.PageOptions keys = new TimelineCommands.PageOptions();
  private boolean hasAllDatabases;
  private boolean isOnlyRewound;
  private boolean isPreview;
  private boolean isList;
  private boolean hasMoreKeys;
  private long count = MAX_COUNT;
  private byte @Nullable [] cursor;
  private long visitedCount;

  private SummaryCommand(
      Arguments args, Keyspace keyspace, CommandTable table, UndoScope.Operations operations) {
    this.args = args;
    this.keyspace = keyspace;
    this.table = table;
    this.operations = operations;
    options = new UndoOptions(keyspace, table, true);
  }

  static void register(CommandTable table, UndoScope.Operations operations) {
    table.read(
        "timeline|summary",
        (args, keyspace, reply) -> {
          try {
            new SummaryCommand(args, keyspace, table, operations).run(reply);
          } catch (CursorReader.InvalidException e) {
            throw new CommandException(Errors.INVALID_CURSOR);
          }
        });
  }

  private void run(ReplySink reply) {
    parse();
    CursorReader in = cursor == null ? null : new CursorReader(cursor);
    Interval interval = in == null ? findInterval() : resumeInterval(in);
    Timeline.Point from = interval.from;
    UndoScope scope =
        options
            .scope(from.revision(), from.stampMillis(), interval.until.revision(), isOnlyRewound)
            .within(keys.pattern, keys.excluded);
    keyspace.budget().requireShort(Integer.MAX_VALUE); // So it runs on a reader thread.
    KeyWalk walk =
        in == null
            ? KeyWalk.begin(keyspace, scope, hasAllDatabases)
            : KeyWalk.resume(keyspace, in, hasAllDatabases);
    Summary summary = in == null ? new Summary(keyspace) : Summary.load(keyspace, in);
    Listing listing = isList ? new Listing(keyspace.meter()) : null;
    readPage(scope, sourceOf(scope, interval), walk, summary, listing);

    boolean isLast = walk.isDone();
    reply.map(10);
    field(reply, "cursor", isLast ? new byte[] {'0'} : nextCursor(interval, walk, summary));
    field(reply, "from", from.revision());
    field(reply, "from-ms", from.stampMillis());
    field(reply, "until", interval.until.revision());
    field(reply, "until-ms", interval.until.stampMillis());
    SummaryReply.textOrNull(reply, "start", interval.start.word);
    field(reply, "visited", summary.visitedKeyCount());
    field(reply, "keys", summary.changedKeyCount());
    field(reply, "incomplete", summary.incompleteKeyCount());
    SummaryReply rows = new SummaryReply(table, scope, keyspace.budget(), reply);
    if (listing != null) {
      rows.changes(listing);
    } else {
      boolean isFromStart = interval.start == Start.FIRST_VALUES;
      // From the first write on, all keys were created, and that is no mistake.
      rows.rows(
          summary, isLast, row -> !isPreview && !(isFromStart && row.example().before() == null));
    }
  }

  private void parse() {
    for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
      if (words.tryTake("cursor", 1)) {
        cursor = words.tryTake("0") ? null : words.takeBytes();
      } else if (words.tryTake("count", 1)) {
        count = HistoryCommand.takeCount(words, MAX_COUNT);
      } else if (words.tryTake("alldbs")) {
        hasAllDatabases = true;
      } else if (words.tryTake("onlyrewound")) {
        isOnlyRewound = true;
      } else if (words.tryTake("preview")) {
        isPreview = true;
      } else if (words.tryTake("list")) {
        isList = true;
      } else if (words.tryTake("morekeys")) {
        hasMoreKeys = true;
      } else if (!options.tryTake(words) && !keys.tryTakePattern(words)) {
        throw Errors.syntax();
      }
    }
    String denial =
        hasAllDatabases ? keyspace.rights().refusal(SELECT, Rights.Place.TOPLEVEL) : null;
    if (denial != null) {
      throw new CommandException(denial);
    } else if (options.hasCorrection() && !isPreview) {
      throw new CommandException("ERR CHANGE and SCALE need PREVIEW");
    } else if (hasMoreKeys && options.keys().isEmpty()) {
      throw new CommandException("ERR MOREKEYS needs KEY");
    }
  }

  /**
   * Resolves the two moments of a first page. With PREVIEW, a start before the history is an error,
   * as in REWIND. Otherwise the start moves to the oldest revision that stays readable.
   */
  private Interval findInterval() {
    Moments moments = new Moments(keyspace);
    Moment first = moments.parse(args.text(2));
    Timeline.Point until = moments.find(args, 3);
    boolean isTime = first instanceof Moment.Ago || first instanceof Moment.Time;
    long lasting = firstLastingRevision(until);
    boolean isCut =
        !isPreview
            && (moments.isBeforeHorizon(first)
                || (isTime && moments.find(first).revision() < lasting));
    Timeline.Point from =
        isCut
            ? new Timeline.Point(lasting, keyspace.history().stampOf(lasting))
            : moments.find(first);
    if (from.revision() > until.revision() || from.stampMillis() > until.stampMillis()) {
      throw new CommandException("ERR the first time is later than the second");
    }
    if (isTime && !isPreview && isEmptyAt(from)) {
      return new Interval(from, until, Start.FIRST_VALUES);
    }
    return new Interval(from, until, isCut ? Start.HORIZON : Start.AS_ASKED);
  }

  /**
   * A revision shortly after the horizon, if that moves on. The later pages and the rows' undos
   * need their start to be readable still.
   */
  private long firstLastingRevision(Timeline.Point until) {
    long horizon = keyspace.history().past().horizon();
    if (horizon == 0
        || Pins.all(keyspace.reads(), keyspace.context().stampMillis()).stream()
            .anyMatch(pin -> pin.revision() <= horizon)) {
      return horizon;
    }
    long oldestMillis = keyspace.history().stampOf(horizon);
    long marginMillis =
        Math.min(MAX_MARGIN_MILLIS, (until.stampMillis() - oldestMillis) / MARGIN_DIVISOR);
    return marginMillis <= 0
        ? horizon
        : Math.max(horizon, keyspace.history().past().revisionAt(oldestMillis + marginMillis));
  }

  private boolean isEmptyAt(Timeline.Point moment) {
    keyspace.budget().requireShort(Integer.MAX_VALUE);
    Keyspace then = keyspace.at(moment.revision(), moment.stampMillis());
    for (int database = 0; database < then.databases().count(); database++) {
      then.databases().select(database);
      if (then.databases().rowCount() > 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Reads the interval of a later page from its cursor. That is why the command may name relative
   * times.
   */
  private Interval resumeInterval(CursorReader in) {
    Interval interval = new Interval(pointIn(in), pointIn(in), in.choice(Start.class));
    CursorReader.require(interval.from.revision() <= interval.until.revision());
    CursorReader.require(interval.from.stampMillis() <= interval.until.stampMillis());
    return interval;
  }

  private Timeline.Point pointIn(CursorReader in) {
    long revision = in.number();
    long stampMillis = in.number();
    CursorReader.require(
        revision >= 0 && revision <= keyspace.history().lastRevision() && stampMillis >= 0);
    Moments moments = new Moments(keyspace);
    moments.find(moments.parse("@" + revision)); // Throws if it has left the history.
    return new Timeline.Point(revision, stampMillis);
  }

  private byte[] nextCursor(Interval interval, KeyWalk walk, Summary summary) {
    CursorWriter out = new CursorWriter();
    out.number(interval.from.revision()).number(interval.from.stampMillis());
    out.number(interval.until.revision()).number(interval.until.stampMillis());
    out.text(interval.start.name());
    walk.save(out);
    summary.save(out);
    return out.toBytes();
  }

  private ChangeSource sourceOf(UndoScope scope, Interval interval) {
    boolean beginsAtFirstValues = interval.start == Start.FIRST_VALUES;
    ChangeSource source =
        isPreview
            ? new UndoPreview(
                keyspace,
                UndoReports.of(
                    args, keyspace, table, operations, scope, options, UndoReport.Form.PREVIEW))
            : new NetChanges(
                keyspace, scope, interval.until.stampMillis(), beginsAtFirstValues, operations);
    return (key, visitor) -> {
      long mark = keyspace.meter().collectedBytes();
      try {
        return source.visit(key, visitor);
      } catch (BelowFloorException e) {
        return true; // A key without history has no changes to show, and no undo takes it.
      } catch (LargeChangeException e) {
        return false; // One key that is too large for the memory must not hide all others.
      } finally {
        keyspace.meter().dropCollectedSince(mark);
      }
    };
  }

  private void readPage(
      UndoScope scope,
      ChangeSource source,
      KeyWalk walk,
      Summary summary,
      @Nullable Listing listing) {
    boolean mayReadAll = keyspace.rights().mayReadAnyKey(args);
    Consumer<byte[]> visitor =
        key -> {
          if (keys.matches(key, keyspace) && (mayReadAll || keyspace.rights().mayRead(args, key))) {
            int database = keyspace.databases().selected();
            visitedCount++;
            if (listing == null) {
              summary.add(database, key, source);
            } else {
              summary.count(key, listing.adding(database, source));
            }
          }
        };
    if (!options.keys().isEmpty()) {
      walk.visitListed(keyspace, options.keys(), visitor, hasMoreKeys);
      return;
    }
    long startNanos = keyspace.budget().stopwatchNanos();
    BooleanSupplier isFull =
        () ->
            visitedCount >= count
                || (listing != null && listing.isFull())
                || keyspace.budget().stopwatchNanos() - startNanos >= PAGE_NANOS;
    walk.page(keyspace, scope, visitor, isFull);
  }
}
