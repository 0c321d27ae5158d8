package heartwood.server.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.script.ScriptThread;
import heartwood.engine.command.script.Sha1;
import heartwood.engine.keyspace.StrictStore;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.server.net.connection.MemorySocket;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Unchecked;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The performance regression test. It counts and never times, so a busy machine does not affect it.
 *
 * <p>Each command of {@code command-costs.txt} runs 100 times, with 0 to 99 in place of {@code #}
 * and 100 bytes in place of {@code VALUE}. The rows read, the rows written and the syncs are totals
 * of these calls, and must be exact. The bytes are the heap that the median call allocates in the
 * command and the store. They may be up to half above the recorded figure.
 *
 * <p>A job costs one call of each script of {@code heartwood bench --loads jobs}.
 *
 * <p>After an intended change, {@code -Dcosts.rewrite=true} records the new figures.
 */
class CommandCostTest {
  private static final Path COSTS =
      Path.of("src/test/resources/heartwood/server/dispatch/command-costs.txt");
  private static final Path SCRIPTS = Path.of("../tools/src/main/resources/heartwood/tools/bench");
  private static final Map<String, String> JOB_SCRIPTS =
      Map.of("ADD-JOB", script("add-job.lua"), "NEXT-JOB", script("next-job.lua"));

  /** In MessagePack: keep ten completed jobs, lock a job for 100 ms, and run five at once. */
  private static final String JOB_OPTIONS = "\"\\x83\\xa4keep\\x0a\\xa4lock\\x64\\xa5slots\\x05\"";

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int CALLS = 100;
  private static final int LARGE = 2000;

  /**
   * The figures are recorded without escape analysis, so the JIT can only lower them. The median
   * ignores class loading and growing buffers. The rest of the margin is for other JDKs.
   */
  private static final double ALLOCATION_MARGIN = 1.5;

  @Test
  void noMainCommandCostsMoreThanRecorded() throws IOException {
    Rows rows = new Rows();
    Syncs syncs = new Syncs();
    Heap heap = new Heap();
    rows.of(data());
    syncs.of(data());
    heap.of(data());

    List<String> differences = new ArrayList<>();
    List<String> measured = new ArrayList<>();
    for (String line : Files.readAllLines(COSTS)) {
      if (line.startsWith("#")) {
        measured.add(line);
        continue;
      }
      String[] recorded = line.strip().split(" +", 5);
      String command = recorded[4];
      List<String> calls = calls(command);
      String counts = rows.of(calls) + column(syncs.of(calls));
      long bytes = heap.of(calls);
      String now = counts + column(bytes) + "  " + command;
      measured.add(now);
      String recordedCounts = String.join(" ", recorded[0], recorded[1], recorded[2]);
      if (!counts.strip().replaceAll(" +", " ").equals(recordedCounts)
          || bytes > ALLOCATION_MARGIN * Long.parseLong(recorded[3])) {
        differences.add("\nrecorded " + line + "\nmeasured " + now);
      }
    }

    if (Boolean.getBoolean("costs.rewrite")) {
      Files.write(COSTS, measured);
    } else {
      assertThat(differences)
          .as("reads, writes, syncs and bytes; -Dcosts.rewrite=true records an intended change")
          .isEmpty();
    }
  }

  /**
   * The bytes are for one command, from the socket through Raft to the reply. The values are short,
   * because the rig copies each reply several times.
   */
  @ParameterizedTest
  @CsvSource({"SET string:# v, 1, 1103", "GET string:#, 0, 901"})
  void fiftyPipelinesShareOneSyncAndAllocateLittle(String command, long syncs, long bytes) {
    Syncs node = new Syncs();
    node.of(calls("SET string:# v"));
    DispatchRig rig = node.rig;
    List<ScriptedClient> clients = IntStream.range(0, 50).mapToObj(i -> rig.client()).toList();
    byte[] pipeline =
        MemorySocket.packetOf(
            calls(command).stream().limit(16).map(CommandCostTest::arguments).toList());
    Runnable round =
        () -> {
          clients.forEach(client -> client.socket.receive(pipeline));
          rig.settle();
        };
    int rounds = 9;
    long syncsBefore = rig.log.writeCount();

    long allocated = median(IntStream.range(0, rounds).mapToLong(i -> allocatedBy(round)));

    assertThat(clients.get(49).heard).hasSize(rounds * 16).noneMatch(each -> each.startsWith("-"));
    assertThat(rig.log.writeCount() - syncsBefore).isEqualTo(rounds * syncs);
    assertThat(allocated / (50 * 16)).isLessThanOrEqualTo((long) (ALLOCATION_MARGIN * bytes));
  }

  /** Strings, collections of ten, and one large collection of each type. */
  private static List<String> data() {
    List<String> data = new ArrayList<>();
    data.addAll(calls("SET string:# VALUE"));
    data.addAll(calls("HSET hash:#" + words(10, i -> "f" + i + " sixteen-bytes-16")));
    data.addAll(calls("SADD set:#" + words(10, i -> "m" + i)));
    data.addAll(calls("ZADD zset:#" + words(10, i -> i + " m" + i)));
    data.add("HSET large-hash" + words(LARGE, i -> "f" + i + " sixteen-bytes-16"));
    data.add("SADD large-set" + words(LARGE, i -> "m" + i));
    data.add("ZADD large-zset" + words(LARGE, i -> i + " m" + i));
    data.add("RPUSH large-list" + words(LARGE, i -> "sixteen-bytes-16"));
    data.add("XGROUP CREATE stream g 0 MKSTREAM");
    JOB_SCRIPTS
        .values()
        .forEach(text -> data.add("SCRIPT LOAD \"" + text.replace("\n", "\\x0a") + '"'));
    return data;
  }

  private static String script(String file) {
    return Unchecked.get(() -> Files.readString(SCRIPTS.resolve(file)));
  }

  private static List<String> calls(String command) {
    String script = JOB_SCRIPTS.get(command);
    if (script != null) {
      String sha1 = HexFormat.of().formatHex(Sha1.of(script.getBytes(UTF_8), 0, script.length()));
      return calls("EVALSHA " + sha1 + " 1 queue: " + JOB_OPTIONS + " VALUE");
    }
    return IntStream.range(0, CALLS)
        .mapToObj(i -> command.replace("#", "" + i).replace("VALUE", "v".repeat(100)))
        .toList();
  }

  private static String words(int count, IntFunction<String> word) {
    return IntStream.range(0, count).mapToObj(word).collect(Collectors.joining(" ", " ", ""));
  }

  private static Arguments arguments(String call) {
    return Arguments.of(CommandLine.parse(call));
  }

  private static String column(long figure) {
    return String.format(Locale.ROOT, "%7d", figure);
  }

  private static long allocatedBy(Runnable code) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    code.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  private static long median(LongStream figures) {
    long[] sorted = figures.sorted().toArray();
    return sorted[sorted.length / 2];
  }

  /** Counts the rows that commands ask the store for, with each command in an entry of its own. */
  private static final class Rows {
    private final DataServer server = new DataServer();

    /** The columns for reads and writes. */
    String of(List<String> calls) {
      List<String> writes = new ArrayList<>();
      server.store.recordWrites(writes);
      long readsBefore = server.store.reads();
      for (String call : calls) {
        assertThat(String.valueOf(server.call(CommandLine.parse(call)))).doesNotStartWith("-");
      }
      return column(server.store.reads() - readsBefore) + column(writes.size());
    }
  }

  /** Counts a leader's durable writes: those to its log, and the slices of checkpoints. */
  private static final class Syncs {
    final DispatchRig rig = new DispatchRig().lead();
    private final ScriptedClient client = rig.client();

    Syncs() {
      rig.allowsCrossSlot = true;
    }

    long of(List<String> calls) {
      long logWritesBefore = rig.log.writeCount();
      long slices = 0;
      client.heard.clear();
      for (String call : calls) {
        client.socket.receive(MemorySocket.packetOf(List.of(arguments(call))));
        rig.settle();
        while (rig.state.store().maybeCheckpoint()) {
          slices++;
        }
      }
      assertThat(client.heard).hasSameSizeAs(calls).noneMatch(reply -> reply.startsWith("-"));
      return rig.log.writeCount() - logWritesBefore + slices;
    }
  }

  /** Measures allocation with the server's own store and reply encoder, and nothing of a rig. */
  private static final class Heap {
    private final VersionedStore store = StrictStore.stepped(1L << 30);
    private final ByteBuf reply = Unpooled.buffer();
    private final ByteBufReplySink sink = new ByteBufReplySink(reply, RespVersion.RESP2);
    private final DataServer server;

    Heap() {
      server = new DataServer(store);
    }

    long of(List<String> calls) {
      long[] bytes = {0};
      ScriptThread.run( // On any other thread, a script would allocate on a thread of its own.
          () ->
              bytes[0] =
                  median(calls.stream().map(CommandCostTest::arguments).mapToLong(this::bytesOf)));
      return bytes[0];
    }

    private long bytesOf(Arguments args) {
      CommandSpec spec = requireNonNull(server.table.lookup(args));
      reply.clear();
      long bytes = allocatedBy(() -> run(spec, args));
      assertThat(reply.getByte(0)).as("the reply's type").isNotEqualTo((byte) '-');
      server.endEntry();
      return bytes;
    }

    private void run(CommandSpec spec, Arguments args) {
      if (spec.isRead()) {
        server.executor.read(spec.keyspaceCommand(), args, 0, store.read(), server.context(), sink);
      } else {
        server.revision++;
        server.executor.write(
            spec.keyspaceCommand(),
            args,
            0,
            store.write(server.revision, spec.id()),
            server.context(),
            sink);
      }
    }
  }
}
