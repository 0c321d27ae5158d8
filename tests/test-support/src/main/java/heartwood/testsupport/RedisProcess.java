package heartwood.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A real Redis for tests to compare with. It listens on a Unix socket of its own and saves nothing.
 * Thread-safe.
 */
public final class RedisProcess implements AutoCloseable {
  private static final long START_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final ScratchDirectory directory = ScratchDirectory.create("redis");
  private final Path log = directory.path().resolve("log");
  private final Process process;

  private RedisProcess(RealServer server, String... flags) throws IOException {
    // SORT ALPHA and Lua compare strings by the locale.
    List<String> command = new ArrayList<>(List.of("env", "LC_ALL=C", server.program()));
    if (List.of(flags).contains("--sentinel")) { // It keeps its state in its configuration file.
      command.add(Files.createFile(directory.path().resolve("sentinel.conf")).toString());
    }
    command.addAll(List.of("--unixsocket", socket().toString()));
    if (server != RealServer.KVROCKS) {
      command.addAll(List.of("--port", "0", "--bind", "127.0.0.1", "--save", ""));
    } else if (!List.of(flags)
        .contains("--dir")) { // With a socket and no address, it opens no port.
      command.addAll(List.of("--dir", directory.path().toString()));
    }
    // On a busy machine, any command may enter the slow log.
    command.addAll(List.of("--slowlog-log-slower-than", "-1"));
    command.addAll(List.of(flags));
    process =
        new ProcessBuilder(command)
            .directory(directory.path().toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /**
   * Starts Redis 7.0, and returns once it accepts connections. See {@link Installed} if there is
   * none.
   *
   * @param flags override the defaults: {@code --port} opens a TCP port on loopback
   */
  public static RedisProcess start(String... flags) {
    return start(RealServer.REDIS_7_0, flags);
  }

  /** The same for another release of Redis or Valkey, or for Kvrocks. */
  public static RedisProcess start(RealServer server, String... flags) {
    server.program(); // It may skip the test, so it precedes the directory.
    try {
      RedisProcess redis = new RedisProcess(server, flags);
      redis.awaitStart();
      return redis;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitStart() throws IOException {
    long deadline = System.nanoTime() + START_NANOS;
    while (true) {
      try {
        connect().close();
        return;
      } catch (IOException e) {
        if (!process.isAlive() || System.nanoTime() - deadline > 0) {
          String output = Files.readString(log);
          close();
          throw new IOException("the server does not start:\n" + output, e);
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  public Path socket() {
    return directory.path().resolve("s");
  }

  public SocketChannel connect() throws IOException {
    return SocketChannel.open(UnixDomainSocketAddress.of(socket()));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    directory.close();
  }
}
