package heartwood.tests.rig;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import reactor.blockhound.BlockHound;
import reactor.blockhound.BlockingMethod;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Reports blocking calls on the event loops of a node's process: name look-ups, file I/O, LMDB
 * writes, sleeps, and waits for futures, latches and conditions. Each is an error in the node's
 * log, with its stack. BlockHound's agent finds this class as a service. Thread-safe.
 *
 * <p>It cannot see page faults, or how long a loop waits for a mutex.
 */
public final class BlockingGuard implements BlockHoundIntegration {
  /** Begins the line that a node logs when it first makes a call of {@link #ALLOWED}. */
  public static final String ALLOWED_CALL = "allowed call on an event loop: ";

  private static final Pattern LOOP = Pattern.compile("n\\d+-(raft|clients|admin)-.*");

  /** Methods that may block an event loop, as the beginning of {@code class.method}. */
  private static final List<String> ALLOWED =
      List.of(
          // A follower syncs small writes itself while its disk is quick: see
          // docs/internals/raft.md.
          "heartwood.raft.node.LogWriter.run",
          // Polling yields the CPU, and waits for nothing.
          "java.lang.Thread.yield",
          // These read /proc and /sys, which no disk serves.
          "heartwood.server.admin.status.NodeCounters.",
          "heartwood.server.clock.MachineClock.",
          "heartwood.server.admin.http.ProcessMetrics.",
          "heartwood.server.net.socket.OpenFiles",
          "io.netty.util.NetUtil",
          // Like class loading, this reads the server's own jar. Only the admin loop does it.
          "heartwood.server.admin.http.Page.",
          // The JDK's queues and thread pools hold their mutex for a few instructions.
          "java.util.concurrent.locks.ReentrantLock.lock");

  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private final ThreadLocal<Boolean> isReporting = ThreadLocal.withInitial(() -> false);

  /** The flags that start a node's JVM with this guard. */
  public static List<String> jvmFlags() {
    try {
      Path jar =
          Path.of(BlockHound.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return List.of("-XX:+AllowRedefinitionToAddDeleteMethods", "-javaagent:" + jar);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void applyTo(BlockHound.Builder builder) {
    builder.nonBlockingThreadPredicate(others -> others.or(BlockingGuard::isLoop));
    builder.blockingMethodCallback(this::onBlockingCall);
    mark(builder, "java.net.InetAddress", "getAllByName|getLocalHost|getHostFromNameService");
    mark(builder, "java.nio.file.Files", "new.*|create.*|delete.*|move|exists|size|getFileStore");
    mark(builder, "java.nio.channels.FileChannel", "open");
    mark(builder, "sun.nio.ch.FileChannelImpl", "read|write|force|truncate|transfer(To|From)");
    mark(builder, "org.lmdbjava.Env", "txnWrite|sync|copy");
    mark(builder, "heartwood.storage.lmdb.LmdbLogStore", "read|write|compact|reset|repair");
    // BlockHound allows logging by default, but a full pipe or a stalled disk blocks it.
    builder.disallowBlockingCallsInside(
        "ch.qos.logback.core.UnsynchronizedAppenderBase", "doAppend");
    mark(builder, "ch.qos.logback.core.OutputStreamAppender", "subAppend");
  }

  private static void mark(BlockHound.Builder builder, String className, String methodPattern) {
    try {
      Class<?> type = Class.forName(className, false, BlockingGuard.class.getClassLoader());
      for (Method method : type.getDeclaredMethods()) {
        if (method.getName().matches(methodPattern)) {
          MethodType signature =
              MethodType.methodType(method.getReturnType(), method.getParameterTypes());
          builder.markAsBlocking(className, method.getName(), signature.toMethodDescriptorString());
        }
      }
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean isLoop(Thread thread) {
    return LOOP.matcher(thread.getName()).matches();
  }

  private void onBlockingCall(BlockingMethod method) {
    if (isLoop(Thread.currentThread()) && !isReporting.get()) {
      isReporting.set(true);
      try {
        report(method, new Throwable());
      } finally {
        isReporting.set(false);
      }
    }
  }

  private void report(BlockingMethod method, Throwable call) {
    for (StackTraceElement frame : call.getStackTrace()) {
      String name = frame.getClassName() + "." + frame.getMethodName();
      if (ALLOWED.stream().anyMatch(name::startsWith)) {
        printOnce(ALLOWED_CALL + name);
        return;
      }
    }
    StringWriter stack = new StringWriter();
    call.printStackTrace(new PrintWriter(stack));
    printOnce(" ERROR " + Thread.currentThread().getName() + " blocks in " + method + "\n" + stack);
  }

  private void printOnce(String text) {
    if (reported.add(text)) {
      System.err.println(text);
    }
  }
}
