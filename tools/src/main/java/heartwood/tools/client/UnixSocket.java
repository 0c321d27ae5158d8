package heartwood.tools.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/**
 * A Unix socket with the methods of {@link Socket} that {@link RespConnection} uses. The JDK has
 * only a channel for it, whose reads have no timeout. One thread may read while another one writes,
 * and any thread may close it.
 */
final class UnixSocket extends Socket {
  private final SocketChannel channel;
  private final Selector readable;
  private final Selector writable;
  private volatile int timeoutMillis;

  UnixSocket(String path) throws IOException {
    channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
    channel.configureBlocking(false);
    readable = Selector.open();
    writable = Selector.open();
    channel.register(readable, SelectionKey.OP_READ);
    channel.register(writable, SelectionKey.OP_WRITE);
  }

  @Override
  public synchronized void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        return length == 0 ? 0 : receive(ByteBuffer.wrap(target, offset, length));
      }
    };
  }

  private int receive(ByteBuffer target) throws IOException {
    long beginNanos = System.nanoTime();
    while (true) {
      int count = channel.read(target);
      if (count != 0) {
        return count;
      }
      long leftMillis =
          timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
      if (timeoutMillis > 0 && leftMillis <= 0) {
        throw new SocketTimeoutException("Read timed out");
      }
      await(readable, Math.max(0, leftMillis));
    }
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] source, int offset, int length) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(source, offset, length);
        while (rest.hasRemaining()) {
          if (channel.write(rest) == 0) {
            await(writable, 0);
          }
        }
      }
    };
  }

  /**
   * As with TCP, an interrupt stays set and does not end the wait.
   *
   * @param millis 0 for no limit
   */
  private static void await(Selector selector, long millis) throws IOException {
    boolean wasInterrupted = Thread.interrupted();
    try {
      selector.select(key -> {}, millis);
    } catch (ClosedSelectorException | CancelledKeyException e) {
      throw new SocketException("Socket closed");
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void shutdownOutput() throws IOException {
    channel.shutdownOutput();
  }

  @Override
  public synchronized void close() throws IOException {
    channel.close();
    readable.close();
    writable.close();
  }
}
