package heartwood.engine.command.spec;

import heartwood.resp.Request;
import java.util.List;
import java.util.Map;

/**
 * Redis' key specification: says which arguments of a command are keys, and what the command does
 * with them. It first finds a start argument, and then the keys relative to it. Immutable.
 *
 * @param flags such as {@code RO}, {@code access}: Redis' words
 * @param begin how to find the start argument
 * @param find how to find the keys from there
 */
public record KeySpec(List<String> flags, Begin begin, Find find) {
  private static final int ABSENT = -1;

  public sealed interface Begin permits At, After, Option, Unknown {}

  /** The start is at a fixed position. */
  public record At(int position) implements Begin {}

  /**
   * The start is after a keyword. The search for the keyword begins at {@code startFrom}. It runs
   * backwards if that position is counted from the end.
   */
  public record After(String keyword, int startFrom) implements Begin {}

  public sealed interface Find permits Range, Count, Until, Option, Unknown {}

  /**
   * Every {@code step}-th argument is a key.
   *
   * @param last the last key, relative to the first; a negative number counts from the end of the
   *     arguments
   * @param limit if {@code last} is negative, only one {@code limit}-th of the remaining arguments
   *     counts
   */
  public record Range(int last, int step, int limit) implements Find {
    int lastKey(int first, int argumentCount) {
      if (last >= 0) {
        return first + last;
      }
      return limit == 0 ? argumentCount + last : first + (argumentCount - first) / limit + last;
    }
  }

  /**
   * One argument is the number of keys.
   *
   * @param countAt the position of that argument, relative to the start
   * @param first the position of the first key, relative to the start
   */
  public record Count(int countAt, int first, int step) implements Find {}

  /**
   * All arguments before a keyword are keys. The keyword is searched from the end. There are no
   * keys if it is missing, or if the first argument is one of {@code others}.
   *
   * @param others words that begin another form of the command, which has no keys
   */
  record Until(String keyword, List<String> others) implements Find {
    int lastKey(int first, Request request) {
      int last = request.count() - 1;
      while (last >= first && !AsciiWords.equal(request, last, keyword)) {
        last--;
      }
      boolean isOther =
          first < request.count()
              && others.stream().anyMatch(other -> AsciiWords.equal(request, first, other));
      return isOther ? first - 1 : last - 1;
    }
  }

  /**
   * The argument after a keyword is the key. The keyword may appear anywhere among other options,
   * and its last occurrence counts. An argument of another option may be the same word. So COMMAND
   * INFO reports the position as unknown, and clients must ask COMMAND GETKEYS.
   *
   * @param others how many arguments other options have
   */
  record Option(String keyword, Map<String, Integer> others) implements Begin, Find {
    private static final int FIRST = 2;

    int key(Request request) {
      int key = ABSENT;
      for (int i = FIRST; i < request.count(); i++) {
        if (AsciiWords.equal(request, i, keyword)) {
          key = ++i;
        } else {
          i += argumentCount(request, i);
        }
      }
      return key < request.count() ? key : ABSENT;
    }

    private int argumentCount(Request request, int option) {
      for (Map.Entry<String, Integer> other : others.entrySet()) {
        if (AsciiWords.equal(request, option, other.getKey())) {
          return other.getValue();
        }
      }
      return 0;
    }
  }

  /** Only the command itself can find its keys. */
  record Unknown() implements Begin, Find {}

  /**
   * Adds the keys of a request.
   *
   * @return false if the request is too short, or its number of keys is invalid
   */
  public boolean findKeys(Request request, KeyPositions keys) {
    int start = begin(request);
    if (start == ABSENT) {
      return true; // The request does not use this option.
    }
    if (find instanceof Option) {
      keys.add(start, this);
      return true;
    }
    if (find instanceof Range range) {
      return addKeys(start, range.lastKey(start, request.count()), range.step(), request, keys);
    }
    if (find instanceof Until until) {
      return addKeys(start, until.lastKey(start, request), 1, request, keys);
    }
    if (find instanceof Count counted) {
      int count = number(request, start + counted.countAt());
      int first = start + counted.first();
      int last = first + (count - 1) * counted.step();
      return count >= 0 && addKeys(first, last, counted.step(), request, keys);
    }
    return true;
  }

  /**
   * Whether the keyword before the keys appears more than once. The command may then take other
   * arguments for its keys than this spec finds.
   */
  public boolean isAmbiguous(Request request) {
    int count = 0;
    for (int i = 1; begin instanceof After after && i < request.count(); i++) {
      count += i >= after.startFrom() && AsciiWords.equal(request, i, after.keyword()) ? 1 : 0;
    }
    return count > 1;
  }

  private boolean addKeys(int first, int last, int step, Request request, KeyPositions keys) {
    if (last >= request.count()) {
      return false;
    }
    for (int position = first; position <= last; position += step) {
      keys.add(position, this);
    }
    return true;
  }

  /**
   * The position of the key if every request has exactly one key at the same position, else -1.
   * This common case needs no list.
   */
  public int onlyKey() {
    return begin instanceof At at && find instanceof Range range && range.last() == 0
        ? at.position()
        : -1;
  }

  private int begin(Request request) {
    if (begin instanceof At at) {
      return at.position();
    }
    if (begin instanceof Option option) {
      return option.key(request);
    }
    return begin instanceof After after ? behindKeyword(request, after) : ABSENT;
  }

  private static int behindKeyword(Request request, After after) {
    int count = request.count();
    boolean forward = after.startFrom() > 0;
    int position = forward ? after.startFrom() : count + after.startFrom();
    while (position >= 1 && position < count) {
      if (AsciiWords.equal(request, position, after.keyword())) {
        return position + 1;
      }
      position += forward ? 1 : -1;
    }
    return ABSENT;
  }

  /** A decimal number below a billion, or -1. */
  private static int number(Request request, int argument) {
    if (argument >= request.count() || request.length(argument) > 9) {
      return -1;
    }
    int value = request.length(argument) == 0 ? -1 : 0;
    for (int i = 0; i < request.length(argument); i++) {
      int digit = request.byteAt(argument, i) - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      value = 10 * value + digit;
    }
    return value;
  }

  /** Reads {@code RW access update at 1 to -1 step 2} and similar lines. */
  public static KeySpec parse(String line) {
    return new KeySpecReader(line).read();
  }
}
