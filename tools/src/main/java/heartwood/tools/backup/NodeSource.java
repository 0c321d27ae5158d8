package heartwood.tools.backup;

import heartwood.engine.users.PasswordChange;
import heartwood.resp.Reply;
import heartwood.server.disk.backup.BackupCommands;
import heartwood.server.disk.backup.Backups.Copy;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.server.disk.backup.EntryBlock;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.Member;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.RejectedException;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RunningImport;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Output;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection to the node from which a backup or the log is read. Confined to one thread. */
final class NodeSource implements AutoCloseable {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** How long a node may lack an entry on disk that it has applied. */
  private static final long LOG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The node has answered with an error, or not at all. */
  static final class Refusal extends IOException {
    private static final long serialVersionUID = 1L;

    /** The code if the connection has failed. */
    static final String UNREACHABLE = "UNREACHABLE";

    /** The code if the tool's TLS settings or protocol do not fit the port. */
    private static final String REJECTED = "REJECTED";

    private final String code;

    Refusal(String code, String message) {
      super(message);
      this.code = code;
    }

    /** The first word of the error. */
    String code() {
      return code;
    }

    /** Whether the node no longer has the entries that were requested. */
    boolean isCompacted() {
      return code.equals("COMPACTED");
    }

    /** Whether the node rejects the tool's login, rights or TLS settings. */
    boolean isRejection() {
      return code.equals(REJECTED) || ServerError.of(code).isDenial();
    }

    /** Whether the cluster is unhealthy, and the request itself is fine. */
    boolean isTemporary() {
      return code.equals(UNREACHABLE) || ServerError.of(code).isUnavailable();
    }
  }

  private final ClientOptions options;
  private final RedisClient client;

  /** Why the login has failed; empty if it has not. */
  private String loginFailure = "";

  /** The connections of the last call and of the last {@link #point}. The client reconnects. */
  private @Nullable RespConnection connection;

  private @Nullable RespConnection pointConnection;

  NodeSource(ClientOptions options, Duration timeout) {
    this.options = options;
    client = new RedisClient(options.withTimeout(timeout), text -> loginFailure = text, push -> {});
  }

  ClientOptions options() {
    return options;
  }

  boolean isLeader() throws Refusal {
    return "leader".equals(text(Words.field(call("RAFT", "STATUS"), "role")));
  }

  void warnOfImport(PrintWriter err) throws Refusal {
    try {
      RunningImport.warn(client, err);
    } catch (IOException e) {
      throw refusal(Refusal.UNREACHABLE, FileFault.describe(e));
    }
  }

  List<Member> members() throws Refusal {
    return Member.allOf(call("RAFT", "MEMBERS"));
  }

  Point point(boolean mayBeStale) throws Refusal {
    List<Reply> point =
        elements(mayBeStale ? call("RAFT", "APPLIED", "STALE") : call("RAFT", "APPLIED"));
    pointConnection = connection;
    String origin = text(point.get(0));
    if (!origin.matches(Manifest.ORIGIN)) { // It becomes the name of a folder.
      throw unexpected();
    }
    return new Point(
        origin,
        number(point.get(1)),
        number(point.get(2)),
        number(point.get(3)),
        number(point.get(4)),
        new PasswordChange(number(point.get(5)), 0, 0, text(point.get(6))));
  }

  /** Lets the node copy its state, waits for that, and describes the backup. */
  Manifest prepareBackup(boolean mayBeStale) throws Refusal {
    Copy copy = Waiting.during("the node copies its state", this::copy);
    return new Manifest(copy.index(), copy.byteCount(), point(mayBeStale));
  }

