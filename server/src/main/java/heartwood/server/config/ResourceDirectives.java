package heartwood.server.config;

import static heartwood.server.config.ValueType.choice;
import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.keyEvents;
import static heartwood.server.config.ValueType.memory;
import static heartwood.server.config.ValueType.outputLimits;

import heartwood.engine.keyspace.NotificationFlags;
import heartwood.server.keyspace.KeyEventFlags;

/** The directives about buffers, notifications and the use of CPUs. */
public interface ResourceDirectives {
  DirectiveGroup RESOURCE_GROUP = new DirectiveGroup();

  Directive<Long> PROTO_MAX_BULK_LEN =
      RESOURCE_GROUP
          .live("proto-max-bulk-len", memory(1024 * 1024, Integer.MAX_VALUE), "512mb")
          .help("Maximum bytes of one argument.");
  Directive<Long> CLIENT_QUERY_BUFFER_LIMIT =
      RESOURCE_GROUP
          .live("client-query-buffer-limit", memory(1024 * 1024, Long.MAX_VALUE), "1gb")
          .help("Maximum bytes of pending requests from one client.");
  Directive<OutputLimits> CLIENT_OUTPUT_BUFFER_LIMIT =
      RESOURCE_GROUP
          .live(
              "client-output-buffer-limit",
              outputLimits(),
              "normal 0 0 0 slave 256mb 64mb 60 pubsub 32mb 8mb 60")
          .help("Maximum bytes of pending replies to one client, by class.");
  Directive<KeyEventFlags> NOTIFY_KEYSPACE_EVENTS =
      RESOURCE_GROUP
          .live(NotificationFlags.NAME, keyEvents(), "")
          .sameOnAllNodes()
          .help(
              "Keyspace notifications to publish, as letters; CONFIG SET changes them on all nodes.");
  Directive<Integer> TRACKING_TABLE_MAX_KEYS =
      RESOURCE_GROUP
          .live("tracking-table-max-keys", integer(0, Integer.MAX_VALUE), "1000000")
          .help(
              "Maximum number of keys that the node remembers for client-side caching; 0: no limit.");
  Directive<Long> VECTOR_COPY_MAX_BYTES =
      RESOURCE_GROUP
          .live("vector-copy-max-bytes", memory(0, Long.MAX_VALUE), "64gb")
          .help(
              "Maximum memory for the copy of vectors that speeds up searches; 0: no copy. The node"
                  + " uses at most a quarter of its heap.");
  Directive<Integer> IO_THREADS =
      RESOURCE_GROUP
          .atStart("io-threads", ValueType.loopCount(128), "0")
          .help(
              "Number of event loops for clients. 0: one, which is the raft loop with one or two"
                  + " CPUs. auto: one for every two CPUs. As in Redis, several loops keep no order between"
                  + " connections, so a write that has timed out can overtake a later one.");
  Directive<String> PARALLEL_READS =
      RESOURCE_GROUP
          .live("parallel-reads", choice("auto", "always", "never"), "auto")
          .help(
              "When batches of reads run on reader threads. auto: while reads wait for the disk,"
                  + " and large batches with four or more CPUs.");
  Directive<Integer> BUSY_POLL_US =
      RESOURCE_GROUP
          .atStart("busy-poll-us", integer(0, 1000), "200")
          .help(
              "Microseconds for which a busy event loop polls for the next message before it sleeps."
                  + " This trades CPU time for latency; 0: off. Only on Linux, and only with several CPUs."
                  + " Under a CPU quota the default is 0.");
  Directive<Integer> WARM_UP_SECONDS =
      RESOURCE_GROUP
          .atStart("warm-up-seconds", integer(0, 120), "0")
          .help(
              "Seconds for which heartwood server runs commands on a temporary cluster before the node starts, so that the first clients find its code compiled by the JIT; 0: off.");
}
