package heartwood.tests.process;

import heartwood.resp.Reply;
import heartwood.resp.netty.RequestEncoder;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RejectedException;
import heartwood.tools.client.RespConnection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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

  private final RespConnection connection;
  private final ByteBuf unsent = Unpooled.buffer(1024);

  private RawConnection(RespConnection connection) {
    this.connection = connection;
  }

  /**
   * Connects to a port of this machine.
   *
   * @param timeout for connecting, and for every reply
   */
  public static RawConnection open(int port, Duration timeout) throws IOException {
    return new RawConnection(
        RespConnection.open(ClientOptions.of("127.0.0.1", port).withTimeout(timeout)));
  }

  /** Connects, with TLS if the options have it. Does not log in. */
  public static RawConnection open(ClientOptions options) throws IOException {
    return new RawConnection(RespConnection.open(options));
  }

  /** Sends one command and waits for its reply. */
  public Reply call(String... words) throws IOException {
    send(words);
    flush();
    return receive();
  }

  /** Adds a command, which the next {@link #flush} sends. */
  public void send(String... words) {
    RequestEncoder.encode(unsent, words);
  }

  public void flush() throws IOException {
    connection.write(unsent);
    unsent.clear();
  }

  /** Adds raw bytes, which the next {@link #flush} sends. */
  public void sendBytes(String latin1) {
    unsent.writeBytes(latin1.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Closes the sending side. Replies can still arrive. */
  public void endOutput() throws IOException {
    connection.endOutput();
  }

  /** The next reply. Throws an {@link IOException} if there are no more. */
  public Reply receive() throws IOException {
    try {
      return connection.read();
    } catch (RejectedException e) {
      return connection.read(); // The server's own refusal, instead of the tools' advice.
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
    connection.close();
  }
}
