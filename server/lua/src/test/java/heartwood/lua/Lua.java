package heartwood.lua;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Something that runs programs: our interpreter, or the one to compare it with. */
interface Lua extends AutoCloseable {
  /** What the program prints and returns, or its error. */
  String run(String program);

  @Override
  void close();

  static String resource(String name) {
    try (InputStream file = Lua.class.getResourceAsStream(name)) {
      if (file == null) {
        throw new IllegalArgumentException("no such resource: " + name);
      }
      return new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
