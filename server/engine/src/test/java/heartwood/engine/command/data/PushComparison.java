package heartwood.engine.command.data;

import heartwood.engine.command.RealRedis;
import heartwood.engine.command.RespChannel;
import heartwood.engine.command.RespTree;
import heartwood.testsupport.Unchecked;
import heartwood.testsupport.commands.RandomCommands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compares the pushes of a cluster with those of a real server: messages, keyspace notifications,
 * confirmations of subscriptions, and invalidations. It sends one random command at a time, and
 * then compares what each connection has received.
 *
 * <p>The actor uses RESP3 and does everything. The listener only subscribes. The writer is at
 * another node, and only writes and publishes.
 */
final class PushComparison implements AutoCloseable {
  private static final int ACTOR = 0;
  private static final int LISTENER = 1;
  private static final int WRITER = 2;
  private static final String END = "end of the step";

  /** How long a frame that the real server has sent may be missing. */
  private static final int WAIT_SECONDS = 20;

  private final RandomCommands commands;
  private final List<SocketChannel> sockets = new ArrayList<>();
  private final List<RespChannel> theirs = new ArrayList<>();
  private final List<RespChannel> ours = new ArrayList<>();
  private final Deque<String> lately = new ArrayDeque<>();
  private long frameCount;

  PushComparison(RealRedis real, int port, int otherPort, long seed) throws IOException {
    commands = new RandomCommands(seed);
    for (int each : List.of(port, port, otherPort)) {
      theirs.add(open(real.connect()));
      ours.add(
          open(SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), each))));
    }
  }

  private RespChannel open(SocketChannel socket) {
    sockets.add(socket);
    return new RespChannel(socket);
  }

  /** The number of replies and pushes that were compared. */
  long frameCount() {
    return frameCount;
  }

  /**
   * Returns the first difference, or null.
   *
   * @param protocol that of the listener and the writer
   */
  @Nullable String run(int count, int protocol) throws IOException {
    for (List<RespChannel> side : List.of(theirs, ours)) {
      for (int client = ACTOR; client <= WRITER; client++) {
        String hello = "HELLO " + (client == ACTOR ? 3 : protocol);
        for (String line : List.of(hello, "FLUSHALL", "CONFIG SET notify-keyspace-events KEA")) {
          side.get(client).write(List.of(line.split(" ", -1)));
          side.get(client).receive();
        }
      }
    }
    String difference =
        step(ACTOR, "CLIENT TRACKING ON" + commands.oneOf("", "", " NOLOOP", " BCAST PREFIX k"));
    for (int i = 0; i < count && difference == null; i++) {
      difference =
          switch (commands.random.nextInt(10)) {
            case 0 -> step(commands.random.nextBoolean() ? ACTOR : LISTENER, subscription());
            case 1, 2 -> step(commands.random.nextBoolean() ? ACTOR : WRITER, publication());
            case 3, 4, 5 -> step(ACTOR, read());
            default -> step(commands.random.nextBoolean() ? ACTOR : WRITER, write());
          };
    }
    return difference;
  }

  /** One pattern at most matches a channel, since Redis lists several in the order of a hash. */
  private String subscription() {
    String pattern = commands.oneOf(" c*", " __keyspace@0__:*", " __keyevent@0__:*");
    return commands.oneOf(
        commands.oneOf("SUBSCRIBE", "SSUBSCRIBE") + channel() + channel(),
        commands.oneOf("UNSUBSCRIBE", "SUNSUBSCRIBE") + channel() + channel(),
        commands.oneOf("PSUBSCRIBE", "PSUBSCRIBE", "PUNSUBSCRIBE") + pattern);
  }

  private String publication() {
    return commands.oneOf("PUBLISH", "SPUBLISH") + channel() + " m" + commands.random.nextInt(99);
  }

  private String read() {
    return commands.oneOf(
        commands.oneOf("GET", "TYPE", "HLEN", "LLEN", "SCARD", "ZCARD", "PEXPIRETIME") + key(),
        commands.oneOf("MGET", "EXISTS") + key() + key(),
        commands.oneOf("EVAL", "EVAL_RO") + " return(redis.call('TYPE',ARGV[1])) 0" + key());
  }

  private String write() {
    return commands.oneOf(
        commands.oneOf("SET", "APPEND", "INCRBY", "RPUSH", "SADD", "SREM", "ZREM") + key() + " 1",
        commands.oneOf("SET", "APPEND", "INCRBY", "RPUSH", "SADD", "HDEL") + key() + " 1",
        commands.oneOf("HSET", "ZADD", "LREM") + key() + " 1 1",
        commands.oneOf("DEL", "LPOP", "PERSIST", "GETDEL", "ZPOPMIN") + key(),
        commands.oneOf("DEL", "RENAME", "COPY", "RPOPLPUSH", "SUNIONSTORE") + key() + key(),
        "PEXPIREAT" + key() + " 33177117420000",
        "EVAL return(redis.call('SET',ARGV[1],1)) 0" + key());
  }

  private String channel() {
    return commands.oneOf(" c1", " c2", " d");
  }

  private String key() {
    return commands.oneOf(" k1", " k2", " k3", " j");
  }

  private @Nullable String step(int sender, String line) throws IOException {
    lately.add("client " + sender + ": " + line);
    if (lately.size() > 12) {
      lately.remove();
    }
    theirs.get(sender).write(List.of(line.split(" ", -1)));
    ours.get(sender).write(List.of(line.split(" ", -1)));
    for (int client : new LinkedHashSet<>(List.of(sender, ACTOR, LISTENER))) {
      Received expected = new Received();
      if (client == sender) {
        expected.add(theirs.get(client)); // Redis sends some invalidations after a pipeline.
      }
      expected.addRest(theirs.get(client));
      Received actual = receiveAsMuchAs(expected, ours.get(client));
      frameCount += expected.frames.size() + expected.invalidated.size();
      if (!actual.frames.equals(expected.frames) || !actual.invalidates(expected)) {
        return "  %s%ntheirs at client %d: %s%nours: %s"
            .formatted(String.join("\n  ", lately), client, expected, actual);
      }
    }
    return null;
  }

  /** Our pushes may come after the sender's reply, so this waits for those that it expects. */
  private Received receiveAsMuchAs(Received expected, RespChannel channel) throws IOException {
    Received actual = new Received();
    CompletableFuture<Boolean> isInTime =
        new CompletableFuture<Boolean>().completeOnTimeout(false, WAIT_SECONDS, TimeUnit.SECONDS);
    isInTime.thenAccept(this::abortUnless);
    try {
      while (actual.frames.size() < expected.frames.size() || !actual.invalidates(expected)) {
        actual.add(channel);
      }
      actual.addRest(channel);
    } catch (ClosedChannelException timedOut) {
      actual.frames.add("(nothing more)");
    } finally {
      isInTime.complete(true);
    }
    return actual;
  }

  private void abortUnless(boolean isInTime) {
    if (!isInTime) {
      close();
    }
  }

  /**
   * What a connection has received in one step. Invalidations are kept apart: their place among the
   * other frames and their grouping are not promised.
   */
  private static final class Received {
    final List<String> frames = new ArrayList<>();
    final Set<Object> invalidated = new HashSet<>();

    /** Reads a frame. Returns false if it is the reply that ends the step. */
    boolean add(RespChannel channel) throws IOException {
      String frame = channel.receive();
      if (frame.contains(END)) {
        return false;
      }
      if (!frame.startsWith(">")) {
        frames.add(frame.replace("\r\n", " "));
        return true;
      }
      List<Object> parts = new ArrayList<>();
      while (parts.size() < Integer.parseInt(frame.substring(1).strip())) {
        parts.add(RespTree.parse(channel.receive()));
      }
      if (parts.get(0).equals("\"invalidate\"")) {
        invalidated.addAll((List<?>) parts.get(1));
      } else {
        frames.add(">" + parts);
      }
      return true;
    }

    /** Reads all that the server has sent so far. */
    void addRest(RespChannel channel) throws IOException {
      channel.write(List.of("PING", END));
      boolean hasMore = true;
      while (hasMore) {
        hasMore = add(channel);
      }
    }

    /**
     * A surplus invalidation only costs a read, and followers send some: see docs/use/pubsub.md.
     */
    boolean invalidates(Received other) {
      return invalidated.containsAll(other.invalidated);
    }

    @Override
    public String toString() {
      return frames + ", invalidated " + invalidated;
    }
  }

  @Override
  public void close() {
    sockets.forEach(socket -> Unchecked.run(socket::close));
  }
}
