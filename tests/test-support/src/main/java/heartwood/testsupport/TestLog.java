package heartwood.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes of one test class have logged since its last test ended. {@link NodeLogs} checks
 * it after each test. Thread-safe.
 *
 * <p>Classes run side by side in one JVM. So each thread inherits the log of the thread that
 * creates it, and the threads of a node write to the log of the class that started the node. If the
 * tests of a class run side by side, each has a log of its own.
 */
public final class TestLog {
  private static final InheritableThreadLocal<@Nullable TestLog> CURRENT =
      new InheritableThreadLocal<>();

  /** All nodes inside the JVM share these. */
  private static final int MAX_JVM_EVENTS = 200;

  private static final int MAX_FILE_LINES = 40;
  private static final int MAX_ERRORS = 1000;

  private final Deque<String> jvmEvents = new ArrayDeque<>();

  /** The log files of processes, each with the number of bytes that earlier tests have read. */
  private final Map<Path, Long> readBytes = new LinkedHashMap<>();

  private final List<String> errors = new ArrayList<>();
  private final List<String> allowedErrors = new ArrayList<>();
  private boolean failsOnErrors;
  private boolean hasFailedNode;

  final OpenBuffers buffers = new OpenBuffers();

  volatile boolean isRunning;

  private volatile String testName = "";
  private volatile Set<String> tags = Set.of();

  /**
   * The log of one test.
   *
   * @param ends the last lines of each log
   * @param errors those that fail the test
   */
  public record Report(String ends, List<String> errors) {}

  TestLog() {}

  /** The log of the calling thread's test class. Outside of a test, a log that is never checked. */
  public static TestLog current() {
    TestLog log = CURRENT.get();
    return log == null ? new TestLog() : log;
  }

  static @Nullable TestLog ofThread() {
    return CURRENT.get();
  }

  /** Gives the calling thread, and those that it creates, this log. Returns its former one. */
  static @Nullable TestLog makeCurrent(@Nullable TestLog log) {
    TestLog former = CURRENT.get();
    CURRENT.set(log);
    return former;
  }

  /** Sets the class or test that runs now. */
  void begin(String name, Set<String> itsTags) {
    testName = name;
    tags = itsTags;
    buffers.begin(name);
  }

  /** The simple name of the running class, with that of its running test; otherwise empty. */
  public String testName() {
    return testName;
  }

  boolean hasTag(String tag) {
    return tags.contains(tag);
  }

  /** Whether the class or test that owns this log has begun and not yet ended. */
  public boolean isRunning() {
    return isRunning;
  }

  /** From now on, a logged error fails a test of this class. The start of any node calls this. */
  public synchronized void failOnErrors() {
    failsOnErrors = true;
  }

  /** Allows the running test to log errors that contain one of these texts. */
  public synchronized void allowErrors(String... texts) {
    allowedErrors.addAll(Arrays.asList(texts));
  }

  /** Includes the log file of a node's process, and calls {@link #failOnErrors}. */
  public synchronized void follow(Path file) {
    readBytes.putIfAbsent(file, 0L);
    failOnErrors();
  }

  /** Exempts the running test from the leak check. */
  synchronized void onNodeFailure() {
    hasFailedNode = true;
  }

  /** Adds an event of this JVM, with its stack trace if it has one. */
  synchronized void add(String event, boolean isError) {
    if (jvmEvents.size() == MAX_JVM_EVENTS) {
      jvmEvents.removeFirst();
    }
    jvmEvents.addLast(event);
    if (isError) {
      addError(event);
    }
  }

  private void addError(String event) {
    if (errors.size() < MAX_ERRORS && !isAllowed(event)) {
      errors.add(event);
    }
  }

  private boolean isAllowed(String error) {
    return allowedErrors.stream().anyMatch(error::contains);
  }

  /** Returns the log of the test that has ended. The next test begins with an empty one. */
  public synchronized Report endTest() {
    StringBuilder ends = new StringBuilder();
    if (!jvmEvents.isEmpty()) {
      ends.append("==== this JVM\n").append(String.join("", jvmEvents));
    }
    for (Path file : List.copyOf(readBytes.keySet())) {
      List<String> lines = readNewLines(file);
      lines.stream().filter(line -> line.contains(" ERROR ")).forEach(this::addError);
      if (!lines.isEmpty()) {
        ends.append("==== ").append(file).append('\n');
        lines.stream()
            .skip(Math.max(0, lines.size() - MAX_FILE_LINES))
            .forEach(line -> ends.append(line).append('\n'));
      }
    }
    errors.removeIf(error -> !failsOnErrors || isAllowed(error));
    Report report = new Report(ends.toString(), List.copyOf(errors));
    if (hasFailedNode) {
      buffers.excuseTest();
    }
    hasFailedNode = false;
    jvmEvents.clear();
    errors.clear();
    allowedErrors.clear();
    return report;
  }

  /** Leaves a line that its process is still writing for the next call. */
  private List<String> readNewLines(Path file) {
    long offset = readBytes.getOrDefault(file, 0L);
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(offset);
      byte[] bytes = in.readAllBytes();
      int end = bytes.length;
      while (end > 0 && bytes[end - 1] != '\n') {
        end--;
      }
      readBytes.put(file, offset + end);
      return new String(bytes, 0, end, UTF_8).lines().toList();
    } catch (NoSuchFileException e) {
      return List.of(); // It was deleted with the directory of its cluster.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
