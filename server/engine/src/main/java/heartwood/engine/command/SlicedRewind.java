package heartwood.engine.command;

import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.history.SpaceUse;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.resp.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The internal commands that the leader logs in place of a client's REWIND, from cluster version 3
 * on. The first one carries the REWIND and does its first slice. If that leaves a job, the leader
 * logs one slice after another until a slice replies. Transactions and scripts cannot call REWIND.
 * Stateless.
 *
 * <pre>
 *   argument 0   "rewind"
 *   argument 1   begin   slice bytes(4) idle milliseconds(4) arguments        big endian
 *                slice   job id(8)
 *                patch   job id(8) patch, see RewindPatch                    from cluster version 13
 *   argument 2   from cluster version 11: {@link SpaceUse}
 * </pre>
 */
public final class SlicedRewind {

  /** The id of REWIND itself. */
  public static final int REWIND = 911;

  public static final int BEGIN = InternalCommand.REWIND_BEGIN.id();
  public static final int SLICE = InternalCommand.REWIND_SLICE.id();

  public static final int PATCH = InternalCommand.REWIND_PATCH.id();

  private static final byte[] NAME = "rewind".getBytes(StandardCharsets.US_ASCII);
  private static final int LIMITS_BYTES = 8;

  private SlicedRewind() {}

  /** Whether a command id is that of REWIND or of one of its steps. */
  public static boolean isRewind(int commandId) {
    return commandId == REWIND || commandId == BEGIN || commandId == SLICE || commandId == PATCH;
  }

  /** Whether an argument is one of the options that describe the damage. Each takes one word. */
  public static boolean isDamageOption(Arguments rewind, int argument) {
    return rewind.is(argument, "onconflict")
        || rewind.is(argument, "by")
        || rewind.is(argument, "client")
        || isOnExpired(rewind, argument)
        || isListOption(rewind, argument)
        || isPartOption(rewind, argument)
        || isCorrection(rewind, argument);
  }

  /** Whether an argument is CHANGE or SCALE, from cluster version 13. */
  public static boolean isCorrection(Arguments rewind, int argument) {
    return rewind.is(argument, "change") || rewind.is(argument, "scale");
  }

  /** Whether an argument is FIELD, PATH or KEY: repeatable options, from cluster version 12. */
  public static boolean isPartOption(Arguments rewind, int argument) {
    return rewind.is(argument, "field")
        || rewind.is(argument, "path")
        || rewind.is(argument, "key");
  }

  /** The options of an undo that take no word, from cluster version 12. */
  public static boolean isFlag(Arguments rewind, int argument) {
    return rewind.is(argument, "onlydeleted") || rewind.is(argument, "requeue");
  }

  /** Before cluster version 10, this word is no option. */
  public static boolean isOnExpired(Arguments rewind, int argument) {
    return rewind.is(argument, "onexpired");
  }

  /**
   * Whether an argument is ADDRESS, CONNECTION or COMMAND: repeatable options, from cluster version
   * 11.
   */
  public static boolean isListOption(Arguments rewind, int argument) {
    return rewind.is(argument, "address")
        || rewind.is(argument, "connection")
        || rewind.is(argument, "command");
  }

  /**
   * The position of the last moment in a REWIND of named keys. Keys may look like options, so the
   * options are found from the end.
   *
   * @param isOption tests the argument at a position
   * @param hasFlags whether the words of {@link #isFlag} are options
   */
  public static int lastMomentOf(Arguments rewind, IntPredicate isOption, boolean hasFlags) {
    int last = rewind.count() - (rewind.is(rewind.count() - 1, "dryrun") ? 2 : 1);
    while (last > 4) {
      if (hasFlags && isFlag(rewind, last) && !isValue(last, isOption)) {
        last--;
      } else if (isOption.test(last - 1)) {
        last -= 2;
      } else {
        break;
      }
    }
    return last;
  }

  /** Values may look like options too, so an odd number of such words precedes a value. */
  private static boolean isValue(int argument, IntPredicate isOption) {
    int first = argument;
    while (first > 1 && isOption.test(first - 1)) {
      first--;
    }
    return (argument - first) % 2 == 1;
  }

  /** The position of the moment in a REWIND MATCH or REWIND DB; 0 in the other forms. */
  public static int momentOfPages(Request rewind) {
    if (RewindAsForm.matches(rewind) || rewind.count() < 4) {
      return 0;
    } else if (AsciiWords.equal(rewind, 1, "db") && AsciiWords.equal(rewind, 2, "to")) {
      return 3;
    }
    boolean isMatch = AsciiWords.equal(rewind, 1, "match") && AsciiWords.equal(rewind, 3, "to");
    return isMatch && rewind.count() > 4 ? 4 : 0;
  }

  /** Whether a REWIND has the option DRYRUN. */
  public static boolean isDryRun(Arguments rewind) {
    int moment = momentOfPages(rewind);
    if (moment == 0) {
      return RewindAsForm.matches(rewind)
          ? RewindAsForm.isDryRun(rewind)
          : rewind.is(rewind.count() - 1, "dryrun");
    }
    return IntStream.range(moment + 1, rewind.count()).anyMatch(i -> rewind.is(i, "dryrun"));
  }

  /** Adds the leader's measurement to either step. */
  public static Arguments withSpace(Arguments step, SpaceUse space) {
    return Arguments.of(NAME, step.bytes(1), space.encode());
  }

  public static SpaceUse spaceOf(Arguments step) {
    return step.count() > 2 ? SpaceUse.decode(step.slice(2)) : SpaceUse.UNKNOWN;
  }

  public static Arguments begin(Request rewind, JobLimits limits) {
    ByteBuffer bytes =
        ByteBuffer.allocate(LIMITS_BYTES + Math.toIntExact(Arguments.encodedBytes(rewind)));
    bytes.putInt(limits.sliceBytes()).putInt(limits.idleMillis());
    Arguments.encode(rewind, bytes.array(), LIMITS_BYTES);
    return Arguments.of(NAME, bytes.array());
  }

  public static JobLimits limitsOf(Arguments begin) {
    ByteBuffer bytes = begin.slice(1);
    return new JobLimits(bytes.getInt(), bytes.getInt());
  }

  public static Arguments rewindOf(Arguments begin) {
    return Arguments.at(begin.array(), begin.offset(1) + LIMITS_BYTES);
  }

  /** The request for the next slice of a job. */
  public static Arguments slice(long job) {
    return Arguments.of(NAME, ByteBuffer.allocate(Long.BYTES).putLong(job).array());
  }

  /** The request for the next patch of an undo that the leader plans. */
  public static Arguments patch(long job, ByteBuffer patch) {
    return Arguments.of(
        NAME, ByteBuffer.allocate(Long.BYTES + patch.remaining()).putLong(job).put(patch).array());
  }

  public static ByteBuffer patchOf(Arguments patch) {
    return patch.slice(1).slice().position(Long.BYTES);
  }

  public static long jobOf(Arguments slice) {
    return slice.slice(1).getLong();
  }
}
