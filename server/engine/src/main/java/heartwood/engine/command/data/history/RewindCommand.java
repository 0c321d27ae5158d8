package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyDiff;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.LaterWrites;
import heartwood.engine.history.MissingKeys;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.frozen.FrozenUndos;
import heartwood.engine.history.patch.PatchRecords;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.RewindJob.KeyResult;
import heartwood.engine.history.rewind.RewindJob.Mode;
import heartwood.engine.history.rewind.RewindJob.Plan;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.ValueRestorer;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.event.DestructiveWrites.Undo;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * REWIND: restores keys to old values, as a new revision. The word TO decides between its forms:
 * MATCH is not a key if TO follows the pattern after it, and DB is not a key if TO follows it.
 */
public final class RewindCommand {
  /** A page ends once it has this many rows to copy. */
  private static final long MAX_PAGE_ROWS = 10_000;

  /**
   * A page also ends once its keys, without their elements, take 1/PAGES_IN_BUDGET of the command
   * budget.
   */
  private static final int PAGES_IN_BUDGET = 4;

  /** The most rows that one revision writes for several named keys. */
  private static final long MAX_ROWS_OF_KEYS = 100_000;

  /**
   * The extra bytes that a page reserves for each key if the command has {@link UndoOptions}. Such
   * an undo may write a small value that differs from the old one, and it stores its progress.
   */
  private static final int UNDO_BYTES = 8 << 10;

  /**
   * The extra rows that a page counts for each key if the command has {@link UndoOptions}. The
   * revision that finishes such a page reads each key at several moments.
   */
  private static final int UNDO_ROWS = 10;

  private static final int MAX_VERSIONS_BACK = 1000;
  private static final String TOO_MANY_VERSIONS =
      "ERR more than " + KeyHistory.MAX_VERSIONS + " versions to read: ";

  private RewindCommand() {}

  public static void register(CommandTable table) {
    table.write("rewind", (args, keyspace, reply) -> rewind(args, keyspace, table, reply));
    UndoScope.Operations operations = new TableOperations(table);
    RewindSlices.register(table, operations);
    RewindPatches.register(table);
    UndoCommands.register(table, operations);
    PlanCommand.register(table);
    WritersCommand.register(table);
    SummaryCommand.register(table, operations);
  }

  /** Rewinds in one revision, as leaders log it before cluster version 3. */
  private static void rewind(
      Arguments args, Keyspace keyspace, CommandTable table, ReplySink reply) {
    Plan plan = plan(args, keyspace, table, false);
    ValueRestorer rewinding = new ValueRestorer(keyspace, plan.mode().isDryRun());
    List<KeyResult> results = new ArrayList<>();
    for (int i = 0; i < plan.keys().size(); i++) {
      byte[] key = plan.keys().get(i);
      results.add(new KeyResult(key, rewinding.rewind(key, plan.moments().get(i))));
    }
    keyspace.participants().destructiveWrites().endRewind(keyspace.context().revision());
    reply(results, plan.mode(), keyspace, reply);
  }

  /**
   * Finds the keys that a command rewinds and their moments, and checks that each old value can be
   * read. Writes nothing.
   *
   * @param isSliced whether a {@link RewindJob} copies the elements
   */
  static Plan plan(Arguments args, Keyspace keyspace, CommandTable table, boolean isSliced) {
    RewindChoice choice = choose(args, keyspace, table, isSliced, false);
    choice.notices().onBegin(keyspace, keyspace.context().revision());
    return choice.plan();
  }

  /**
   * @param isPlanned whether the planner gets the keys, which may need some that look unchanged
   */
  static RewindChoice choose(
      Arguments args, Keyspace keyspace, CommandTable table, boolean isSliced, boolean isPlanned) {
    if (args.count() >= 5 && args.is(1, "match") && args.is(3, "to")) {
      return planMatching(args, new PageRequest(args, 4, keyspace, table, isSliced, isPlanned));
    } else if (args.is(1, "db") && args.is(2, "to")) {
      Errors.require(args.count() >= 4, Errors.SYNTAX);
      return planDatabase(
          args, keyspace, new PageRequest(args, 3, keyspace, table, isSliced, isPlanned), isSliced);
    }
    return planKeys(args, keyspace, table, isSliced);
  }

