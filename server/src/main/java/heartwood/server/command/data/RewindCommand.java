package heartwood.server.command.data;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.Moment;
import heartwood.server.command.Numbers;
import heartwood.server.command.Texts;
import heartwood.server.command.Timeline;
import heartwood.server.keyspace.GlobPattern;
import heartwood.server.keyspace.KeyDiff;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyEvent;
import heartwood.server.keyspace.KeyHistory;
import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.Rewinding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * REWIND: restores keys to old values, as a new revision. The word TO decides between its forms:
 * MATCH is not a key if TO follows the pattern after it, and DB is not a key if TO follows it.
 */
final class RewindCommand {
  /** A page ends once it has this many rows to copy. */
  private static final long MAX_PAGE_ROWS = 10_000;

  private static final long MAX_ROWS_OF_KEYS = 100_000;

  private static final int CHUNK_BYTES = 4096;
  private static final int MAX_VERSIONS_BACK = 1000;
  private static final String TOO_MANY_VERSIONS =
      "ERR more than " + KeyHistory.MAX_VERSIONS + " versions to read: ";

  private RewindCommand() {}

  static void register(CommandTable table) {
    table.write("rewind", RewindCommand::rewind);
  }

  private static void rewind(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() >= 5 && args.is(1, "match") && args.is(3, "to")) {
      rewindMatching(args, keyspace, reply);
    } else if (args.is(1, "db") && args.is(2, "to")) {
      rewindDatabase(args, keyspace, reply);
    } else {
      rewindKeys(args, keyspace, reply);
    }
  }

  /**
   * REWIND key [key ...] TO time [DRYRUN]: replies for each key with its name, the result, and the
   * revision that wrote the old value. TO ~n goes back n versions of each key.
   */
  private static void rewindKeys(Arguments args, Keyspace keyspace, ReplySink reply) {
    int last = args.count() - 1;
    boolean isDryRun = args.is(last, "dryrun");
    int time = isDryRun ? last - 1 : last;
    int keyCount = time - 2;
    if (keyCount < 1 || !args.is(time - 1, "to")) {
      throw Errors.syntax();
    }
    List<Keyspace> moments = moments(args, time, keyCount, keyspace);
    requireBounded(args, moments);
    Rewinding rewinding = new Rewinding(keyspace, isDryRun);
    reply.array(keyCount);
    for (int i = 0; i < keyCount; i++) {
      byte[] key = args.bytes(1 + i);
      Rewinding.Result result = rewinding.rewind(key, moments.get(i));
      reply.array(3);
      reply.bulk(key);
      reply.bulk(result.outcome().name().toLowerCase(Locale.ROOT));
      reply.integer(result.origin());
    }
  }

  /**
   * Limits the total size of several keys, because every node must copy them at once. A single key
   * may have any size.
   */
  private static void requireBounded(Arguments args, List<Keyspace> moments) {
    long rows = 0;
    for (int i = 0; i < moments.size(); i++) {
      rows += rowsOf(moments.get(i).find(args.bytes(1 + i)));
    }
    if (moments.size() > 1 && rows > MAX_ROWS_OF_KEYS) {
      throw new CommandException(
          "ERR these keys have over " + MAX_ROWS_OF_KEYS + " elements: name fewer keys");
    }
  }

  /** The number of rows to copy for a key. */
  private static long rowsOf(KeyEntry entry) {
    boolean isString = entry.type() == KeyType.STRING;
    return 1 + (isString ? entry.size() / CHUNK_BYTES : entry.size());
  }

  /** Finds the moment for each key. This happens for all keys before the first is written. */
  private static List<Keyspace> moments(Arguments args, int time, int keyCount, Keyspace keyspace) {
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
    long versionsBack = Numbers.requireLong(Texts.ascii(text.substring(1)), Errors.NOT_AN_INTEGER);
    if (versionsBack < 1 || versionsBack > MAX_VERSIONS_BACK) {
      throw new CommandException("ERR '" + text + "' must be between ~1 and ~" + MAX_VERSIONS_BACK);
    }
    return versionsBack;
  }

  /** The moment before one of a key's last events. The stamp 0 hides no expired values. */
  private static Keyspace versionBack(Keyspace keyspace, byte[] key, long versionsBack) {
    List<KeyEvent> events = new ArrayList<>();
    KeyHistory history = new KeyHistory(keyspace, key);
    long horizon = history.horizon();
    boolean isWhole =
        history.walk(
            horizon,
            keyspace.lastRevision(),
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

  /** REWIND MATCH pattern TO time [CURSOR cursor] [COUNT n] [DRYRUN]. */
  private static void rewindMatching(Arguments args, Keyspace keyspace, ReplySink reply) {
    PageRequest request = new PageRequest(args, 4, keyspace);
    request.options.pattern = new GlobPattern(args.bytes(2));
    if (request.confirmed != null) {
      throw Errors.syntax();
    }
    request.run(reply);
  }

  /**
   * REWIND DB TO time CONFIRM revision [CURSOR cursor] [COUNT n] [DRYRUN]: fails if the database
   * has changed since the revision that the caller confirms.
   */
  private static void rewindDatabase(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() < 4) {
      throw Errors.syntax();
    }
    PageRequest request = new PageRequest(args, 3, keyspace);
    Moment.Revision confirmed = request.confirmed;
    if (confirmed == null) {
      throw new CommandException(
          "ERR add CONFIRM and the last revision that you have seen, as TIMELINE NOW shows it");
    }
    long seen = request.moments.find(confirmed).revision();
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
    request.run(reply);
  }

  /**
   * Rewinds one page of the keys that differ from the moment. Replies with the number of restored
   * or deleted keys, the next cursor or 0, and its own revision, which the next call must confirm.
   * Keys of an earlier page may appear again. They are equal by then and do not count.
   */
  private static final class PageRequest {
    private final Keyspace keyspace;
    private final Moments moments;
    private final Moment moment;
    private final TimelineCommands.PageOptions options = new TimelineCommands.PageOptions();
    private boolean isDryRun;
    private Moment.@Nullable Revision confirmed;
    private long pageRows;

    PageRequest(Arguments args, int time, Keyspace keyspace) {
      this.keyspace = keyspace;
      this.moments = new Moments(keyspace);
      this.moment = Moment.parse(args.text(time));
      options.count = TimelineCommands.MAX_COUNT;
      for (int i = time + 1; i < args.count(); i++) {
        if (args.is(i, "dryrun")) {
          isDryRun = true;
        } else if (args.is(i, "confirm") && i + 1 < args.count()) {
          confirmed = revision(args, ++i);
        } else {
          i = options.take(args, i);
          if (i == 0) {
            throw Errors.syntax();
          }
        }
      }
      Moments.requireFixed(moment, options.cursor);
    }

    private static Moment.Revision revision(Arguments args, int argument) {
      String text = args.text(argument);
      String written = text.startsWith("@") ? text : "@" + text;
      return (Moment.Revision) Moment.parse(written);
    }

    void run(ReplySink reply) {
      Timeline.Point point = moments.find(moment);
      Keyspace then = keyspace.at(point.revision(), point.stampMillis());
      KeyDiff diff =
          new KeyDiff(keyspace, then, point.revision(), keyspace, keyspace.lastRevision(), true);
      TimelineCommands.requireCursor(diff, options.cursor);
      List<byte[]> keys = new ArrayList<>();
      long next =
          diff.page(
              options.cursor,
              options.count,
              (key, change, type, revision, laterRevision) -> {
                if (options.pattern.matches(key, keyspace.budget())) {
                  keys.add(key);
                  pageRows += rowsOf(then.find(key));
                }
                return pageRows < MAX_PAGE_ROWS;
              });
      Rewinding rewinding = new Rewinding(keyspace, isDryRun);
      long rewound = 0;
      for (byte[] key : keys) {
        Rewinding.Outcome outcome = rewinding.rewind(key, then).outcome();
        boolean isRewound =
            outcome == Rewinding.Outcome.RESTORED || outcome == Rewinding.Outcome.DELETED;
        rewound += isRewound ? 1 : 0;
      }
      reply.array(3);
      reply.integer(rewound);
      reply.bulk(Long.toString(next));
      reply.integer(keyspace.context().revision());
    }
  }
}
