package heartwood.tools.backup;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The file of a backup, or of a segment of the log. Big endian. Stateless.
 *
 * <pre>
 *   file    0  magic     8   89 "HWBACK" 0A
 *           8  format    4   1, or 2 for a segment whose {@link Manifest} has an afterDigest
 *          12  block…        MANIFEST, ENTRIES…, STATE…, END
 *
 *   block   0  kind      1
 *           1  length    4   of the payload
 *           5  checksum  4   CRC-32C of the payload
 *           9  link      4   CRC-32C of the previous link (0 at first) and of bytes 0..8
 *          13  payload
 * </pre>
 *
 * The links chain the blocks, so the link of END covers the whole file. The entries precede the
 * state, so that a node need not keep them during a slow upload.
 */
final class BackupFormat {
  static final long MAGIC = 0x89_48_57_42_41_43_4B_0AL;
  static final int FIRST_VERSION = 1;
  static final int VERSION = 2;
  static final int FILE_HEADER_BYTES = 12;
  static final int BLOCK_HEADER_BYTES = 13;

  /** The payload is a {@link Manifest}. */
  static final byte MANIFEST = 1;

  /** The payload is an {@code EntryBlock}. */
  static final byte ENTRIES = 2;

  /** The payload is the next part of the state's LMDB file. */
  static final byte STATE = 3;

  /** No payload. A file without this block is incomplete. */
  static final byte END = 4;

  private BackupFormat() {}

  static int checksum(byte[] payload) {
    CRC32C crc = new CRC32C();
    crc.update(payload);
    return (int) crc.getValue();
  }

  /** Whether a block's header is that of END. Only a read of the whole file can check its link. */
  static boolean looksLikeEnd(byte[] header) {
    ByteBuffer fields = ByteBuffer.wrap(header);
    // The pages of a state have many zeros, so a link of 0 is doubtful.
    return header.length == BLOCK_HEADER_BYTES
        && fields.get() == END
        && fields.getLong() == 0
        && fields.getInt() != 0;
  }

  static int link(int previousLink, byte kind, int length, int checksum) {
    ByteBuffer bytes = ByteBuffer.allocate(BLOCK_HEADER_BYTES);
    return checksum(bytes.putInt(previousLink).put(kind).putInt(length).putInt(checksum).array());
  }
}
