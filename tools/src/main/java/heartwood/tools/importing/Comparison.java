package heartwood.tools.importing;

import static java.util.Objects.requireNonNull;

import heartwood.rdb.FileVisitor;
import heartwood.rdb.KeyText;
import heartwood.rdb.ValueVisitor;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the keys that it visits with those of the cluster, by their digests. Confined to one
 * thread.
 */
final class Comparison implements FileVisitor {
  private static final int KEYS_AT_ONCE = 2000;
  private static final int KEY_BYTES_AT_ONCE = 1 << 20;
  private static final int MAX_COPIED_AGAIN = 100_000;
  private static final String EXTRA = "only in the cluster";

  /** Fields that expire within this time are not compared. */
  private static final long FIELD_MARGIN_MILLIS = 60_000;

  /** How much the clocks of the source, the cluster and this tool may differ. */
  private static final long CLOCK_MARGIN_MILLIS = 5_000;

  private final RetryingClient cluster;
  private final Settings settings;
  private final List<byte[]> keys = new ArrayList<>();
  private final IdentityHashMap<byte[], ValueDigest> expected = new IdentityHashMap<>();
  private final List<byte[]> libraries = new ArrayList<>();

  /** Takes the keys that need not be read from the cluster. */
  private @Nullable StringSum strings;

  /** The key whose value is being visited. */
  private byte[] lastKey = {};

  private @Nullable ValueDigest lastValue;
  private long keyBytes;
  private int database;
  private boolean areExpiriesExact = true;
  private List<ChangedKeys> changes = List.of();

  private long equalCount;
  private NamedCount changed = NamedCount.NONE;
  private NamedCount expiring = NamedCount.NONE;
  private NamedCount unsupported = NamedCount.NONE;
  private NamedCount differences = NamedCount.NONE;
  private NamedCount copiedAgain = NamedCount.NONE;

  /** The keys that differ, by database. Null if some are extra, or if they are too many. */
  private @Nullable Map<Integer, List<byte[]>> differing = new TreeMap<>();

