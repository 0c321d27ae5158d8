package heartwood.storage.history;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Encodes values as {@link Delta}s. Confined to one thread. */
final class DeltaEncoder {
  /*
   * Most versions of a row differ from the one before in one place, so the common prefix and suffix
   * are matched first. Only the bytes between them are searched, greedily and with a hash table of
   * four bytes, as LZ4 does. LZ4 itself would need a whole block to find these matches, and a read
   * would have to decompress all of it. Its Java library takes no dictionary.
   *
   * The output depends on earlier values, through the table and the pauses. Nothing but the size of
   * this node's file may depend on it.
   */

  /** What {@link #encode} returns for a value that is better stored as it is. */
  static final int NO_GAIN = -1;

  /** A delta must save 1/8 of a value, or it is not worth the reader's time. */
  private static final int MIN_SAVING_DIVISOR = 8;

  /** See {@link #encodeLarge}. */
  private static final int MIN_FIRST_SAVING_DIVISOR = 3;

  private static final int MIN_VALUE_BYTES = 8;
  private static final int MIN_SEARCHED_BYTES = 12;
  private static final int TABLE_BITS = 12;

  /** The search takes longer steps after each 32 bytes without a match. */
  private static final int STEP_SHIFT = 5;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** The base, followed by the value. */
  private final byte[] window = new byte[2 * Delta.MAX_VALUE_BYTES];

  /** Positions in the window, by hash. It is never cleared, so each candidate is compared. */
  private final short[] table = new short[1 << TABLE_BITS];

  private final byte[] delta = new byte[2 * Delta.MAX_VALUE_BYTES];
  private int length;

  /** The first position of the window that the delta does not cover yet. */
  private int pending;

  /** Skips searches while they fail, because random values would only waste CPU time. */
  private final SearchPause commonPause = new SearchPause();

  private final SearchPause firstVersionsPause = new SearchPause();

  /** Returns the length of the delta in {@link #bytes}, or {@link #NO_GAIN}. */
  int encode(byte[] base, byte[] value) {
    return encode(base, value, commonPause, MIN_SAVING_DIVISOR);
  }

  /**
   * Like {@link #encode}, for a large value. A row's first version has an unrelated base, so all of
   * it must be searched. While rows have no further versions, that would be a large part of each
   * write's cost, so it must save more.
   */
  int encodeLarge(byte[] base, byte[] value, boolean isFirstVersion) {
    if (isFirstVersion) {
      return encode(base, value, firstVersionsPause, MIN_FIRST_SAVING_DIVISOR);
    }
    int deltaBytes = encode(base, value);
    if (deltaBytes != NO_GAIN) {
      firstVersionsPause.onSearch(true);
    }
    return deltaBytes;
  }

  /**
   * @param savingDivisor a search counts as a success if it saves 1 / savingDivisor of the value
   */
  private int encode(byte[] base, byte[] value, SearchPause pause, int savingDivisor) {
    if (value.length < MIN_VALUE_BYTES) {
      return NO_GAIN;
    }
    int prefix = commonPrefix(base, value);
    int suffix = commonSuffix(base, value, prefix);
    boolean isSearched =
        value.length - prefix - suffix >= MIN_SEARCHED_BYTES && pause.isSearchDue();
    if (!isSearched && prefix + suffix <= value.length / MIN_SAVING_DIVISOR) {
      return NO_GAIN;
    }
    int end = base.length + value.length;
    System.arraycopy(base, 0, window, 0, base.length);
    System.arraycopy(value, 0, window, base.length, value.length);
    length = Varint.put(delta, 0, value.length);
    pending = base.length;

    if (prefix > 0) {
      putMatch(pending, base.length, prefix);
    }
    if (isSearched) {
      index(prefix, base.length - suffix);
      search(end - suffix);
    }
    if (suffix > 0) {
      putMatch(end - suffix, value.length, suffix);
    } else if (pending < end) {
      putLiterals(end, 0);
    }

    if (isSearched) {
      pause.onSearch(saves(value, savingDivisor));
    }
    return saves(value, MIN_SAVING_DIVISOR) ? length : NO_GAIN;
  }

  private boolean saves(byte[] value, int divisor) {
    return length < value.length - value.length / divisor;
  }

  /** The last delta, from offset 0. */
  byte[] bytes() {
    return delta;
  }

  /** The length of the common prefix; 0 if it is too short for a match. */
  private static int commonPrefix(byte[] base, byte[] value) {
    int mismatch = Arrays.mismatch(base, value);
    int same = mismatch < 0 ? value.length : mismatch;
    return same < Delta.MIN_MATCH_BYTES ? 0 : same;
  }

  /** The length of the common suffix after the prefix; 0 if it is too short for a match. */
  private static int commonSuffix(byte[] base, byte[] value, int prefix) {
    int most = Math.min(base.length, value.length) - prefix;
    int same = 0;
    while (same + Long.BYTES <= most && wordBefore(base, same) == wordBefore(value, same)) {
      same += Long.BYTES;
    }
    while (same < most && base[base.length - 1 - same] == value[value.length - 1 - same]) {
      same++;
    }
    return same < Delta.MIN_MATCH_BYTES ? 0 : same;
  }

  private static long wordBefore(byte[] bytes, int suffix) {
    return (long) LONG.get(bytes, bytes.length - suffix - Long.BYTES);
  }

  /**
   * Adds a range of the base to the hash table. Every second position is enough, because a match is
   * extended backwards.
   */
  private void index(int from, int to) {
    for (int at = from; at + Delta.MIN_MATCH_BYTES <= to; at += 2) {
      table[hash(intAt(at))] = (short) at;
    }
  }

  private void search(int end) {
    int at = pending;
    while (at + Delta.MIN_MATCH_BYTES <= end) {
      int four = intAt(at);
      int from = table[hash(four)];
      table[hash(four)] = (short) at;
      if (from >= at || intAt(from) != four) {
        at += 1 + ((at - pending) >>> STEP_SHIFT);
        continue;
      }
      while (at > pending && from > 0 && window[at - 1] == window[from - 1]) {
        at--;
        from--;
      }
      int mismatch = Arrays.mismatch(window, at, end, window, from, from + end - at);
      putMatch(at, at - from, mismatch < 0 ? end - at : mismatch);
      at = pending;
    }
  }

  private int intAt(int position) {
    return (int) INT.get(window, position);
  }

  private static int hash(int four) {
    return (four * 0x9E3779B1) >>> (Integer.SIZE - TABLE_BITS);
  }

  /** Writes the pending literals before a position, and the match that begins there. */
  private void putMatch(int at, int distance, int matchBytes) {
    int count = matchBytes - Delta.MIN_MATCH_BYTES;
    putLiterals(at, Math.min(count, Delta.MORE));
    putMore(count);
    length = Varint.put(delta, length, distance);
    pending = at + matchBytes;
  }

  private void putLiterals(int until, int matchBits) {
    int count = until - pending;
    delta[length++] = (byte) (Math.min(count, Delta.MORE) << 4 | matchBits);
    putMore(count);
    System.arraycopy(window, pending, delta, length, count);
    length += count;
  }

  private void putMore(int count) {
    if (count >= Delta.MORE) {
      length = Varint.put(delta, length, count - Delta.MORE);
    }
  }
}
