package heartwood.engine.command;

import java.io.IOException;

/**
 * A client's socket after a command has taken it over, for bytes that are no replies. Any thread
 * except an event loop may use it.
 */
public interface RawOutput extends AutoCloseable {
  /**
   * Blocks until the socket has taken the bytes.
   *
   * @throws IOException if the client is gone, or reads nothing for a minute
   */
  void write(byte[] bytes, int length) throws IOException;

  /** Closes the connection. It does not block. */
  @Override
  void close();
}
