package heartwood.server.export;

import static java.util.Objects.requireNonNull;

import heartwood.rdb.KeyText;
import heartwood.rdb.RdbFormat;
import heartwood.rdb.RdbWriter;
import heartwood.server.command.CommandException;
import heartwood.server.command.Moment;
import heartwood.server.command.Timeline;
import heartwood.server.command.data.dump.ValueDump;
import heartwood.server.command.node.Exports;
import heartwood.server.keyspace.FunctionLibraries;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/** Writes the keys and functions of a keyspace as an RDB file. Confined to one thread. */
final class RdbExport {
  /** The first record of each file, which marks it as Heartwood's. */
  static final String MARK = "heartwood-ver";

  private static final int KEYS_A_PAGE = 256;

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
  private long doneKeys;
  private long totalKeys;

  /**
   * @param current the keyspace of the current data
   * @throws CommandException if the moment is no longer kept, or would lack keys
   */
  RdbExport(Keyspace current, Exports.Request request) {
    hasKeys = request.hasKeys();
    Moment.Resolved at = request.moment();
    keyspace =
        request.isCurrent()
            ? current
            : current.at(
                new Timeline(current).resolve(Moment.parse("@" + at.revision()), 0), at.millis());
    for (int database = 0; hasKeys && database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      if (keyspace.databases().mayHideKeys() && !request.allowsMissing()) {
        throw new CommandException(
            "ERR keys of that moment may be missing, because their history was excluded, trimmed"
                + " or purged: use --allow-missing to export the others");
      }
      totalKeys += keyspace.databases().size();
    }
  }

  /** {@code DONE TOTAL REVISION}. */
  String progress() {
    return doneKeys + " " + totalKeys + " " + keyspace.context().revision();
  }

  long doneKeys() {
    return doneKeys;
  }

  void write(OutputStream out, RdbFormat format, String version) {
    doneKeys = 0;
    RdbWriter writer = RdbWriter.ofFile(out, format);
    writer.aux(MARK, version);
    writer.aux("heartwood-revision", Long.toString(keyspace.context().revision()));
    writer.aux("ctime", Long.toString(keyspace.context().stampMillis() / 1000));
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    for (String name : libraries.libraryNames()) {
      writer.function(requireNonNull(libraries.find(name)).code());
    }
    for (int database = 0; hasKeys && database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      long cursor = 0;
      do {
        List<byte[]> keys = new ArrayList<>();
        cursor = keyspace.scan().page(cursor, KEYS_A_PAGE, (key, type) -> keys.add(key));
        for (byte[] key : keys) {
          write(database, key, writer, format);
        }
      } while (cursor != 0);
    }
    writer.finish();
  }

  private void write(int database, byte[] key, RdbWriter writer, RdbFormat format) {
    KeyEntry entry = keyspace.find(key);
    boolean hasFieldExpiries = ValueDump.hasFieldExpiries(keyspace, entry);
    if (hasFieldExpiries && format == RdbFormat.PORTABLE) {
      throw new NeedsNewerFormat(
          key,
          RdbFormat.REDIS,
          "has expiring fields, which Redis and Valkey store differently: use --for redis or --for"
              + " valkey");
    }
    writer.key(database, key, entry.expiry());
    try {
      ValueDump.write(keyspace, entry, hasFieldExpiries, writer, bytes -> {});
    } catch (RdbWriter.UnportableStream e) {
      throw new NeedsNewerFormat(
          key,
          RdbFormat.REDIS_8_8,
          "has a stream entry of a length that servers store differently: use --for redis8.8");
    }
    doneKeys++;
  }
}
