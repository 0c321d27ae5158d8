package heartwood.rdb;

/** Input that cannot be read. The message names the cause and the offset. Immutable. */
public final class RdbException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Why the input cannot be read. */
  public enum Kind {
    /** It ends too early. */
    TRUNCATED,
    /** It breaks a rule of the format. */
    DAMAGED,
    /** Its checksum does not match. */
    CHECKSUM,
    /** Its version is unknown. */
    VERSION,
    /** It has a newer version, and a record or an encoding that is unknown. */
    NEWER,
    /** It may be valid, but holds data that has no events, such as the value of a module. */
    UNSUPPORTED
  }

  private final Kind kind;
  private final String problem;
  private final long offset;

  RdbException(Kind kind, String problem, long offset) {
    super(problem + " at offset " + offset, null, false, false);
    this.kind = kind;
    this.problem = problem;
    this.offset = offset;
  }

  public Kind kind() {
    return kind;
  }

  /** Bytes from the start of the input. Inside a block of small elements, that of the block. */
  public long offset() {
    return offset;
  }

  /** In a newer version, what looks like damage may be a new encoding inside a known record. */
  RdbException inNewerVersion(int version) {
    String cause = " (a new encoding of RDB version " + version + ", or damage)";
    return new RdbException(Kind.NEWER, problem + cause, offset);
  }

  RdbException afterKey(byte[] key) {
    return new RdbException(kind, "after key " + KeyText.quote(key) + ": " + problem, offset);
  }

  RdbException inKey(byte[] key) {
    return new RdbException(kind, "key " + KeyText.quote(key) + ": " + problem, offset);
  }
}
