package heartwood.server.disk.backup;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.users.PasswordHash;
import heartwood.resp.ReplySink;
import heartwood.storage.FileFault;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * The subcommands of RAFT with which {@code heartwood backup} and {@code heartwood archive} read a
 * node's state and log. Thread-safe.
 */
public final class BackupCommands {
  /** The most bytes that a request may ask for. */
  public static final int MAX_CHUNK_BYTES = 4 << 20;

  private final Backups backups;

  private BackupCommands(Backups backups) {
    this.backups = backups;
  }

  public static void register(CommandTable table, Backups backups) {
    BackupCommands commands = new BackupCommands(backups);
    table.connection("raft|applied", commands::applied);
    table.connection("raft|copy", commands::copy);
    table.connection("raft|readcopy", commands::readCopy);
    table.connection("raft|readlog", commands::readLog);
    table.connection("raft|backedup", commands::backedUp);
    table.connection("raft|archived", commands::archived);
  }

  /**
   * RAFT APPLIED [STALE]: replies with origin, index, revision, digest, time, and the number and
   * hash of the last change of {@code requirepass}.
   */
  private void applied(Arguments args, Connection connection, ReplySink reply) {
    boolean mayBeStale = args.count() == 3 && args.is(2, "stale");
    if (args.count() > 2 && !mayBeStale) {
      throw Errors.syntax();
    }
    Backups.Point point = await(connection, () -> backups.point(mayBeStale));
    reply.array(7);
    reply.bulk(point.origin());
    reply.integer(point.index());
    reply.integer(point.revision());
    reply.integer(point.digest());
    reply.integer(point.completeMillis());
    reply.integer(point.password().number());
    reply.bulk(PasswordHash.hashed(point.password().requirepass()));
  }

  /** RAFT COPY: replies with the copy's index and size, or with null until it is ready. */
  private void copy(Arguments args, Connection connection, ReplySink reply) {
    Backups.Copy copy = backups.copy(connection.id());
    connection.state().beginBackup();
    if (copy == null) {
      reply.nullArray();
    } else {
      reply.array(2);
      reply.integer(copy.index());
      reply.integer(copy.byteCount());
    }
  }

  /** RAFT READCOPY bytes: replies with the next bytes and their CRC-32C. */
  private void readCopy(Arguments args, Connection connection, ReplySink reply) {
    int maxBytes = requireChunkBytes(args, 2);
    chunk(await(connection, () -> backups.readCopy(connection.id(), maxBytes)), reply);
  }

  /** RAFT READLOG origin from to bytes: replies with encoded entries and their CRC-32C. */
  private void readLog(Arguments args, Connection connection, ReplySink reply) {
    String origin = args.text(2);
    long from = Numbers.requireLong(args, 3);
    long to = Numbers.requireLong(args, 4);
    int maxBytes = requireChunkBytes(args, 5);
    if (from < 1 || to < from) {
      throw new CommandException(
          "ERR indexes: " + from + " to " + to + " (expected: 1 <= from <= to)");
    }
    chunk(await(connection, () -> backups.readLog(origin, from, to, maxBytes)), reply);
  }

  /** RAFT BACKEDUP. */
  private void backedUp(Arguments args, Connection connection, ReplySink reply) {
    backups.onBackedUp();
    reply.ok();
  }

  /** RAFT ARCHIVED index. */
  private void archived(Arguments args, Connection connection, ReplySink reply) {
    long index = Numbers.requireLong(args, 2);
    if (index < 0) {
      throw new CommandException("ERR index: " + index + " (expected: 0 or more)");
    }
    backups.onArchived(index);
    reply.ok();
  }

  private static int requireChunkBytes(Arguments args, int argument) {
    long bytes = Numbers.requireLong(args, argument);
    if (bytes < 1 || bytes > MAX_CHUNK_BYTES) {
      throw new CommandException("ERR bytes: " + bytes + " (expected: 1.." + MAX_CHUNK_BYTES + ")");
    }
    return (int) bytes;
  }

  private static void chunk(byte[] bytes, ReplySink reply) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    reply.array(2);
    reply.bulk(bytes);
    reply.integer(crc.getValue());
  }

  private static <T> T await(Connection connection, Supplier<CompletableFuture<T>> work) {
    try {
      return connection.heldWork().await(work);
    } catch (CompletionException e) {
      throw refusal(e);
    }
  }

  /** The error reply for failed work. */
  public static CommandException refusal(CompletionException failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof CommandException refusal
        ? refusal
        : new CommandException("ERR " + FileFault.describe(cause).replace('\n', ' '));
  }
}
