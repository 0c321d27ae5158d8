package heartwood.tools.importing;

import heartwood.rdb.DumpPayload;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.KeyText;
import heartwood.rdb.MemoryLimit;
import heartwood.rdb.RdbException;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys from a running server into a visitor: small values with DUMP, large ones in pages. The
 * visitor gets the caller's arrays as keys, and hears nothing of absent keys. Confined to one
 * thread.
 */
public final class RemoteValues {
  /** A larger value is read in pages. */
  public static final long MAX_DUMP_BYTES = 1 << 20;

  private static final long BYTES_AT_ONCE = 4 << 20;
  private static final int KEYS_A_PAGE = 1000;
  private static final Pattern KEY_COUNT = Pattern.compile("keys=(\\d{1,18})");

  private final RetryingClient server;
  private final boolean hasExpireTime;
  private NamedCount unknownRecords = NamedCount.NONE;

  /**
   * A key as DUMP has found it.
   *
   * @param expiry a time, or {@link ValueVisitor#NO_EXPIRY}
   * @param payload an error if the server cannot dump the key
   */
  @SuppressWarnings("ArrayRecordComponent") // Nothing compares or changes it.
  public record Dump(byte[] key, long expiry, Reply payload) {}

  public RemoteValues(RetryingClient server) {
    this.server = server;
    ServerError error = ServerError.of(server.call("PEXPIRETIME", "k"));
    hasExpireTime = error.message().isEmpty() || isAboutKey(error);
  }

  /** A server looks at the key only if it has the command, and the user may run it. */
  private static boolean isAboutKey(ServerError error) {
    return error.is("MOVED")
        || error.is("ASK")
        || (error.is("NOPERM") && error.message().contains("permissions to access"));
  }

  /** Whether ordinary commands had to read a key, whose record would stop the import of a file. */
  boolean hasUnknownRecords() {
    return unknownRecords.count() > 0;
  }

  void warnOfUnknownRecords(Settings settings) {
    if (hasUnknownRecords()) {
      settings.report(
          "Warning: Heartwood does not understand the DUMP of %s. --scan copies what ordinary commands show, and other imports stop:%s",
          Plural.of(unknownRecords.count(), "key"), unknownRecords.lines());
    }
  }

  /** Redis before 7.0 reports only remaining times. */
  boolean hasExactExpiries() {
    return hasExpireTime;
  }

  /**
   * The databases that may have keys, with their reported counts. Database 0 is always among them,
   * because a server that reports nothing may still have keys. Kvrocks reports a stale count.
   */
  public static Map<Integer, Long> keyCounts(RetryingClient server) {
    Map<Integer, Long> counts = new TreeMap<>(Map.of(0, 0L));
    Map<String, String> fields = server.info("keyspace");
    if (fields.containsKey("used_db_size")) { // Only Kvrocks has this field.
      IntStream.range(0, kvrocksDatabases(server)).forEach(database -> counts.put(database, 0L));
    }
    fields.forEach(
        (name, value) -> {
          if (name.matches("db\\d{1,9}")) {
            Matcher keys = KEY_COUNT.matcher(value);
            counts.put(
                Integer.parseInt(name.substring("db".length())),
                keys.find() ? Long.parseLong(keys.group(1)) : 0);
          }
        });
    return counts;
  }

  /** Without this setting, Kvrocks accepts SELECT and ignores it. */
  private static int kvrocksDatabases(RetryingClient server) {
    return server.call("CONFIG", "GET", "redis-databases") instanceof Reply.Array setting
            && setting.elements().size() == 2
        ? Integer.parseInt(Words.text(setting.elements().get(1)))
        : 0;
  }

  static long keyCount(RetryingClient server) {
    return keyCounts(server).values().stream().mapToLong(Long::longValue).sum();
  }

  /** Adds a page of SCAN to a list, and returns the next cursor. */
  static long scan(RetryingClient server, int database, long cursor, List<byte[]> keys) {
    return scan(server, database, cursor, List.of(), keys);
  }

  /** The same with further options of SCAN. */
  public static long scan(
      RetryingClient server, int database, long cursor, List<byte[]> options, List<byte[]> keys) {
    List<byte[]> command = Words.of("SCAN", Long.toUnsignedString(cursor), "COUNT", KEYS_A_PAGE);
    command.addAll(options);
    List<Reply> page = Words.list(server.callAll(database, List.of(command)).get(0));
    Words.list(page.get(1)).forEach(key -> keys.add(Words.bytes(key)));
    try {
      return Long.parseUnsignedLong(Words.text(page.get(0)));
    } catch (NumberFormatException e) {
      throw Failure.failed(
          server + " has a cursor that is no number. On Kvrocks, set redis-cursor-compatible yes.");
    }
  }

  void readAll(FileVisitor visitor, LongConsumer onKeys) {
    scanAll(server, (database, keys) -> read(database, keys, visitor), onKeys);
  }