  Comparison(RetryingClient cluster, Settings settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  /**
   * Prepares for the keys of a running server.
   *
   * @param areExact false if it reports only remaining times. Then only the presence of an expiry
   *     is compared
   * @param ofServers the keys that have changed since the copy, as far as they are known
   */
  void beginServer(boolean areExact, List<ChangedKeys> ofServers) {
    flush();
    areExpiriesExact = areExact;
    changes = ofServers;
  }

  /** Compares short strings by their sum. The result counts only if that is balanced at the end. */
  StringSum sumStrings() {
    strings = new StringSum(System.currentTimeMillis() + FIELD_MARGIN_MILLIS);
    return strings;
  }

  @Override
  public void function(byte[] code) {
    libraries.add(code);
  }

  @Override
  public ValueVisitor key(int keyDatabase, byte[] key, long expiry) {
    endKey();
    if (Unsupported.isReserved(key)) {
      unsupported(Unsupported.RESERVED, key, 0);
      return RdbLoad.IGNORED;
    }
    if (expiry != ValueVisitor.NO_EXPIRY
        && expiry <= System.currentTimeMillis()
        && (strings == null || !strings.lasts(expiry))) {
      // The copy may have left it out. Then a key of this name is the cluster's own.
      expiring = expiring.plus(describe(keyDatabase, key));
      return RdbLoad.IGNORED;
    }
    if (keyDatabase != database || keys.size() == KEYS_AT_ONCE || keyBytes > KEY_BYTES_AT_ONCE) {
      flush();
      database = keyDatabase;
    }
    lastKey = key;
    lastValue = new ValueDigest(key, expiry, System.currentTimeMillis() + FIELD_MARGIN_MILLIS);
    return lastValue;
  }

  private void endKey() {
    if (lastValue == null) {
      return;
    }
    if (strings != null && strings.tryAdd(database, lastKey, lastValue)) {
      equalCount++;
    } else {
      keys.add(lastKey);
      keyBytes += lastKey.length;
      expected.put(lastKey, lastValue);
    }
    lastValue = null;
  }

  @Override
  public void unsupported(String what, byte @Nullable [] key, long offset) {
    if (key != null) {
      unsupported = unsupported.plus(Unsupported.describe(what, key));
    }
  }

  /** Compares the keys that were visited. */
  void flush() {
    endKey();
    IdentityHashMap<byte[], ValueDigest> actual = new IdentityHashMap<>(keys.size());
    RemoteValues.readFromCluster(
        cluster,
        database,
        keys,
        new FileVisitor() {
          @Override
          public ValueVisitor key(int keyDatabase, byte[] key, long expiry) {
            long ignoredUntil = requireNonNull(expected.get(key)).ignoredUntilMillis();
            ValueDigest digest = new ValueDigest(key, expiry, ignoredUntil);
            actual.put(key, digest);
            return digest;
          }

          @Override
          public void unsupported(String what, byte @Nullable [] key, long offset) {
            throw new IllegalStateException("the cluster has " + what);
          }
        });
    boolean knowsChanges = false;
    ValueDigest absent = new ValueDigest(new byte[0], ValueVisitor.NO_EXPIRY, 0);
    for (byte[] key : keys) {
      ValueDigest wanted = requireNonNull(expected.get(key));
      ValueDigest found = actual.getOrDefault(key, absent);
      String difference = difference(wanted, found);
      if (difference == null) {
        equalCount++;
      } else if (isGone(wanted) && isGone(found)) {
        expiring = expiring.plus(describe(database, key));
      } else {
        if (!knowsChanges) {
          changes.forEach(ChangedKeys::catchUp);
          knowsChanges = true;
        }
        onDifference(key, difference);
      }
    }
    keys.clear();
    expected.clear();
    keyBytes = 0;
  }

  private @Nullable String difference(ValueDigest wanted, ValueDigest found) {
    if (!wanted.hasContents() || !found.hasContents()) {
      return found.hasContents() ? EXTRA : "missing";
    }
    if (!wanted.hasSameValue(found)) {
      return "the value differs";
    }
    boolean isSameExpiry =
        areExpiriesExact
            ? wanted.expiry() == found.expiry()
            : Long.signum(wanted.expiry()) == Long.signum(found.expiry());
    return isSameExpiry ? null : "the expiry differs";
  }

  /** Whether a key is absent, or may have expired while it was read. */
  private static boolean isGone(ValueDigest digest) {
    return !digest.hasContents()
        || (digest.expiry() != ValueVisitor.NO_EXPIRY
            && digest.expiry() <= System.currentTimeMillis() + CLOCK_MARGIN_MILLIS);
  }

  private void onDifference(byte[] key, String difference) {
    if (changes.stream().anyMatch(each -> each.mayContain(key))) {
      changed = changed.plus(describe(database, key));
      return;
    }
    differences = differences.plus(describe(database, key) + ": " + difference);
    if (difference.equals(EXTRA) || differences.count() > MAX_COPIED_AGAIN) {
      differing = null;
    } else if (differing != null) {
      differing.computeIfAbsent(database, absent -> new ArrayList<>()).add(key);
    }
  }

  private static String describe(int database, byte[] key) {
    return "key " + KeyText.quote(key) + " in database " + database;
  }

  long equalCount() {
    return equalCount;
  }

  /** The keys that differ, by database, if copying them again can make the cluster equal. */
  Map<Integer, List<byte[]>> repairableKeys() {
    return differing == null ? Map.of() : differing;
  }

  /** Takes the result of comparing the {@link #repairableKeys} after a second copy. */
  void onCopiedAgain(Comparison second) {
    if (second.equalCount + second.expiring.count() == differences.count()) {
      equalCount += second.equalCount;
      copiedAgain = differences;
      differences = NamedCount.NONE;
    }
  }

  /** Fails if a key or a library differs. */
  void report() {
    if (differences.count() > 0) {
      throw Failure.failed(
          RdbLoad.count(differences.count(), "key differs", "keys differ")
              + " from the source:"
              + differences.lines()
              + "\nUse --restart to copy everything again, or --no-compare to accept the copy.");
    }
    report("Copied %s again, because the source's commands gave another result:%s", copiedAgain);
    Libraries.requireLoaded(libraries, cluster, settings);
    settings.report("Compared %s: values and expiries are equal.", Plural.of(equalCount, "key"));
    report("Did not compare %s that expired or will soon:%s", expiring);
    report("Could not compare %s that changed at the source meanwhile:%s", changed);
    report("The source has %s that Heartwood cannot hold:%s", unsupported);
  }

  private void report(String format, NamedCount keyNames) {
    if (keyNames.count() > 0) {
      settings.report(format, Plural.of(keyNames.count(), "key"), keyNames.lines());
    }
  }
}
