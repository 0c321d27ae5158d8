package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.RedisText;
import heartwood.resp.ReplySink;
import heartwood.server.report.NodeStatistics.DatabaseStatistics;
import heartwood.server.report.NodeStatistics.Memory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The subcommands of MEMORY that describe the process. MEMORY USAGE is a command on keys. */
final class MemoryCommands {
  private final NodeServices node;

  MemoryCommands(NodeServices node) {
    this.node = node;
  }

  void register(CommandTable table) {
    table.connection("memory|stats", this::stats);
    table.connection("memory|doctor", this::doctor);
    // These are the replies of a Redis without jemalloc.
    table.connection("memory|purge", (args, connection, reply) -> reply.ok());
    table.connection(
        "memory|malloc-stats",
        (args, connection, reply) ->
            reply.verbatim("txt", "Stats not supported for the current allocator"));
  }

  /**
   * MEMORY STATS: Redis' fields that have a meaning here, and three of our own. The only data in
   * the heap is the overlay, so it stands for Redis' dataset.
   */
  private void stats(Arguments args, Connection connection, ReplySink reply) {
    Memory memory = node.statistics().memory();
    long keys = node.statistics().databases().stream().mapToLong(DatabaseStatistics::keys).sum();
    long stateBytes = node.statistics().storage().stateBytes();
    Map<String, Number> fields = new LinkedHashMap<>();
    fields.put("peak.allocated", memory.peak());
    fields.put("total.allocated", memory.used());
    fields.put("replication.backlog", 0);
    fields.put("clients.slaves", 0);
    fields.put("clients.normal", node.clients().totals().bufferBytes());
    fields.put("aof.buffer", 0);
    fields.put("overhead.total", Math.max(0, memory.used() - memory.overlay()));
    fields.put("keys.count", keys);
    fields.put("keys.bytes-per-key", keys == 0 ? 0 : (stateBytes + memory.overlay()) / keys);
    fields.put("dataset.bytes", memory.overlay());
    fields.put("dataset.percentage", 100 * ratio(memory.overlay(), memory.used()));
    fields.put("peak.percentage", 100 * ratio(memory.used(), memory.peak()));
    fields.put("fragmentation", ratio(memory.resident(), memory.used()));
    fields.put("fragmentation.bytes", Math.max(0, memory.resident() - memory.used()));
    fields.put("heap.max", memory.heapMax());
    fields.put("resident.bytes", memory.resident());
    fields.put("state.bytes", stateBytes);
    reply.map(fields.size());
    fields.forEach(
        (name, value) -> {
          reply.bulk(name);
          if (value instanceof Double fraction) {
            reply.doubleValue(fraction);
          } else {
            reply.integer(value.longValue());
          }
        });
  }

  private static double ratio(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }

  /** MEMORY DOCTOR: a few lines for people. Used heap says little, since it includes garbage. */
  private void doctor(Arguments args, Connection connection, ReplySink reply) {
    Memory memory = node.statistics().memory();
    long clientBytes = node.clients().totals().bufferBytes();
    long stateBytes = node.statistics().storage().stateBytes();
    long waits = node.statistics().history().checkpointWaits();
    List<String> findings = new ArrayList<>();
    if (clientBytes > memory.heapMax() / 16) {
      findings.add(
          "Client buffers hold "
              + RedisText.human(clientBytes)
              + ". See qbuf and omem in CLIENT LIST for clients that do not read their replies.");
    }
    if (waits > 0) {
      findings.add(
          "Writes have waited "
              + waits
              + " times for a checkpoint. A faster disk, or a larger heap and overlay-max-bytes,"
              + " would help.");
    }
    if (memory.systemTotal() > 0 && stateBytes > memory.systemTotal() - memory.heapMax()) {
      findings.add(
          "The state file of "
              + RedisText.human(stateBytes)
              + " does not fit into the memory beside the heap, so some reads wait for the disk.");
    }
    if (findings.isEmpty()) {
      findings.add("No memory problem was found on this node.");
    }
    reply.verbatim("txt", String.join("\n\n", findings) + "\n");
  }
}
