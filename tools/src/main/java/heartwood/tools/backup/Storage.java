package heartwood.tools.backup;

import heartwood.tools.console.Output;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * A folder, or a prefix in an S3 bucket. Names are relative to it and use {@code /}; the empty name
 * means the location itself, as a file. Thread-safe.
 */
interface Storage extends AutoCloseable {
  boolean exists(String name) throws IOException;

  /** The sizes of all files below the location, by name. Empty if it does not exist. */
  Map<String, Long> list() throws IOException;

  InputStream open(String name) throws IOException;

  /** Opens a file at an offset before its end. */
  InputStream open(String name, long offset) throws IOException;

  /**
   * @param mayReplace whether an existing file may be replaced; if not, it is a failure
   */
  Output create(String name, boolean mayReplace) throws IOException;

  void delete(String name) throws IOException;

  /** The path or address of a file, for messages. */
  String describe(String name);

  @Override
  void close();
}