  /** Passes each page of SCAN on, with its database. */
  static void scanAll(
      RetryingClient server, BiConsumer<Integer, List<byte[]>> onPage, LongConsumer onKeys) {
    for (int database : keyCounts(server).keySet()) {
      long cursor = 0;
      do {
        List<byte[]> keys = new ArrayList<>();
        cursor = scan(server, database, cursor, keys);
        onPage.accept(database, keys);
        onKeys.accept(keys.size());
      } while (cursor != 0);
    }
  }

  void read(int database, List<byte[]> keys, FileVisitor visitor) {
    long[] sizes = KeySizes.of(server, database, keys);
    List<byte[]> small = new ArrayList<>();
    long smallBytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      if (sizes[i] <= MAX_DUMP_BYTES) {
        small.add(keys.get(i));
        smallBytes += sizes[i];
      } else {
        readInPages(database, keys.get(i), visitor);
      }
      if (smallBytes >= BYTES_AT_ONCE || i == keys.size() - 1) {
        dump(database, small, visitor);
        small.clear();
        smallBytes = 0;
      }
    }
  }

  private void dump(int database, List<byte[]> keys, FileVisitor visitor) {
    for (Dump each : dump(database, keys)) {
      String unknown = visit(server, each.payload(), database, each.key(), each.expiry(), visitor);
      if (unknown != null) {
        unknownRecords = unknownRecords.plus(Unsupported.describe(unknown, each.key()));
      }
    }
  }

  /** Leaves out the absent keys. The others keep their order and their arrays. */
  public List<Dump> dump(int database, List<byte[]> keys) {
    List<List<byte[]>> commands = new ArrayList<>();
    for (byte[] key : keys) {
      commands.add(Words.of("DUMP", key));
      commands.add(expiryCommand(key));
    }
    List<Reply> replies = server.callAll(database, commands);
    List<Dump> found = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Reply time = replies.get(2 * i + 1);
      boolean lacksHistory = ServerError.of(time).is("COMPACTED");
      Reply payload = lacksHistory ? time : replies.get(2 * i);
      long expiry = lacksHistory ? ValueVisitor.NO_EXPIRY : expiry(time);
      if (expiry >= 0 && !(payload instanceof Reply.Null)) {
        found.add(new Dump(keys.get(i), expiry, payload));
      }
    }
    return found;
  }

  private void readInPages(int database, byte[] key, FileVisitor visitor) {
    long expiry = expiryOf(database, key);
    if (expiry >= 0) {
      new ValuePages(server, database, key).read(expiry, visitor);
    }
  }

  /** Negative if the key is absent. */
  public long expiryOf(int database, byte[] key) {
    return expiry(server.callAll(database, List.of(expiryCommand(key))).get(0));
  }

  private List<byte[]> expiryCommand(byte[] key) {
    return Words.of(hasExpireTime ? "PEXPIRETIME" : "PTTL", key);
  }

  /** Negative if the key is absent. */
  private long expiry(Reply reply) {
    long millis = Words.number(reply);
    if (millis == -1) {
      return ValueVisitor.NO_EXPIRY;
    }
    return hasExpireTime || millis < 0 ? millis : System.currentTimeMillis() + millis;
  }

  /** Like {@link #read}, with IMPORT READ: one command for many keys. */
  static void readFromCluster(
      RetryingClient cluster, int database, List<byte[]> keys, FileVisitor visitor) {
    for (int done = 0; done < keys.size(); ) {
      List<byte[]> command = Words.of("IMPORT", "READ");
      command.addAll(keys.subList(done, keys.size()));
      List<Reply> found = Words.list(cluster.callAll(database, List.of(command)).get(0));
      for (int i = 0; i < found.size(); i += 2) {
        byte[] key = keys.get(done++);
        long expiry = Words.number(found.get(i));
        if (expiry >= 0) {
          visit(cluster, found.get(i + 1), database, key, expiry, visitor);
        }
      }
    }
  }

  /**
   * Decodes a payload. If the reply is none, or cannot be decoded, the key is read in pages.
   *
   * @return why the payload was not understood, if the pages were
   */
  private static @Nullable String visit(
      RetryingClient server,
      Reply reply,
      int database,
      byte[] key,
      long expiry,
      FileVisitor visitor) {
    if (!(reply instanceof Reply.BulkString)) {
      new ValuePages(server, database, key).read(expiry, visitor);
      return null;
    }
    try {
      byte[] bytes = DumpPayload.downgrade(Words.bytes(reply));
      DumpPayload payload = DumpPayload.of(bytes, 0, bytes.length);
      payload.type();
      payload.read(MemoryLimit.NONE, visitor.key(database, key, expiry));
      return null;
    } catch (RdbException e) {
      if (e.kind() == RdbException.Kind.VERSION
          || e.kind() == RdbException.Kind.UNSUPPORTED
          || e.kind() == RdbException.Kind.NEWER) {
        return new ValuePages(server, database, key).read(expiry, visitor) ? e.getMessage() : null;
      }
      throw Failure.failed("the DUMP of key " + KeyText.quote(key) + ": " + e.getMessage() + ".");
    }
  }
}
