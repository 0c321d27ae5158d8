package heartwood.server.disk.export;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.script.LibraryPortability;
import heartwood.engine.history.ScalarType;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.search.index.Catalog;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.schema.DefinitionCodec;
import heartwood.engine.types.stream.StreamType;
import heartwood.engine.types.string.StringValue;
import heartwood.rdb.KeyText;
import heartwood.rdb.RdbFormat;
import heartwood.rdb.RdbWriter;
import heartwood.rdb.SavedIndex;
import heartwood.server.command.Exports;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the keys, indexes and functions of a keyspace as an RDB file. Confined to one thread.
 *
 * <p>An export compares its keys and elements with their stored counts, and checks all sums if they
 * differ. It also checks the sum of the current rows, unless deleted values have made that table
 * over four times as large as the export.
 *
 * <p>Without that sum, only the next scrub finds damage that changes no count, such as a stale row
 * or a lost index.
 */
final class RdbExport {
  private static final Logger logger = LoggerFactory.getLogger(RdbExport.class);

  /** The first record of each file, which marks it as Heartwood's. */
  static final String MARK = "heartwood-ver";

  /** The name of the AUX fields that hold warnings. Redis logs fields whose names begin with %. */
  private static final String WARNING = "%heartwood-warning";

  private static final int KEYS_PER_PAGE = 256;

  /** The format cannot express a key. The message is an error reply. */
  static final class NeedsNewerFormat extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final RdbFormat format;

