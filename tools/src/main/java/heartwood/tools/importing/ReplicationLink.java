package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RawLines;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Acts as a replica of one server, and writes what that sends to a {@link Spool}. After a lost
 * connection it asks for the rest. It has a thread that receives and one that acknowledges; the
 * other methods are for the main thread.
 */
final class ReplicationLink implements AutoCloseable {
  /** The server forbids PSYNC. */
  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Refused(String error) {
      super(error, null, false, false);
    }
  }

  /** The server no longer has the commands that follow those of the spool. */
  static final class Gap extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Gap() {
      super(null, null, false, false);
    }
  }

  static final int END_MARK_BYTES = 40;

  private static final int CHUNK_BYTES = 64 << 10;
  private static final long ACK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final Pattern FULL_RESYNC = Pattern.compile("\\+FULLRESYNC (\\w+) (\\d{1,18})");

  private static final String NO_SNAPSHOT_ADVICE =
      ". If it is a running Valkey, it may have a type that Heartwood lacks. --check names such keys,"
          + " and --scan needs no snapshot.";

  private final ClientOptions options;
  private final Spool spool;
  private final Thread receiver = Daemons.of("import-receiver", this::receiveAll);
  private final Thread acknowledger = Daemons.of("import-acknowledger", this::acknowledgeAll);
  private volatile @Nullable RespConnection connection;
  private volatile boolean isStreaming;
  private volatile boolean isClosed;
  private volatile @Nullable RuntimeException failure;
  private volatile long appliedOffset;
  private volatile long snapshotBytes;
  private volatile long snapshotTotalBytes = Progress.UNKNOWN;

  /** When the server last sent something. Confined to the receiver. */
  private long heardNanos = System.nanoTime();

  /** Asks for the commands after the spool's, or for a snapshot if the spool is empty. */
  ReplicationLink(ClientOptions options, Spool spool) {
    this.options = options;
    this.spool = spool;
    receiver.start();
    acknowledger.start();
  }

  /** Throws {@link Refused}, {@link Gap} or {@link Failure} if the link has ended. */
  void requireAlive() {
    RuntimeException cause = failure;
    if (cause != null) {
      throw cause;
    }
  }

  /** Whether the server has accepted the spool's offset, or has sent its snapshot. */
  boolean isStreaming() {
    return isStreaming;
  }

  long snapshotBytes() {
    return snapshotBytes;
  }

  /** {@link Progress#UNKNOWN} if the server sends its snapshot without a file. */
  long snapshotTotalBytes() {
    return snapshotTotalBytes;
  }

  /** Sets the offset to acknowledge. So WAIT at the server waits for the cluster. */
  void setAppliedOffset(long offset) {
    appliedOffset = offset;
  }

  private void receiveAll() {
    while (!isClosed && failure == null) {
      try (RedisClient client = RedisClient.logIn(options.withTimeout(RetryingClient.TIMEOUT))) {
        connection = client.connection();
        if (!isClosed) {
          receive(requireNonNull(connection));
        }
      } catch (IOException e) {
        if (System.nanoTime() - heardNanos > PATIENCE_NANOS) {
          failure =
              Failure.failed(
                  options.address()
                      + " has failed for two minutes: "
                      + FileFault.describe(e)
                      + (spool.origin().isEmpty() ? NO_SNAPSHOT_ADVICE : ""));
        }
        isStreaming = false;
        LockSupport.parkNanos(RETRY_NANOS);
      } catch (RuntimeException e) {
        failure = e;
      } catch (Error e) {
        failure = WayOut.describe(e); // The main thread would wait forever.
      }
    }
  }

  private void receive(RespConnection server) throws IOException {
    // Valkey sends expiring fields only to a replica that knows them. A later version would let it
    // put commands into the snapshot. Errors do not matter.
    server.sendAll(
        List.of(
            Words.of("CLIENT", "SETNAME", "heartwood-import"),
            Words.of("REPLCONF", "capa", "eof", "capa", "psync2"),
            Words.of("REPLCONF", "version", "9.0.0")));
    for (int i = 0; i < 3; i++) {
      server.read();
    }
    boolean isFirst = spool.origin().isEmpty();
    server.send(
        isFirst
            ? Words.of("PSYNC", "?", -1)
            : Words.of("PSYNC", spool.replicationId(), spool.endOffset() + 1));
    InputStream in = new BufferedInputStream(server.rawInput());
    String answer = RawLines.read(in);
    Matcher full = FULL_RESYNC.matcher(answer);
    if (full.matches() && isFirst) {
      receiveSnapshot(in);
      long offset = Long.parseLong(full.group(2));
      onDisk(() -> spool.beginStream(full.group(1) + ":" + offset, full.group(1), offset));
    } else if (full.matches()) {
      throw new Gap();
    } else if (answer.startsWith("+CONTINUE ")) {
      onDisk(() -> spool.setReplicationId(answer.substring("+CONTINUE ".length())));
    } else if (answer.startsWith("-NOMASTERLINK")
        || ServerError.of(answer.substring(1)).isTemporary()) {
      throw new IOException(answer.substring(1));
    } else if (!answer.equals("+CONTINUE")) {
      throw new Refused(answer.substring(1));
    }
    isStreaming = true;
    byte[] chunk = new byte[CHUNK_BYTES];
    while (true) {
      int count = read(in, chunk, chunk.length);
      heardNanos = System.nanoTime();
      onDisk(() -> spool.append(chunk, count));
    }
  }

  /** The snapshot has a length, or ends with a random mark. Nothing follows that before an ACK. */
  private void receiveSnapshot(InputStream in) throws IOException {
    String header = RawLines.read(in);
    boolean hasMark = header.startsWith("$EOF:");
    if (!hasMark && !header.matches("\\$\\d{1,18}")) {
      throw Failure.failed(options.address() + " sends no snapshot: " + header.substring(1));
    }
    String mark = hasMark ? header.substring("$EOF:".length()) : "";
    long total = hasMark ? Long.MAX_VALUE : Long.parseLong(header.substring(1));
    snapshotTotalBytes = hasMark ? Progress.UNKNOWN : total;
    byte[] chunk = new byte[CHUNK_BYTES];
    String tail = "";
    long received = 0;
    try (OutputStream out = spool.writeSnapshot()) {
      while (hasMark ? !tail.equals(mark) : received < total) {
        int count = read(in, chunk, (int) Math.min(chunk.length, total - received));
        onDisk(() -> out.write(chunk, 0, count));
        int last = Math.min(count, END_MARK_BYTES);
        tail += new String(chunk, count - last, last, ISO_8859_1);
        tail = tail.substring(Math.max(0, tail.length() - END_MARK_BYTES));
        received += count;
        snapshotBytes = received;
      }
    }
  }

  private static int read(InputStream in, byte[] target, int length) throws IOException {
    int count = in.read(target, 0, length);
    if (count < 0) {
      throw new EOFException("the server closed the connection");
    }
    return count;
  }

  private interface DiskWork {
    void run() throws IOException;
  }

  /** A new connection does not help against a full disk. */
  private void onDisk(DiskWork work) {
    try {
      work.run();
    } catch (IOException e) {
      throw Failure.failed(
          "cannot write to " + spool.snapshot().getParent() + ": " + FileFault.describe(e));
    }
  }

  private void acknowledgeAll() {
    while (!isClosed) {
      RespConnection server = connection;
      try {
        if (isStreaming && server != null) {
          server.send(Words.of("REPLCONF", "ACK", appliedOffset));
        }
      } catch (IOException e) {
        requireNonNull(server).close(); // The receiver connects again.
      }
      LockSupport.parkNanos(ACK_NANOS);
    }
  }

  /** Returns when nothing more is written to the spool. */
  @Override
  public void close() {
    isClosed = true;
    RespConnection server = connection;
    if (server != null) {
      server.close();
    }
    LockSupport.unpark(receiver);
    Daemons.join(List.of(receiver));
  }
}
