package heartwood.engine.command;

import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the options of a command from left to right. Confined to one command.
 *
 * <pre>{@code
 * for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
 *   if (words.tryTake("replace")) {
 *     mayReplace = true;
 *   } else if (words.tryTake("count", 1)) {
 *     count = words.takeLong();
 *   } else {
 *     throw Errors.syntax();
 *   }
 * }
 * }</pre>
 *
 * <p>Keywords are given in lower case, and match in any case. A successful {@code tryTake} moves
 * the cursor, so it must be the last operand of a condition. A {@code take} method throws a syntax
 * error if too few arguments are left.
 */
public final class OptionCursor {
  private final Arguments args;
  private final @Nullable IntConsumer onFirstRead;
  private int position;

  /** The position of the last keyword that {@code tryTake} has matched. */
  private int keyword;

  /** The first position that {@link #onFirstRead} has not received. */
  private int unread;

  public OptionCursor(Arguments args, int first) {
    this(args, first, null);
  }

  /**
   * @param onFirstRead receives the position of each argument once, before the cursor compares or
   *     takes it
   */
  public OptionCursor(Arguments args, int first, @Nullable IntConsumer onFirstRead) {
    this.args = args;
    this.onFirstRead = onFirstRead;
    position = first;
    unread = first;
  }

  public Arguments args() {
    return args;
  }

  /** The position of the next argument in {@link #args}. */
  public int position() {
    return position;
  }

  public int remaining() {
    return args.count() - position;
  }

  public boolean hasNext() {
    return remaining() > 0;
  }

  /** Takes the next argument if it is this keyword. */
  public boolean tryTake(String word) {
    return tryTake(word, 0);
  }

  /** Takes the next argument if it is this keyword and at least this many arguments follow it. */
  public boolean tryTake(String word, int valueCount) {
    if (remaining() <= valueCount || !args.is(read(1), word)) {
      return false;
    }
    keyword = position++;
    return true;
  }

  /** Takes the next argument if it names one of these constants. Otherwise returns null. */
  public <E extends Enum<E>> @Nullable E tryTake(E[] constants) {
    E constant = hasNext() ? args.constant(read(1), constants) : null;
    if (constant != null) {
      keyword = position++;
    }
    return constant;
  }

  /** The last keyword that {@code tryTake} has matched, as the client wrote it. */
  public String keyword() {
    return args.text(keyword);
  }

  /** Takes one argument, and returns its position. */
  public int take() {
    return take(1);
  }

  /** Takes this many arguments, and returns the position of the first. */
  public int take(int count) {
    Errors.require(count <= remaining(), Errors.SYNTAX);
    int first = read(count);
    position += count;
    return first;
  }

  public byte[] takeBytes() {
    return args.bytes(take());
  }

  public String takeText() {
    return args.text(take());
  }

  public long takeLong() {
    return Numbers.requireLong(args, take());
  }

  public long takeLong(String error) {
    return Numbers.requireLong(args, take(), error);
  }

  /**
   * Throws the same error for a number outside the bounds and for an argument that is no number.
   */
  public long takeLong(long min, long max, String error) {
    return Numbers.requireBetween(args, take(), min, max, error);
  }

  /** Reports the next arguments to {@link #onFirstRead}, and returns the position of the first. */
  private int read(int count) {
    while (onFirstRead != null && unread < position + count) {
      onFirstRead.accept(unread++);
    }
    return position;
  }
}
