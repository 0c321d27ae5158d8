package heartwood.tools.importing;

import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Estimates the bytes of keys on a running server, without reading their values. Stateless. */
public final class KeySizes {
  /** With Redis' default of 5, a large list or stream looks small if its first elements are. */
  private static final int SIZE_SAMPLES = 1000;

  /** The guess for an element, where only their number is known. */
  private static final long ELEMENT_BYTES = 8 << 10;

  /** The guess for Kvrocks' type for a string of SETBIT, which cannot be read in pages. */
  private static final long BITMAP_BYTES = 1 << 20;

  private static final Map<String, String> LENGTH_COMMANDS =
      Map.of("string", "STRLEN", "list", "LLEN", "set", "SCARD", "zset", "ZCARD", "hash", "HLEN");

  private KeySizes() {}

  /** An absent key has 0 bytes. A key whose size is unknown has {@link Long#MAX_VALUE}. */
  public static long[] of(RetryingClient server, int database, List<byte[]> keys) {
    List<Reply> usages = usages(server, database, keys);
    if (usages.stream().anyMatch(usage -> Words.error(usage) != null)) {
      return fromLengths(server, database, keys);
    }
    return usages.stream()
        .mapToLong(usage -> usage instanceof Reply.Null ? 0 : Words.number(usage))
        .toArray();
  }

  /** The replies to MEMORY USAGE. */
  static List<Reply> usages(RetryingClient server, int database, List<byte[]> keys) {
    return server.callAll(
        database,
        keys.stream()
            .map(key -> Words.of("MEMORY", "USAGE", key, "SAMPLES", SIZE_SAMPLES))
            .toList());
  }

  private static long[] fromLengths(RetryingClient server, int database, List<byte[]> keys) {
    List<String> types =
        server.callAll(database, keys.stream().map(key -> Words.of("TYPE", key)).toList()).stream()
            .map(Words::text)
            .toList();
    List<Reply> lengths =
        server.callAll(
            database,
            IntStream.range(0, keys.size())
                .mapToObj(
                    i -> Words.of(LENGTH_COMMANDS.getOrDefault(types.get(i), "TYPE"), keys.get(i)))
                .toList());
    return IntStream.range(0, keys.size())
        .mapToLong(i -> estimate(types.get(i), lengths.get(i)))
        .toArray();
  }

  private static long estimate(String type, Reply length) {
    if (length instanceof Reply.IntegerReply count) {
      return count.value() * (type.equals("string") ? 1 : ELEMENT_BYTES);
    }
    return type.equals("bitmap") ? BITMAP_BYTES : Long.MAX_VALUE;
  }
}