  /** Whether a REWIND of named keys has any of the {@link UndoOptions}. */
  static boolean hasOptionsOfKeys(Arguments args, Keyspace keyspace, CommandTable table) {
    UndoOptions options = new UndoOptions(keyspace, table, true);
    takeOptionsOfKeys(args, keyspace, options, true);
    return !options.isEmpty();
  }

  /** Returns the position of the last moment. */
  private static int takeOptionsOfKeys(
      Arguments args, Keyspace keyspace, UndoOptions options, boolean isSliced) {
    int end =
        SlicedRewind.lastMomentOf(
            args,
            word ->
                isSliced && keyspace.has(Feature.MERGING_REWIND) && options.isOption(args, word),
            options.rules.selectsParts());
    for (OptionCursor words = new OptionCursor(args, end + 1); words.hasNext(); ) {
      if (!options.tryTake(words)) {
        words.take(); // DRYRUN
      }
    }
    return end;
  }

  /**
   * For named keys, replies for each key with its name, the result, and the revision that wrote the
   * old value. For a page, replies with the number of restored or deleted keys, the next cursor or
   * 0, and its own revision, which the next call must confirm. WITHKEYS adds the results of its
   * keys. The undo of an {@link UndoScope} adds to each result the key's type, its conflicts, its
   * loss, and whether both sides created it.
   */
  static void reply(List<KeyResult> results, Mode mode, Keyspace keyspace, ReplySink reply) {
    if (mode.cursor() != RewindJob.NONE) {
      beginPage(results, mode, 0, keyspace, reply);
      if (!mode.listsKeys()) {
        return;
      }
    }
    reply.array(results.size());
    results.forEach(
        each -> replyKey(each, mode.scope() == null ? 3 : mode.listsCauses() ? 9 : 7, reply));
  }

  /**
   * @param moreCount the elements that the caller adds to those of the mode
   */
  static void beginPage(
      List<KeyResult> results, Mode mode, int moreCount, Keyspace keyspace, ReplySink reply) {
    reply.array((mode.listsKeys() ? 4 : 3) + (mode.measuresSpace() ? 1 : 0) + moreCount);
    reply.integer(results.stream().filter(each -> each.result().outcome().isWrite()).count());
    reply.bulk(Long.toString(mode.cursor()));
    reply.integer(keyspace.context().revision());
  }

  /** Begins an array of a length, and writes its first 3, 7 or 9 elements. */
  static void replyKey(KeyResult key, int length, ReplySink reply) {
    ValueRestorer.Result result = key.result();
    reply.array(length);
    reply.bulk(key.key());
    reply.bulk(result.outcome().name().toLowerCase(Locale.ROOT));
    reply.integer(result.origin());
    if (length >= 7) {
      reply.bulk(result.type() == null ? "none" : result.type().redisName());
      reply.integer(result.conflicts());
      reply.integer(result.loss());
      reply.integer(result.isRecreated() ? 1 : 0);
    }
    if (length >= 9) {
      reply.bulk(result.cause().word());
      reply.integer(result.isRevived() ? 1 : 0);
    }
  }

  /**
   * REWIND key [key ...] TO time [UNTIL time] [option ...] [DRYRUN]. TO ~n goes back n versions of
   * each key.
   */
  private static RewindChoice planKeys(
      Arguments args, Keyspace keyspace, CommandTable table, boolean isSliced) {
    boolean isDryRun = args.is(args.count() - 1, "dryrun");
    UndoOptions options = new UndoOptions(keyspace, table, isSliced);
    int end = takeOptionsOfKeys(args, keyspace, options, isSliced);
    Errors.require(options.keys().isEmpty(), "ERR KEY needs MATCH or DB");
    boolean hasUntil = isSliced && args.is(end - 1, "until");
    int time = hasUntil ? end - 2 : end;
    int keyCount = time - 2;
    Errors.require(keyCount >= 1 && args.is(time - 1, "to"), Errors.SYNTAX);
    List<Keyspace> moments = moments(args, time, keyCount, keyspace);
    List<byte[]> keys = new ArrayList<>();
    long rows = 0;
    for (int i = 0; i < keyCount; i++) {
      keys.add(args.bytes(1 + i));
      KeyEntry was = moments.get(i).find(keys.get(i));
      rows += isSliced ? 1 : rowsOf(was);
    }
    if (keyCount > 1 && rows > MAX_ROWS_OF_KEYS) {
      throw new CommandException(
          "ERR these keys have over " + MAX_ROWS_OF_KEYS + " elements: name fewer keys");
    }
    long until = hasUntil ? new Moments(keyspace).find(args, end).revision() : RewindJob.NONE;
    if (hasUntil) {
      moments.forEach(then -> requireOrder(then.context().revision(), until));
    }
    UndoScope scope = null;
    if (!options.isEmpty()) {
      if (args.text(time).startsWith("~")) {
        throw options.needsError("a time after TO, not ~n");
      }
      CommandContext then = moments.get(0).context();
      scope = options.scope(then.revision(), then.stampMillis(), until, false);
    }
    Mode mode = new Mode(isDryRun, true, false, RewindJob.NONE, until, scope, RewindJob.NONE);
    Plan plan = new Plan(keys, moments, List.of(), mode, RewindJob.NONE, RewindJob.NONE);
    return new RewindChoice(plan, options, RewindChoice.Notices.NONE);
  }

