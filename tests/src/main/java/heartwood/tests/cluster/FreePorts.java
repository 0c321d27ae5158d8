package heartwood.tests.cluster;

import heartwood.testsupport.TestLog;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds free ports and reserves them until a server uses them. Ports are reserved in blocks: this
 * process holds the first port of each of its newest blocks, and other processes skip those blocks.
 * Any thread.
 *
 * <p>The ports are below the kernel's range for outgoing connections. Otherwise, while a node is
 * down, the kernel could give its port to a connection, even to one that is looking for that node.
 * They are above the ports of {@code FreeBasePort}, which reserves its own.
 */
public final class FreePorts {
  private static final int FIRST = 16_000;
  private static final int BLOCK = 64;
  private static final int BLOCKS = 260;
  private static final int TRIES = 10 * BLOCKS;

  /** The number of blocks that can be reserved at the same time. */
  private static final int MAX_GUARDS = BLOCKS / 2;

  private static final Guards GUARDS = new Guards(MAX_GUARDS);

  private FreePorts() {}

  public static List<Integer> find(int count) {
    if (count >= BLOCK) {
      throw new IllegalArgumentException(count + " ports (expected: below " + BLOCK + ")");
    }
    for (int i = 0; i < TRIES; i++) {
      int first = FIRST + BLOCK * ThreadLocalRandom.current().nextInt(BLOCKS);
      ServerSocket guard = listen(first);
      if (guard != null) {
        GUARDS.keep(guard);
        List<Integer> found = freeBetween(first + 1, first + BLOCK);
        if (found.size() >= count) {
          return found.subList(0, count);
        }
      }
    }
    throw new IllegalStateException("no " + count + " free ports from " + FIRST);
  }

  private static List<Integer> freeBetween(int first, int end) {
    List<Integer> free = new ArrayList<>();
    for (int port = first; port < end; port++) {
      if (isFree(port)) {
        free.add(port);
      }
    }
    return free;
  }

  private static @Nullable ServerSocket listen(int port) {
    try {
      return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      return null; // Another process has this port.
    }
  }

  /**
   * Whether a port can be bound. It does not listen: a process that another test is starting would
   * hold the port for a moment.
   */
  private static boolean isFree(int port) {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The sockets that reserve blocks. Thread-safe. */
  static final class Guards {
    private record Guard(ServerSocket socket, TestLog owner) {}

    private final List<Guard> guards = new ArrayList<>();
    private final int maxCount;

    Guards(int maxCount) {
      this.maxCount = maxCount;
    }

    /** Takes no block from another test that is running, because its node may be restarting. */
    synchronized void keep(ServerSocket socket) {
      TestLog caller = TestLog.current();
      if (guards.size() >= maxCount) {
        oldest(owner -> !owner.isRunning())
            .or(() -> oldest(caller::equals))
            .ifPresent(this::release);
      }
      guards.add(new Guard(socket, caller));
    }

    private Optional<Guard> oldest(Predicate<TestLog> isOwner) {
      return guards.stream().filter(guard -> isOwner.test(guard.owner())).findFirst();
    }

    private void release(Guard guard) {
      guards.remove(guard);
      Unchecked.run(guard.socket()::close);
    }
  }
}