    NeedsNewerFormat(byte[] key, RdbFormat format, String problem) {
      super("ERR key " + KeyText.quote(key) + " " + problem, null, false, false);
      this.format = format;
    }
  }

  private final Keyspace keyspace;
  private final boolean hasKeys;
  private final boolean mustBeLoadable;

  /** The file lacks the keys that these settings allow to evict. */
  private final CacheSettings omitted;

  private final @Nullable RdbFormat origin;
  private final List<byte[]> libraries = new ArrayList<>();
  private final List<SavedIndex> indexes = new ArrayList<>();

  /**
   * Notes for the file's header: what it lacks, and why Redis cannot load it. If the request named
   * a server, the latter is an error instead.
   */
  private final List<String> warnings = new ArrayList<>();

  private long doneKeys;
  private long leftOutKeys;
  private long doneElements;
  private long totalKeys;
  private boolean hasMissingChunk;

  /**
   * @param current the keyspace of the current data
   * @throws CommandException if the moment is no longer kept, or would lack keys, or if the
   *     requested server would refuse a library
   */
  RdbExport(Keyspace current, Exports.Request request) {
    hasKeys = request.hasKeys();
    origin = request.origin();
    omitted = request.hasCache() ? CacheSettings.NONE : current.history().rules().cache();
    if (!request.hasCache()) {
      warnings.add("cache keys are left out, because the disk had no space for them");
    }
    mustBeLoadable = request.format() != null;
    Moment.Resolved at = request.moment();
    keyspace =
        request.isCurrent()
            ? current
            : current.at(
                new Timeline(current).resolve(Moment.parse("@" + at.revision()), 0), at.millis());
    for (int database = 0; hasKeys && database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      FloorReason hiding = keyspace.databases().reasonToHideKeys();
      if (hiding == FloorReason.CACHE && !warnings.contains(Exports.NO_CACHE_KEYS)) {
        warnings.add(Exports.NO_CACHE_KEYS);
      } else if (hiding != null && hiding != FloorReason.CACHE && !request.allowsMissing()) {
        throw new CommandException(
            "ERR keys of that moment may be missing, because their history was excluded, trimmed"
                + " or purged: use --allow-missing to export the others");
      }
      totalKeys += keyspace.databases().size();
      addIndexes(database);
    }
    if (request.hasFunctions()) {
      addLibraries(current, request.format());
    }
  }

  private void addIndexes(int database) {
    Catalog catalog = Catalog.of(keyspace);
    for (Index index : catalog.all()) {
      List<String> arguments = DefinitionCodec.arguments(index.definition());
      indexes.add(new SavedIndex(database, arguments, catalog.aliasesOf(index)));
    }
  }

  private void addLibraries(Keyspace current, @Nullable RdbFormat format) {
    boolean isForValkey = format == RdbFormat.VALKEY;
    FunctionLibraries stored = new FunctionLibraries(current);
    for (String name : stored.libraryNames()) {
      byte[] code = requireNonNull(stored.find(name)).code();
      libraries.add(code);
      String fault = LibraryPortability.faultOf(code, isForValkey, current);
      if (fault == null) {
        continue;
      }
      String problem =
          (isForValkey ? "Valkey" : "Redis")
              + " cannot load the library \""
              + name
              + "\": "
              + fault;
      if (format != null) {
        throw new CommandException(
            "ERR " + problem + ". Change the library, or use --no-functions or --for heartwood");
      }
      logger.warn("file is written, but Redis cannot load it library={}", name);
      warnings.add(problem);
    }
  }

  /** The format to try first. */
  RdbFormat oldestFormat() {
    return origin != null && libraries.isEmpty() ? RdbFormat.REDIS_6 : RdbFormat.PORTABLE;
  }

  /** The progress as three numbers: the written keys, all keys, and the revision. */
  String progress() {
    return doneKeys + " " + totalKeys + " " + keyspace.context().revision();
  }

  long revision() {
    return keyspace.context().revision();
  }

  long doneKeys() {
    return doneKeys;
  }

  long doneElements() {
    return doneElements;
  }

  /**
   * Whether it has found fewer keys or chunks of strings than the stored counts say. The {@link
   * RdbWriter} checks the number of elements.
   */
  boolean mayLackRows() {
    return doneKeys + leftOutKeys != totalKeys || hasMissingChunk;
  }

  void write(OutputStream out, RdbFormat format, String version) {
    doneKeys = 0;
    leftOutKeys = 0;
    doneElements = 0;
    RdbWriter writer = RdbWriter.ofFile(out, format);
    writer.aux(MARK, version);
    writer.aux("heartwood-revision", Long.toString(keyspace.context().revision()));
    writer.aux("ctime", Long.toString(keyspace.context().stampMillis() / 1000));
    warnings.forEach(warning -> writer.aux(WARNING, warning));
    for (SavedIndex index : indexes) {
      writer.aux(WARNING, "only Heartwood loads " + SavedIndex.describe(index.name()));
      writer.index(index);
    }
    libraries.forEach(writer::function);
    for (int database = 0; hasKeys && database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      long cursor = 0;
      do {
        List<byte[]> keys = new ArrayList<>();
        cursor = keyspace.scan().page(cursor, KEYS_PER_PAGE, (key, type) -> keys.add(key));
        for (byte[] key : keys) {
          if (isLeftOut(database, key)) {
            leftOutKeys++;
          } else {
            write(database, key, writer, format);
          }
        }
      } while (cursor != 0);
    }
    writer.finish();
  }

  private boolean isLeftOut(int database, byte[] key) {
    return omitted.allowsEviction()
        && omitted.covers(database, key)
        && omitted.mayEvict(keyspace.find(key).expiry() != KeyEntry.NO_EXPIRY);
  }

  private void write(int database, byte[] key, RdbWriter writer, RdbFormat format) {
    KeyEntry entry = keyspace.find(key);
    doneElements += entry.type() instanceof ScalarType ? 0 : entry.size();
    boolean hasFieldExpiries = DataType.of(entry).hasFieldExpiries(keyspace, entry);
    if (hasFieldExpiries && !format.hasFieldExpiries()) {
      throw new NeedsNewerFormat(
          key,
          origin == RdbFormat.VALKEY ? RdbFormat.VALKEY : RdbFormat.REDIS,
          "has expiring fields, which Redis and Valkey store differently: use --for redis or --for"
              + " valkey");
    }
    // Redis 6 has no such counters. They must not keep its users from going back.
    if (format == RdbFormat.REDIS_6
        && origin != format
        && DataType.of(entry) instanceof StreamType) {
      throw new NeedsNewerFormat(key, RdbFormat.PORTABLE, "has the counters of a stream");
    }
    String fault =
        format == RdbFormat.VALKEY ? null : DataType.of(entry).faultInRedis(keyspace, entry);
    if (fault != null) {
      String problem = "Redis cannot load the key " + KeyText.quote(key) + ": " + fault;
      if (mustBeLoadable) {
        throw new CommandException("ERR " + problem + ". Change the key, or use --for heartwood");
      }
      logger.warn("file is written, but Redis cannot load a key reason=\"{}\"", fault);
      writer.aux(WARNING, problem);
    }
    writer.key(database, key, keyspace.clock().offset().toClockMillis(entry.expiry()));
    try {
      DataType.of(entry)
          .dump(keyspace, entry, new DataType.Dump(writer, hasFieldExpiries, bytes -> {}));
    } catch (RdbWriter.UnportableStream e) {
      throw new NeedsNewerFormat(
          key,
          RdbFormat.REDIS_8_8,
          "has a stream entry of a length that servers store differently: use --for redis8.8");
    }
    hasMissingChunk |= StringValue.lacksChunks(keyspace, entry);
    doneKeys++;
  }
}
