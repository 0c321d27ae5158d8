package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.tests.chaos.FrozenLeader.Traffic;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.history.Operation;
import heartwood.tests.history.OperationKind;
import heartwood.tests.history.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends commands, waits, records the replies, and switches to another node when one
 * does not answer. Every second client uses proxy ports, and the others follow redirects. Every
 * third sends several commands at once, on proxy ports sometimes as a transaction. Some commands
 * run in a script. Some commands wait for elements of queues, and other clients end such waits.
 * Some clients send their writes with ONCE, to one node after another until they have a result.
 * Each client has its own thread.
 */
final class ChaosClient extends LoadClient {
  private static final Duration REPLY_TIMEOUT = Duration.ofMillis(2500);
  private static final int MAX_REST_MICROS = 16_000;
  private static final int MAX_DEPTH = 6;
  private static final int MAX_NOTES = 20;
  private static final int TRIPS_AT_A_NODE = 300;
  private static final int TRIPS_AN_UNBLOCK = 30;
  private static final int COMMANDS_A_SCRIPT = 8;
  private static final int GROUPS_A_TRANSACTION = 2;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A line of CLIENT LIST. */
  private static final Pattern WAITING =
      Pattern.compile("^id=(\\d+) .* flags=b ", Pattern.MULTILINE);

  private final Supplier<List<MemberAddress>> members;
  private final FrozenLeader frozen;
  private final boolean isPipelined;
  private final boolean isProxied;
  private final boolean usesOnce;
  private long tokenCount;
  private final ArrayDeque<Operation> notes = new ArrayDeque<>();
  private @Nullable RawConnection connection;
  private int port;

  ChaosClient(
      int number,
      Supplier<List<MemberAddress>> members,
      Workload workload,
      FrozenLeader frozen,
      Recorder recorder,
      long seed) {
    super(number, workload, recorder, seed);
    this.members = members;
    this.frozen = frozen;
    this.isPipelined = number % 3 == 2;
    this.isProxied = number % 2 == 1;
    this.usesOnce = number % 3 == 1;
    this.port = homePort();
  }

  private int anyPort() {
    return portOf(random.nextInt(1 << 16));
  }

  /**
   * Clients begin with different nodes and return to them. Otherwise a fault could affect all
   * clients in the same way.
   */
  private int homePort() {
    return portOf(number);
  }

  private int portOf(int place) {
    List<MemberAddress> present = members.get();
    MemberAddress member = present.get(place % present.size());
    return isProxied ? member.proxyPort() : member.redirectPort();
  }

