package heartwood.server.cluster.health;

import java.nio.ByteBuffer;

/**
 * What a member reports about its progress. Immutable.
 *
 * <pre>
 *   problem(1) isPrompt(1) appliedIndex(8) waitMillis(8) usualSliceWaitMillis(8), big endian
 * </pre>
 *
 * @param isPrompt whether hardly any of its recent work was late
 * @param waitMillis the age of its oldest unfinished log write, apply or checkpoint slice
 * @param usualSliceWaitMillis the mean age of a checkpoint slice that delays writes
 */
public record Vitals(
    Problem problem,
    boolean isPrompt,
    long appliedIndex,
    long waitMillis,
    long usualSliceWaitMillis) {
  public static final int BYTES = 2 + 3 * Long.BYTES;

  public void encode(ByteBuffer to) {
    @SuppressWarnings("EnumOrdinal") // Problem keeps its order.
    int code = problem.ordinal();
    to.put((byte) code).put((byte) (isPrompt ? 1 : 0));
    to.putLong(appliedIndex).putLong(waitMillis).putLong(usualSliceWaitMillis);
  }

  @SuppressWarnings("EnumOrdinal") // Problem keeps its order.
  public static Vitals decode(ByteBuffer from) {
    int code = Byte.toUnsignedInt(from.get());
    Problem problem = code < Problem.values().length ? Problem.values()[code] : Problem.UNKNOWN;
    return new Vitals(problem, from.get() != 0, from.getLong(), from.getLong(), from.getLong());
  }

  Vitals with(Problem other) {
    return new Vitals(other, isPrompt, appliedIndex, waitMillis, usualSliceWaitMillis);
  }
}
