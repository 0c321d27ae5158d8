package heartwood.engine.command.data.history;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.Timeline;
import heartwood.engine.command.data.common.ScanOptions;
import heartwood.engine.history.KeyDiff;
import heartwood.engine.history.Pins;
import heartwood.engine.keyspace.Exclusions;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** TIMELINE: finds and compares moments, and sets how much history is kept. */
public final class TimelineCommands {
  static final int DEFAULT_COUNT = 100;
  static final int MAX_COUNT = 10_000;

  /** The cost of a differing key in rows: lookups at two moments, and the versions in between. */
  static final int ROWS_A_DIFFERENCE = 10;

  private TimelineCommands() {}

  public static void register(CommandTable table) {
    table.read("timeline|now", TimelineCommands::now);
    table.read("timeline|resolve", TimelineCommands::resolve);
    table.read("timeline|info", TimelineCommands::info);
    table.read("timeline|diff", TimelineCommands::diff);
  }

  /** TIMELINE NOW: replies with the last revision and its time, as milliseconds and as text. */
  private static void now(Arguments args, Keyspace keyspace, ReplySink reply) {
    replyMoment(keyspace, new Moments(keyspace).find(new Moment.Now()).revision(), reply);
  }

  /**
   * TIMELINE RESOLVE time: replies in the same format, with the last revision that is not later
   * than the time.
   */
  private static void resolve(Arguments args, Keyspace keyspace, ReplySink reply) {
    replyMoment(keyspace, new Moments(keyspace).find(args, 2).revision(), reply);
  }

  private static void replyMoment(Keyspace keyspace, long revision, ReplySink reply) {
    long millis = keyspace.history().stampOf(revision);
    reply.array(3);
    reply.integer(revision);
    reply.integer(millis);
    reply.bulk(Timeline.iso(millis));
  }

  /** TIMELINE INFO: replies with a map of the oldest and the last moment, and the settings. */
  private static void info(Arguments args, Keyspace keyspace, ReplySink reply) {
    long last = new Moments(keyspace).find(new Moment.Now()).revision();
    HistorySettings settings = HistorySettings.read(keyspace.reads());
    List<Exclusions.Span> caches = keyspace.history().rules().exclusions().spansOfCache();
    reply.map(caches.isEmpty() ? 10 : 11);
    infoMoment("horizon", keyspace, keyspace.history().past().horizon(), reply);
    infoMoment("last", keyspace, last, reply);
    field(reply, "history-retention-ms", settings.retentionMillis());
    field(reply, "history-max-bytes", settings.maxBytes());
    field(reply, "pins", new Pins(keyspace).all().size());
    field(reply, "incarnation", Moment.incarnationText(keyspace.history().incarnation()));
    if (!caches.isEmpty()) {
      reply.bulk("caches");
      reply.array(caches.size());
      for (Exclusions.Span each : caches) {
        reply.map(3);
        field(reply, "pattern", each.pattern());
        field(reply, "database", each.database());
        field(reply, "last-revision-before", each.beforeRevision());
      }
    }
  }

  private static void infoMoment(String name, Keyspace keyspace, long revision, ReplySink reply) {
    long millis = keyspace.history().stampOf(revision);
    field(reply, name + "-revision", revision);
    field(reply, name + "-ms", millis);
    reply.bulk(name + "-iso");
    reply.bulk(Timeline.iso(millis));
  }

  private record Difference(byte[] key, KeyDiff.Change change, long first, long second) {}

  /** The options of the commands that read the keys of an interval in pages. */
  static final class PageOptions {
    private static final GlobPattern ALL = new GlobPattern(new byte[] {'*'});

    private static final int MAX_EXCLUDED = 100;

    GlobPattern pattern = ALL;
    final List<GlobPattern> excluded = new ArrayList<>();
    @Nullable String type;
    long cursor;
    long count = DEFAULT_COUNT;

    void exclude(byte[] excludedPattern) {
      if (excluded.size() == MAX_EXCLUDED) {
        throw new CommandException("ERR EXCLUDE may be given at most " + MAX_EXCLUDED + " times");
      }
      excluded.add(new GlobPattern(excludedPattern));
    }

