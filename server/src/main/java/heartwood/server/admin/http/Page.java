package heartwood.server.admin.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A file of the dashboard or of the simulator, from the class path. Immutable.
 *
 * @param tag changes with the content
 */
record Page(String type, byte[] content, String tag) {
  private static final String DASHBOARD = "/heartwood/dashboard/";
  private static final String SIMULATOR = "/heartwood/simulator/";

  /** The simulator's files name each other relative to this path. */
  static final String SIMULATOR_PATH = "/sim/";

  /** The quantifiers are possessive. A greedy group takes stack for each repetition. */
  private static final Pattern NAME = Pattern.compile("(?:[\\w-]++/)*+[\\w-]++(?:\\.\\w++)++");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "mjs", "text/javascript; charset=utf-8",
          "json", "application/json",
          "svg", "image/svg+xml",
          "png", "image/png",
          "ico", "image/x-icon",
          "woff2", "font/woff2",
          "txt", "text/plain; charset=utf-8");

  /** The file for a path, or null. */
  static @Nullable Page at(String path) {
    boolean isSimulator = path.startsWith(SIMULATOR_PATH);
    String rest = path.substring(isSimulator ? SIMULATOR_PATH.length() : 1);
    String name = rest.isEmpty() ? "index.html" : rest;
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null || !NAME.matcher(name).matches()) {
      return null;
    }
    try (InputStream file =
        Page.class.getResourceAsStream((isSimulator ? SIMULATOR : DASHBOARD) + name)) {
      return file == null ? null : of(type, file.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Page of(String type, byte[] content) {
    CRC32 sum = new CRC32();
    sum.update(content);
    return new Page(type, content, '"' + Long.toHexString(sum.getValue()) + '"');
  }
}
