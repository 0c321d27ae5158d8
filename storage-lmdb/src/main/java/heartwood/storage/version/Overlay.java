package heartwood.storage.version;

import heartwood.storage.KeySpan;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The rows written since the last checkpoint was sealed, ordered and in memory. Each key has the
 * versions written since then, the newest first; a version may be a deletion. Nothing is removed or
 * changed in place until the overlay is {@link #clear cleared}. So a reader that ignores versions
 * newer than its revision has a stable view.
 *
 * <p>One thread writes. Any thread reads, at a revision committed before it began, without a lock.
 */
final class Overlay implements HashIndex.KeyCheck, OrderedIndex.KeyOrder {
  /*
   *   HashIndex ───┐                 Slabs, big endian, aligned to 8
   *   (one key)    ▼            ┌─►  key:      length(2) bytes ...
   *              heads[row] ────┤
   *   OrderedIndex ▲            └─►  version:  prev(4) jump(4) depth(4) length(4) born(8) value ...
   *   (scans) ─────┘                            │       │                          └─ as in LMDB ─┘
   *                                             │       └─► an older version: a skip pointer
   *                                             └─► the previous version; 0: none in this overlay
   *
   * A length of -1 is a deletion; -2 is a deletion whose former version is not kept in the history.
   * The skip pointers make a search among n versions O(log n) without moving anything (Myers, "An
   * applicative random-access stack", 1983). Only every 16th version, an anchor, is part of that
   * stack, because finding its pointer reads old versions, which are seldom in the CPU's cache. The
   * others point to the anchor before them. The oldest version is an anchor that points to itself.
   *
   * A head is published with release semantics after its bytes are written. When the array of heads
   * grows, a reader may still use the old one. There it misses only versions that are newer than
   * its view.
   */
  static final int NONE = 0;

  private static final VarHandle HEAD = MethodHandles.arrayElementVarHandle(long[].class);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /**
   * If fewer than one in this many places hold a row, the index is too large. Leaves are normally
   * at least half full.
   */
  private static final int SPARSE = 8;

  /** An index for this many rows is never too large. */
  private static final int SMALL_ROWS = 1 << 14;

  private static final int ANCHOR_DISTANCE = 16;

  private static final int VERSION_HEADER_BYTES = 24;
  private static final int JUMP = 4;
  private static final int DEPTH = 8;
  private static final int LENGTH = 12;
  private static final int BORN = 16;
  private static final int DELETION = -1;

  /** A flag in the length: the former version is not kept in the history. */
  private static final int FORGETTING = 1 << 30;

  private static final int FORGETTING_DELETION = -2;

  private final Slabs slabs = new Slabs();
  private final HashIndex hashIndex;
  private final OrderedIndex orderedIndex = new OrderedIndex(this);
  private final ShadowedRanges shadowed = new ShadowedRanges();
  private final OverlayLog log = new OverlayLog();

  /** By row: the addresses of the key (upper half) and of the newest version (lower half). */
  private volatile long[] heads;

  /** Row number 0 is never used. */
  private int rowCount = 1;

  private int versionCount;

  /**
   * The revision of the newest version. It is set before the ordered index changes, so other
   * threads may read it under that index's sequence lock, or once the overlay is sealed.
   */
  private long lastRevision;

  private volatile long bytes;
  private volatile long bytesWhenEmpty;

  /** The time that it took to apply the entries of this overlay. */
  private final AtomicLong replayNanos = new AtomicLong();

  /** The number of open views on other threads. */
  private final AtomicInteger views = new AtomicInteger();

  /** Creates an overlay that will probably hold this many rows. */
  Overlay(int expectedRows) {
    hashIndex = new HashIndex(Math.max(1024, expectedRows));
    heads = new long[Math.max(1024, ArrayGrowth.lengthFor(expectedRows))];
    countBytes();
    bytesWhenEmpty = bytes;
  }

  /** Opens a view for another thread. The overlay cannot be cleared until the view is closed. */
  void openView() {
    views.incrementAndGet();
  }

  void closeView() {
    views.decrementAndGet();
  }

  /**
   * Removes everything but keeps most of the memory, so that the garbage collector need not move
   * new memory. Does nothing if a view is open, or if the memory is far more than was needed last.
   * No new view may be opened before the call.
   *
   * @return whether the overlay can be reused
   */
  boolean clear() {
    int capacity = Math.max(orderedIndex.capacity(), heads.length);
    boolean isTooLarge = capacity > SMALL_ROWS && rowCount < capacity / SPARSE;
    if (views.get() != 0 || isTooLarge) {
      return false;
    }
    slabs.clear();
    hashIndex.clear();
    orderedIndex.clear();
    shadowed.clear();
    log.clear();
    rowCount = 1;
    versionCount = 0;
    replayNanos.set(0);
    countBytes();
    bytesWhenEmpty = bytes;
    return true;
  }

  /** Whether a value is so large that {@link #clear} does not keep its memory. */
  boolean hasOversizedValue() {
    return slabs.hasOversizedPiece();
  }

  /**
   * Adds a version of a key; null deletes. Visible to readers of revision {@code born}.
   *
   * @param isFormerKept whether the history keeps the former version
   * @return the number of the row
   */
  int put(byte[] key, long keyHash, long born, byte @Nullable [] value, boolean isFormerKept) {
    int length =
        value != null
            ? value.length | (isFormerKept ? 0 : FORGETTING)
            : isFormerKept ? DELETION : FORGETTING_DELETION;
    lastRevision = born;
    int row = hashIndex.find(key, keyHash, this);
    if (row != 0) {
      long head = heads[row];
      int version = writeVersion((int) head, born, value, length);
      HEAD.setRelease(heads, row, (head & 0xffffffff00000000L) | (version & 0xffffffffL));
      if (isDeletion((int) head) != (value == null)) {
        orderedIndex.setLive(key, value != null, born);
      }
    } else {
      if (rowCount == heads.length) {
        heads = Arrays.copyOf(heads, ArrayGrowth.lengthFor(rowCount));
      }
      row = rowCount++;
      long keyAddress = writeKey(key);
      int version = writeVersion(NONE, born, value, length);
      HEAD.setRelease(heads, row, keyAddress << 32 | (version & 0xffffffffL));
      hashIndex.add(keyHash, row);
      orderedIndex.insert(key, row, value != null);
    }
    versionCount++;
    countBytes();
    return row;
  }

  private int writeKey(byte[] key) {
    int address = slabs.allocate(2 + key.length);
    byte[] slab = slabs.slab(address);
    int offset = Slabs.offset(address);
    slab[offset] = (byte) (key.length >>> 8);
    slab[offset + 1] = (byte) key.length;
    System.arraycopy(key, 0, slab, offset + 2, key.length);
    return address;
  }

  private int writeVersion(int previous, long born, byte @Nullable [] value, int length) {
    int valueBytes = value == null ? 0 : value.length;
    int address = slabs.allocate(VERSION_HEADER_BYTES + valueBytes);
    byte[] slab = slabs.slab(address);
    int offset = Slabs.offset(address);
    INT.set(slab, offset, previous);
    if (previous == NONE) {
      INT.set(slab, offset + JUMP, address);
      INT.set(slab, offset + DEPTH, 0);
    } else {
      int depth = word(previous, DEPTH) + 1;
      int anchor = anchorOf(previous);
      INT.set(slab, offset + JUMP, depth % ANCHOR_DISTANCE == 0 ? jumpAfter(anchor) : anchor);
      INT.set(slab, offset + DEPTH, depth);
    }
    INT.set(slab, offset + LENGTH, length);
    LONG.set(slab, offset + BORN, born);
    if (value != null) {
      System.arraycopy(value, 0, slab, offset + VERSION_HEADER_BYTES, valueBytes);
    }
    return address;
  }

  /** The nearest anchor at or before a version. */
  private int anchorOf(int version) {
    return word(version, DEPTH) % ANCHOR_DISTANCE == 0 ? version : word(version, JUMP);
  }

  /** The skip pointer of the anchor that follows this one. */
  private int jumpAfter(int anchor) {
    int jump = word(anchor, JUMP);
    int farther = word(jump, JUMP);
    boolean isEven =
        word(anchor, DEPTH) - word(jump, DEPTH) == word(jump, DEPTH) - word(farther, DEPTH);
    return isEven ? farther : anchor;
  }

  private int word(int version, int at) {
    return (int) INT.get(slabs.slab(version), Slabs.offset(version) + at);
  }

  private void countBytes() {
    long indexes = hashIndex.bytes() + orderedIndex.bytes() + 8L * heads.length;
    long now = slabs.bytes() + indexes + log.bytes();
    if (now != bytes) { // Avoid a volatile write: its fence is expensive here.
      bytes = now;
    }
  }

  /**
   * The version of a key that is visible at a revision, or {@link #NONE} if this overlay has none.
   */
  int find(byte[] key, long keyHash, long revision) {
    int row = isEmpty() ? 0 : hashIndex.find(key, keyHash, this); // An empty index may be large.
    return row == 0 ? NONE : versionAt(row, revision);
  }

  int versionAt(int row, long revision) {
    int version = (int) (long) HEAD.getAcquire(heads, row);
    while (born(version) > revision) {
      int previous = previous(version);
      if (previous == NONE) {
        return NONE;
      }
      int jump = word(version, JUMP);
      version = born(jump) > revision ? jump : previous;
    }
    return version;
  }

  /**
   * The oldest version born after a revision, among {@code newest} and those before it. Returns
   * {@code newest} if there is none.
   */
  int oldestAfter(int newest, long revision) {
    int version = newest;
    while (previous(version) != NONE && born(previous(version)) > revision) {
      int jump = word(version, JUMP);
      version = born(jump) > revision ? jump : previous(version);
    }
    return version;
  }

  /** How many versions a row has here, up to and including this one. */
  int countUpTo(int version) {
    return word(version, DEPTH) + 1;
  }

  /**
   * Lists a version and all before it, the newest first. Each step back waits for memory. So it
   * finds the anchors first, and then steps back from all of them at once, which overlaps the
   * waits.
   */
  void listUpTo(int version, int[] target) {
    int count = countUpTo(version);
    int firstAnchor = (count - 1) % ANCHOR_DISTANCE;
    target[0] = version;
    for (int at = 1; at <= firstAnchor; at++) {
      target[at] = previous(target[at - 1]);
    }
    for (int at = firstAnchor + ANCHOR_DISTANCE; at < count; at += ANCHOR_DISTANCE) {
      target[at] = anchorOf(previous(target[at - ANCHOR_DISTANCE]));
    }
    for (int step = 1; step < ANCHOR_DISTANCE && count > ANCHOR_DISTANCE; step++) {
      for (int at = firstAnchor + step; at < count; at += ANCHOR_DISTANCE) {
        target[at] = previous(target[at - 1]);
      }
    }
  }

  /** The addresses of a row's key (upper half) and newest version. No thread may be writing. */
  long head(int row) {
    return heads[row];
  }

  /** A byte at some distance from an address, or the last one of its slab. */
  byte byteNear(int address, int distance) {
    byte[] slab = slabs.slab(address);
    return slab[Math.min(Slabs.offset(address) + distance, slab.length - 1)];
  }

  /** The row number of a key, or 0. */
  int row(byte[] key, long keyHash) {
    return hashIndex.find(key, keyHash, this);
  }

  /** The previous version, or {@link #NONE} if this overlay has none. */
  int previous(int version) {
    return word(version, 0);
  }

  long born(int version) {
    return (long) LONG.get(slabs.slab(version), Slabs.offset(version) + BORN);
  }

  /** Whether the history keeps the version before this one. */
  boolean isFormerKept(int version) {
    int length = word(version, LENGTH);
    return length >= 0 ? (length & FORGETTING) == 0 : length == DELETION;
  }

  boolean isDeletion(int version) {
    return length(version) < 0;
  }

  /** Read-only. The bytes never change. */
  ByteBuffer value(int version) {
    return slabs.view(version, VERSION_HEADER_BYTES, length(version));
  }

  /** The revision and the value, in the format of the table {@code current}. */
  ByteBuffer bornAndValue(int version) {
    return slabs.view(version, BORN, 8 + length(version));
  }

  private int length(int version) {
    int length = word(version, LENGTH);
    return length >= 0 ? length & ~FORGETTING : length;
  }

  ByteBuffer key(int row) {
    int address = keyAddress(row);
    return slabs.view(address, 2, keyLength(address));
  }

  void pointAtKey(int row, KeySpan span) {
    int address = keyAddress(row);
    span.set(slabs.slab(address), Slabs.offset(address) + 2, keyLength(address));
  }

  byte[] keyBytes(int row) {
    int address = keyAddress(row);
    int from = Slabs.offset(address) + 2;
    return Arrays.copyOfRange(slabs.slab(address), from, from + keyLength(address));
  }

  @Override
  public boolean hasKey(int row, byte[] key) {
    int address = keyAddress(row);
    int from = Slabs.offset(address) + 2;
    return Arrays.equals(slabs.slab(address), from, from + keyLength(address), key, 0, key.length);
  }

  @Override
  public int compare(byte[] key, int row) {
    int address = keyAddress(row);
    int from = Slabs.offset(address) + 2;
    return Arrays.compareUnsigned(
        key, 0, key.length, slabs.slab(address), from, from + keyLength(address));
  }

  private int keyAddress(int row) {
    return (int) ((long) HEAD.getAcquire(heads, row) >>> 32);
  }

  private int keyLength(int address) {
    byte[] slab = slabs.slab(address);
    int offset = Slabs.offset(address);
    return (slab[offset] & 0xff) << 8 | (slab[offset + 1] & 0xff);
  }

  /**
   * A cursor over the rows that are visible at the revision of a snapshot, or over the newest rows
   * at {@code Long.MAX_VALUE}. Only the writer may ask an overlay that is not sealed for those.
   */
  OverlayCursor cursor(long revision) {
    long since = revision == Long.MAX_VALUE ? lastRevision : revision;
    return new OverlayCursor(this, orderedIndex, revision, since);
  }

  /**
   * A cursor over the rows that were visible at a revision of the history. Its scan records no
   * shadowed ranges, because the layers below may already lack rows whose versions are not kept.
   */
  OverlayCursor historyCursor(long revision) {
    return new OverlayCursor(this, orderedIndex, revision, TombstoneRun.NOT_RECORDED);
  }

  long lastRevision() {
    return lastRevision;
  }

  ShadowedRanges shadowed() {
    return shadowed;
  }

  /** The changes and stamps, in order of time. */
  OverlayLog log() {
    return log;
  }

  boolean isEmpty() {
    return rowCount == 1;
  }

  int rowCount() {
    return rowCount - 1;
  }

  int versionCount() {
    return versionCount;
  }

  void addReplayNanos(long nanos) {
    replayNanos.addAndGet(nanos);
  }

  /** Any thread. */
  long replayNanos() {
    return replayNanos.get();
  }

  /** Bytes of memory in use. Any thread. */
  long bytes() {
    return bytes + shadowed.bytes();
  }

  /** Bytes of memory in use or kept for reuse. Writer's thread. */
  long heldBytes() {
    return bytes() + slabs.freeBytes();
  }

  /** Bytes of memory that the rows have added. Any thread. */
  long filledBytes() {
    return bytes() - bytesWhenEmpty;
  }

  /** The share of the limit that the rows have used up; 1 at the limit. Any thread. */
  double filledShare(long limitBytes) {
    return (double) filledBytes() / Math.max(1, limitBytes - bytesWhenEmpty);
  }
}
