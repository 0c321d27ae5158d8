package heartwood.tools.client;

import heartwood.resp.Reply;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client for commands that may be repeated. It repeats them after a lost connection or a passing
 * error, at the next address that it knows. {@link LostReads} has the exceptions. It must not be
 * given scripts, which can return any error after they have written. Confined to one thread.
 */
public final class RetryingClient implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** How long a server may be unavailable before the client gives up. */
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** With {@link #waitWhileAlive}, a reply may take so many timeouts: an hour by default. */
  private static final int MAX_TIMEOUTS = 40;

  /** A server that takes longer to answer a PING counts as dead. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Requests of this size fit into the socket's buffers, even if the server stops reading. */
  private static final int PIPELINE_BYTES = 32 << 10;

  private final ClusterAddresses addresses;
  private final boolean wantsNoTouch;
  private Duration timeout = TIMEOUT;
  private int maxTimeouts = 1;
  private int current;
  private @Nullable RedisClient client;

  /** The connection that the next fields describe. The client replaces a stale one by itself. */
  private @Nullable RespConnection prepared;

  /** The moment that each connection reads; empty for the current data. */
  private String moment = "";

  /** The connection that owes the reply to {@link #sendAhead}; null if none does. */
  private @Nullable RespConnection owing;

  private @Nullable Reply replyAhead;

  private int selectedDatabase;
  private boolean hasHadNoTouch;
  private @Nullable String noTouchRefusal;
  private boolean isCluster;
  private boolean returnsQuotaErrors;
  private boolean isFailing;
  private long failingSinceNanos;

  private RetryingClient(List<ClientOptions> given, boolean wantsNoTouch) {
    this.wantsNoTouch = wantsNoTouch;
    addresses = new ClusterAddresses(given);
  }

  /** Connects to the first address that answers. */
  public static RetryingClient connect(List<ClientOptions> addresses) {
    return connect(addresses, false);
  }

  private static RetryingClient connect(List<ClientOptions> addresses, boolean wantsNoTouch) {
    RetryingClient server = new RetryingClient(addresses, wantsNoTouch);
    for (; ; server.current++) {
      try {
        server.client = RedisClient.logIn(server.options().withTimeout(TIMEOUT));
        return server;
      } catch (IOException e) {
        if (server.current == addresses.size() - 1) {
          throw Failure.failed("cannot connect to " + server + ": " + FileFault.describe(e));
        }
      }
    }
  }

  /**
   * Connects to a server whose data is read. Each connection begins with CLIENT NO-TOUCH ON, so
   * that reads do not change which keys a Redis evicts.
   */
  public static RetryingClient connectToSource(ClientOptions address) {
    return connect(List.of(address), true);
  }

  /** Connects to a Heartwood node, and fails if it is below the {@link VersionFloor}. */
  public static RetryingClient connectToNode(List<ClientOptions> addresses) {
    return connect(addresses).prepare(RetryingClient::requireFloor);
  }

  /** Like {@link #connectToNode}, and learns the addresses of the other members. */
  public static RetryingClient connectToCluster(List<ClientOptions> addresses) {
    return connectToNode(addresses).prepare(RetryingClient::learnMembers);
  }

  private RetryingClient prepare(Consumer<RetryingClient> step) {
    try {
      step.accept(this);
      return this;
    } catch (Failure e) {
      close();
      throw e;
    }
  }

  private void requireFloor() {
    while (true) {
      try {
        VersionFloor.require(client());
        return;
      } catch (RejectedException e) {
        throw Failure.failed(this + ": " + e.getMessage());
      } catch (IOException e) {
        onTrouble(FileFault.describe(e));
      }
    }
  }

  private void learnMembers() {
    Reply members = call("RAFT", "MEMBERS");
    String error = Words.error(members);
    if (ServerError.of(error).is("NOPERM")) {
      isCluster = true; // This user has only the addresses that were given.
      return;
    }
    if (error != null) {
      boolean isOther = ServerError.of(error).is("ERR");
      throw Failure.failed(this + (isOther ? " is not a Heartwood node." : " replies: " + error));
    }
    isCluster = true;
    addresses.learn(Member.allOf(members), Member::clientPort);
  }

  /**
   * From now on, waits for a late reply as long as its server answers on another connection. A
   * command that takes longer than the timeout would otherwise be repeated, and never end.
   *
   * @param checkInterval the time between two checks of the server
   */
  public void waitWhileAlive(Duration checkInterval) {
    close();
    timeout = checkInterval;
    maxTimeouts = MAX_TIMEOUTS;
  }

  /** From now on, a command that max-data-bytes refuses is not repeated. */
  public void returnQuotaErrors() {
    returnsQuotaErrors = true;
  }

  /** From now on, all reads see one moment of a Heartwood node. */
  public void freezeAt(String frozenMoment) {
    close();
    moment = frozenMoment;
  }

  /** A source's error for CLIENT NO-TOUCH, once it has answered a call; null if it obeys. */
  public @Nullable String noTouchRefusal() {
    return noTouchRefusal;
  }

  public ClientOptions options() {
    return addresses.all().get(current);
  }

  /** A connection for the caller's own pipeline, which must end before the next call here. */
  public RespConnection connection() throws IOException {
    receiveAhead();
    RespConnection connection = client().connection();
    if (connection != prepared) {
      selectedDatabase = 0;
      if (wantsNoTouch) {
        askForNoTouch(connection);
      }
      if (!moment.isEmpty()) {
        freeze(connection);
      }
      prepared = connection;
    }
    return connection;
  }

  /** The connection of the last call. It changes when the client reconnects. */
  public @Nullable RespConnection lastConnection() {
    return prepared;
  }

  private RedisClient client() throws IOException {
    if (client == null) {
      client = RedisClient.logIn(options().withTimeout(timeout));
    }
    return client;
  }

  private void askForNoTouch(RespConnection connection) throws IOException {
    connection.send(Words.of("CLIENT", "NO-TOUCH", "ON"));
    noTouchRefusal = Words.error(connection.read());
    ServerError error = ServerError.of(noTouchRefusal);
    if (error.isTemporary()) {
      throw new IOException(error.message());
    } else if (error.is("DENIED") || error.message().startsWith("ERR max number of clients")) {
      close(); // The server sends these unasked, and closes the connection.
      throw new RejectedException(error.message(), null);
    } else if (noTouchRefusal != null && hasHadNoTouch) { // The caller relies on it by now.
      throw Failure.failed(
          "%s no longer takes CLIENT NO-TOUCH: %s. Run the command again."
              .formatted(this, noTouchRefusal));
    }
    hasHadNoTouch = noTouchRefusal == null;
  }

  private void freeze(RespConnection connection) throws IOException {
    connection.send(Words.of("CLIENT", "ASOF", moment));
    ServerError error = ServerError.of(connection.read());
    if (error.isTemporary()) {
      throw new IOException(error.message());
    } else if (!error.message().isEmpty()) {
      throw Failure.failed(this + " cannot read " + moment + ": " + error.message());
    }
  }

  public Reply call(Object... words) {
    return callIn(selectedDatabase, words);
  }

  public Reply callIn(int database, Object... words) {
    return callAll(database, List.of(Words.of(words))).get(0);
  }

  /**
   * Sends a read that does not block on the connection of the last call, so that the server works
   * while the caller does. Other calls may come before {@link #takeAhead}.
   */
  public void sendAhead(int database, List<byte[]> command) {
    takeAhead();
    if (client != null && prepared != null && database == selectedDatabase) {
      try {
        prepared.send(command);
        owing = prepared;
      } catch (IOException e) {
        close();
      }
    }
  }

  /** The reply to {@link #sendAhead}. After any trouble it is null, and the caller asks again. */
  public @Nullable Reply takeAhead() {
    receiveAhead();
    Reply reply = replyAhead;
    replyAhead = null;
    return reply instanceof Reply.SimpleError ? null : reply;
  }

  private void receiveAhead() {
    if (owing != null) {
      try {
        replyAhead = owing.read();
        owing = null;
      } catch (IOException e) {
        close();
      }
    }
  }

  public Map<String, String> info(String section) {
    Reply reply = call("INFO", section);
    if (Words.error(reply) != null) {
      String advice = ServerError.of(reply).is("NOPERM") ? ". Give the user +info." : "";
      throw Failure.failed(this + " refuses INFO: " + Words.error(reply) + advice);
    }
    return Words.infoFields(reply);
  }

  public List<Reply> callAll(int database, List<List<byte[]>> commands) {
    List<Reply> replies = new ArrayList<>(commands.size());
    while (replies.size() < commands.size()) {
      int end = replies.size();
      for (long bytes = 0; end < commands.size() && bytes < PIPELINE_BYTES; end++) {
        for (byte[] word : commands.get(end)) {
          bytes += 8L + word.length;
        }
      }
      replies.addAll(callTogether(database, commands.subList(replies.size(), end)));
    }
    return replies;
  }

  /**
   * Sends commands on one connection, and repeats all of them, as a transaction needs it. All but
   * the last must have short replies, because none is read until all are sent.
   */
  public List<Reply> callTogether(int database, List<List<byte[]>> commands) {
    LostReads lost = new LostReads();
    while (true) {
      try {
        return exchange(database, commands, lost);
      } catch (RejectedException e) {
        throw Failure.failed(this + ": " + e.getMessage());
      } catch (IOException e) {
        onTrouble(FileFault.describe(e));
      }
    }
  }

  private List<Reply> exchange(int database, List<List<byte[]>> commands, LostReads lost)
      throws IOException {
    RespConnection connection = connection();
    if (database != selectedDatabase) {
      connection.send(Words.of("SELECT", database));
      String error = Words.error(connection.read());
      if (error != null) {
        throw Failure.failed(this + " refuses SELECT " + database + ": " + error);
      }
      selectedDatabase = database;
    }
    connection.sendAll(commands);
    List<Reply> replies = new ArrayList<>(commands.size());
    for (int i = 0; i < commands.size(); i++) {
      Reply reply;
      try {
        reply = awaitReply(connection);
      } catch (RejectedException e) {
        throw e;
      } catch (IOException e) {
        close();
        lost.onLost(commands.get(i), options().withTimeout(PROBE_TIMEOUT));
        throw e;
      }
      String error = Words.error(reply);
      ServerError refusal = ServerError.of(error);
      if (refusal.isTemporary() && !(returnsQuotaErrors && refusal.isOverQuota())) {
        throw new IOException(error);
      }
      Redirect redirect = isCluster && error != null ? Redirect.of(reply, options().host()) : null;
      if (redirect != null) {
        // The next attempt takes the address after the current one.
        int next = addresses.learn(redirect.host(), redirect.port());
        current = Math.floorMod(next - 1, addresses.all().size());
        throw new IOException(error);
      }
      replies.add(reply);
    }
    isFailing = false;
    return replies;
  }

  private Reply awaitReply(RespConnection connection) throws IOException {
    for (int timeouts = 1; ; timeouts++) {
      try {
        return connection.read();
      } catch (SocketTimeoutException e) {
        if (timeouts == maxTimeouts) {
          throw e;
        }
        try (RedisClient probe = new RedisClient(options().withTimeout(TIMEOUT))) {
          probe.call("PING"); // Throws if the server is gone.
        }
      }
    }
  }

  /** Drops the connection and waits a little. Fails once the trouble has lasted too long. */
  public void onTrouble(String cause) {
    close();
    if (!isFailing) {
      isFailing = true;
      failingSinceNanos = System.nanoTime();
    }
    requirePatience(failingSinceNanos, cause);
    current = (current + 1) % addresses.all().size();
    LockSupport.parkNanos(RETRY_NANOS);
  }

  public void requirePatience(long sinceNanos, String cause) {
    if (System.nanoTime() - sinceNanos > PATIENCE_NANOS) {
      String message = (isCluster ? "the cluster" : this) + " has failed for two minutes: " + cause;
      throw isCluster ? Failure.unhealthy(message) : Failure.failed(message);
    }
  }

  @Override
  public String toString() {
    return options().address();
  }

  @Override
  public void close() {
    owing = null;
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
