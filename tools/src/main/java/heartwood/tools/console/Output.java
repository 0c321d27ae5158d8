package heartwood.tools.console;

import java.io.IOException;
import java.io.OutputStream;

/**
 * The result of a command, which appears under its name only when it is complete. Confined to one
 * thread.
 */
public interface Output extends AutoCloseable {
  /** The stream for the contents. The caller does not close it. */
  OutputStream stream();

  /** Announces the approximate size of the contents, before the first byte is written. */
  default void expect(long bytes) {}

  /** Publishes the contents. They are durable on return. */
  void commit() throws IOException;

  /** Discards the contents, unless they were committed. */
  @Override
  void close() throws IOException;
}
