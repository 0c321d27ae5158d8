package heartwood.storage.snapshot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The bytes of an LMDB file that holds a checkpoint. */
interface StateBytes extends AutoCloseable {
  /** Fills the buffer from an offset on, or up to the end. */
  void read(long offset, ByteBuffer target) throws IOException;

  @Override
  void close();

  /** The digest in a snapshot's id: the first 64 bits of the SHA-256. */
  default long digest() {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      ByteBuffer buffer = ByteBuffer.allocate(1 << 18);
      for (long offset = 0; buffer.limit() > 0; offset += buffer.limit()) {
        read(offset, buffer.clear());
        digest.update(buffer.flip());
      }
      return ByteBuffer.wrap(digest.digest()).getLong();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e); // Every Java platform has it.
    }
  }
}
