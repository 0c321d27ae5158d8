package heartwood.server.config;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resources of a node. The launcher sizes the JVM, and passes what it found in system
 * properties. The node derives its threads and its polling from that. Immutable.
 *
 * @param memoryBytes the memory for which the launcher sized the JVM; 0 without the launcher
 * @param memorySource where that amount comes from
 * @param clientLoops the number of event loops for clients; with 0, the raft loop serves them
 * @param pollMicros how long a busy event loop polls before it sleeps
 */
public record Sizing(
    long memoryBytes,
    String memorySource,
    long heapBytes,
    long directBytes,
    int processors,
    int clientLoops,
    int pollMicros) {
  private static final Logger logger = LoggerFactory.getLogger(Sizing.class);

  public static final String MEMORY_PROPERTY = "heartwood.memory.bytes";
  public static final String MEMORY_SOURCE_PROPERTY = "heartwood.memory.source";
  public static final String CPU_QUOTA_PROPERTY = "heartwood.cpu.quota";

  /** The value of {@code io-threads auto}. */
  static final int AUTO_LOOPS = -1;

  private static final int SHARED_LOOP_PROCESSORS = 2;
  private static final int MIN_PARALLEL_PROCESSORS = 4;
  private static final int MIN_BATCH_READERS = 2;
  private static final int MAX_BATCH_READERS = 8;
  private static final int MIN_SEARCHES = 2;
  private static final int MAX_SEARCHES = 64;
  private static final long HEAP_BYTES_A_SEARCH = 128 << 20;
  private static final String DIRECT_FLAG = "-XX:MaxDirectMemorySize=";
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable: +(\\d+) kB");
  private static final Pattern SIZE = Pattern.compile("(\\d{1,18})(?:([kmgt])i?)?b?");

  private static final long MAX_DIRECT_BYTES = maxDirectBytes();

  /** The sizing of a node in this JVM. */
  public static Sizing of(ServerConfig config) {
    return of(config, config.processors(), Boolean.getBoolean(CPU_QUOTA_PROPERTY));
  }

  static Sizing of(ServerConfig config, int processors, boolean hasCpuQuota) {
    // With one processor, polling takes time from the threads that the loop waits for. Under a
    // quota it uses up the CPU time, and the kernel then pauses the whole node.
    boolean polls = processors > 1 && (!hasCpuQuota || config.isGiven(Directives.BUSY_POLL_US));
    return new Sizing(
        Long.getLong(MEMORY_PROPERTY, 0),
        System.getProperty(MEMORY_SOURCE_PROPERTY, "none"),
        Runtime.getRuntime().maxMemory(),
        MAX_DIRECT_BYTES,
        processors,
        clientLoopsFor(config.get(Directives.IO_THREADS), processors),
        polls ? config.get(Directives.BUSY_POLL_US) : 0);
  }

  /** Only a single loop keeps the order in which the commands of different clients arrived. */
  private static int clientLoopsFor(int ioThreads, int processors) {
    if (ioThreads > 0) {
      return ioThreads;
    } else if (processors <= SHARED_LOOP_PROCESSORS) {
      return 0;
    }
    return ioThreads == AUTO_LOOPS ? processors / 2 : 1;
  }

  /** Whether {@code io-threads auto} would start several event loops for clients. */
  public boolean hasProcessorsForLoops() {
    return clientLoopsFor(AUTO_LOOPS, processors) > 1;
  }

  /** The number of threads for batches of reads. Even one processor can wait for several pages. */
  public int batchReaders() {
    return Math.max(MIN_BATCH_READERS, Math.min(MAX_BATCH_READERS, processors / 2));
  }

  /** How many searches may run for long at the same time. */
  public int parallelSearches() {
    long affordable = Math.min(MAX_SEARCHES, heapBytes / HEAP_BYTES_A_SEARCH);
    return (int) Math.max(MIN_SEARCHES, Math.min(affordable, processors - 1));
  }

  /** Whether processors are left for readers, beside the event loops and the apply thread. */
  public boolean hasProcessorsForReaders() {
    return processors >= MIN_PARALLEL_PROCESSORS;
  }

  /** Without its flag, the JVM allows as much direct memory as heap. */
  private static long maxDirectBytes() {
    long bytes = Runtime.getRuntime().maxMemory();
    for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
      if (flag.startsWith(DIRECT_FLAG)) {
        bytes = parseBytes(flag.substring(DIRECT_FLAG.length()));
      }
    }
    return bytes;
  }

  /** Parses a size such as 512m, 512mb or 512Mi, in powers of 1024. Returns -1 for other text. */
  public static long parseBytes(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      return -1;
    }
    int shift = size.group(2) == null ? 0 : 10 * ("kmgt".indexOf(size.group(2)) + 1);
    long number = Long.parseLong(size.group(1));
    return number > Long.MAX_VALUE >> shift ? -1 : number << shift;
  }

  /**
   * How much of this node's files the page cache can hold at present: the node's memory less its
   * heap, unless other processes use that. 0 without the launcher, and on systems other than Linux.
   */
  public long pageCacheBytes() {
    try {
      Matcher available = AVAILABLE.matcher(Files.readString(Path.of("/proc/meminfo")));
      return available.find()
          ? Math.max(0, Math.min(memoryBytes - heapBytes, Long.parseLong(available.group(1)) << 10))
          : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Writes the line of the start log. */
  public void log() {
    logger.info(
        "node sized memoryMb={} memorySource={} heapMb={} directMb={} processors={} ioThreads={} busyPollUs={}",
        memoryBytes >> 20,
        memorySource,
        heapBytes >> 20,
        directBytes >> 20,
        processors,
        clientLoops,
        pollMicros);
  }
}
