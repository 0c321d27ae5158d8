package heartwood.server.cluster.health;

import java.nio.ByteBuffer;

/**
 * What a member reports about its progress. Immutable.
 *
 * <pre>
 *   problem(1) isPrompt(1) appliedIndex(8) waitMillis(8) usualSliceWaitMillis(8) readiness(1)
 * </pre>
 *
 * <p>Numbers are big endian. Release 0.12.0 neither sends nor reads the readiness.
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
    long usualSliceWaitMillis,
    Readiness readiness) {
  public static final int BYTES = 3 + 3 * Long.BYTES;

  /** The report of a member that has no backlog and is not stopping. */
  public Vitals(
      Problem problem,
      boolean isPrompt,
      long appliedIndex,
      long waitMillis,
      long usualSliceWaitMillis) {
    this(problem, isPrompt, appliedIndex, waitMillis, usualSliceWaitMillis, Readiness.READY);
  }

  @SuppressWarnings("EnumOrdinal") // Problem and Readiness keep their order.
  public void encode(ByteBuffer to) {
    to.put((byte) problem.ordinal()).put((byte) (isPrompt ? 1 : 0));
    to.putLong(appliedIndex).putLong(waitMillis).putLong(usualSliceWaitMillis);
    to.put((byte) readiness.ordinal());
  }

  public static Vitals decode(ByteBuffer from) {
    return new Vitals(
        decode(from, Problem.values(), Problem.UNKNOWN),
        from.get() != 0,
        from.getLong(),
        from.getLong(),
        from.getLong(),
        from.hasRemaining()
            ? decode(from, Readiness.values(), Readiness.BACKLOG)
            : Readiness.READY);
  }

  private static <T> T decode(ByteBuffer from, T[] known, T ofLaterRelease) {
    int ordinal = Byte.toUnsignedInt(from.get());
    return ordinal < known.length ? known[ordinal] : ofLaterRelease;
  }

  /** Whether the member has its leader's data, and is not stopping. */
  boolean canServe() {
    return readiness == Readiness.READY
        && problem != Problem.BEHIND
        && problem != Problem.LOST_STATE;
  }
}
