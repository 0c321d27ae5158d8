package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import org.jspecify.annotations.Nullable;

/**
 * The options of XADD and XTRIM: {@code MAXLEN | MINID [= | ~] threshold [LIMIT count]}, {@code
 * KEEPREF | DELREF | ACKED}, and for XADD also NOMKSTREAM, IDMP and IDMPAUTO. Immutable.
 *
 * @param isTrimming whether there is a threshold
 * @param maxLength the maximum number of entries to keep
 * @param minId the lowest id to keep
 * @param limit the maximum number of entries to remove; 0 for no limit, negative for the default
 * @param end the position of the first argument after the options
 */
record TrimRequest(
    boolean isTrimming,
    long maxLength,
    StreamId minId,
    boolean isApproximate,
    long limit,
    StreamReferences.Policy policy,
    boolean mayCreate,
    @Nullable Idempotency idempotency,
    int end) {

  /** Without LIMIT, Redis removes at most this many blocks at a time. */
  private static final long USUAL_LIMIT_BLOCKS = 100;

  private static final long NOT_GIVEN = -1;
  private static final StreamReferences.Policy[] POLICIES = StreamReferences.Policy.values();

  static TrimRequest parse(Arguments args, boolean isAdding, Keyspace keyspace) {
    StreamReferences.Policy policy = null;
    Idempotency idempotency = null;
    long maxLength = Long.MAX_VALUE;
    StreamId minId = StreamId.ZERO;
    boolean isTrimming = false;
    boolean isApproximate = false;
    boolean mayCreate = true;
    long limit = NOT_GIVEN;
    boolean hasRedis8 = keyspace.has(Feature.REDIS_8_OPTIONS);
    OptionCursor words = new OptionCursor(args, 2);
    while (words.hasNext()) {
      int option = words.position();
      if (words.tryTake("maxlen", 1) || words.tryTake("minid", 1)) {
        Errors.require(
            !isTrimming,
            "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
        isTrimming = true;
        isApproximate = !words.tryTake("=", 1) && words.tryTake("~", 1);
        if (args.is(option, "maxlen")) {
          maxLength = requirePositive(args, words.take(), "MAXLEN");
        } else {
          minId = StreamIds.require(args, words.take());
        }
      } else if (words.tryTake("limit", 1)) {
        limit = requirePositive(args, words.take(), "LIMIT");
      } else if (isAdding && words.tryTake("nomkstream")) {
        mayCreate = false;
      } else if (hasRedis8 && policy == null && args.constant(option, POLICIES) != null) {
        policy = words.tryTake(POLICIES);
      } else if (hasRedis8
          && isAdding
          && (words.tryTake("idmpauto", 1) || words.tryTake("idmp", 2))) {
        Errors.require(
            idempotency == null, "ERR syntax error, IDMP/IDMPAUTO specified multiple times");
        idempotency = Idempotency.take(words, args.is(option, "idmpauto"));
      } else if (isAdding) {
        if (hasRedis8) {
          requireId(args, option, idempotency != null);
        }
        break;
      } else {
        throw Errors.syntax();
      }
    }
    requireConsistent(isAdding, isTrimming, isApproximate, limit);
    return new TrimRequest(
        isTrimming,
        maxLength,
        minId,
        isApproximate,
        limit,
        policy == null ? StreamReferences.Policy.KEEPREF : policy,
        mayCreate,
        idempotency,
        words.position());
  }

  /** Redis checks the id of XADD before it checks that the options fit together. */
  private static void requireId(Arguments args, int argument, boolean mustBeAutomatic) {
    if (args.is(argument, "*")) {
      return;
    }
    if (StreamIds.timeOnly(args, argument) == null) {
      StreamIds.require(args, argument);
    }
    if (mustBeAutomatic) {
      throw new CommandException(
          "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
    }
  }

  private static long requirePositive(Arguments args, int argument, String option) {
    long value = Numbers.requireLong(args, argument);
    if (value < 0) {
      throw new CommandException("ERR The " + option + " argument must be >= 0.");
    }
    return value;
  }

  private static void requireConsistent(
      boolean isAdding, boolean isTrimming, boolean isApproximate, long limit) {
    if (limit > 0 && !isTrimming) {
      throw new CommandException(
          "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
    }
    if (!isAdding && !isTrimming) {
      throw new CommandException("ERR syntax error, XTRIM must be called with a trimming strategy");
    }
    if (limit != NOT_GIVEN && !isApproximate) {
      throw new CommandException(
          "ERR syntax error, LIMIT cannot be used without the special ~ option");
    }
  }

  /** Removes old entries and returns how many. */
  long apply(StreamValue stream, Keyspace keyspace) {
    if (!isTrimming) {
      return 0;
    }
    long most = limit == NOT_GIVEN ? USUAL_LIMIT_BLOCKS * stream.blockSize() : limit;
    if (policy != StreamReferences.Policy.KEEPREF) { // As in Redis, ~ then only brings the limit.
      return new StreamReferences(keyspace, stream)
          .trim(maxLength, minId, isApproximate ? most : 0, policy);
    }
    return isApproximate
        ? stream.trimBlocks(maxLength, minId, most)
        : stream.trim(maxLength, minId);
  }
}
