package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.server.threads.Daemons;
import heartwood.tests.chaos.FrozenLeader.Traffic;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends on a timer and does not wait for replies, as a library does whose threads
 * share one connection. So a command can begin long after an earlier one that is still pending. The
 * client stays at its node through errors and elections. One thread sends, and another receives.
 */
final class TimerClient extends LoadClient {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
  private static final Reply NO_REPLY = new Reply.SimpleError("UNCERTAIN no reply");
  private static final int FIRST_NUMBER = 100;

  /** For all of these clients together, because the linearizability search takes at most 64. */
  private static final int MAX_PENDING_PER_OBJECT = 36;

  /** Each node has one client of each role. */
  enum Role {
    /** Sends every kind of command. Some of them hold back the rest of the connection. */
    MIXED,
    /** Sends only reads while a write is pending, because a later write would confirm them. */
    READS_BEHIND_WRITE,
    /** Reads at the redirect port, after READONLY. */
    STALE_READS
  }

  private record Sent(Probe probe, long invokeNanos) {}

  private final int place;
  private final ChaosOptions options;
  private final Supplier<List<MemberAddress>> members;
  private final FrozenLeader frozen;
  private final Probes probes;
  private final Queue<Sent> pending = new ConcurrentLinkedQueue<>();
  private @Nullable Probe lastWrite;

  TimerClient(
      int place,
      ChaosOptions options,
      Supplier<List<MemberAddress>> members,
      Workload workload,
      FrozenLeader frozen,
      Probes probes,
      Recorder recorder) {
    super(FIRST_NUMBER + place, workload, recorder, options.seed());
    this.place = place;
    this.options = options;
    this.members = members;
    this.frozen = frozen;
    this.probes = probes;
  }

  private Role role() {
    return Role.values()[place / options.nodeCount()];
  }

  @Override
  public void run() {
    // Cluster clients send READONLY to primaries too, where it must change nothing.
    boolean isReadOnly =
        role() == Role.STALE_READS
            || (role() == Role.READS_BEHIND_WRITE && options.reads() == ReadSetup.PRIMARIES);
    while (!isStopped) {
      List<MemberAddress> present = members.get();
      MemberAddress node = present.get(place % present.size());
      int port = isReadOnly ? node.redirectPort() : node.proxyPort();
      try (RawConnection connection = RawConnection.open(port, REPLY_TIMEOUT)) {
        if (isReadOnly) {
          connection.call("READONLY");
        }
        use(connection, port, present);
      } catch (IOException e) {
        rest();
      }
    }
  }

  /** When the members change, clients spread over them again. */
  private void use(RawConnection connection, int port, List<MemberAddress> present)
      throws IOException {
    Thread receiver = Daemons.start("replies-" + number, () -> receive(connection));
    try {
      for (; receiver.isAlive(); rest()) {
        if (!isStopped && members.get().equals(present)) {
          maybeSend(connection, draw(frozen.trafficAt(port)));
        } else if (pending.isEmpty()) {
          return;
        }
      }
    } finally {
      connection.close();
      Daemons.join(List.of(receiver));
      while (!pending.isEmpty()) {
        complete(Collections.nCopies(pending.element().probe.commands().size(), NO_REPLY));
      }
    }
  }

  /** The timer slows down while replies are missing, so that it sends until a long fault ends. */
  private void rest() {
    long meanNanos = TimeUnit.SECONDS.toNanos(1) / options.timerRate();
    LockSupport.parkNanos(random.nextLong(2 * meanNanos) * (1 + pending.size() / 4));
  }

  private Probe draw(Traffic traffic) {
    if (traffic != Traffic.ANY && role() != Role.STALE_READS) {
      return traffic == Traffic.ONE_WRITE && !isLastWritePending()
          ? nextWrite()
          : ofWorkload(false);
    }
    return switch (role()) {
      case MIXED -> random.nextBoolean() ? probes.any(random) : ofWorkload(random.nextBoolean());
      case READS_BEHIND_WRITE -> {
        if (!isLastWritePending() && random.nextInt(8) != 0) {
          yield nextWrite();
        }
        yield random.nextInt(5) == 0 ? probes.read(random) : ofWorkload(false);
      }
      case STALE_READS -> probes.staleRead();
    };
  }

  private boolean isLastWritePending() {
    return pending.stream().anyMatch(sent -> sent.probe.equals(lastWrite));
  }

  private Probe nextWrite() {
    Probe write = ofWorkload(true);
    lastWrite = write;
    return write;
  }

  private Probe ofWorkload(boolean isWrite) {
    Request request = workload.withoutQueues(number, random, isWrite);
    return new Probe(
        request.key(),
        List.of(String.join(" ", request.words())),
        result ->
            recorder.add(
                request.told(number, result.last(), result.invokeNanos(), result.completeNanos())));
  }

  private void maybeSend(RawConnection connection, Probe probe) throws IOException {
    long count =
        pending.stream().filter(sent -> sent.probe.object().equals(probe.object())).count();
    if (count < MAX_PENDING_PER_OBJECT / options.timerClientCount()) {
      probe.commands().forEach(command -> connection.send(command.split(" ", -1)));
      pending.add(new Sent(probe, recorder.now()));
      connection.flush();
    }
  }

  private void receive(RawConnection connection) {
    try {
      while (true) {
        List<Reply> replies = new ArrayList<>();
        do {
          replies.add(connection.receive());
        } while (replies.size() < pending.element().probe.commands().size());
        replies.stream()
            .map(RawConnection::errorOf)
            .filter(Objects::nonNull)
            .forEach(recorder::onError);
        complete(replies);
      }
    } catch (IOException e) {
      connection.close();
    } catch (RuntimeException e) {
      recorder.check("form of replies", false, "client " + number + ": " + e);
    }
  }

  private void complete(List<Reply> replies) {
    Sent sent = pending.remove();
    Probe.Result result = new Probe.Result(number, replies, sent.invokeNanos, recorder.now());
    sent.probe.check().accept(result);
    if (result.isOk()) {
      lastSuccessNanos = sent.invokeNanos;
    }
  }
}
