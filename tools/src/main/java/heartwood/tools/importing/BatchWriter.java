package heartwood.tools.importing;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.data.importing.ImportCommands;
import heartwood.resp.Reply;
import heartwood.resp.netty.RequestEncoder;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes commands to the cluster in pipelined batches, each exactly once. Confined to one thread.
 *
 * <p>The caller adds commands, sets the mark that they lead to, and then calls {@link #boundary}. A
 * batch ends only there. The writer keeps each batch until it is confirmed. After a failure it asks
 * for the cluster's position, and sends the later batches again.
 */
final class BatchWriter {
  /** What a word counts for besides its bytes, since each may become a row. */
  static final int WORD_BYTES = 32;

  private static final int MAX_BATCHES_IN_FLIGHT = 3;
  private static final int MAX_TAKEOVER_ATTEMPTS = 100;
  private static final byte[] MSET = Words.word("MSET");

  private record Batch(Position next, String text, ByteBuf request) {}

  private final RetryingClient cluster;
  private final Settings settings;
  private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();
  private final List<Mark> marks;
  private final ByteBuf commands = Unpooled.buffer();

  /** The keys and values of the MSET that follows {@link #commands}. */
  private final ByteBuf strings = Unpooled.buffer();

  private int stringCount;

  /** Of the commands and the strings. */
  private int wordCount;

  private int database;
  private NamedCount skipped;

  /** The position after the last batch that was sent. */
  private Position sent;

  private Position confirmed;
  private long confirmedNanos = System.nanoTime();
  private @Nullable RespConnection connection;
  private boolean isTakenOver;

  private BatchWriter(RetryingClient cluster, Settings settings, Position position) {
    this.cluster = cluster;
    this.settings = settings;
    marks = new ArrayList<>(position.marks());
    skipped = position.skipped();
    sent = position;
    confirmed = position;
  }

  /** Begins an import, or takes over the one that is running from the same source. */
  static BatchWriter open(
      RetryingClient cluster, Settings settings, String source, int shardCount) {
    String run = UUID.randomUUID().toString();
    List<Mark> start = Collections.nCopies(shardCount, Mark.START);
    for (int i = 0; i < MAX_TAKEOVER_ATTEMPTS; i++) {
      String stored = storedPosition(cluster);
      Position position =
          stored == null
              ? tryBegin(cluster, settings, source, run, start)
              : tryTakeOver(cluster, settings, source, run, stored);
      if (position != null) {
        BatchWriter writer = new BatchWriter(cluster, settings, position);
        if (position.marks().isEmpty()) {
          writer.restart(shardCount);
        } else if (stored != null) {
          settings.report("Resuming the import from %s.", source);
        }
        return writer;
      }
    }
    throw Failure.failed("another heartwood import is writing. Stop it first.");
  }

  /** The position of the running import, or null. */
  static @Nullable String storedPosition(RetryingClient cluster) {
    Reply reply = cluster.call("IMPORT", "STATUS");
    if (Words.error(reply) != null) {
      throw Failure.failed(cluster + " cannot import: " + Words.error(reply));
    }
    return reply instanceof Reply.Null ? null : Words.text(reply);
  }

  private static @Nullable Position tryBegin(
      RetryingClient cluster, Settings settings, String source, String run, List<Mark> start) {
    Position position =
        new Position(source, run, 0, true, settings.follows(), start, NamedCount.NONE);
    Reply reply = cluster.call("IMPORT", "BEGIN", position.text());
    // A cluster with data replies ERR. Its other refusals have codes of their own.
    if (ServerError.of(reply).is("ERR")) {
      requireReplaceable(cluster, settings);
      position = new Position(source, run, 0, false, settings.follows(), start, NamedCount.NONE);
      reply = cluster.call("IMPORT", "BEGIN", position.text(), "REPLACE");
    }
    return isDone(reply) ? position : null;
  }

  private static @Nullable Position tryTakeOver(
      RetryingClient cluster, Settings settings, String source, String run, String stored) {
    Position old = Position.parse(stored);
    requireResumable(old, settings, source);
    boolean followed = old.followed() || settings.follows();
    // Without marks, a position asks for a restart. So a crash cannot skip the deletion.
    List<Mark> marks = settings.restarts() ? List.of() : old.marks();
    Position own =
        new Position(source, run, old.batches(), old.wasEmpty(), followed, marks, old.skipped());
    return isDone(cluster.call("IMPORT", "APPLY", stored, own.text())) ? own : null;
  }

  /** Fails unless an import may begin in a cluster that has data. */
  static void requireReplaceable(RetryingClient cluster, Settings settings) {
    if (!settings.replaces()) {
      throw Failure.failed(
          "the cluster has keys, functions or indexes. Use --replace to import over them: those with the"
              + " same name are replaced, and the others stay.");
    }
    for (int database : RemoteValues.keyCounts(cluster).keySet()) {
      if (Words.number(cluster.callIn(database, "EXISTS", Unsupported.PARTIAL_KEY)) > 0) {
        throw Failure.failed(
            "the cluster has the "
                + Unsupported.describe(Unsupported.RESERVED, Unsupported.PARTIAL_KEY)
                + ". Rename that key.");
      }
    }
  }

  /** Fails unless a source may take over a running import. */
  static void requireResumable(Position running, Settings settings, String source) {
    if (!running.source().equals(source) && !settings.restarts()) {
      throw Failure.failed(
          "an import from "
              + running.source()
              + " is running. Resume it, start again with --restart, or end it with --abort.");
    }
  }

  /** False if the cluster was at another position. */
  private static boolean isDone(Reply reply) {
    String error = Words.error(reply);
    if (error != null && !error.startsWith(ImportCommands.WRONG_POSITION)) {
      throw refusal(error);
    }
    return error == null;
  }

  private static Failure refusal(String error) {
    String advice = error.contains("command-budget") ? " Try a smaller --batch-bytes." : "";
    return Failure.failed(
        "the cluster refused a batch: " + error.replaceFirst("^ERR ", "") + "." + advice,
        ServerError.of(error).is("MISCONF") ? new StorageException.Full(error, null) : null);
  }

  RetryingClient cluster() {
    return cluster;
  }

  /** The last position that the cluster has confirmed. */
  Position confirmed() {
    return confirmed;
  }

  Mark mark(int shard) {
    return marks.get(shard);
  }

  /** Sets the mark that the commands so far lead to. */
  void setMark(int shard, Mark mark) {
    marks.set(shard, mark);
  }

  NamedCount skipped() {
    return skipped;
  }

  /** Sets what was left out of the commands so far. */
  void setSkipped(NamedCount all) {
    skipped = all;
  }

  void add(int commandDatabase, List<byte[]> command) {
    select(commandDatabase);
    endStrings();
    RequestEncoder.argument(commands, Words.word(command.size()));
    for (byte[] word : command) {
      RequestEncoder.argument(commands, word);
    }
    wordCount += 1 + command.size();
  }

  /** Adds a string without an expiry. Neighbours share one MSET, which costs less than SETs. */
  void addString(int keyDatabase, byte[] key, byte[] value) {
    select(keyDatabase);
    RequestEncoder.argument(strings, key);
    RequestEncoder.argument(strings, value);
    stringCount++;
    wordCount += 2;
  }

  private void select(int commandDatabase) {
    if (commandDatabase != database) {
      database = commandDatabase;
      add(database, Words.of("SELECT", database));
    }
  }

  private void endStrings() {
    if (stringCount > 0) {
      RequestEncoder.argument(commands, Words.word(1 + 2 * stringCount));
      RequestEncoder.argument(commands, MSET);
      commands.writeBytes(strings);
      strings.clear();
      stringCount = 0;
      wordCount += 2;
    }
  }

  /** The batch may end here. */
  void boundary() {
    long bytes = (long) wordCount * WORD_BYTES + commands.readableBytes() + strings.readableBytes();
    if (bytes >= settings.batchBytes()) {
      send();
    }
  }

  /** Ends the batch, and returns when the cluster has everything. */
  void flush() {
    if (wordCount > 0 || !marks.equals(sent.marks())) {
      send();
    }
    awaitAtMost(0);
  }

  /** Goes back to the start of the source. It deletes the data if all of it is the importer's. */
  void restart(int shardCount) {
    if (sent.wasEmpty()) {
      add(0, Words.of("FLUSHALL"));
      add(0, Words.of("FUNCTION", "FLUSH"));
    }
    skipped = NamedCount.NONE;
    marks.clear();
    marks.addAll(Collections.nCopies(shardCount, Mark.START));
    flush();
  }

  /** Ends the import, so that clients can write. */
  void end() {
    flush();
    if (!isDone(cluster.call("IMPORT", "END", sent.text())) && storedPosition(cluster) != null) {
      throw takenOver();
    }
  }

  /** Ends the import if it has written nothing. Returns whether it did. */
  boolean tryEndUnused() {
    cluster.close(); // Replies may be outstanding.
    return confirmed.batches() == 0 && isDone(cluster.call("IMPORT", "END", confirmed.text()));
  }

  /** Ends the import of another process. */
  static void abort(RetryingClient cluster) {
    isDone(cluster.call("IMPORT", "END")); // It may just have ended by itself.
  }

  /** Whether another process has ended the import, or continues it. */
  boolean isTakenOver() {
    return isTakenOver;
  }

  private void send() {
    endStrings();
    Position next = sent.next(marks, skipped);
    String text = next.text();
    ByteBuf request = Unpooled.buffer(commands.readableBytes() + 3 * text.length());
    RequestEncoder.start(request, 4 + wordCount);
    Words.of("IMPORT", "APPLY", sent.text(), text)
        .forEach(word -> RequestEncoder.argument(request, word));
    request.writeBytes(commands);
    commands.clear();
    wordCount = 0;
    database = 0;
    sent = next;
    inFlight.add(new Batch(next, text, request));
    try {
      if (inFlight.size() == 1) {
        confirmedNanos = System.nanoTime();
        connection = cluster.connection();
      }
      requireNonNull(connection).write(request.duplicate());
    } catch (IOException e) {
      recover(FileFault.describe(e));
    }
    awaitAtMost(MAX_BATCHES_IN_FLIGHT - 1);
  }

  private void awaitAtMost(int batchCount) {
    while (inFlight.size() > batchCount) {
      String error;
      try {
        error = Words.error(requireNonNull(connection).read());
      } catch (IOException e) {
        recover(FileFault.describe(e));
        continue;
      }
      if (error == null) {
        confirmOldest();
      } else if (ServerError.of(error).isTemporary()
          || error.startsWith(ImportCommands.WRONG_POSITION)) {
        recover(error);
      } else {
        cluster.close(); // The replies to later batches are still on this connection.
        throw refusal(error);
      }
    }
  }

  private void confirmOldest() {
    confirmed = inFlight.remove().next();
    confirmedNanos = System.nanoTime();
  }

  /** Finds out which batches were applied, and sends the others again. */
  private void recover(String firstCause) {
    for (String cause = firstCause; ; ) {
      cluster.requirePatience(confirmedNanos, cause);
      cluster.onTrouble(cause);
      String stored = storedPosition(cluster);
      while (!confirmed.text().equals(stored)) {
        if (inFlight.stream().noneMatch(batch -> batch.text().equals(stored))) {
          throw takenOver();
        }
        confirmOldest();
      }
      try {
        connection = cluster.connection();
        for (Batch batch : inFlight) {
          connection.write(batch.request().duplicate());
        }
        return;
      } catch (IOException e) {
        cause = FileFault.describe(e);
      }
    }
  }

  private Failure takenOver() {
    isTakenOver = true;
    return Failure.failed("the import was aborted, or another heartwood import has taken over.");
  }
}
