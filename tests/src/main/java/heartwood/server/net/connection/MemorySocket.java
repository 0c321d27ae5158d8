package heartwood.server.net.connection;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.RawOutput;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.server.dispatch.client.DispatchedClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A socket in memory, for the simulation and for tests. It behaves as Netty's does: writes wait for
 * a flush and for the client's receive window, and a write to a client that has gone resets the
 * connection. Confined to its event loop.
 */
public final class MemorySocket implements ClientSocket {
  /** The client's end. */
  public interface Peer {
    /** Takes what one flush has sent. It may end anywhere in a reply. */
    void onBytes(byte[] bytes);

    /** The node has closed the socket, or the client has reset it. */
    void onClosed();
  }

  private record Write(ByteBuf bytes, Runnable onDone) {}

  private final Executor loop;
  private final Addresses addresses;
  private final long highWaterBytes;
  private final Peer peer;
  private final ArrayDeque<byte[]> input = new ArrayDeque<>();
  private final ArrayDeque<Write> output = new ArrayDeque<>();
  private @Nullable Listener listener;

  /** How many of the first writes are flushed. */
  private int flushedCount;

  private long pendingBytes;
  private long windowBytes = Long.MAX_VALUE;
  private boolean isOpen = true;
  private boolean isWritable = true;
  private boolean isReading = true;
  private boolean isUnwatched;
  private boolean isInputShut;
  private boolean isShutdownDue;
  private boolean isPeerGone;

  /**
   * @param highWaterBytes above this many pending bytes the socket is not writable, until half of
   *     them are left
   */
  public MemorySocket(Executor loop, Addresses addresses, long highWaterBytes, Peer peer) {
    this.loop = loop;
    this.addresses = addresses;
    this.highWaterBytes = highWaterBytes;
    this.peer = peer;
  }

  /** Lets a node accept this socket, and returns the client as that node sees it. */
  public DispatchedClient connect(Connections server, LoopContext context, PortKind portKind) {
    SocketClient client = server.newClient(this, context, portKind, context.knownStandstills());
    listener = client.reader();
    return client;
  }

  // ---- What the client does ----

  /** Encodes requests as a client does. */
  public static byte[] packetOf(List<Arguments> requests) {
    ByteBuf packet = Unpooled.buffer();
    ByteBufReplySink arrays = new ByteBufReplySink(packet, RespVersion.RESP2);
    for (Arguments request : requests) {
      arrays.array(request.count());
      for (int i = 0; i < request.count(); i++) {
        arrays.bulk(request.array(), request.offset(i), request.length(i));
      }
    }
    return ByteBufUtil.getBytes(packet);
  }

  /** Bytes of the client arrive. */
  public void receive(byte[] bytes) {
    input.addLast(bytes);
    read();
  }

  /** The client has closed its sending side, and still reads. */
  public void shutDownInput() {
    isShutdownDue |= !isInputShut;
    isInputShut = true;
    read();
  }

  /** The client has closed its whole connection. The node sees a half-close, until it writes. */
  public void abandon() {
    isPeerGone = true;
    setWindow(Long.MAX_VALUE);
    shutDownInput();
  }

  /** Sets how many more bytes the client takes. There is no limit until the first call. */
  public void setWindow(long bytes) {
    windowBytes = bytes;
    send();
  }

  /** Runs an event of the client while the node does not look. The next read takes all input. */
  public void withoutReading(Runnable event) {
    isUnwatched = true;
    try {
      event.run();
    } finally {
      isUnwatched = false;
    }
  }

  /** The node reads the input that waits. */
  public void read() {
    if (isUnwatched) {
      return;
    }
    boolean hasRead = false;
    while (isOpen && isReading && !input.isEmpty()) {
      hasRead = true;
      listener().onBytes(Unpooled.wrappedBuffer(input.removeFirst()));
    }
    if (hasRead) {
      listener().onReadComplete();
    }
    if (isOpen && isReading && isShutdownDue && input.isEmpty()) {
      isShutdownDue = false;
      listener().onInputShutdown();
    }
  }

  private Listener listener() {
    return Objects.requireNonNull(listener);
  }

  // ---- What the node does ----

  @Override
  public Addresses addresses() {
    return addresses;
  }

  @Override
  public ByteBuf allocate(int capacityBytes) {
    return Unpooled.buffer(capacityBytes);
  }

  @Override
  public void write(ByteBuf bytes) {
    write(bytes, () -> {});
  }

  @Override
  public void write(ByteBuf bytes, Runnable onDone) {
    if (!isOpen) {
      bytes.release();
      onDone.run();
      return;
    }
    output.addLast(new Write(bytes, onDone));
    pendingBytes += bytes.readableBytes();
    if (isWritable && pendingBytes > highWaterBytes) {
      isWritable = false;
      listener().onWritabilityChanged();
    }
  }

  @Override
  public void flush() {
    flushedCount = output.size();
    send();
  }

  private void send() {
    if (flushedCount == 0) {
      return;
    }
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    List<Write> done = new ArrayList<>();
    while (flushedCount > 0) {
      ByteBuf first = output.getFirst().bytes();
      byte[] part = new byte[(int) Math.min(first.readableBytes(), windowBytes - sent.size())];
      first.readBytes(part);
      sent.writeBytes(part);
      if (first.isReadable()) {
        break;
      }
      flushedCount--;
      done.add(output.removeFirst());
    }
    windowBytes -= sent.size();
    pendingBytes -= sent.size();
    if (sent.size() > 0 && isPeerGone) {
      loop.execute(this::close);
    } else if (sent.size() > 0) {
      peer.onBytes(sent.toByteArray());
    }
    done.forEach(MemorySocket::end);
    if (isOpen && !isWritable && pendingBytes <= highWaterBytes / 2) {
      isWritable = true;
      listener().onWritabilityChanged();
    }
  }

  private static void end(Write write) {
    write.bytes().release();
    write.onDone().run();
  }

  @Override
  public long pendingBytes() {
    return pendingBytes;
  }

  @Override
  public boolean isWritable() {
    return isOpen && isWritable;
  }

  @Override
  public void setReading(boolean isOn) {
    isReading = isOn;
    if (isOn) {
      loop.execute(this::read);
    }
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  /** No close of this socket can reset the connection, so the peer sees the same. */
  @Override
  public void shutdownOutput() {
    close();
  }

  @Override
  public void close() {
    if (!isOpen) {
      return;
    }
    isOpen = false;
    flushedCount = 0;
    pendingBytes = 0;
    while (!output.isEmpty()) {
      end(output.removeFirst());
    }
    loop.execute(listener()::onClosed);
    peer.onClosed();
  }

  @Override
  public RawOutput blockingOutput() {
    throw new CommandException("ERR this command is not available on this connection");
  }
}
