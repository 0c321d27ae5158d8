package heartwood.tools.copy;

import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.resp.Reply;
import heartwood.storage.Hash64;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What an unfinished copy has written, as a hash in the target. A repeated run must skip those keys
 * even if they are missing again: clients may have consumed a queue since. History could not tell
 * that for every key, and a local file could not change together with the keys. Confined to one
 * thread.
 *
 * <pre>
 *   start     the revision before the first write
 *   moment    the option --at, with a relative time made absolute
 *   source    see {@link Source#origin}
 *   partial   the key that is being built, or whose history may still need a purge
 *   any other field: a hash of 8 bytes for each key of one transaction
 * </pre>
 */
final class Journal {
  /** An abandoned journal expires. */
  private static final long KEEP_MILLIS = TimeUnit.DAYS.toMillis(7);

  private static final String START = "start";
  private static final String MOMENT = "moment";
  private static final String SOURCE = "source";
  private static final String PARTIAL = "partial";

  private final Target target;
  private final String origin;
  private final Map<String, String> notes = new HashMap<>();
  private final List<String> abandoned = new ArrayList<>();

  /** The hashes of the keys of earlier runs, sorted. */
  private final long[] written;

  private final boolean isResumed;

  private Journal(Target target, String origin) {
    this.target = target;
    this.origin = origin;
    LongStream.Builder hashes = LongStream.builder();
    String cursor = "0";
    do {
      List<Reply> page = Words.list(target.call("HSCAN", target.ownKey(), cursor, "COUNT", 100));
      cursor = Words.text(page.get(0));
      List<Reply> fields = Words.list(page.get(1));
      for (int i = 0; i < fields.size(); i += 2) {
        read(Words.text(fields.get(i)), fields.get(i + 1), hashes);
      }
    } while (!cursor.equals("0"));
    written = hashes.build().sorted().toArray();
    isResumed = notes.containsKey(START);
  }

  /**
   * Reads the journal of an interrupted run, if there is one. Writes nothing.
   *
   * @throws Failure if that run has read other data
   */
  static Journal open(Target target, String origin, @Nullable String at) {
    Journal journal = new Journal(target, origin);
    String former = journal.notes.getOrDefault(SOURCE, origin);
    if (!former.equals(origin)) {
      throw Failure.failed(
          """
          an interrupted run of this command has read %s, but the source is now %s. Nothing was written.
          To continue, serve the former source at that address, and repeat the command.
          If the new source has the same data, first run this in database %d of the cluster: HDEL %s %s
          %s
          The keys of the interrupted run then stay, unless you run its printed undo or add --replace."""
              .formatted(
                  former,
                  origin,
                  target.database(),
                  target.ownKey(),
                  SOURCE,
                  journal.adviceToBeginAgain()));
    }
    String moment =
        at != null && Moment.parse(at) instanceof Moment.Ago ago
            ? Timeline.iso(System.currentTimeMillis() - ago.millis())
            : Objects.requireNonNullElse(at, "");
    journal.notes.putIfAbsent(MOMENT, moment);
    return journal;
  }

  private void read(String field, Reply value, LongStream.Builder hashes) {
    if (List.of(START, MOMENT, SOURCE, PARTIAL).contains(field)) {
      notes.put(field, Words.text(value));
    } else {
      for (ByteBuffer bytes = ByteBuffer.wrap(Words.bytes(value));
          bytes.remaining() >= Long.BYTES; ) {
        hashes.add(bytes.getLong());
      }
    }
  }

  boolean isResumed() {
    return isResumed;
  }

  /** The way to abandon an interrupted run, as a sentence for the user. */
  String adviceToBeginAgain() {
    String partial = notes.get(PARTIAL);
    return "To begin again instead, run this in database %d of the cluster: DEL %s"
            .formatted(target.database(), target.ownKey())
        + (partial == null ? "" : " " + partial + ", and then TIMELINE PURGE " + partial);
  }

  /** The moment to read: that of the first run. */
  String moment() {
    return notes.getOrDefault(MOMENT, "");
  }

  /** Whether an earlier run has written a key. */
  boolean has(byte[] key) {
    return isResumed && Arrays.binarySearch(written, hashOf(key)) >= 0;
  }

  private static long hashOf(byte[] key) {
    return Hash64.hash(0, key);
  }

  /** Creates the journal, or cleans up after its last run. Returns the revision of its start. */
  String begin() {
    String start = notes.computeIfAbsent(START, absent -> String.valueOf(target.lastRevision()));
    List<List<byte[]>> commands = writes(START, start, MOMENT, moment(), SOURCE, origin);
    String partial = notes.get(PARTIAL);
    if (partial != null) {
      commands.add(Words.of("DEL", partial));
    }
    target.transact(commands);
    if (partial != null) {
      purgeAbandoned(partial);
    }
    return start;
  }

  /** Removes the history of a partial key that was deleted. */
  void purgeAbandoned(String name) {
    new PartialHistory(target, name).purge();
    abandoned.add(name);
  }

  /** The partial keys that this run has abandoned. */
  List<String> abandoned() {
    return abandoned;
  }

  /**
   * The commands that record keys, for the transaction that writes them.
   *
   * @param id a later record with the same one replaces this one
   */
  List<List<byte[]>> recordWritten(UUID id, List<byte[]> keys) {
    ByteBuffer hashes = ByteBuffer.allocate(keys.size() * Long.BYTES);
    keys.forEach(key -> hashes.putLong(hashOf(key)));
    return writes(id, hashes.array());
  }

  /** The same for the name under which a large key is built. */
  List<List<byte[]>> recordPartial(String name) {
    return writes(PARTIAL, name);
  }

  List<byte[]> forgetPartial() {
    return Words.of("HDEL", target.ownKey(), PARTIAL);
  }

  private List<List<byte[]>> writes(Object... fields) {
    List<byte[]> set = Words.of("HSET", target.ownKey());
    set.addAll(Words.of(fields));
    return new ArrayList<>(List.of(set, Words.of("PEXPIRE", target.ownKey(), KEEP_MILLIS)));
  }

  void delete() {
    target.transact(List.of(Words.of("DEL", target.ownKey())));
  }
}
