package heartwood.raft.log;

import org.jspecify.annotations.Nullable;

/** The log failed; the subclass says why. */
public class LogException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LogException(String message) {
    super(message);
  }

  public LogException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** The entry was deleted by compaction. A snapshot includes it. */
  public static final class Compacted extends LogException {
    private static final long serialVersionUID = 1L;

    public Compacted(String message) {
      super(message);
    }
  }

  /** An entry or the metadata is damaged. */
  public static final class Corrupt extends LogException {
    private static final long serialVersionUID = 1L;

    /** The index of the damaged entry; 0 if it is something else. */
    private final long index;

    public Corrupt(String message) {
      this(message, 0);
    }

    public Corrupt(String message, long index) {
      super(message);
      this.index = index;
    }

    /** The index of the damaged entry; 0 if it is something else. */
    public long index() {
      return index;
    }
  }

  /** The disk or the map is full. Nothing was written. */
  public static final class Full extends LogException {
    private static final long serialVersionUID = 1L;

    public Full(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** A directory is missing, in use, already present, or belongs to another node. */
  public static final class WrongDirectory extends LogException {
    private static final long serialVersionUID = 1L;

    public WrongDirectory(String message) {
      super(message);
    }
  }

  /** An earlier write failed. The log accepts no more writes until the process restarts. */
  public static final class Poisoned extends LogException {
    private static final long serialVersionUID = 1L;

    public Poisoned(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}
