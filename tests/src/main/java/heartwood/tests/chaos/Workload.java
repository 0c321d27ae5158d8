package heartwood.tests.chaos;

import heartwood.tests.history.OperationKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Chooses the commands of clients. They use few keys at a time, so that they conflict. The keys
 * change after a while, so that unknown results do not pile up, and missing keys occur again. Every
 * value is written only once. Thread-safe.
 */
final class Workload {
  private static final int REGISTERS = 4;
  private static final int COUNTERS = 2;
  private static final int HASHES = 2;
  private static final int FIELDS = 4;
  private static final int TEXTS = 2;
  private static final int PIECES_PER_TEXT = 60;
  private static final long EPOCH_NANOS = TimeUnit.SECONDS.toNanos(6);

  private static final int BIG_VALUE_BYTES = 8_000;

  private final LongSupplier clock;
  private final boolean hasBigValues;
  private final AtomicInteger values = new AtomicInteger();
  private final AtomicInteger pieces = new AtomicInteger();

  /**
   * The workload of a run that begins now.
   *
   * @param hasBigValues whether some values are long enough to fill up disks
   */
  Workload(LongSupplier clock, boolean hasBigValues) {
    this.clock = clock;
    this.hasBigValues = hasBigValues;
  }

  Request next(int client, Random random) {
    int drawn = random.nextInt(145);
    if (drawn < 100) {
      return withoutQueues(client, random);
    }
    if (drawn < 115) {
      return lock(client, random);
    }
    int number = values.getAndIncrement();
    return QueueRequests.any(epoch(), value(client, number), number, random);
  }

  /** A write or a read that never blocks. */
  Request withoutQueues(int client, Random random, boolean isWrite) {
    Request request;
    do {
      request = withoutQueues(client, random);
    } while (request.isPlainWrite() != isWrite);
    return request;
  }

  private Request withoutQueues(int client, Random random) {
    int drawn = random.nextInt(100);
    if (drawn < 30) {
      return register(client, random);
    }
    if (drawn < 50) {
      return counter(random);
    }
    if (drawn < 85) {
      return field(client, random);
    }
    return text(client, random);
  }

  private long epoch() {
    return clock.getAsLong() / EPOCH_NANOS;
  }

  private Request register(int client, Random random) {
    String key = "register:" + epoch() + ":" + random.nextInt(REGISTERS);
    if (random.nextInt(5) < 2) {
      String value = value(client);
      return new Request(key, OperationKind.SET, value, List.of("SET", key, value));
    }
    return read(key, OperationKind.GET);
  }

  /** Many of these writes change nothing, so the leader answers them without an entry. */
  private Request lock(int client, Random random) {
    String key = "lock:" + epoch();
    int drawn = random.nextInt(10);
    if (drawn < 5) {
      String value = value(client);
      return new Request(key, OperationKind.SET, value, List.of("SET", key, value, "NX"));
    }
    return drawn < 8
        ? new Request(key, OperationKind.DEL, null, List.of("DEL", key))
        : read(key, OperationKind.GET);
  }

  /** The keys that clients write at present. */
  List<String> registersInUse() {
    List<String> keys = new ArrayList<>();
    for (int number = 0; number < REGISTERS; number++) {
      keys.add("register:" + epoch() + ":" + number);
    }
    return keys;
  }

  private Request counter(Random random) {
    String key = "counter:" + epoch() + ":" + random.nextInt(COUNTERS);
    return random.nextInt(10) < 7
        ? new Request(key, OperationKind.INCR, null, List.of("INCR", key))
        : read(key, OperationKind.COUNT);
  }

  private Request field(int client, Random random) {
    String key = "hash:" + epoch() + ":" + random.nextInt(HASHES);
    String field = "f" + random.nextInt(FIELDS);
    int drawn = random.nextInt(20);
    if (drawn < 9) {
      String value = value(client);
      return new Request(
          key + "/" + field, OperationKind.SET, value, List.of("HSET", key, field, value));
    }
    return drawn < 12
        ? new Request(key + "/" + field, OperationKind.DEL, null, List.of("HDEL", key, field))
        : new Request(key + "/" + field, OperationKind.GET, null, List.of("HGET", key, field));
  }

  private Request text(int client, Random random) {
    boolean isWrite = random.nextInt(5) < 3;
    int number = isWrite ? pieces.getAndIncrement() : pieces.get();
    String key = "text:" + number / TEXTS / PIECES_PER_TEXT + ":" + number % TEXTS;
    if (isWrite) {
      String piece = String.format("c%03d-%06d;", client, number);
      return new Request(key, OperationKind.APPEND, piece, List.of("APPEND", key, piece));
    }
    return read(key, OperationKind.READ);
  }

  private String value(int client) {
    return value(client, values.getAndIncrement());
  }

  private String value(int client, int number) {
    boolean isBig = hasBigValues && number % 3 == 0;
    return "c" + client + "-" + number + (isBig ? LongText.filler(BIG_VALUE_BYTES) : "");
  }

  /** Whether a text is a value that a client has written. */
  static boolean isValue(String text) {
    return text.startsWith("c");
  }

  /** Reads a whole key. */
  static Request read(String key, OperationKind kind) {
    return new Request(key, kind, null, List.of("GET", key));
  }

  /** Reads an object of a history. */
  static Request readAgain(String object, OperationKind kind) {
    if (kind == OperationKind.LIST) {
      return QueueRequests.list(object);
    }
    int slash = object.indexOf('/');
    return slash < 0
        ? read(object, kind)
        : new Request(
            object,
            kind,
            null,
            List.of("HGET", object.substring(0, slash), object.substring(slash + 1)));
  }

  /** Reads the present value of a register, together with its revision. */
  Request present(Random random) {
    String key = "register:" + epoch() + ":" + random.nextInt(REGISTERS);
    return new Request(key, OperationKind.PAST, null, List.of("AT", "now", "WITHREV", "GET", key));
  }

  /** Reads an earlier value of a register. */
  static Request past(String key, String revision) {
    return new Request(key, OperationKind.PAST, revision, List.of("AT", revision, "GET", key));
  }

  /** The kind of read for an object that this kind of operation writes. */
  static OperationKind readOf(OperationKind kind) {
    return switch (kind) {
      case SET, GET, EXISTS, DEL -> OperationKind.GET;
      case INCR, COUNT -> OperationKind.COUNT;
      case APPEND, READ -> OperationKind.READ;
      case PAST -> OperationKind.PAST;
      case PUSH, POP, MOVE, LIST -> OperationKind.LIST;
    };
  }

  /** The commands that a client sends at once. */
  List<Request> next(int client, Random random, int count) {
    List<Request> requests = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      requests.add(next(client, random));
    }
    return requests;
  }
}