  private Copy copy() throws Refusal {
    while (true) {
      if (call("RAFT", "COPY") instanceof Reply.Array copy) {
        return new Copy(number(copy.elements().get(0)), number(copy.elements().get(1)));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /**
   * Writes and commits the file that a manifest describes. Returns its size.
   *
   * @param onEntries sees each {@link EntryBlock} of the file
   */
  long save(Manifest manifest, Output output, Throttle throttle, Consumer<byte[]> onEntries)
      throws IOException {
    output.expect(manifest.stateBytes());
    BackupWriter writer = new BackupWriter(output.stream(), manifest);
    transferLog(manifest, writer, throttle, onEntries);
    transferState(manifest.stateBytes(), writer, throttle);
    long bytes = writer.finish();
    output.commit();
    return bytes;
  }

  private void transferLog(
      Manifest manifest, BackupWriter writer, Throttle throttle, Consumer<byte[]> onEntries)
      throws IOException {
    Point end = manifest.end();
    long entryCount = end.index() - manifest.afterIndex();
    try (Progress progress =
        Progress.beginCount("saving the log", entryCount, "entry", "entries")) {
      for (long index = manifest.afterIndex(); index < end.index(); ) {
        byte[] block = entries(end.origin(), index + 1, end.index(), throttle.chunkBytes());
        writer.write(BackupFormat.ENTRIES, block);
        onEntries.accept(block);
        long lastIndex = EntryBlock.lastIndex(block);
        throttle.pace(block.length);
        progress.add(lastIndex - index);
        index = lastIndex;
      }
    }
  }

  /** Reads entries as {@link EntryBlock}s. Returns false if the node no longer has them. */
  boolean tryReadLog(String origin, long afterIndex, long toIndex, Consumer<byte[]> onEntries)
      throws Refusal {
    try {
      for (long index = afterIndex; index < toIndex; ) {
        byte[] block = entries(origin, index + 1, toIndex, BackupCommands.MAX_CHUNK_BYTES);
        onEntries.accept(block);
        index = EntryBlock.lastIndex(block);
      }
      return true;
    } catch (Refusal e) {
      if (!e.isCompacted()) {
        throw e;
      }
      return false;
    }
  }

  private void transferState(long bytes, BackupWriter writer, Throttle throttle)
      throws IOException {
    try (Progress progress = Progress.begin("saving the state", bytes)) {
      for (long left = bytes; left > 0; ) {
        byte[] chunk = chunk(call("RAFT", "READCOPY", String.valueOf(throttle.chunkBytes())));
        writer.write(BackupFormat.STATE, chunk);
        left -= chunk.length;
        throttle.pace(chunk.length);
        progress.add(chunk.length);
      }
    }
  }

  private byte[] entries(String origin, long from, long to, long maxBytes) throws Refusal {
    long began = System.nanoTime();
    while (System.nanoTime() - began < LOG_WAIT_NANOS) {
      byte[] block =
          chunk(
              call(
                  "RAFT",
                  "READLOG",
                  origin,
                  String.valueOf(from),
                  String.valueOf(to),
                  String.valueOf(maxBytes)));
      if (connection != pointConnection) { // The node may have restarted with another history.
        throw refusal(Refusal.UNREACHABLE, "the connection was lost");
      }
      if (block.length > 0) {
        return block;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw refusal(Refusal.UNREACHABLE, "entry " + from + " has not reached its disk");
  }

  void reportBackup() throws Refusal {
    call("RAFT", "BACKEDUP");
  }

  void reportArchived(long index) throws Refusal {
    call("RAFT", "ARCHIVED", String.valueOf(index));
  }

  private Reply call(String... words) throws Refusal {
    Reply reply;
    try {
      connection = client.connection();
      reply = client.call(words);
    } catch (IOException e) {
      String code = RejectedException.isCauseOf(e) ? Refusal.REJECTED : Refusal.UNREACHABLE;
      throw refusal(code, FileFault.describe(e));
    }
    if (reply instanceof Reply.SimpleError error) {
      throw refusal(ServerError.of(reply).code(), explained(error.message()));
    }
    return reply;
  }

  private String explained(String error) {
    if (ServerError.of(error).is("NOAUTH")) {
      return loginFailure.isEmpty()
          ? "it needs a password: give it with -a or REDISCLI_AUTH"
          : loginFailure;
    }
    return error.startsWith("ERR unknown") ? "it is not a data port of Heartwood" : error;
  }

  private byte[] chunk(Reply reply) throws Refusal {
    List<Reply> parts = elements(reply);
    if (!(parts.get(0) instanceof Reply.BulkString bulk)) {
      throw unexpected();
    }
    byte[] bytes = bulk.value().toArray();
    if (BackupFormat.checksum(bytes) != (int) number(parts.get(1))) {
      throw refusal("ERR", "data was damaged in transit");
    }
    return bytes;
  }

  private List<Reply> elements(Reply reply) throws Refusal {
    if (reply instanceof Reply.Array array) {
      return array.elements();
    }
    throw unexpected();
  }

  private String text(Reply reply) throws Refusal {
    return reply instanceof Reply.BulkString bulk
        ? bulk.value().utf8()
        : String.valueOf(number(reply));
  }

  private long number(Reply reply) throws Refusal {
    if (reply instanceof Reply.IntegerReply integer) {
      return integer.value();
    }
    throw unexpected();
  }

  private Refusal unexpected() {
    return refusal("ERR", "unexpected reply");
  }

  private Refusal refusal(String code, String why) {
    return new Refusal(code, "node " + options.address() + ": " + why);
  }

  @Override
  public void close() {
    client.close();
  }
}
