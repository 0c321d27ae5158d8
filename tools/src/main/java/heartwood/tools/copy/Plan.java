package heartwood.tools.copy;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.tools.importing.RemoteValues;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The keys that a copy will write, in a temporary file that has no name. They are first all added,
 * and then all read. Confined to one thread.
 */
final class Plan implements AutoCloseable {
  /**
   * @param shard the server of the source that has the key
   * @param bytes an estimate; {@link Long#MAX_VALUE} if there is none
   */
  @SuppressWarnings("ArrayRecordComponent") // Nothing compares or changes it.
  record Key(int shard, byte[] name, long bytes) {
    boolean isLarge() {
      return bytes > RemoteValues.MAX_DUMP_BYTES;
    }
  }

  /**
   * How many of the last keys are never repeated. Redis' SCAN returns a key again within a few
   * pages if its table shrinks. Invariant: more than one batch of the {@link Copier} has.
   */
  private static final int DISTINCT_KEYS = 10_000;

  private final Set<ByteBuffer> recent = new LinkedHashSet<>();
  private final FileChannel file;
  private final DataOutputStream out;
  private long keyCount;

  Plan() throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile("heartwood-copy", ".keys"), READ, WRITE, DELETE_ON_CLOSE);
    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
  }

  /** Returns false for a key that was added shortly before. */
  boolean tryAdd(Key key) throws IOException {
    if (!recent.add(ByteBuffer.wrap(key.name()))) {
      return false;
    } else if (recent.size() > DISTINCT_KEYS) {
      recent.remove(recent.iterator().next());
    }
    out.writeInt(key.shard());
    out.writeInt(key.name().length);
    out.write(key.name());
    out.writeLong(key.bytes());
    keyCount++;
    return true;
  }

  long keyCount() {
    return keyCount;
  }

  void forEach(Consumer<Key> action) throws IOException {
    out.flush();
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
    for (long i = 0; i < keyCount; i++) {
      action.accept(new Key(in.readInt(), in.readNBytes(in.readInt()), in.readLong()));
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
