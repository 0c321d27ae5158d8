package heartwood.server.net.connection;

import heartwood.engine.command.RawOutput;
import io.netty.buffer.ByteBuf;

/**
 * What a connection needs of its socket. No method blocks. Called on the connection's event loop,
 * unless a method says any thread.
 */
public interface ClientSocket {
  /** Gets the events of a socket, on its event loop. */
  interface Listener {
    /** Takes input, and releases it. */
    void onBytes(ByteBuf bytes);

    /** The socket has no more input at the moment. */
    void onReadComplete();

    /** {@link #isWritable} has changed. May be called from within a write or a flush. */
    void onWritabilityChanged();

    /** The client has closed its sending side, or its whole connection. */
    void onInputShutdown();

    /** The last event. It comes in a task of its own, however the socket was closed. */
    void onClosed();
  }

  /** The two ends of a socket, each as {@code host:port}, or both as {@code path:0}. */
  record Addresses(String remote, String local, boolean isUnixSocket) {}

  Addresses addresses();

  /** An empty buffer of the kind that this socket reads and writes without a copy. */
  ByteBuf allocate(int capacityBytes);

  /** Queues bytes for the next flush, and releases them. A closed socket drops them. */
  void write(ByteBuf bytes);

  /**
   * The same with a callback, which costs more.
   *
   * @param onDone runs once the operating system has taken the bytes, or they were dropped
   */
  void write(ByteBuf bytes, Runnable onDone);

  void flush();

  /** The written bytes that the operating system has not taken. Any thread. */
  long pendingBytes();

  /** False while too many bytes are pending, and once the socket is closed. */
  boolean isWritable();

  /** Pauses or resumes the input. The client is then slowed down by TCP. */
  void setReading(boolean isOn);

  /** Any thread. */
  boolean isOpen();

  /** Ends the output after the bytes that the operating system has taken. The input goes on. */
  void shutdownOutput();

  /** Closes at once, and drops the pending bytes. Any thread. */
  void close();

  /** A way to write from a thread that may block, for a command that streams its reply. */
  RawOutput blockingOutput();
}
