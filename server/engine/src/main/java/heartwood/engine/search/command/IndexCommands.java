package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandException.Kind;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.index.Backfill;
import heartwood.engine.search.index.Catalog;
import heartwood.engine.search.index.CatalogWriter;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.DefinitionParser;
import heartwood.engine.search.schema.Documents;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;

/** The commands that define and list indexes and aliases. The errors are those of RediSearch. */
final class IndexCommands {
  private static final String UNKNOWN_TARGET = "Unknown index name (or name is an alias itself)";
  private static final String UNKNOWN_ALIAS = "Alias does not exist";

  private IndexCommands() {}

  static void register(CommandTable table) {
    table.write("ft.create", IndexCommands::create);
    table.write("ft.alter", IndexCommands::alter);
    table.write("ft.aliasadd", IndexCommands::addAlias);
    table.write("ft.aliasupdate", IndexCommands::updateAlias);
    table.write("ft.aliasdel", IndexCommands::deleteAlias);
    table.read("ft._list", IndexCommands::list);
    table.read("ft.info", IndexInfoCommand::run);
  }

  /** FT.CREATE index [option ...] SCHEMA field ... Some clients repeat it before every write. */
  private static void create(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (keyspace.participants().importMode().trustsSource()) {
      dropNamesake(args, keyspace);
    }
    Errors.require(!Catalog.of(keyspace).isTaken(ByteStrings.of(args, 1)), "Index already exists");
    IndexDefinition definition = checked(DefinitionParser.create(args), 0, keyspace);
    IndexAccess.require(args, keyspace, definition, true);
    new Backfill(keyspace).begin(new CatalogWriter(keyspace).create(definition));
    reply.ok();
  }

  private static IndexDefinition checked(IndexDefinition parsed, int firstNew, Keyspace keyspace) {
    IndexDefinition definition =
        keyspace.has(Feature.CORRECTED_QUERIES) ? parsed.withDottedPaths(firstNew) : parsed;
    Documents.requireIdentifiers(definition, keyspace);
    return definition;
  }

  /** An imported index replaces the one of its name, as an imported key does. */
  private static void dropNamesake(Arguments args, Keyspace keyspace) {
    if (Catalog.of(keyspace).isTaken(ByteStrings.of(args, 1)) && !isAlias(args, 1, keyspace)) {
      new CatalogWriter(keyspace)
          .drop(IndexAccess.writable(args, 1, keyspace, IndexAccess.UNKNOWN));
    }
  }

  /** FT.ALTER index SCHEMA ADD field ... */
  private static void alter(Arguments args, Keyspace keyspace, ReplySink reply) {
    Index old = IndexAccess.writable(args, 1, keyspace, IndexAccess.UNKNOWN);
    IndexDefinition definition =
        checked(
            DefinitionParser.alter(old.definition(), args),
            old.definition().fields().size(),
            keyspace);
    new Backfill(keyspace).begin(new CatalogWriter(keyspace).replace(old, definition));
    reply.ok();
  }

  /** FT.ALIASADD alias index. */
  private static void addAlias(Arguments args, Keyspace keyspace, ReplySink reply) {
    Errors.require(!isAlias(args, 1, keyspace), "Alias already exists");
    updateAlias(args, keyspace, reply);
  }

  /** FT.ALIASUPDATE alias index: needs the rights for the alias's old index too. */
  private static void updateAlias(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (isAlias(args, 2, keyspace)) {
      throw new CommandException(Kind.UNKNOWN_INDEX, UNKNOWN_TARGET);
    }
    Index index = IndexAccess.writable(args, 2, keyspace, UNKNOWN_TARGET);
    String alias = ByteStrings.of(args, 1);
    if (isAlias(args, 1, keyspace)) {
      IndexAccess.writable(args, 1, keyspace, UNKNOWN_ALIAS);
    } else if (Catalog.of(keyspace).isTaken(alias)) {
      throw new CommandException("Alias conflicts with an existing index name");
    }
    new CatalogWriter(keyspace).putAlias(alias, index.name());
    reply.ok();
  }

  /** FT.ALIASDEL alias. */
  private static void deleteAlias(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (!isAlias(args, 1, keyspace)) {
      throw new CommandException(Kind.UNKNOWN_ALIAS, UNKNOWN_ALIAS);
    }
    IndexAccess.writable(args, 1, keyspace, UNKNOWN_ALIAS);
    new CatalogWriter(keyspace).dropAlias(ByteStrings.of(args, 1));
    reply.ok();
  }

  private static boolean isAlias(Arguments args, int argument, Keyspace keyspace) {
    return Catalog.of(keyspace).targetOf(ByteStrings.of(args, argument)) != null;
  }

  /** FT._LIST: the indexes that the user may read. */
  private static void list(Arguments args, Keyspace keyspace, ReplySink reply) {
    List<Index> shown = new ArrayList<>();
    for (Index index : Catalog.of(keyspace).all()) {
      if (IndexAccess.isAllowed(args, keyspace, index.definition(), false)) {
        shown.add(index);
      }
    }
    reply.set(shown.size());
    shown.forEach(index -> reply.bulk(ByteStrings.bytes(index.name())));
  }
}
