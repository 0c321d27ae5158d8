package heartwood.engine.command.data.dump;

import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.rdb.RdbFormat;
import heartwood.rdb.RdbWriter;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes a value as a payload, in the oldest format that can express it. Stateless. */
public final class ValueDump {

  private ValueDump() {}

  public static byte[] payloadOf(Keyspace keyspace, KeyEntry entry) {
    DataType type = DataType.of(entry);
    boolean hasExpiries = type.hasFieldExpiries(keyspace, entry);
    FoundBytes found = new FoundBytes(keyspace);
    Chunks chunks = new Chunks(found);
    RdbWriter writer =
        RdbWriter.ofPayload(chunks, hasExpiries ? RdbFormat.REDIS : RdbFormat.PORTABLE);
    type.dump(keyspace, entry, new DataType.Dump(writer, hasExpiries, chunks::willBuffer));
    writer.finish();
    return chunks.join();
  }

  /** Collects a payload within the limit of its command. Growing copies nothing. */
  private static final class Chunks extends OutputStream {
    private final FoundBytes found;
    private final List<byte[]> chunks = new ArrayList<>();
    private long length;

    /** Bytes that are counted, but that the writer still holds. */
    private long bufferedBytes;

    Chunks(FoundBytes found) {
      this.found = found;
    }

    /** Counts bytes before the writer buffers them. */
    void willBuffer(long bytes) {
      count(bytes);
      bufferedBytes += bytes;
    }

    @Override
    public void write(int oneByte) {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int byteCount) {
      count(Math.max(0, byteCount - bufferedBytes));
      bufferedBytes = Math.max(0, bufferedBytes - byteCount);
      chunks.add(Arrays.copyOfRange(bytes, offset, offset + byteCount));
      length += byteCount;
    }

    /** Each byte is held twice while the chunks are joined. */
    private void count(long bytes) {
      found.add(2 * bytes);
    }

    byte[] join() {
      ByteBuffer payload = ByteBuffer.allocate(Math.toIntExact(length));
      chunks.forEach(payload::put);
      return payload.array();
    }
  }
}
