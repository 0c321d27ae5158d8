package heartwood.engine.command.data.importing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.keyspace.ImportMode;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.resp.ReplySink;
import java.util.Arrays;

/**
 * The commands that begin, advance and end an import. Stateless.
 *
 * <p>Each batch names the position that it expects, and the position after it. So a batch that is
 * sent twice is applied once, and no batch is applied after one that failed.
 *
 * <p>In a batch, {@code FT.CREATE} replaces an existing index. Changing an unknown index or alias,
 * or adding a field again, does nothing.
 */
public final class ImportCommands {
  /** The name under which the importer builds a large key. It renames the key when it is whole. */
  public static final String PARTIAL_KEY = "heartwood:import:partial";

  private static final String NOT_EMPTY = "ERR the cluster is not empty";

  /** The code of the error for a command that expects another position. */
  public static final String WRONG_POSITION = "POSITION";

  private static final int FIRST_COMMAND = 4;

  private ImportCommands() {}

  public static void register(CommandTable table) {
    table.write("import|begin", ImportCommands::begin);
    table.write("import|apply", (args, keyspace, reply) -> apply(table, args, keyspace, reply));
    table.write("import|end", ImportCommands::end);
    table.read("import|status", ImportCommands::status);
    table.read("import|read", ImportRead::run);
  }

  /**
   * IMPORT BEGIN position [REPLACE]. Without REPLACE, there may be no keys, functions or indexes.
   */
  private static void begin(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() > 4 || (args.count() == 4 && !args.is(3, "replace"))) {
      throw Errors.syntax();
    }
    if (keyspace.participants().importMode().isOn()) {
      throw new CommandException(WRONG_POSITION + " an import is running already");
    }
    if (args.count() == 3 && !isEmpty(keyspace)) {
      throw new CommandException(NOT_EMPTY);
    }
    keyspace.participants().importMode().setPosition(args.bytes(2));
    reply.ok();
  }

  private static boolean isEmpty(Keyspace keyspace) {
    for (int database = 0; database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      if (keyspace.databases().size() > 0) {
        return false;
      }
    }
    return new FunctionLibraries(keyspace).libraryNames().isEmpty()
        && keyspace.participants().indexes().isEmpty();
  }

  /** IMPORT APPLY expected next [count word [word ...]] ...: applies all commands, or none. */
  private static void apply(
      CommandTable table, Arguments args, Keyspace keyspace, ReplySink reply) {
    ImportMode mode = keyspace.participants().importMode();
    requirePosition(mode, args.bytes(2));
    mode.writeAsImporter();
    new ImportBatch(table, keyspace).run(args, FIRST_COMMAND);
    mode.setPosition(args.bytes(3));
    reply.ok();
  }

  /** IMPORT END [expected]: keeps what was imported, except a key that is not whole. */
  private static void end(Arguments args, Keyspace keyspace, ReplySink reply) {
    Errors.require(args.count() <= 3, Errors.SYNTAX);
    ImportMode mode = keyspace.participants().importMode();
    requireRunning(mode);
    if (args.count() == 3) {
      requirePosition(mode, args.bytes(2));
    }
    mode.end();
    for (int database = 0; database < keyspace.databases().count(); database++) {
      KeyEntry partial = keyspace.find(database, PARTIAL_KEY.getBytes(US_ASCII));
      if (partial.exists()) {
        keyspace.writer().remove(partial);
      }
    }
    reply.ok();
  }

  /** IMPORT STATUS: replies with the position, or null. */
  private static void status(Arguments args, Keyspace keyspace, ReplySink reply) {
    ReplyParts.bulkOrNull(reply, keyspace.participants().importMode().position());
  }

  private static void requireRunning(ImportMode mode) {
    if (!mode.isOn()) {
      throw new CommandException(WRONG_POSITION + " no import is running");
    }
  }

  private static void requirePosition(ImportMode mode, byte[] expected) {
    requireRunning(mode);
    if (!Arrays.equals(mode.position(), expected)) {
      throw new CommandException(WRONG_POSITION + " the import is at another position");
    }
  }
}
