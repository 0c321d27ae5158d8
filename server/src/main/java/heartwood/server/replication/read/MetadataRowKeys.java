package heartwood.server.replication.read;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.Keyspace;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Collects the raw keys of the metadata rows that commands will look up. It skips what it cannot
 * understand, because the command itself reports that. Confined to the thread of its keyspace.
 */
final class MetadataRowKeys {
  /** Bounds the memory of the list, and of the pages that are requested at once. */
  private static final int MAX_KEYS = 16_384;

  /** Longer keys are skipped, because the hint is not worth copying them. */
  private static final int MAX_KEY_BYTES = 1024;

  private final Keyspace keyspace;
  private final KeyPositions positions = new KeyPositions();
  private final List<byte[]> rowKeys = new ArrayList<>();

  MetadataRowKeys(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  void addReads(CommandBatch batch) {
    addAll(batch, operation -> !batch.isWrite(operation));
  }

  void addAll(CommandBatch batch, IntPredicate isChosen) {
    for (int i = 0; i < batch.count(); i++) {
      if (isChosen.test(i)) {
        add(batch.spec(i), batch.arguments(i), batch.database(i));
      }
    }
  }

  /** Adds the commands of an intact entry. */
  void addWrites(byte[] payload, CommandTable table) {
    EntryCommands commands = new EntryCommands(payload);
    while (commands.next()) {
      CommandSpec spec = table.byId(commands.id());
      if (spec != null) {
        add(spec, commands.arguments(), commands.database());
      }
    }
  }

  private void add(CommandSpec spec, Arguments arguments, int database) {
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      carried.forEach(arguments, this::add);
      return;
    }
    if (database >= keyspace.databases().count()
        || !spec.accepts(arguments.count())
        || !spec.findKeys(arguments, positions)) {
      return;
    }
    for (int i = 0; i < positions.count() && rowKeys.size() < MAX_KEYS; i++) {
      int key = positions.position(i);
      if (key < arguments.count() && arguments.length(key) <= MAX_KEY_BYTES) {
        rowKeys.add(keyspace.rowKey(database, arguments.bytes(key)));
      }
    }
  }

  List<byte[]> list() {
    return rowKeys;
  }
}
