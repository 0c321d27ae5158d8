package heartwood.storage.snapshot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A real file with a checkpoint. Closing leaves it on the disk. Thread-safe. */
final class FileBytes implements StateBytes {
  private final FileChannel channel;

  FileBytes(Path file) {
    try {
      channel = FileChannel.open(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void read(long offset, ByteBuffer target) throws IOException {
    long shift = offset - target.position();
    while (target.hasRemaining() && channel.read(target, shift + target.position()) >= 0) {}
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
