package heartwood.tools.backup;

import heartwood.tools.console.Failure;
import heartwood.tools.console.PackedInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file in the {@link BackupFormat}, and checks each block before it returns it. A file that
 * is truncated, damaged or newer gives a {@link Failure} with the offset. Confined to one thread.
 */
final class BackupReader {
  record Block(byte kind, byte[] payload) {}

  private final String name;
  private final InputStream in;
  private final Manifest manifest;
  private long offset;
  private int link;

  /**
   * @param name of the file, for errors
   */
  BackupReader(String name, InputStream in) throws IOException {
    this.name = name;
    this.in = PackedInput.unpack(name, in);
    byte[] start = this.in.readNBytes(Long.BYTES);
    offset = start.length;
    if (!beginsLikeBackup(start)) {
      throw Failure.failed(
          name
              + " is not a Heartwood backup, or is damaged at offset 0."
              + (DumpRestore.beginsLikeDump(start)
                  ? " It looks like a dump of Redis, which heartwood restore checks and loads."
                  : ""));
    }
    int version = ByteBuffer.wrap(read(Integer.BYTES)).getInt();
    if (version < BackupFormat.FIRST_VERSION || version > BackupFormat.VERSION) {
      throw Failure.failed(
          name
              + " has format "
              + Integer.toUnsignedString(version)
              + " at offset 8 (expected: at most "
              + BackupFormat.VERSION
              + "). A newer release has written it, or it is damaged.");
    }
    Block first = next();
    if (first == null || first.kind() != BackupFormat.MANIFEST) {
      throw damaged(BackupFormat.FILE_HEADER_BYTES, "the manifest is missing");
    }
    manifest = Manifest.decode(version, first.payload());
  }

  /** Whether up to eight bytes are the beginning of the magic number. */
  static boolean beginsLikeBackup(byte[] start) {
    byte[] magic = ByteBuffer.allocate(Long.BYTES).putLong(BackupFormat.MAGIC).array();
    return Arrays.equals(start, Arrays.copyOf(magic, start.length));
  }

  String name() {
    return name;
  }

  Manifest manifest() {
    return manifest;
  }

  /** The next block, or null after the last one. */
  @Nullable Block next() throws IOException {
    long start = offset;
    ByteBuffer header = ByteBuffer.wrap(read(BackupFormat.BLOCK_HEADER_BYTES));
    byte kind = header.get();
    int length = header.getInt();
    int checksum = header.getInt();
    link = BackupFormat.link(link, kind, length, checksum);
    if (header.getInt() != link || length < 0) {
      throw damaged(start, "the checksum of a block's header does not match");
    }
    byte[] payload = read(length);
    if (BackupFormat.checksum(payload) != checksum) {
      throw damaged(start, "the checksum of a block of " + length + " bytes does not match");
    }
    if (kind != BackupFormat.END) {
      return new Block(kind, payload);
    }
    if (in.read() >= 0) {
      throw damaged(offset, "more bytes follow the end");
    }
    return null;
  }

  private byte[] read(int length) throws IOException {
    byte[] bytes = new byte[length];
    int count = in.readNBytes(bytes, 0, length);
    offset += count;
    if (count < length) {
      throw Failure.failed(name + " is truncated: it ends at offset " + offset + ".");
    }
    return bytes;
  }

  private Failure damaged(long at, String what) {
    return Failure.failed(name + " is damaged at offset " + at + ": " + what + ".");
  }
}
