package heartwood.testsupport;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the CPU time of this JVM, and of the processes that it starts, among accounts.
 * Thread-safe.
 *
 * <p>An account pays for the thread that opens it, and for the threads and processes that descend
 * from that thread. The open accounts share the rest equally, such as the garbage collector and the
 * compiler. The meter takes samples, so it misses the last moments of each process.
 */
final class CpuMeter {
  private static final long SAMPLE_MILLIS = 500;

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final OperatingSystemMXBean system =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final List<Account> open = new ArrayList<>();
  private final Map<ProcessHandle, Started> processes = new HashMap<>();
  private Map<Thread, Long> threadNanos = Map.of();
  private long jvmNanos;

  /**
   * It is the context class loader of its threads: nothing else that a new thread inherits can be
   * read from another thread. It loads no class itself.
   */
  static final class Account extends ClassLoader {
    private final Path childrenFile = childrenFileOfThisThread();
    private long nanos;

    private Account() {
      super(Thread.currentThread().getContextClassLoader());
    }

    private static Path childrenFileOfThisThread() {
      Path link = Path.of("/proc/thread-self/children");
      return Files.exists(link) ? Unchecked.get(link::toRealPath) : link;
    }

    private boolean hasStarted(ProcessHandle process) {
      try {
        return (" " + Files.readString(childrenFile)).contains(" " + process.pid() + " ");
      } catch (IOException e) {
        return false; // Only Linux has the file.
      }
    }
  }

  /** A process, with the CPU time that has been charged for it. */
  private record Started(@Nullable Account account, long nanos) {}

  CpuMeter() {
    TimerTask sampling =
        new TimerTask() {
          @Override
          public void run() {
            sample();
          }
        };
    new Timer("cpu-meter", true).schedule(sampling, SAMPLE_MILLIS, SAMPLE_MILLIS);
  }

  /** Charges the calling thread to a new account. */
  synchronized Account open() {
    sample();
    Account account = new Account();
    Thread.currentThread().setContextClassLoader(account);
    open.add(account);
    return account;
  }

  /** Returns the account's CPU time in nanoseconds. The thread that opened it calls this. */
  synchronized long close(Account account) {
    sample();
    open.remove(account);
    Thread.currentThread().setContextClassLoader(account.getParent());
    return account.nanos;
  }

  private synchronized void sample() {
    sampleThreads();
    sampleProcesses();
  }

  private void sampleThreads() {
    long unclaimedNanos = -jvmNanos;
    jvmNanos = system.getProcessCpuTime();
    unclaimedNanos += jvmNanos;
    Map<Thread, Long> before = threadNanos;
    threadNanos = new HashMap<>();
    for (Thread thread : allThreads()) {
      long nanos = threads.getThreadCpuTime(thread.getId());
      threadNanos.put(thread, nanos);
      if (nanos > 0 && thread.getContextClassLoader() instanceof Account account) {
        long spentNanos = nanos - before.getOrDefault(thread, 0L);
        charge(account, spentNanos);
        unclaimedNanos -= spentNanos;
      }
    }
    charge(null, unclaimedNanos);
  }

  /** Unlike {@link Thread#getAllStackTraces}, this stops no thread. */
  private static List<Thread> allThreads() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] all = new Thread[2 * root.activeCount()];
    return Arrays.asList(all).subList(0, root.enumerate(all));
  }

  /** A process stays in the map after its parent has ended, as the nodes of a tool do. */
  private void sampleProcesses() {
    processes.keySet().removeIf(process -> !process.isAlive());
    Stream.concat(processes.keySet().stream(), ProcessHandle.current().descendants())
        .distinct()
        .toList()
        .forEach(this::sampleProcess);
  }

  private void sampleProcess(ProcessHandle process) {
    Started before = processes.get(process);
    Account account = before == null ? accountOfNew(process) : before.account();
    long chargedNanos = before == null ? 0 : before.nanos();
    long nanos = process.info().totalCpuDuration().map(Duration::toNanos).orElse(chargedNanos);
    charge(account, nanos - chargedNanos);
    processes.put(process, new Started(account, nanos));
  }

  /** The descendants come in generations, so the parent is known by now. */
  private @Nullable Account accountOfNew(ProcessHandle process) {
    Started parent = process.parent().map(processes::get).orElse(null);
    return parent != null
        ? parent.account()
        : open.stream().filter(account -> account.hasStarted(process)).findAny().orElse(null);
  }

  private void charge(@Nullable Account account, long nanos) {
    List<Account> payers = open.contains(account) ? List.of(account) : open;
    payers.forEach(payer -> payer.nanos += nanos / payers.size());
  }
}
