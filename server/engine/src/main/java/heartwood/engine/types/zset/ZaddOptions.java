package heartwood.engine.types.zset;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import org.jspecify.annotations.Nullable;

/**
 * How ZADD changes scores. Immutable.
 *
 * @param ifNew NX: only new members are written
 * @param ifExists XX: only existing members are written
 * @param ifGreater GT: an existing score is only raised
 * @param ifLess LT: an existing score is only lowered
 * @param countsChanges CH: the reply counts changed scores too
 * @param isIncrement INCR: the number is added to the score
 * @param end the first argument after the options
 */
record ZaddOptions(
    boolean ifNew,
    boolean ifExists,
    boolean ifGreater,
    boolean ifLess,
    boolean countsChanges,
    boolean isIncrement,
    int end) {
  static final ZaddOptions INCREMENT = new ZaddOptions(false, false, false, false, false, true, 2);

  static ZaddOptions parse(Arguments args) {
    boolean nx = false;
    boolean xx = false;
    boolean gt = false;
    boolean lt = false;
    boolean ch = false;
    boolean incr = false;
    OptionCursor words = new OptionCursor(args, 2);
    while (words.hasNext()) {
      if (words.tryTake("nx")) {
        nx = true;
      } else if (words.tryTake("xx")) {
        xx = true;
      } else if (words.tryTake("gt")) {
        gt = true;
      } else if (words.tryTake("lt")) {
        lt = true;
      } else if (words.tryTake("ch")) {
        ch = true;
      } else if (words.tryTake("incr")) {
        incr = true;
      } else {
        break;
      }
    }
    int elements = words.remaining();
    if (elements == 0 || elements % 2 == 1) {
      throw Errors.syntax();
    }
    if (nx && xx) {
      throw new CommandException("ERR XX and NX options at the same time are not compatible");
    }
    if ((nx && (gt || lt)) || (gt && lt)) {
      throw new CommandException(
          "ERR GT, LT, and/or NX options at the same time are not compatible");
    }
    if (incr && elements > 2) {
      throw new CommandException("ERR INCR option supports a single increment-element pair");
    }
    return new ZaddOptions(nx, xx, gt, lt, ch, incr, words.position());
  }

  /**
   * Writes one member, and returns its score; or null if the options forbid it.
   *
   * @param stored its score in the set, or null
   */
  @Nullable Double apply(
      SortedSetValue set, byte[] member, @Nullable Double stored, double number) {
    if (stored == null ? ifExists : ifNew) {
      return null;
    }
    double score = isIncrement && stored != null ? stored + number : number;
    if (Double.isNaN(score)) {
      throw new CommandException("ERR resulting score is not a number (NaN)");
    }
    if (stored != null && ((ifGreater && score <= stored) || (ifLess && score >= stored))) {
      return null;
    }
    set.put(member, score);
    return score;
  }
}
