package heartwood.engine.command.transaction;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.resp.Request;
import java.nio.ByteBuffer;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands between MULTI and EXEC. They share one array, because the objects of a short command
 * would take ten times its bytes. Confined to the client's event loop.
 *
 * <pre>
 *   each command   spec(2) database(2) length(4) arguments       big endian
 * </pre>
 *
 * {@code spec} is a position in {@link #specs}.
 */
public final class CommandQueue extends AbstractCollection<QueuedCommand> {
  static final int DATABASE = 2;
  static final int LENGTH = 4;
  static final int ARGUMENTS = 8;

  private final List<CommandSpec> specs = new ArrayList<>();
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int count;

  /** The replies that the client's node has made, by position. Empty until there is one. */
  private byte[] @Nullable [] replies = new byte[0][];

  /** The capacity that a buffer needs for more bytes. It grows slowly, because its size counts. */
  public static int capacityFor(ByteBuffer buffer, long moreBytes) {
    int capacity = buffer.capacity();
    return moreBytes <= buffer.remaining()
        ? capacity
        : Math.toIntExact(Math.max(buffer.position() + moreBytes, capacity + capacity / 8 + 128));
  }

  /** The same buffer if more bytes fit, otherwise a larger copy. */
  public static ByteBuffer withSpace(ByteBuffer buffer, long moreBytes) {
    return moreBytes <= buffer.remaining()
        ? buffer
        : ByteBuffer.allocate(capacityFor(buffer, moreBytes)).put(buffer.flip());
  }

  public long heapBytes() {
    return buffer.capacity();
  }

  /** What {@link #heapBytes} will be after the command is added. */
  public long heapBytesWith(Request command) {
    return capacityFor(buffer, ARGUMENTS + Arguments.encodedBytes(command));
  }

  public void add(CommandSpec spec, Request command) {
    if (!specs.contains(spec)) {
      specs.add(spec);
    }
    int length = Math.toIntExact(Arguments.encodedBytes(command));
    buffer = withSpace(buffer, ARGUMENTS + (long) length);
    buffer.putShort((short) specs.indexOf(spec)).putShort((short) 0).putInt(length);
    buffer.position(Arguments.encode(command, buffer.array(), buffer.position()));
    count++;
  }

  @Override
  public int size() {
    return count;
  }

  /** Its commands are valid until the next one is added. */
  @Override
  public Iterator<QueuedCommand> iterator() {
    return new Iterator<>() {
      private int position;
      private int offset;

      @Override
      public boolean hasNext() {
        return position < count;
      }

      @Override
      public QueuedCommand next() {
        CommandSpec spec = specs.get(buffer.getShort(offset));
        QueuedCommand command = new QueuedCommand(CommandQueue.this, spec, position++, offset);
        offset += ARGUMENTS + command.bytes();
        return command;
      }
    };
  }

  ByteBuffer buffer() {
    return buffer;
  }

  byte @Nullable [] reply(int position) {
    return position < replies.length ? replies[position] : null;
  }

  void reply(int position, byte[] made) {
    if (replies.length < count) {
      replies = Arrays.copyOf(replies, count);
    }
    replies[position] = made;
  }
}