  private static void requireOrder(long toRevision, long untilRevision) {
    Errors.require(
        toRevision <= untilRevision, "ERR the time after TO is later than the time after UNTIL");
  }

  /** The number of rows to copy for a key. */
  private static long rowsOf(KeyEntry entry) {
    return 1 + (entry.exists() ? entry.requireType().rowsOf(entry.size()) : 0);
  }

  /** Finds the moment for each key. This happens for all keys before the first is written. */
  static List<Keyspace> moments(Arguments args, int time, int keyCount, Keyspace keyspace) {
    List<Keyspace> moments = new ArrayList<>();
    boolean isVersion = args.length(time) > 0 && args.byteAt(time, 0) == '~';
    if (isVersion) {
      long versionsBack = requireVersionsBack(args, time);
      if (versionsBack * keyCount > KeyHistory.MAX_VERSIONS) {
        throw new CommandException(TOO_MANY_VERSIONS + "name fewer keys");
      }
      for (int i = 0; i < keyCount; i++) {
        moments.add(versionBack(keyspace, args.bytes(1 + i), versionsBack));
      }
      return moments;
    }
    Timeline.Point point = new Moments(keyspace).find(args, time);
    Keyspace then = keyspace.at(point.revision(), point.stampMillis());
    for (int i = 0; i < keyCount; i++) {
      moments.add(then);
    }
    return moments;
  }

  private static long requireVersionsBack(Arguments args, int argument) {
    String text = args.text(argument);
    long versionsBack =
        Numbers.requireLong(RedisText.ascii(text.substring(1)), Errors.NOT_AN_INTEGER);
    if (versionsBack < 1 || versionsBack > MAX_VERSIONS_BACK) {
      throw new CommandException("ERR '" + text + "' must be between ~1 and ~" + MAX_VERSIONS_BACK);
    }
    return versionsBack;
  }

  /**
   * The keyspace just before a key's n-th last event, for TO ~n. Its timestamp is 0, so expired
   * values are visible.
   */
  private static Keyspace versionBack(Keyspace keyspace, byte[] key, long versionsBack) {
    List<HistoryEvent> events = new ArrayList<>();
    KeyHistory history = new KeyHistory(keyspace, key);
    long horizon = history.horizon();
    boolean isWhole =
        history.walk(
            horizon,
            keyspace.history().lastRevision(),
            event -> {
              events.add(event);
              return events.size() < versionsBack;
            });
    if (!isWhole) {
      throw new CommandException(TOO_MANY_VERSIONS + "give a revision or a time");
    }
    if (events.size() == versionsBack) {
      return keyspace.at(events.get(events.size() - 1).revision() - 1, 0);
    }
    history.requireAskable(horizon - 1);
    String name = new String(key, StandardCharsets.UTF_8);
    if (horizon > 0) {
      throw new CommandException(
          "COMPACTED version ~" + versionsBack + " of '" + name + "' is no longer kept");
    }
    throw new CommandException("ERR '" + name + "' has no version ~" + versionsBack);
  }

  /** REWIND MATCH pattern TO time [option ...]. */
  private static RewindChoice planMatching(Arguments args, PageRequest request) {
    request.options.page.pattern = new GlobPattern(args.bytes(2));
    if (request.options.confirmed != null) {
      throw Errors.syntax();
    }
    request.hasAllKeys = args.is(2, "*");
    return request.plan(RewindJob.NONE);
  }