  @Override
  public void run() {
    while (!isStopped) {
      RawConnection open = connection();
      if (open == null) {
        LockSupport.parkNanos(RETRY_NANOS);
        continue;
      }
      long drawnNanos = recorder.now();
      List<Request> requests = draw();
      if (usesOnce && requests.get(0).isPlainWrite()) {
        askOnce(requests.get(0), drawnNanos);
      } else {
        ask(open, requests, drawnNanos);
      }
      if (connection == open && random.nextInt(TRIPS_AN_UNBLOCK) == 0) {
        unblockOne(open);
      }
      if (random.nextInt(TRIPS_AT_A_NODE) == 0) {
        disconnect();
        port = homePort();
      }
      // Leaves CPU time for the nodes.
      LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(random.nextInt(MAX_REST_MICROS)));
    }
    disconnect();
  }

  private List<Request> draw() {
    if (random.nextInt(25) == 0) {
      Operation note = random.nextBoolean() ? notes.poll() : null;
      String revision = note == null ? null : note.argument();
      return List.of(
          note == null || revision == null
              ? workload.present(random)
              : Workload.past(note.key(), revision));
    }
    int count = isPipelined ? 2 + random.nextInt(MAX_DEPTH - 1) : 1;
    return workload.next(number, random, count).stream()
        .map(request -> random.nextInt(COMMANDS_A_SCRIPT) == 0 ? request.inScript() : request)
        .toList();
  }

  private @Nullable RawConnection connection() {
    if (frozen.trafficAt(port) != Traffic.ANY) {
      moveOn();
    } else if (connection == null) {
      try {
        connection = RawConnection.open(port, REPLY_TIMEOUT);
      } catch (IOException e) {
        port = anyPort();
      }
    }
    return connection;
  }

  /**
   * @param invokeNanos a time before the requests were generated, because sorted set scores are
   *     assigned in the order of generation
   */
  private void ask(RawConnection open, List<Request> requests, long invokeNanos) {
    int openPort = port;
    int answered = 0;
    boolean isTransaction =
        isProxied && requests.size() > 1 && random.nextInt(GROUPS_A_TRANSACTION) == 0;
    if (isTransaction) {
      open.send("MULTI");
    }
    requests.forEach(request -> open.send(request.command()));
    if (isTransaction) {
      open.send("EXEC");
    }
    try {
      open.flush();
      List<Reply> together =
          isTransaction ? repliesOfTransaction(open, requests.size()) : List.of();
      for (Request request : requests) {
        Reply reply = isTransaction ? together.get(answered) : open.receive();
        answered++;
        hear(request, reply, invokeNanos);
      }
    } catch (IOException e) {
      for (Request request : requests.subList(answered, requests.size())) {
        request.unanswered(number, invokeNanos, recorder.now()).forEach(recorder::add);
      }
      moveOn();
    }
    if (port != openPort) {
      disconnect();
    }
  }

  /** Sends a write until its result is known. All attempts count as one operation. */
  private void askOnce(Request request, long invokeNanos) {
    List<String> words = new ArrayList<>();
    words.add("ONCE");
    words.add(System.currentTimeMillis() + "-c" + number + "." + ++tokenCount);
    words.addAll(request.words());
    boolean mayHaveRun = false;
    do {
      Reply reply = tryCall(words);
      Outcome outcome = reply == null ? Outcome.UNKNOWN : Request.outcomeOf(reply);
      mayHaveRun |= outcome == Outcome.UNKNOWN;
      int openPort = port;
      if (reply != null && (outcome == Outcome.OK || !mayHaveRun)) {
        hear(request, reply, invokeNanos);
        if (port != openPort) {
          disconnect();
        }
        return;
      }
      moveOn();
      LockSupport.parkNanos(RETRY_NANOS);
    } while (!isStopped);
    request.unanswered(number, invokeNanos, recorder.now()).forEach(recorder::add);
  }

  /** Returns null if no reply arrives. */
  private @Nullable Reply tryCall(List<String> words) {
    RawConnection open = connection();
    try {
      return open == null ? null : open.call(words.toArray(String[]::new));
    } catch (IOException e) {
      return null;
    }
  }

  /** Reads EXEC's reply for each command. If EXEC failed, returns its error for every command. */
  private static List<Reply> repliesOfTransaction(RawConnection open, int count)
      throws IOException {
    for (int i = 0; i <= count; i++) {
      open.receive(); // OK for MULTI, then QUEUED. After an error EXEC says that nothing ran.
    }
    Reply whole = open.receive();
    return whole instanceof Reply.Array replies
        ? replies.elements()
        : Collections.nCopies(count, whole);
  }

  /** Unblocks another client of the same node, if one is blocked on a queue. */
  private void unblockOne(RawConnection open) {
    try {
      if (open.call("CLIENT", "LIST") instanceof Reply.BulkString list) {
        Matcher waiting = WAITING.matcher(list.value().utf8());
        if (waiting.find()) {
          String reason = random.nextBoolean() ? "ERROR" : "TIMEOUT";
          open.call("CLIENT", "UNBLOCK", waiting.group(1), reason);
        }
      }
    } catch (IOException e) {
      moveOn();
    }
  }

  private void hear(Request request, Reply reply, long invokeNanos) {
    List<Operation> told = request.operations(number, reply, invokeNanos, recorder.now());
    told.forEach(recorder::add);
    Operation operation = told.get(0);
    if (operation.outcome() == Outcome.OK) {
      if (operation.kind() == OperationKind.PAST && notes.size() < MAX_NOTES) {
        notes.add(operation);
      }
      if (!operation.kind().isRead()) {
        lastSuccessNanos = operation.invokeNanos();
      }
      return;
    }
    String error = RawConnection.errorOf(reply);
    if (error != null) {
      recorder.onError(error);
      follow(error);
    }
  }

  private void follow(String error) {
    if (error.startsWith("MOVED ")) {
      port = Integer.parseInt(error.substring(error.lastIndexOf(':') + 1));
    } else if (!isProxied) {
      port = anyPort();
    }
  }

  private void moveOn() {
    disconnect();
    port = anyPort();
  }

  private void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
