package heartwood.engine.keyspace.event;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.resp.ByteText;
import heartwood.storage.Hash64;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates which keys write the most bytes, and so use up the history. Each node has its own
 * estimate; no command depends on it. One thread calls {@link #isSampled}, {@link #sample}, {@link
 * #keep} and {@link #discard}; the other methods are thread-safe.
 */
public final class BusiestKeys {
  /*
   * A write costs one subtraction, unless it holds a sampled byte. The distance between samples
   * varies, so keys that are written alternately are all seen. The table follows Space-Saving
   * (Metwally, Agrawal and El Abbadi, 2005): a new key replaces the lightest one and inherits its
   * weight, so a key with more than 1/MAX_KEYS of the samples is never lost. Only its own samples
   * are reported.
   */
  private static final int MEAN_SAMPLE_BYTES = 32 << 10;
  private static final int MAX_KEYS = 64;
  private static final int REPORTED_KEYS = 10;
  private static final int MAX_NAME_BYTES = 128;
  private static final Pattern PREFIX = Pattern.compile("[^:]*+:(?:\\D*:)?|\\D+");

  /**
   * A key and about how many bytes it has written. Immutable.
   *
   * @param name its first 128 bytes; those that would break a line of INFO are written like \x2c
   */
  public record Key(int database, String name, long writtenBytes) {
    /** The bytes that the name stands for. */
    public byte[] beginning() {
      return beginningOf(name);
    }
  }

  /** The inverse of {@link #printable}. */
  public static byte[] beginningOf(String name) {
    if (name.indexOf('\\') < 0) {
      return name.getBytes(ISO_8859_1);
    }
    return URLDecoder.decode(
            name.replace("%", "%25").replace("+", "%2b").replace("\\x", "%"), ISO_8859_1)
        .getBytes(ISO_8859_1);
  }

  private record Name(int database, String text) {}

  private static final class Tally {
    final Name name;

    /** The beginning of the key that was sampled last. */
    byte[] lastKey = {};

    long samples;
    long weight;

    Tally(Name name) {
      this.name = name;
    }
  }

  /** So many sampled bytes have fallen into one write. The key is cut. */
  private record Sample(int database, byte[] key, int count) {}

  /** The samples of the open revision. */
  private final List<Sample> pending = new ArrayList<>();

  private final Map<Name, Tally> ofKeys = new HashMap<>();
  private final Map<Name, Tally> ofPrefixes = new HashMap<>();
  private long bytesUntilSample = MEAN_SAMPLE_BYTES;
  private long drawCount;

  /** Counts a write. If this returns true, the caller must pass the key to {@link #sample}. */
  public boolean isSampled(long bytes) {
    bytesUntilSample -= bytes;
    return bytesUntilSample < 0;
  }

  public void sample(int database, byte[] key) {
    int count = 0;
    while (bytesUntilSample < 0) {
      count++;
      bytesUntilSample += Math.floorMod(Hash64.mix(1, ++drawCount), 2 * MEAN_SAMPLE_BYTES);
    }
    pending.add(
        new Sample(database, Arrays.copyOf(key, Math.min(key.length, MAX_NAME_BYTES)), count));
  }

  /** Counts the samples of a revision that has committed. */
  public void keep() {
    if (!pending.isEmpty()) {
      pending.forEach(this::count);
      pending.clear();
    }
  }

  public void discard() {
    pending.clear();
  }

  private synchronized void count(Sample sample) {
    Tally ofKey = tallyOf(ofKeys, new Name(sample.database, printable(sample.key)));
    Tally ofPrefix =
        tallyOf(ofPrefixes, new Name(sample.database, printable(prefixOf(sample.key))));
    for (Tally tally : List.of(ofKey, ofPrefix)) {
      tally.lastKey = sample.key;
      tally.samples += sample.count;
      tally.weight += sample.count;
    }
  }

  /** Up to the last colon before an id; without a colon, up to the first digit. */
  private static byte[] prefixOf(byte[] key) {
    Matcher prefix =
        PREFIX.matcher(new String(key, 0, Math.min(key.length, MAX_NAME_BYTES), ISO_8859_1));
    return Arrays.copyOf(key, prefix.lookingAt() ? prefix.end() : 0);
  }

  private static Tally tallyOf(Map<Name, Tally> tallies, Name name) {
    Tally tally = tallies.get(name);
    if (tally == null) {
      tally = new Tally(name);
      if (tallies.size() == MAX_KEYS) {
        Tally lightest =
            Collections.min(tallies.values(), Comparator.comparingLong(each -> each.weight));
        tallies.remove(lightest.name);
        tally.weight = lightest.weight;
      }
      tallies.put(name, tally);
    }
    return tally;
  }

  /** The beginning of a key, as a value in INFO. */
  public static String printable(byte[] key) {
    return ByteText.INFO_VALUE.of(key, 0, Math.min(key.length, MAX_NAME_BYTES));
  }

  /**
   * Up to ten keys, the busiest first. Keys with only one sample are left out, because that may be
   * chance.
   */
  public synchronized List<Key> top() {
    return topOf(ofKeys);
  }

  /** Like {@link #top}, but for key prefixes, which show growth through many small keys. */
  public synchronized List<Key> topPrefixes() {
    return topOf(ofPrefixes);
  }

  private static List<Key> topOf(Map<Name, Tally> tallies) {
    return tallies.values().stream()
        .filter(each -> each.samples > 1)
        .map(each -> new Key(each.name.database, each.name.text, each.samples * MEAN_SAMPLE_BYTES))
        .sorted(Comparator.comparingLong(Key::writtenBytes).reversed())
        .limit(REPORTED_KEYS)
        .toList();
  }

  /** Forgets some keys, and the prefixes whose last sampled key is one of them. */
  public synchronized void forget(BiPredicate<Integer, byte[]> isOfDatabaseAndKey) {
    for (Map<Name, Tally> tallies : List.of(ofKeys, ofPrefixes)) {
      tallies.values().removeIf(each -> isOfDatabaseAndKey.test(each.name.database, each.lastKey));
    }
  }

  public synchronized void reset() {
    ofKeys.clear();
    ofPrefixes.clear();
  }
}