  /**
   * REWIND DB TO time CONFIRM revision [option ...]: fails if the database has changed since the
   * revision that the caller confirms. UNTIL and DRYRUN lose no write, so they need no CONFIRM.
   */
  private static RewindChoice planDatabase(
      Arguments args, Keyspace keyspace, PageRequest request, boolean isSliced) {
    request.hasAllKeys = true;
    RewindOptions options = request.options;
    Moment.Revision confirmed = options.confirmed;
    if (confirmed == null && isSliced && (options.until != null || options.isDryRun)) {
      if (!options.isDryRun
          && keyspace.has(Feature.UNAMBIGUOUS_DB)
          && request.hasKey(args.bytes(1))) {
        throw new CommandException(
            "ERR '"
                + args.text(1)
                + "' is also the name of a key. Use REWIND MATCH "
                + args.text(1)
                + " for that key, or REWIND MATCH * for the database");
      }
      return request.plan(RewindJob.NONE);
    }
    if (confirmed == null) {
      throw new CommandException(
          "ERR add CONFIRM and the last revision that you have seen, as TIMELINE NOW shows it");
    }
    requireUnchanged(keyspace, request.moments.find(confirmed).revision());
    return request.plan(keyspace.history().lastRevision());
  }

  /** Throws if the selected database has changed after a revision. */
  static void requireUnchanged(Keyspace keyspace, long seen) {
    long changed = KeyDiff.firstChange(keyspace, seen);
    if (changed == KeyDiff.UNKNOWN) {
      throw new CommandException(
          "ERR more than "
              + KeyDiff.MAX_CHANGES
              + " changes since @"
              + seen
              + ": confirm a later revision");
    }
    if (changed != 0) {
      throw new CommandException(
          "ERR the database has changed since @" + seen + ": in @" + changed);
    }
  }

  /**
   * Finds one page of the keys that differ from the moment. Without UNTIL, keys of an earlier page
   * may appear again. They are equal by then and do not count.
   */
  private static final class PageRequest {
    private final Keyspace keyspace;
    private final Moments moments;
    private final RewindOptions options;
    private final List<byte[]> keys = new ArrayList<>();
    private final Map<ByteBuffer, MissingKeys.Key> missing = new LinkedHashMap<>();
    private boolean hasAllKeys;
    private long pageRows;

    /**
     * Whether {@link #missing} has a cache key already. A page reports only one, because listing
     * millions would slow the undo.
     */
    private boolean hasCacheKey;

    /** The bytes that the revision which finishes this page writes, without the keys' elements. */
    private long pageBytes;

    private final boolean isPlanned;

    PageRequest(
        Arguments args,
        int time,
        Keyspace keyspace,
        CommandTable table,
        boolean isSliced,
        boolean isPlanned) {
      this.isPlanned = isPlanned;
      this.keyspace = keyspace;
      this.moments = new Moments(keyspace);
      this.options = new RewindOptions(args, time, isSliced, keyspace, table);
    }

    /** Whether a key exists now, or existed at the moment after TO. */
    boolean hasKey(byte[] key) {
      Timeline.Point point = moments.find(options.moment);
      try {
        return keyspace.find(key).exists()
            || keyspace.at(point.revision(), point.stampMillis()).find(key).exists();
      } catch (BelowFloorException e) {
        return false; // Nobody can mean a key without history.
      }
    }

