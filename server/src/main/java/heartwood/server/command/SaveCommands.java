package heartwood.server.command;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OptionCursor;
import heartwood.rdb.RdbFormat;
import heartwood.resp.ReplySink;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * SAVE, BGSAVE, BGREWRITEAOF, SYNC and EXPORT. Each names a moment, if only "now", so that a
 * follower's file has all writes that were acknowledged before. Thread-safe.
 */
final class SaveCommands {
  private static final Moment NOW = new Moment.Now();

  private final Exports exports;

  /**
   * The connections that have asked with REPLCONF for only a snapshot. The value is false if they
   * want only the functions.
   */
  private final Map<Connection, Boolean> snapshotReaders =
      Collections.synchronizedMap(new WeakHashMap<>());

  SaveCommands(Exports exports) {
    this.exports = exports;
  }

  void register(CommandTable table) {
    table.connection("save", (args, client) -> isSaving(client) ? null : NOW, this::save);
    table.connection("bgsave", (args, client) -> NOW, this::saveInBackground);
    table.connection("bgrewriteaof", (args, client) -> NOW, this::rewriteAppendOnly);
    table.connection("replconf", this::configure);
    table.connection("sync", (args, client) -> NOW, this::sync);
    table.connection("export", (args, client) -> ExportOptions.parse(args).moment(), this::export);
  }

  /** SAVE: replies when the file is durable. Only this client waits. */
  private void save(Arguments args, Connection connection, ReplySink reply) {
    connection.heldWork().await(() -> beginSave(connection));
    reply.ok();
  }

  private static boolean isSaving(Connection connection) {
    return connection.heldWork().hasBegun(CompletableFuture.class);
  }

  private CompletableFuture<Void> beginSave(Connection connection) {
    return exports.save(Exports.Request.ofCurrent(resolved(connection), true));
  }

  /** BGSAVE [SCHEDULE]. Nothing here makes a save wait, so SCHEDULE changes nothing. */
  private void saveInBackground(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 2 || (args.count() == 2 && !args.is(1, "schedule"))) {
      throw Errors.syntax();
    }
    var unused = beginSave(connection);
    reply.simpleString("Background saving started");
  }

  /** BGREWRITEAOF. */
  private void rewriteAppendOnly(Arguments args, Connection connection, ReplySink reply) {
    exports.rewriteAppendOnly(Exports.Request.ofCurrent(resolved(connection), true));
    reply.simpleString("Background append only file rewriting started");
  }

  /** REPLCONF [option value ...]: only the options of {@code redis-cli --rdb} have an effect. */
  private void configure(Arguments args, Connection connection, ReplySink reply) {
    Errors.require(args.count() % 2 != 0, Errors.SYNTAX);
    for (int i = 1; i < args.count(); i += 2) {
      if (args.is(i, "rdb-only") && args.is(i + 1, "1")) {
        snapshotReaders.putIfAbsent(connection, true);
      } else if (args.is(i, "rdb-filter-only") && args.is(i + 1, "functions")) {
        snapshotReaders.put(connection, false);
      }
    }
    reply.ok();
  }

  /**
   * SYNC. A replica is refused, because it would take the snapshot for a copy that stays current.
   */
  private void sync(Arguments args, Connection connection, ReplySink reply) {
    Boolean hasKeys = snapshotReaders.get(connection);
    if (hasKeys == null) {
      throw new CommandException(
          "ERR Heartwood has no Redis replicas. For a snapshot, send REPLCONF rdb-only 1 first");
    }
    exports.send(Exports.Request.ofCurrent(resolved(connection), hasKeys), connection, false);
  }

  /**
   * EXPORT [AT moment] [FOR REDIS | REDIS8.8 | VALKEY | HEARTWOOD] [ALLOWMISSING] [NOFUNCTIONS].
   */
  private void export(Arguments args, Connection connection, ReplySink reply) {
    ExportOptions options = ExportOptions.parse(args);
    boolean isCurrent = options.moment() instanceof Moment.Now;
    Exports.Request request =
        new Exports.Request(
            resolved(connection),
            isCurrent,
            options.format(),
            true,
            options.hasFunctions(),
            options.allowsMissing(),
            null,
            true);
    exports.send(request, connection, true);
  }

  private static Moment.Resolved resolved(Connection connection) {
    return requireNonNull(connection.state().takeResolved());
  }

  private record ExportOptions(
      Moment moment, @Nullable RdbFormat format, boolean hasFunctions, boolean allowsMissing) {
    static ExportOptions parse(Arguments args) {
      Moment moment = NOW;
      RdbFormat format = RdbFormat.PORTABLE;
      boolean hasFunctions = true;
      boolean allowsMissing = false;
      for (OptionCursor words = new OptionCursor(args, 1); words.hasNext(); ) {
        if (words.tryTake("allowmissing")) {
          allowsMissing = true;
        } else if (words.tryTake("nofunctions")) {
          hasFunctions = false;
        } else if (words.tryTake("at", 1)) {
          moment = Moment.parsePlausible(words.takeText());
        } else if (words.tryTake("for", 1)) {
          format = formatFor(words.takeText());
        } else {
          throw Errors.syntax();
        }
      }
      return new ExportOptions(moment, format, hasFunctions, allowsMissing);
    }

    private static @Nullable RdbFormat formatFor(String server) {
      return switch (server.toLowerCase(Locale.ROOT)) {
        case "redis" -> RdbFormat.REDIS;
        case "redis8.8" -> RdbFormat.REDIS_8_8;
        case "valkey" -> RdbFormat.VALKEY;
        case "heartwood" -> null;
        default -> throw Errors.syntax();
      };
    }
  }
}
