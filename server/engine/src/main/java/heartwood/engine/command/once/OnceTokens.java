package heartwood.engine.command.once;

import heartwood.engine.command.once.TokenRanges.Range;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The table of the tokens that ONCE has used, and their replies. Stateless.
 *
 * <pre>
 *   47 │ 00                                       → format 1 │ tokens 8 │ floor 8 │ for each range: from 8 │ to 8
 *   47 │ 01 │ time 8 │ user 4 │ length 1 │ text   → format 1 │ fingerprint 8 │ revision 8
 *   48 │ 00                                       → format 1 │ bytes of all replies 8
 *   48 │ 01 │ time 8 │ user 4 │ length 1 │ text   → the reply
 * </pre>
 *
 * Table 47 is the same on all nodes. Table 48 is not, because releases word their errors
 * differently. So its rows count in no digest and no budget, and no write depends on them.
 *
 * <p>Invariant: only tokens below the {@linkplain #floorMillis floor} are deleted, and the floor
 * stays above them. So a token that has run is never taken for a new one. A token has the date of
 * its client, so the floor falls while there is a {@link ClockOffset}. The tokens above it that
 * {@link #mayBeDeleted} are then refused too.
 */
public final class OnceTokens {
  /** The most bytes of all stored replies. */
  static final long MAX_REPLIES_BYTES = 1 << 30;

  /** The most tokens that one sweep deletes. */
  private static final int SWEEP_TOKENS = 2048;

  private static final byte FORMAT = 1;
  private static final byte TOKEN = 1;
  private static final int TIME_OFFSET = 2;
  private static final byte[] HEAD = {KeyLayout.ONCE_TOKEN, 0};
  private static final byte[] REPLIES_HEAD = {KeyLayout.ONCE_REPLY, 0};

  /**
   * What a token was used for.
   *
   * @param reply null if this node has not stored it
   */
  public record Use(long fingerprint, long revision, byte @Nullable [] reply) {}

  /**
   * @param floorMillis the floor when the retention was last changed
   * @param deleted none before {@link Feature#RUNNING_TIME}
   */
  private record Head(long count, long floorMillis, TokenRanges deleted) {
    static Head read(ReadTxn txn) {
      Row row = txn.get(HEAD);
      if (row == null) {
        return new Head(0, 0, TokenRanges.NONE);
      }
      List<Range> ranges = new ArrayList<>();
      for (int i = 2; i + 1 < row.value().remaining() / Long.BYTES; i += 2) {
        ranges.add(new Range(number(row, i), number(row, i + 1)));
      }
      return new Head(number(row, 0), number(row, 1), new TokenRanges(ranges));
    }

    byte[] encode() {
      long[] numbers =
          Arrays.copyOf(new long[] {count, floorMillis}, 2 + 2 * deleted.ranges().size());
      int next = 2;
      for (Range range : deleted.ranges()) {
        numbers[next++] = range.fromMillis();
        numbers[next++] = range.toMillis();
      }
      return row(numbers);
    }
  }

  private OnceTokens() {}

  /** Tokens with an earlier time have expired. */
  public static long floorMillis(Keyspace keyspace) {
    return floorMillis(
        keyspace.reads(), keyspace.context().stampMillis(), keyspace.clock().offset());
  }

  private static long floorMillis(ReadTxn txn, long stampMillis, ClockOffset offset) {
    long floorMillis = stampMillis - offset.millis() - SharedLimit.ONCE_RETENTION.read(txn);
    return offset.millis() == 0 ? Math.max(Head.read(txn).floorMillis(), floorMillis) : floorMillis;
  }

  /** A time that is later than all tokens that have ever expired, by whichever date. */
  public static long highestFloorMillis(Keyspace keyspace) {
    ReadTxn txn = keyspace.reads();
    long floorMillis = floorMillis(txn, keyspace.context().stampMillis(), ClockOffset.NONE);
    return keyspace.clock().offset().millis() == 0
        ? floorMillis
        : Math.max(floorMillis, Head.read(txn).deleted().endMillis());
  }

  /** Whether a token that is above the floor, and not stored, may have run all the same. */
  static boolean mayBeDeleted(Keyspace keyspace, long timeMillis) {
    if (keyspace.clock().offset().millis() == 0) {
      return false;
    }
    // Older cluster versions recorded no ranges, so a token of the wrong date may be in none.
    return (timeMillis >= endOfPresentMillis(keyspace) && timeMillis < highestFloorMillis(keyspace))
        || Head.read(keyspace.reads()).deleted().contains(timeMillis);
  }

  /** Later than every token that a client with the time of the clocks has made. */
  private static long endOfPresentMillis(Keyspace keyspace) {
    long clocksMillis = keyspace.clock().offset().toClockMillis(keyspace.context().stampMillis());
    return clocksMillis + OnceExecutor.MAX_AHEAD_MILLIS;
  }

  /**
   * Called when the clocks were set back, and the new offset is stored. It keeps the tokens expired
   * that may have run before the jump, because older cluster versions deleted them without a
   * record. If history does not show the jump, that includes the new tokens of the next minute.
   */
  public static void onClocksSetBack(Keyspace keyspace) {
    if (keyspace.reads().get(HEAD) == null) {
      return;
    }
    ClockOffset offset = keyspace.clock().offset();
    long endMillis =
        offset.beforeJumpMillis() > 0 && offset.afterJumpMillis() > 0
            ? offset.beforeJumpMillis() + OnceExecutor.MAX_AHEAD_MILLIS
            : endOfPresentMillis(keyspace);
    Head head = Head.read(keyspace.reads());
    TokenRanges deleted = head.deleted().with(0, Math.min(endMillis, highestFloorMillis(keyspace)));
    put(keyspace, new Head(head.count(), head.floorMillis(), deleted));
  }

  /** Stores the floor before the retention changes, so that a longer one cannot lower it. */
  public static void keepFloor(Keyspace keyspace) {
    Head head = Head.read(keyspace.reads());
    TokenRanges deleted =
        keyspace.clock().offset().millis() == 0
            ? head.deleted()
            : head.deleted().with(0, floorMillis(keyspace));
    put(keyspace, new Head(head.count(), highestFloorMillis(keyspace), deleted));
  }

  private static void put(Keyspace keyspace, Head head) {
    keyspace.writer().rows().putRow(HEAD, head.encode());
  }

  /** Stores a floor. Only a recovery that sets the time back may lower it. */
  public static void resetFloor(Keyspace keyspace, long floorMillis) {
    put(keyspace, new Head(count(keyspace.reads()), floorMillis, TokenRanges.NONE));
  }

  /** The number of stored tokens, including expired ones that are not swept yet. */
  public static long count(ReadTxn txn) {
    return Head.read(txn).count();
  }

  public static boolean isFull(Keyspace keyspace) {
    ReadTxn txn = keyspace.reads();
    return count(txn) >= SharedLimit.ONCE_MAX_TOKENS.read(txn);
  }

  /** Returns null if the user has not used the token, or if it was swept. */
  public static @Nullable Use find(Keyspace keyspace, int user, OnceToken token) {
    byte[] key = tokenKey(user, token);
    Row row = keyspace.reads().get(key);
    if (row == null) {
      return null;
    }
    long fingerprint = number(row, 0);
    long revision = number(row, 1);
    Row reply = keyspace.reads().get(replyKey(key));
    return new Use(fingerprint, revision, reply == null ? null : KeyLayout.bytes(reply.value()));
  }

  /**
   * Adds a token to the revision of its command, which has ended. This cannot fail for lack of
   * budget.
   *
   * @param reply null to store none
   */
  public static void add(Keyspace keyspace, int user, OnceToken token, byte @Nullable [] reply) {
    keyspace.meter().stop();
    WriteTxn txn = keyspace.command().writes();
    Head head = Head.read(txn);
    byte[] key = tokenKey(user, token);
    txn.put(HEAD, new Head(head.count() + 1, head.floorMillis(), head.deleted()).encode());
    txn.put(key, row(token.fingerprint(), txn.revision()));
    if (reply != null) {
      long bytesBefore = txn.bytes();
      addReply(txn, replyKey(key), reply);
      keyspace.meter().exempt(txn.bytes() - bytesBefore);
    }
  }

  private static void addReply(WriteTxn txn, byte[] key, byte[] reply) {
    long bytes = repliesBytes(txn) + reply.length;
    if (bytes <= MAX_REPLIES_BYTES) {
      txn.put(REPLIES_HEAD, row(bytes));
      txn.put(key, reply);
    }
  }

  /** The size of the replies that this node has stored. */
  public static long repliesBytes(ReadTxn txn) {
    Row row = txn.get(REPLIES_HEAD);
    return row == null ? 0 : number(row, 0);
  }

  /** Whether {@link #sweep} would find a token to delete at a stamp. */
  public static boolean hasExpired(ReadTxn txn, long stampMillis, ClockOffset offset) {
    return !expired(txn, stampMillis, offset, 1).isEmpty();
  }

  /** Deletes some expired tokens and their replies. */
  public static void sweep(WriteTxn txn, long stampMillis, Keyspace keyspace) {
    List<byte[]> keys = expired(txn, stampMillis, keyspace.clock().offset(), SWEEP_TOKENS);
    if (keys.isEmpty()) {
      return;
    }
    long bytes = repliesBytes(txn);
    for (byte[] key : keys) {
      txn.delete(key);
      byte[] replyKey = replyKey(key);
      Row reply = txn.get(replyKey);
      if (reply != null) {
        bytes -= reply.value().remaining();
        txn.delete(replyKey);
      }
    }
    Head head = Head.read(txn);
    TokenRanges deleted = head.deleted();
    if (keyspace.has(Feature.RUNNING_TIME)) {
      for (byte[] key : keys) {
        long timeMillis = ByteBuffer.wrap(key).getLong(TIME_OFFSET);
        deleted = deleted.with(timeMillis, timeMillis + 1);
      }
    }
    txn.put(HEAD, new Head(head.count() - keys.size(), head.floorMillis(), deleted).encode());
    txn.put(REPLIES_HEAD, row(bytes));
  }

  private static List<byte[]> expired(
      ReadTxn txn, long stampMillis, ClockOffset offset, int maxCount) {
    List<byte[]> keys = new ArrayList<>();
    if (count(txn) > 0) {
      try (Cursor cursor = txn.scan(position(0), position(floorMillis(txn, stampMillis, offset)))) {
        while (keys.size() < maxCount && cursor.next()) {
          keys.add(KeyLayout.bytes(cursor.key()));
        }
      }
    }
    return keys;
  }

  private static byte[] position(long timeMillis) {
    return beginKey(timeMillis, 0).array();
  }

  private static byte[] tokenKey(int user, OnceToken token) {
    byte[] text = token.text().toArray();
    return beginKey(token.timeMillis(), Integer.BYTES + 1 + text.length)
        .putInt(user)
        .put((byte) text.length)
        .put(text)
        .array();
  }

  private static ByteBuffer beginKey(long timeMillis, int moreBytes) {
    return ByteBuffer.allocate(2 + Long.BYTES + moreBytes)
        .put(KeyLayout.ONCE_TOKEN)
        .put(TOKEN)
        .putLong(timeMillis);
  }

  private static byte[] replyKey(byte[] tokenKey) {
    byte[] key = tokenKey.clone();
    key[0] = KeyLayout.ONCE_REPLY;
    return key;
  }

  private static byte[] row(long... numbers) {
    ByteBuffer row = ByteBuffer.allocate(1 + numbers.length * Long.BYTES).put(FORMAT);
    for (long number : numbers) {
      row.putLong(number);
    }
    return row.array();
  }

  private static long number(Row row, int position) {
    return row.value().getLong(row.value().position() + 1 + position * Long.BYTES);
  }
}
