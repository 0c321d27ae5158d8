package heartwood.tools.client;

import heartwood.resp.ProtocolException;
import heartwood.resp.Reply;
import heartwood.resp.netty.ReplyDecoder;
import heartwood.resp.netty.RequestEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A blocking connection to a server. Confined to one thread. */
public final class RespConnection implements AutoCloseable {
  private static final int READ_BYTES = 16 * 1024;
  private static final int STALE_CHECK_MILLIS = 1;

  /** The first handshake of a JVM is slow, and the server's may be its first too. */
  private static final int MIN_HANDSHAKE_MILLIS = 5000;

  private final Socket socket;
  private final int readTimeoutMillis;
  private final ReplyDecoder decoder = new ReplyDecoder();

  /**
   * Bytes that have arrived but are not decoded yet. On the heap, so that they need not be
   * released.
   */
  private final ByteBuf arrived = Unpooled.buffer();

  private boolean hasAnswered;

  private RespConnection(Socket socket, int readTimeoutMillis) {
    this.socket = socket;
    this.readTimeoutMillis = readTimeoutMillis;
  }

  /** Connects, with TLS if the options have it. Does not log in. */
  public static RespConnection open(ClientOptions options) throws IOException {
    int connectMillis = (int) options.limits().connect().toMillis();
    int readMillis = (int) options.limits().reply().toMillis();
    if (options.isUnixSocket()) {
      Socket local = new UnixSocket(options.host());
      local.setSoTimeout(readMillis);
      return new RespConnection(local, readMillis);
    }
    ClientTls tls = options.tls();
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(options.host(), options.port()), connectMillis);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(Math.max(connectMillis, MIN_HANDSHAKE_MILLIS));
      Socket ready = tls == null ? socket : tls.secure(socket, options.host());
      ready.setSoTimeout(readMillis);
      return new RespConnection(ready, readMillis);
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  public void send(List<byte[]> words) throws IOException {
    sendAll(List.of(words));
  }

  /** Sends several requests in one write. */
  public void sendAll(List<List<byte[]>> pipeline) throws IOException {
    ByteBuf request = Unpooled.buffer();
    pipeline.forEach(words -> RequestEncoder.encode(request, words));
    write(request);
  }

  /** Sends and consumes the readable bytes of a buffer. Another thread may read meanwhile. */
  public void write(ByteBuf bytes) throws IOException {
    bytes.readBytes(socket.getOutputStream(), bytes.readableBytes());
  }

  /** The bytes after the last reply, for a transfer that is not RESP. No reply can be read then. */
  public InputStream rawInput() throws IOException {
    return new SequenceInputStream(new ByteBufInputStream(arrived), socket.getInputStream());
  }

  /** Waits for the next reply, or push. */
  public Reply read() throws IOException {
    try {
      while (true) {
        Reply reply = decoder.decode(arrived);
        if (reply != null) {
          return reply;
        }
        receive();
      }
    } catch (ProtocolException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Whether the server has closed the connection, as far as the client can know without a request.
   */
  public boolean isStale() {
    try {
      socket.setSoTimeout(STALE_CHECK_MILLIS);
      receive();
      return false;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    } finally {
      restoreTimeout();
    }
  }

  private void restoreTimeout() {
    try {
      socket.setSoTimeout(readTimeoutMillis);
    } catch (IOException e) {
      close(); // The socket is unusable.
    }
  }

  private void receive() throws IOException {
    arrived.discardReadBytes();
    if (arrived.writeBytes(socket.getInputStream(), READ_BYTES) < 0) {
      throw new EOFException("Server closed the connection");
    }
    if (!hasAnswered) {
      hasAnswered = true;
      RejectedException.requireRespPort(arrived.toString(StandardCharsets.ISO_8859_1));
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // The connection is gone in any case.
      return;
    }
  }
}
