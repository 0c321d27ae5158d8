package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandException.Kind;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.index.Catalog;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.IndexDefinition;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the index that a command names, and checks the user's rights. Counts and scores reveal all
 * keys of an index, so the user needs access to every key with one of its prefixes. Stateless.
 */
final class IndexAccess {
  /** Clients compare the text of this error, and FT.DROPINDEX spells it differently. */
  static final String UNKNOWN = "Unknown index name";

  private IndexAccess() {}

  /**
   * The index of argument 1. In the past, it is that of the moment. It is today's if the moment has
   * none, or if the command names a field that only today's has.
   */
  static Index readable(Arguments args, Keyspace keyspace) {
    return readable(args, keyspace, ByteStrings.shown(ByteStrings.of(args, 1)) + ": no such index");
  }

  static Index readable(Arguments args, Keyspace keyspace, String errorIfUnknown) {
    String name = ByteStrings.of(args, 1);
    Index index = Catalog.of(keyspace).find(name);
    Index current = keyspace.present() == keyspace ? null : today(keyspace).find(name);
    if (index == null || (current != null && namesLaterField(args, index, current, keyspace))) {
      index = current;
    }
    if (index == null) {
      throw new CommandException(Kind.UNKNOWN_INDEX, errorIfUnknown);
    }
    require(args, keyspace, index.definition(), false);
    return index;
  }

  private static boolean namesLaterField(Arguments args, Index then, Index now, Keyspace keyspace) {
    for (Field field : now.definition().fields()) {
      if (then.definition().field(field.attribute()) == null) {
        // An option names a field in an argument of its own. A query has @name or @other|name.
        Pattern use =
            Pattern.compile("@#(?!\\w)|\\|#:".replace("#", Pattern.quote(field.attribute())));
        for (int i = 2; i < args.count(); i++) {
          keyspace.budget().onSteps((10L + field.attribute().length()) * args.length(i));
          if (isFieldOption(args, i, field)
              || use.matcher(ByteStrings.of(args, i).replace("\\", "")).find()) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** A word of the query is no field, and RETURN finds a hash's own field without a schema. */
  private static boolean isFieldOption(Arguments args, int argument, Field field) {
    boolean needsSchema =
        argument == 2
            ? args.is(0, "ft.tagvals")
            : !field.identifier().equals(field.attribute())
                || Stream.of("sortby", "filter", "geofilter")
                    .anyMatch(word -> args.is(argument - 1, word));
    return needsSchema && ByteStrings.of(args, argument).equals(field.attribute());
  }

  /** Whether an index of the past has other fields today. A query may then be written for those. */
  static boolean hasChanged(IndexDefinition index, Keyspace keyspace) {
    if (keyspace.present() == keyspace) {
      return false;
    }
    Index current = today(keyspace).find(index.name());
    return current == null || !current.definition().fields().equals(index.fields());
  }

  /** The current catalog of the selected database, also for a view of the past. */
  private static Catalog today(Keyspace keyspace) {
    Keyspace present = keyspace.present();
    return new Catalog(
        present.history().latest(), present.databases().namespace(keyspace.databases().selected()));
  }

  /** An index that the user may change. That needs write access, since it slows others' writes. */
  static Index writable(Arguments args, int argument, Keyspace keyspace, String errorIfUnknown) {
    return current(args, argument, keyspace, errorIfUnknown, true);
  }

  static Index current(
      Arguments args, int argument, Keyspace keyspace, String errorIfUnknown, boolean writes) {
    Index index = Catalog.of(keyspace).find(ByteStrings.of(args, argument));
    if (index == null) {
      throw new CommandException(Kind.UNKNOWN_INDEX, errorIfUnknown);
    }
    require(args, keyspace, index.definition(), writes);
    return index;
  }

  static void require(Arguments args, Keyspace keyspace, IndexDefinition index, boolean writes) {
    if (!isAllowed(args, keyspace, index, writes)) {
      throw new CommandException(keyspace.rights().refuseKey(ByteStrings.bytes(index.name())));
    }
  }

  static boolean isAllowed(
      Arguments args, Keyspace keyspace, IndexDefinition index, boolean writes) {
    keyspace.budget().onSteps(index.heapBytes()); // The caller has just decoded it.
    List<byte[]> prefixes = index.prefixes().stream().map(ByteStrings::bytes).toList();
    return keyspace.rights().mayUsePrefixes(args, prefixes, writes);
  }
}