    RewindChoice plan(long confirmedRevision) {
      Timeline.Point point = moments.find(options.moment);
      Keyspace then = keyspace.at(point.revision(), point.stampMillis());
      Keyspace end = keyspace;
      if (options.until != null) {
        Timeline.Point until = moments.find(options.until);
        requireOrder(point.revision(), until.revision());
        end = keyspace.at(until.revision(), Math.max(point.stampMillis(), until.stampMillis()));
      }
      long endRevision =
          options.until == null ? keyspace.history().lastRevision() : end.context().revision();
      long first = isPlanned ? firstOfPlanned(point.revision(), endRevision) : point.revision();
      Keyspace from =
          first == point.revision() ? then : keyspace.at(first, keyspace.history().stampOf(first));
      KeyDiff diff = new KeyDiff(keyspace, from, first, end, endRevision, true);
      if (options.listsMissing) {
        diff.visitMissing(this::addMissing);
      }
      long until = options.until == null ? RewindJob.NONE : endRevision;
      UndoScope scope =
          options.undo.isEmpty()
              ? null
              : options
                  .undo
                  .scope(point.revision(), point.stampMillis(), until, options.isOnlyRewound)
                  .within(options.page.pattern, options.page.excluded);
      if (!options.undo.keys().isEmpty()) {
        return choiceOf(
            planListedKeys(from, scope, until, confirmedRevision), RewindChoice.Notices.NONE);
      }
      // An author's key may exist at neither moment. The job finds out who wrote each key.
      boolean hasAuthor = scope != null && (scope.isSelective() || options.undo.hasCorrection());
      boolean hasTransientKeys =
          isPlanned
              || hasAuthor
              || (scope != null
                  && (scope.requeues() || FrozenUndos.mayHaveRevivedKeys(keyspace, scope)));
      if (hasTransientKeys) {
        diff.visitTransient(
            key -> options.page.matches(key, keyspace) ? add(key, then) : hasRoom());
      }
      TimelineCommands.requireCursor(diff, options.page.cursor);
      // Pages would read the changes of all other databases. A client cannot skip this one itself,
      // because DBSIZE leaves out the missing keys.
      boolean isEmpty =
          options.listsMissing && !hasTransientKeys && options.page.cursor == 0 && diff.isEmpty();
      KeyDiff.Visitor visitor =
          (key, change, type, revision, laterRevision) -> {
            if (options.page.matches(key, keyspace)
                && (!options.isOnlyRewound
                    || hasAuthor
                    || isRewind(laterRevision)
                    || isRewind(LaterWrites.last(keyspace, key, point.revision(), endRevision)))) {
              add(key, then);
            }
            return hasRoom();
          };
      long next = isEmpty ? 0 : diff.page(options.page.cursor, options.page.count, visitor);
      if (isPlanned && next == KeyDiff.ALL_KEYS && keys.size() < options.page.count && hasRoom()) {
        // The search for transient keys must not cost a small undo a page of its own.
        next = diff.page(next, options.page.count - keys.size(), visitor);
      }
      boolean undoesAll =
          hasAllKeys && options.page.excluded.isEmpty() && !options.isOnlyRewound && !hasAuthor;
      boolean isFirstOfAll = options.page.cursor == 0 && hasAllKeys && !options.isDryRun;
      Undo completed = null;
      if (next == 0 && undoesAll && !options.isDryRun) {
        completed = new Undo(keyspace.databases().selected(), point.revision(), endRevision);
      }
      boolean mayRestoreIndexes =
          keyspace.has(Feature.SEARCH) && next == 0 && (!options.isDryRun || options.listsCauses);
      long flush =
          mayRestoreIndexes && !undoesAll
              ? lastUndoneFlush(point.revision(), endRevision, scope)
              : 0;
      if (flush != 0 && hasAllKeys && options.page.excluded.isEmpty() && !options.isDryRun) {
        completed = new Undo(keyspace.databases().selected(), flush - 1, flush);
      }
      boolean restoresIndexes = mayRestoreIndexes && (undoesAll || flush != 0);
      Plan plan =
          planOf(
              then,
              modeOf(next, until, scope),
              confirmedRevision,
              restoresIndexes ? point.revision() : RewindJob.NONE);
      return choiceOf(plan, new RewindChoice.Notices(isFirstOfAll, completed));
    }

    private RewindChoice choiceOf(Plan plan, RewindChoice.Notices notices) {
      return new RewindChoice(plan, options.undo, notices);
    }

    /**
     * Where the search for keys begins. An undo of a patch must also find the keys in which that
     * has only recorded a write, so it begins before those writes.
     */
    private long firstOfPlanned(long to, long until) {
      if (!options.undo.mayTakePatches()) {
        return to;
      }
      long oldest =
          new PatchRecords(keyspace)
              .between(to, until)
              .mapToLong(each -> each.oldestRevision)
              .min()
              .orElse(to);
      return Math.max(keyspace.history().past().horizon(), Math.min(to, oldest));
    }

    /**
     * Plans a page of the keys that KEY lists. The cursor is the number of listed keys that earlier
     * pages have covered.
     */
    private Plan planListedKeys(
        Keyspace then, @Nullable UndoScope scope, long until, long confirmedRevision) {
      List<byte[]> listed = options.undo.keys();
      Errors.require(
          options.page.cursor >= 0 && options.page.cursor < listed.size(), Errors.INVALID_CURSOR);
      int next = (int) options.page.cursor;
      for (long end = Math.min(listed.size(), next + options.page.count);
          next < end && hasRoom();
          next++) {
        byte[] key = listed.get(next);
        try {
          if (options.page.matches(key, keyspace) && mayBeWritten(key, then, until)) {
            add(key, then);
          }
        } catch (BelowFloorException e) {
          addMissing(new MissingKeys.Key(key, true, e.reason()), 0);
        }
      }
      return planOf(
          then, modeOf(next % listed.size(), until, scope), confirmedRevision, RewindJob.NONE);
    }

