package heartwood.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Collects what a tool prints, as UTF-8. Thread-safe. */
public final class Printed extends OutputStream {
  private final ByteArrayOutputStream all = new ByteArrayOutputStream();
  private final Map<Thread, ByteArrayOutputStream> lines = new ConcurrentHashMap<>();
  private final Consumer<String> onLine;

  public Printed() {
    this(ignored -> {});
  }

  /**
   * @param onLine runs on the thread that prints, so it can block the tool
   */
  public Printed(Consumer<String> onLine) {
    this.onLine = onLine;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    all.write(bytes, offset, length);
    ByteArrayOutputStream line =
        lines.computeIfAbsent(Thread.currentThread(), thread -> new ByteArrayOutputStream());
    for (int i = offset; i < offset + length; i++) {
      if (bytes[i] == '\n') {
        String text = line.toString(UTF_8);
        line.reset();
        onLine.accept(text);
      } else {
        line.write(bytes[i]);
      }
    }
  }

  @Override
  public String toString() {
    return all.toString(UTF_8);
  }
}
