package heartwood.tests.cluster;

import heartwood.resp.ProtocolException;
import heartwood.resp.Reply;
import heartwood.resp.netty.ReplyDecoder;
import heartwood.resp.netty.RequestEncoder;
import heartwood.testsupport.Await;
import heartwood.testsupport.Unchecked;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A RESP connection that never retries or follows redirects, and returns every reply as it is. One
 * thread sends, and the same or another one receives.
 */
public final class RawConnection implements AutoCloseable {
  /** The first words of the errors that end when a cluster has recovered from a fault. */
  private static final Set<String> NOT_EXECUTED =
      Set.of("MOVED", "CLUSTERDOWN", "LOADING", "TRYAGAIN");

  private final Socket socket;
  private final ReplyDecoder decoder = new ReplyDecoder();
  private final ByteBuf arrived = Unpooled.buffer();
  private final ByteBuf unsent = Unpooled.buffer(1024);

  private RawConnection(Socket socket) {
    this.socket = socket;
  }

  /**
   * Connects to a port of this machine.
   *
   * @param timeout for connecting, and for every reply
   */
  public static RawConnection open(int port, Duration timeout) throws IOException {
    return open(port, timeout, plain -> plain);
  }

  /** Connects with the usual timeout. */
  public static RawConnection open(int port) throws IOException {
    return open(port, Await.BOUND);
  }

  /** Puts a protocol such as TLS over a connected socket. */
  public interface Layer {
    Socket over(Socket plain) throws IOException;
  }

  public static RawConnection open(int port, Duration timeout, Layer layer) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), port), (int) timeout.toMillis());
      socket.setTcpNoDelay(true);
      socket.setSoTimeout((int) timeout.toMillis());
      return new RawConnection(layer.over(socket));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** The fields of a section of INFO; empty if the port does not answer. */
  static Map<String, String> tryInfo(int port, String section) {
    try (RawConnection connection = open(port, Duration.ofSeconds(10))) {
      return Replied.fields(connection.call("INFO", section));
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** Sends one command and waits for its reply. */
  public Reply call(String... words) throws IOException {
    send(words);
    flush();
    return receive();
  }

  /** Like {@link #call}, for a lambda: a connection that breaks fails the test. */
  public Reply ask(String... words) {
    return Unchecked.get(() -> call(words));
  }

  /** Like {@link #ask}, on a connection of its own. */
  public static Reply askAt(int port, String... words) {
    try (RawConnection connection = open(port)) {
      return connection.call(words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a command, which the next {@link #flush} sends. */
  public void send(String... words) {
    RequestEncoder.encode(unsent, words);
  }

  public void flush() throws IOException {
    unsent.readBytes(socket.getOutputStream(), unsent.readableBytes());
    unsent.clear();
  }

  /** Adds raw bytes, which the next {@link #flush} sends. */
  public void sendBytes(String latin1) {
    unsent.writeBytes(latin1.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Closes the sending side. Replies can still arrive. */
  public void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** The next reply. Throws an {@link IOException} if there are no more. */
  public Reply receive() throws IOException {
    try {
      Reply reply = decoder.decode(arrived);
      while (reply == null) {
        if (arrived.discardReadBytes().writeBytes(socket.getInputStream(), 16 << 10) < 0) {
          throw new EOFException("Server closed the connection");
        }
        reply = decoder.decode(arrived);
      }
      return reply;
    } catch (ProtocolException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** The message of an error reply, or null. */
  public static @Nullable String errorOf(Reply reply) {
    return reply instanceof Reply.SimpleError error ? error.message() : null;
  }

  /** Whether a reply is an error after which the command may be sent again: it did not run. */
  public static boolean isNotExecuted(Reply reply) {
    String error = errorOf(reply);
    return error != null && NOT_EXECUTED.contains(error.split(" ", 2)[0]);
  }

  /**
   * Whether a command has succeeded. False if it {@linkplain #isNotExecuted was not executed}.
   *
   * @throws AssertionError after any other error
   */
  public static boolean hasSucceeded(Reply reply) {
    String error = errorOf(reply);
    if (error != null && !isNotExecuted(reply)) {
      throw new AssertionError("no fault explains: " + error);
    }
    return error == null;
  }

  @Override
  public void close() {
    Unchecked.run(socket::close);
  }
}