    /**
     * Whether the interval has written a listed key, or the key's history is too short to tell. As
     * on any other page, the remaining keys are left out.
     */
    private boolean mayBeWritten(byte[] key, Keyspace then, long until) {
      long to = then.context().revision();
      return new KeyHistory(keyspace, key).horizon() > to
          || LaterWrites.last(keyspace, key, to, until) != 0;
    }

    private Mode modeOf(long cursor, long until, @Nullable UndoScope scope) {
      return new Mode(
          options.isDryRun,
          options.listsKeys,
          options.listsCauses,
          cursor,
          until,
          scope,
          options.earlierBytes);
    }

    private Plan planOf(Keyspace then, Mode mode, long confirmedRevision, long indexRevision) {
      return new Plan(
          keys,
          Collections.nCopies(keys.size(), then),
          List.copyOf(missing.values()),
          mode,
          confirmedRevision,
          indexRevision);
    }

    /** The revision of the last flush or swap of the database that this command undoes, or 0. */
    private long lastUndoneFlush(long to, long until, @Nullable UndoScope scope) {
      RevisionAuthors authors = new RevisionAuthors(keyspace);
      return options.isOnlyRewound || !options.undo.mayTakeFlush()
          ? 0
          : Namespaces.spans(keyspace.history().past(), keyspace.databases().selected(), to, until)
              .stream()
              .mapToLong(Namespaces.Span::first)
              .filter(
                  first ->
                      first > to && (scope == null || scope.takesReset(keyspace, authors, first)))
              .findFirst()
              .orElse(0);
    }

    /** Adds a key to the page, unless it is a cache key. Returns whether the page can take more. */
    private boolean add(byte[] key, Keyspace then) {
      if (isCacheKey(key)) { // Its value from before the setting may be stale.
        return !options.listsMissing
            || addMissing(new MissingKeys.Key(key, true, FloorReason.CACHE), 0);
      }
      KeyEntry was = then.find(key);
      keys.add(key);
      pageRows += rowsOf(was) + (options.undo.isEmpty() ? 0 : UNDO_ROWS);
      pageBytes += ValueRestorer.keyBytes(was) + (options.undo.isEmpty() ? 0 : UNDO_BYTES);
      long indexBytes = keyspace.participants().indexes().bytesToRewind(keyspace, then, was);
      pageRows += indexBytes / KeyIndexes.ROW_BYTES;
      pageBytes += indexBytes;
      return hasRoom();
    }

    /**
     * Reports a key without history, if the options select it. A truncated name counts as matching
     * the pattern. Returns whether the page can take more.
     */
    private boolean addMissing(MissingKeys.Key key, long revision) {
      boolean isOfCache = key.reason() == FloorReason.CACHE;
      if (!(isOfCache && hasCacheKey)
          && (!key.isWhole() || options.page.matches(key.name(), keyspace))
          && (key.rest() == null || options.page.mayMatchSomeOf(key.rest()))
          && (!options.isOnlyRewound || isRewind(revision))
          && missing.putIfAbsent(ByteBuffer.wrap(key.name()), key) == null) {
        hasCacheKey |= isOfCache;
        pageRows++;
        pageBytes += ValueRestorer.keyBytes(key.name());
      }
      return hasRoom();
    }

    private boolean isCacheKey(byte[] key) {
      return keyspace.history().rules().cache().covers(keyspace.databases().selected(), key);
    }

    private boolean hasRoom() {
      RevisionMeter meter = keyspace.meter();
      long maxBytes = meter.isOn() ? meter.budgetBytes() / PAGES_IN_BUDGET : Long.MAX_VALUE;
      return pageRows < MAX_PAGE_ROWS && pageBytes < maxBytes;
    }

    /**
     * Whether a REWIND wrote a revision. Checking the first change is enough, because REWIND is
     * never part of a transaction.
     */
    private boolean isRewind(long revision) {
      return revision > keyspace.history().past().horizon()
          && SlicedRewind.isRewind(KeyHistory.firstOperationOf(keyspace, revision));
    }
  }
}
