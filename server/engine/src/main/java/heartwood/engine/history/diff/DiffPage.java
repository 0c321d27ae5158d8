package heartwood.engine.history.diff;

import heartwood.engine.history.Excerpt;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects a bounded number of changes with bounded work, and remembers where to continue.
 *
 * <p>A comparison is a nest of loops, each of which returns whether it is complete. When the page
 * is full, every loop adds its position on the way out. For the next page, every loop takes its
 * position back on the way in. Positions pass through clients, so a loop must check their range.
 */
public final class DiffPage {
  /** The length at which TIMELINE SHOW and the feed cut a name or a value. */
  public static final int MAX_VALUE_BYTES = 1 << 20;

  /**
   * The cost of reading a row, in the units of {@link #spend}. Comparing a short element in memory
   * costs 1.
   */
  public static final int ROW_WORK = 10;

  private static final int MAX_BYTES = 1 << 20;
  private static final int MIN_WORK = 10_000;
  private static final int WORK_PER_CHANGE = 50;
  private static final int BYTES_PER_WORK = 256;

  private final int maxChanges;
  private final int maxValueBytes;
  private final LongConsumer onWork;

  /** The positions of the loops at which this page begins, the outermost loop first. */
  private final Deque<byte[]> start;

  private final Deque<byte[]> end = new ArrayDeque<>();

  private final List<Change> changes = new ArrayList<>();
  private int count;
  private long bytes;
  private long work;

  /** Creates a first page. It may get a few more changes than {@code maxChanges}. */
  public DiffPage(int maxChanges, int maxValueBytes) {
    this(maxChanges, maxValueBytes, List.of(), work -> {});
  }

  /**
   * @param start the {@link #end} of the previous page
   * @param onWork is called with the total work after each step, and may throw
   */
  public DiffPage(int maxChanges, int maxValueBytes, List<byte[]> start, LongConsumer onWork) {
    this.maxChanges = maxChanges;
    this.maxValueBytes = maxValueBytes;
    this.start = new ArrayDeque<>(start);
    this.onWork = onWork;
  }

  /** Removes and returns the changes so far. They still count towards the limits. */
  public List<Change> take() {
    List<Change> taken = List.copyOf(changes);
    changes.clear();
    return taken;
  }

  public List<byte[]> end() {
    return List.copyOf(end);
  }

  public long work() {
    return work;
  }

  /**
   * Adds a change unless both values are equal. Always returns true, so that a call can end a step.
   */
  public boolean add(
      String kind,
      @Nullable ByteBuffer name,
      @Nullable ByteBuffer before,
      @Nullable ByteBuffer after) {
    return add(kind, name, null, before, after);
  }

  public boolean add(
      String kind,
      @Nullable ByteBuffer name,
      @Nullable ByteBuffer part,
      @Nullable ByteBuffer before,
      @Nullable ByteBuffer after) {
    int longest =
        Math.max(
            Math.max(lengthOf(name), lengthOf(part)), Math.max(lengthOf(before), lengthOf(after)));
    spendOnBytes(longest);
    if (!Objects.equals(before, after)) {
      changes.add(
          new Change(
              kind, copy(name), copy(part), copy(before), copy(after), longest > maxValueBytes));
      count++;
    }
    return true;
  }

  /** The length to which an excerpt must be cut. */
  public int maxValueBytes() {
    return maxValueBytes;
  }

  /** Like {@link #add}, for values that are known to differ. */
  public boolean addExcerpts(
      String kind, Excerpt name, @Nullable Excerpt before, @Nullable Excerpt after) {
    long longest =
        Math.max(
            name.length(),
            Math.max(before == null ? 0 : before.length(), after == null ? 0 : after.length()));
    spendOnBytes(longest);
    changes.add(
        new Change(kind, keep(name), null, keep(before), keep(after), longest > maxValueBytes));
    count++;
    return true;
  }

  private byte @Nullable [] keep(@Nullable Excerpt text) {
    if (text == null) {
      return null;
    }
    bytes += text.start().length;
    return text.start();
  }

  private static int lengthOf(@Nullable ByteBuffer value) {
    return value == null ? 0 : value.remaining();
  }

  private byte @Nullable [] copy(@Nullable ByteBuffer value) {
    if (value == null) {
      return null;
    }
    byte[] copy = new byte[Math.min(value.remaining(), maxValueBytes)];
    value.get(value.position(), copy);
    bytes += copy.length;
    return copy;
  }

  public void spend(long more) {
    work += more;
    onWork.accept(work);
  }

  public void spendOnBytes(long compared) {
    spend(1 + compared / BYTES_PER_WORK);
  }

  boolean isFull() {
    return count >= maxChanges
        || bytes >= MAX_BYTES
        || work >= Math.max(MIN_WORK, (long) WORK_PER_CHANGE * maxChanges);
  }

  /**
   * Runs the steps in order, beginning with the one that the previous page did not complete.
   * Returns whether all are complete.
   */
  public boolean inOrder(BooleanSupplier... steps) {
    for (long i = resumeNumber(); i < steps.length; i++) {
      if (!steps[(int) i].getAsBoolean()) {
        return stopAt(i);
      }
    }
    return true;
  }

  /**
   * Runs a step for each {@code from <= i < to}, beginning where the previous page stopped. Returns
   * false if the page was full before the end.
   */
  public boolean forEach(long from, long to, LongPredicate step) {
    for (long i = Math.max(from, resumeNumber()); i < to; i++) {
      if (isFull() || !step.test(i)) {
        return stopAt(i);
      }
      spend(1);
    }
    return true;
  }

  /**
   * Takes the position at which the calling loop stopped on the previous page. It is empty if the
   * loop begins at its start.
   */
  byte[] resume() {
    return start.isEmpty() ? new byte[0] : start.removeFirst();
  }

  long resumeNumber() {
    long number = 0;
    for (byte each : resume()) {
      number = number << Byte.SIZE | (each & 0xff);
    }
    return Math.max(0, number);
  }

  /**
   * Drops the remaining positions of the previous page. A loop calls it when it moves on from the
   * element where that page stopped, because they do not apply to other elements.
   */
  void forgetStart() {
    start.clear();
  }

  /**
   * Records where the calling loop must continue. Always returns false, which means "incomplete".
   */
  boolean stopAt(byte[] position) {
    end.addFirst(position);
    return false;
  }

  boolean stopAt(long number) {
    byte[] whole = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    return stopAt(
        Arrays.copyOfRange(whole, Long.numberOfLeadingZeros(number) / Byte.SIZE, Long.BYTES));
  }
}
