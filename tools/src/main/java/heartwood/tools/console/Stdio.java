package heartwood.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The standard streams of the running tool. They are those of the process, unless a caller has
 * redirected its own run. So several tools can run in one JVM. Thread-safe.
 *
 * <p>Only the line editor, the screen of {@code watch} and the password prompt use the terminal
 * directly. A node's log belongs to the process.
 */
public final class Stdio {
  public static final Path OUT_PATH = Path.of("/dev/stdout");

  // The types of files, as in stat(2).
  private static final int S_IFMT = 0xf000;
  private static final int S_IFIFO = 0x1000;
  private static final int S_IFSOCK = 0xc000;

  private static final Stdio OF_PROCESS = new Stdio();
  private static final InheritableThreadLocal<@Nullable Stdio> REDIRECTED =
      new InheritableThreadLocal<>();

  private final InputStream in;
  private final OutputStream rawOut;
  private final PrintStream out;
  private final PrintStream err;
  private final PrintWriter outWriter;
  private final PrintWriter errWriter;

  private Stdio() {
    in = System.in;
    rawOut = new FileOutputStream(FileDescriptor.out);
    out = System.out;
    err = System.err;
    outWriter = new PrintWriter(out, true, Charset.defaultCharset());
    errWriter = new PrintWriter(err, true, Charset.defaultCharset());
  }

  private Stdio(InputStream input, OutputStream output, OutputStream errors) {
    in = new BufferedInputStream(input);
    rawOut = output;
    out = new PrintStream(output, true, UTF_8);
    err = new PrintStream(errors, true, UTF_8);
    outWriter = new PrintWriter(out, true, UTF_8);
    errWriter = new PrintWriter(err, true, UTF_8);
  }

  /**
   * Runs a tool with other streams, in UTF-8, and returns its exit code. The threads that it
   * creates inherit them.
   */
  public static int redirect(InputStream in, OutputStream out, OutputStream err, IntSupplier tool) {
    Stdio former = REDIRECTED.get();
    REDIRECTED.set(new Stdio(in, out, err));
    try {
      return tool.getAsInt();
    } finally {
      REDIRECTED.set(former);
    }
  }

  /** The same without input, and with one stream for output and errors. */
  public static int redirect(OutputStream both, IntSupplier tool) {
    return redirect(InputStream.nullInputStream(), both, both, tool);
  }

  /** Supports {@code mark}. */
  public static InputStream in() {
    return current().in;
  }

  /** Encodes text as the locale says, and holds nothing back. */
  public static PrintStream out() {
    return current().out;
  }

  public static PrintStream err() {
    return current().err;
  }

  /**
   * Writes to {@link #out} at each {@code println}, {@code printf} and {@code flush}. Since JDK 18,
   * its text is UTF-8 in any locale.
   */
  public static PrintWriter outWriter() {
    return current().outWriter;
  }

  public static PrintWriter errWriter() {
    return current().errWriter;
  }

  /** Unlike {@link #out}, it throws at a closed pipe or a full disk. It has no buffer. */
  public static OutputStream rawOut() {
    return current().rawOut;
  }

  /** Whether the output goes to a file, and not to a pipe or a terminal. */
  public static boolean isOutFile() {
    return rawOut() instanceof FileOutputStream && Files.isRegularFile(OUT_PATH);
  }

  /**
   * Whether the output goes to a reader that may leave at any time, as {@code head} does. Some
   * shells make their pipes of sockets.
   */
  public static boolean isOutPipe() {
    if (!(rawOut() instanceof FileOutputStream)) {
      return true;
    }
    try {
      int type = (Integer) Files.getAttribute(OUT_PATH, "unix:mode") & S_IFMT;
      return type == S_IFIFO || type == S_IFSOCK;
    } catch (IOException | UnsupportedOperationException e) {
      return !isOutFile();
    }
  }

  /** Fails if a stream has lost output for a file or a device, which would then look complete. */
  public static void requireWritten(PrintStream out) {
    if (out.checkError() && !isOutPipe()) {
      throw Failure.failed("cannot write to standard output, so its file is incomplete");
    }
  }

  private static Stdio current() {
    Stdio redirected = REDIRECTED.get();
    return redirected == null ? OF_PROCESS : redirected;
  }
}