    boolean matches(byte[] key, Keyspace keyspace) {
      keyspace.command().onPastName(key.length);
      return pattern.matches(key, keyspace.budget())
          && excluded.stream().noneMatch(each -> each.matches(key, keyspace.budget()));
    }

    /**
     * Whether MATCH and EXCLUDE may select a key that matches another pattern. In doubt, returns
     * true.
     */
    boolean mayMatchSomeOf(GlobPattern other) {
      byte[] prefix = other.literalPrefix();
      return pattern.mayMatchWith(prefix)
          && excluded.stream()
              .noneMatch(
                  each ->
                      each.matchesAllWith(prefix) || Arrays.equals(each.bytes(), other.bytes()));
    }

    /** Takes MATCH or EXCLUDE with its pattern, if one of them is next. */
    boolean tryTakePattern(OptionCursor words) {
      if (words.tryTake("match", 1)) {
        pattern = new GlobPattern(words.takeBytes());
      } else if (words.tryTake("exclude", 1)) {
        exclude(words.takeBytes());
      } else {
        return false;
      }
      return true;
    }

    /** Takes CURSOR or COUNT with its value. Any other argument is a syntax error. */
    void takeCursorOrCount(OptionCursor words) {
      if (words.tryTake("cursor", 1)) {
        cursor = ScanOptions.requireCursor(words.args(), words.take());
      } else if (words.tryTake("count", 1)) {
        count = HistoryCommand.takeCount(words, MAX_COUNT);
      } else {
        throw Errors.syntax();
      }
    }
  }

  /**
   * TIMELINE DIFF time time [MATCH pattern] [TYPE type] [CURSOR cursor] [COUNT n]: replies with the
   * next cursor or 0, and with an array for each key that differs: its name, the kind of change,
   * and the revisions that wrote its values at the first and the second moment.
   */
  private static void diff(Arguments args, Keyspace keyspace, ReplySink reply) {
    PageOptions options = new PageOptions();
    for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
      if (words.tryTake("match", 1)) {
        options.pattern = new GlobPattern(words.takeBytes());
      } else if (words.tryTake("type", 1)) {
        options.type = words.takeText().toLowerCase(Locale.ROOT);
      } else {
        options.takeCursorOrCount(words);
      }
    }
    Moments moments = new Moments(keyspace);
    Moment first = moments.parse(args.text(2));
    Moment second = moments.parse(args.text(3));
    Moments.requireFixed(first, options.cursor);
    Moments.requireFixed(second, options.cursor);
    Timeline.Point from = moments.find(first);
    Timeline.Point to = moments.find(second);
    if (from.revision() > to.revision() || from.stampMillis() > to.stampMillis()) {
      throw new CommandException("ERR the first time is later than the second");
    }
    KeyDiff diff =
        new KeyDiff(
            keyspace,
            moments.open(first, from),
            from.revision(),
            moments.open(second, to),
            to.revision(),
            false);
    requireCursor(diff, options.cursor);

    keyspace.budget().willVisit(options.count * ROWS_A_DIFFERENCE);
    List<Difference> found = new ArrayList<>();
    PageNames names = new PageNames(keyspace);
    String wanted = options.type;
    long next =
        diff.page(
            options.cursor,
            options.count,
            (key, change, type, revision, laterRevision) -> {
              keyspace.command().onPastName(key.length);
              if ((wanted == null || wanted.equalsIgnoreCase(type.redisName()))
                  && options.pattern.matches(key, keyspace.budget())
                  && keyspace.rights().mayRead(args, key)) {
                found.add(new Difference(key, change, revision, laterRevision));
                names.add(key);
              }
              return !names.isFull();
            });
    reply.array(2);
    reply.bulk(Long.toString(next));
    reply.array(found.size());
    for (Difference each : found) {
      reply.array(4);
      reply.bulk(each.key);
      reply.bulk(each.change.name().toLowerCase(Locale.ROOT));
      reply.integer(each.first);
      reply.integer(each.second);
    }
  }

  static void requireCursor(KeyDiff diff, long cursor) {
    Errors.require(diff.accepts(cursor), Errors.INVALID_CURSOR);
  }
}
