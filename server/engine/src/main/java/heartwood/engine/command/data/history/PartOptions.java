package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The options FIELD and PATH, which may be repeated. Confined to one command. */
final class PartOptions {
  /**
   * The limit for all values of FIELD and PATH together. Each slice and each page of an undo stores
   * them again.
   */
  private static final int MAX_BYTES = 64 << 10;

  private final Keyspace keyspace;

  /** Sorted, so that the order of the options does not matter. */
  private final Map<byte[], GlobPattern> fields = new TreeMap<>(Arrays::compareUnsigned);

  private final Map<byte[], List<GlobPattern>> paths = new TreeMap<>(Arrays::compareUnsigned);
  private long bytes;

  PartOptions(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Reads the option at a position. Its value is the next argument. */
  void take(Arguments args, int argument) {
    bytes += args.length(argument + 1);
    if (bytes > MAX_BYTES) {
      throw new CommandException("ERR FIELD and PATH take at most " + MAX_BYTES + " bytes in all");
    }
    byte[] value = args.bytes(argument + 1);
    if (args.is(argument, "field")) {
      fields.put(value, new GlobPattern(value));
    } else {
      paths.put(value, stepsOf(value));
    }
    if (fields.size() + paths.size() > WriteSelector.MAX_VALUES) {
      throw new CommandException(
          "ERR FIELD and PATH may be given at most " + WriteSelector.MAX_VALUES + " times");
    }
  }

  private List<GlobPattern> stepsOf(byte[] path) {
    for (KeyType type : keyspace.types().all()) {
      List<GlobPattern> steps =
          type instanceof TreeType trees ? trees.stepsOf(keyspace, path) : List.of();
      if (!steps.isEmpty()) {
        return steps;
      }
    }
    throw new CommandException(
        "ERR PATH takes the names that lead to a member, such as $.user.plan or $.items.*.price. An array is undone as a whole, so give its path without an index");
  }

  Parts parts() {
    return new Parts(List.copyOf(fields.values()), List.copyOf(paths.values()));
  }
}
