package heartwood.tools.backup;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Writes a file in the {@link BackupFormat}. Confined to one thread. */
final class BackupWriter {
  private final DataOutputStream out;
  private int link;
  private long byteCount = BackupFormat.FILE_HEADER_BYTES;

  BackupWriter(OutputStream stream, Manifest manifest) throws IOException {
    out = new DataOutputStream(stream);
    out.writeLong(BackupFormat.MAGIC);
    out.writeInt(manifest.format());
    write(BackupFormat.MANIFEST, manifest.encode());
  }

  void write(byte kind, byte[] payload) throws IOException {
    int checksum = BackupFormat.checksum(payload);
    link = BackupFormat.link(link, kind, payload.length, checksum);
    out.writeByte(kind);
    out.writeInt(payload.length);
    out.writeInt(checksum);
    out.writeInt(link);
    out.write(payload);
    byteCount += BackupFormat.BLOCK_HEADER_BYTES + payload.length;
  }

  /** Completes the file, and returns its size. */
  long finish() throws IOException {
    write(BackupFormat.END, new byte[0]);
    out.flush();
    return byteCount;
  }
}
