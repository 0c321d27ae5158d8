package heartwood.engine.types.hash;

import static heartwood.engine.command.Errors.require;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;

/**
 * The options of HSETEX: {@code [NX | XX] [FNX | FXX] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]
 * FIELDS count field value …}. Immutable.
 *
 * @param expiry the new expiry of the fields, or {@link KeyEntry#NO_EXPIRY} if no option sets one
 * @param firstField the first argument that is a field; fields and values alternate up to the last
 *     argument
 */
record HsetexOptions(
    boolean onlyIfAbsent,
    boolean onlyIfPresent,
    boolean onlyIfNone,
    boolean onlyIfAll,
    boolean hasExpiry,
    boolean keepTtl,
    long expiry,
    int firstField) {
  private static final String ONE_CONDITION =
      "ERR Only one of FXX or FNX arguments can be specified";
  private static final String ONE_EXPIRATION =
      "ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified";
  private static final String NO_TIME = "ERR missing expire time";

  static HsetexOptions parse(Arguments args, Keyspace keyspace) {
    boolean nx = false;
    boolean xx = false;
    boolean fnx = false;
    boolean fxx = false;
    boolean keepTtl = false;
    boolean hasExpiry = false;
    long expiry = KeyEntry.NO_EXPIRY;
    for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
      if (words.tryTake("fields")) {
        requirePairs(words);
        return new HsetexOptions(nx, xx, fnx, fxx, hasExpiry, keepTtl, expiry, words.position());
      } else if (words.tryTake("fnx")) {
        require(!fnx && !fxx, ONE_CONDITION);
        fnx = true;
      } else if (words.tryTake("fxx")) {
        require(!fnx && !fxx, ONE_CONDITION);
        fxx = true;
      } else if (keyspace.has(Feature.REDIS_8_OPTIONS) && words.tryTake("nx")) {
        require(!xx, Errors.SYNTAX);
        nx = true;
      } else if (keyspace.has(Feature.REDIS_8_OPTIONS) && words.tryTake("xx")) {
        require(!nx, Errors.SYNTAX);
        xx = true;
      } else if (words.tryTake("keepttl")) {
        require(!hasExpiry && !keepTtl, ONE_EXPIRATION);
        keepTtl = true;
      } else if (FieldArguments.isUnit(args, words.position())) {
        require(!hasExpiry && !keepTtl, ONE_EXPIRATION);
        require(words.remaining() > 1, NO_TIME);
        expiry = FieldArguments.requireExpiry(args, words.take(2), keyspace, "hsetex");
        hasExpiry = true;
      } else {
        throw new CommandException("ERR unknown argument: " + words.takeText());
      }
    }
    throw Errors.wrongArgumentCount("hsetex");
  }

  /** Takes the count after FIELDS. Exactly that many fields and values must follow it. */
  private static void requirePairs(OptionCursor words) {
    if (words.remaining() < 3) {
      throw Errors.wrongArgumentCount("hsetex");
    }
    long count = words.takeLong(1, Integer.MAX_VALUE, FieldArguments.INVALID_FIELD_COUNT);
    if (count * 2 != words.remaining()) {
      throw Errors.wrongArgumentCount("hsetex");
    }
  }
}
