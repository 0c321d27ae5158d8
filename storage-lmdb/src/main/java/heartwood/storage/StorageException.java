package heartwood.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The storage failed; the subclass says why. */
public class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StorageException(String message) {
    super(message);
  }

  public StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** There is no space left; nothing was written. */
  public static class Full extends StorageException {
    private static final long serialVersionUID = 1L;

    public Full(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** A file has reached the size of its map, even if the disk has space left. */
  public static final class MapFull extends Full {
    private static final long serialVersionUID = 1L;

    public MapFull(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** This system cannot run LMDB. The message says what to do. */
  public static final class Unsupported extends StorageException {
    private static final long serialVersionUID = 1L;

    public Unsupported(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** A directory is missing, in use, already there, or belongs to another node. */
  public static final class WrongDirectory extends StorageException {
    private static final long serialVersionUID = 1L;

    public WrongDirectory(String message) {
      super(message);
    }
  }

  /**
   * The data read differs from the data written, or a read has failed. The second may pass: see
   * {@link DiskFault#mayPass}.
   */
  public static class Corrupt extends StorageException {
    private static final long serialVersionUID = 1L;

    public Corrupt(String message) {
      super(message);
    }

    public Corrupt(String message, IOException failedRead) {
      super(message, failedRead);
    }
  }

  /**
   * The state differs from that of the other nodes. It is not served until an operator has looked
   * into it.
   */
  public static final class Condemned extends Corrupt {
    private static final long serialVersionUID = 1L;

    public Condemned(String message) {
      super(message);
    }
  }

  /** A row with a wrong checksum. The message names its table and key, and says what to do. */
  public static final class DamagedRow extends Corrupt {
    private static final long serialVersionUID = 1L;

    /**
     * Enough for a row's kind and object. A member or an indexed term may follow, which is data.
     */
    private static final int MAX_KEY_BYTES = 10;

    private final String table;

    /**
     * @param key as it was found; its position does not change
     */
    public DamagedRow(String table, ByteBuffer key) {
      super(
          "the row under key "
              + hex(key)
              + " of table "
              + table
              + " is damaged: checksum mismatch. Check the system log for disk and memory errors,"
              + " and check the data with heartwood verify");
      this.table = table;
    }

    public String table() {
      return table;
    }

    private static String hex(ByteBuffer key) {
      byte[] shown = new byte[Math.min(key.remaining(), MAX_KEY_BYTES)];
      key.get(key.position(), shown);
      return HexFormat.of().formatHex(shown) + (shown.length < key.remaining() ? "…" : "");
    }
  }
}
