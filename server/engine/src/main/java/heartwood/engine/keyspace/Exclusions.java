package heartwood.engine.keyspace;

import heartwood.engine.keyspace.Exclusion.Scope;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys that are excluded from history, now or in moments that can still be read. Part of the
 * state. Immutable.
 *
 * <pre>
 *   01 │ 08   →   format 1 (1 byte), then for each exclusion:
 *                 from 8 │ until 8 │ first object id 8 │ length 2 │ pattern
 *             →   format 2, if one is of the cache. Each then begins with:
 *                 is of the cache 1 │ database 1, or FF for all
 * </pre>
 *
 * <p>A method that asks about a moment takes the number that the database had at that moment.
 */
public final class Exclusions {
  static final Exclusions NONE = new Exclusions(List.of());

  /** The limit also covers ended exclusions that the horizon has not passed. */
  static final int MAX_EXCLUSIONS = 256;

  private static final byte FORMAT = 1;
  private static final byte CACHE_FORMAT = 2;
  private static final int HEAD_BYTES = 26;
  private static final int CACHE_HEAD_BYTES = HEAD_BYTES + 2;

  /** Invariant: in the order of their starts, so a key gets the oldest that covers it. */
  private final List<Exclusion> all;

  private final boolean namesDatabases;

  /** The state of the store when exclusions change, with the open revision. */
  record Now(long revision, long horizon, long nextObjectId) {}

  private Exclusions(List<Exclusion> all) {
    this.all = all;
    namesDatabases = all.stream().anyMatch(each -> each.scope().database() != Scope.ALL_DATABASES);
  }

  static Exclusions read(ReadTxn txn) {
    Row row = txn.get(rawKey());
    if (row == null) {
      return NONE;
    }
    ByteBuffer value = row.value().duplicate();
    byte format = value.get();
    if (format != FORMAT && format != CACHE_FORMAT) {
      throw new IllegalStateException("format of the exclusions: " + format);
    }
    List<Exclusion> all = new ArrayList<>();
    while (value.hasRemaining()) {
      boolean isCache = format == CACHE_FORMAT && value.get() != 0;
      int database = format == CACHE_FORMAT ? value.get() : Scope.ALL_DATABASES;
      long from = value.getLong();
      long until = value.getLong();
      long firstObjectId = value.getLong();
      byte[] pattern = new byte[value.getShort() & 0xffff];
      value.get(pattern);
      Scope scope = new Scope(isCache, database, new GlobPattern(pattern));
      all.add(new Exclusion(scope, from, until, firstObjectId));
    }
    return new Exclusions(all);
  }

  byte[] encode() {
    boolean hasCache = all.stream().anyMatch(each -> each.scope().isCache());
    int headBytes = hasCache ? CACHE_HEAD_BYTES : HEAD_BYTES;
    int bytes = all.stream().mapToInt(each -> headBytes + each.scope().glob().bytes().length).sum();
    ByteBuffer value = ByteBuffer.allocate(1 + bytes).put(hasCache ? CACHE_FORMAT : FORMAT);
    for (Exclusion each : all) {
      if (hasCache) {
        value.put((byte) (each.scope().isCache() ? 1 : 0)).put((byte) each.scope().database());
      }
      value.putLong(each.fromRevision()).putLong(each.untilRevision());
      value.putLong(each.firstObjectId());
      byte[] pattern = each.scope().glob().bytes();
      value.putShort((short) pattern.length).put(pattern);
    }
    return value.array();
  }

  static byte[] rawKey() {
    return KeyLayout.metaKey(KeyLayout.META_EXCLUSIONS);
  }

  /**
   * Returns the exclusions after the present revision has ended some and begun others, or null if
   * there would be too many. Those that ended before the horizon are dropped.
   *
   * @param ends chooses among the active ones
   * @param scopes each begins an exclusion, unless it has one that goes on
   */
  @Nullable Exclusions with(Predicate<Scope> ends, List<Scope> scopes, Now now) {
    long revision = now.revision;
    List<Exclusion> changed = new ArrayList<>();
    for (Exclusion each : all) {
      Exclusion kept = each.isActive() && ends.test(each.scope()) ? each.endedIn(revision) : each;
      if (kept.untilRevision() > now.horizon) {
        changed.add(kept);
      }
    }
    for (Scope scope : scopes) {
      if (changed.stream().noneMatch(each -> each.isActive() && each.scope().equals(scope))) {
        long firstObjectId = now.nextObjectId;
        changed.add(new Exclusion(scope, revision, Exclusion.ACTIVE, firstObjectId));
      }
    }
    return changed.size() > MAX_EXCLUSIONS ? null : new Exclusions(List.copyOf(changed));
  }

  /**
   * Like {@link #with}, for active exclusions that all take the latest of their starts. Each
   * earlier one ends, and its scope gets a new one with that start.
   */
  @Nullable Exclusions withLatestStart(List<Scope> scopes, Now now) {
    List<Exclusion> active =
        all.stream().filter(each -> each.isActive() && scopes.contains(each.scope())).toList();
    Exclusion latest = active.get(active.size() - 1);
    List<Scope> earlier =
        active.stream().filter(each -> !each.beganWith(latest)).map(Exclusion::scope).toList();
    Exclusions ended = with(earlier::contains, List.of(), now);
    if (ended == null || ended.all.size() + earlier.size() > MAX_EXCLUSIONS) {
      return null;
    }
    List<Exclusion> changed = new ArrayList<>(ended.all);
    for (Scope each : earlier) {
      changed.add(
          changed.indexOf(latest),
          new Exclusion(each, latest.fromRevision(), Exclusion.ACTIVE, latest.firstObjectId()));
    }
    return new Exclusions(List.copyOf(changed));
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** Whether some exclusion has only one database. If not, callers need not find a key's. */
  boolean namesDatabases() {
    return namesDatabases;
  }

  /** Whether the active exclusions of these scopes all began together. */
  boolean haveSameStart(List<Scope> scopes) {
    return all.stream()
            .filter(each -> each.isActive() && scopes.contains(each.scope()))
            .map(each -> List.of(each.fromRevision(), each.firstObjectId()))
            .distinct()
            .count()
        <= 1;
  }

  /** The exclusion that keeps a key out of history now, or null. */
  @Nullable Exclusion activeOf(int database, byte[] key) {
    for (Exclusion each : all) {
      Scope scope = each.scope();
      if (each.isActive()
          && (scope.database() == Scope.ALL_DATABASES
              ? scope.glob().matches(key)
              : scope.database() == database)) {
        return each;
      }
    }
    return null;
  }

  /** The exclusions of a database that were active at the end of a revision, the oldest first. */
  List<Exclusion> activeAt(long revision, int database) {
    return hidingIn(database, revision, Long.MAX_VALUE);
  }

  /**
   * The exclusion that hides a key at the given revision, or null. If there are several, the one
   * that ends last.
   */
  @Nullable Exclusion hiding(int database, byte[] key, long revision, long lastRevision) {
    Exclusion last = null;
    for (Exclusion each : all) {
      if (endsLater(each, last)
          && each.hides(revision, lastRevision)
          && each.scope().mayInclude(database, key)) {
        last = each;
      }
    }
    return last;
  }

  /** The exclusion of a key that ends last, or null. */
  @Nullable Exclusion lastOf(int database, byte[] key) {
    Exclusion last = null;
    for (Exclusion each : all) {
      if (endsLater(each, last) && each.scope().mayInclude(database, key)) {
        last = each;
      }
    }
    return last;
  }

  /** Of two that end together, the cache's counts. */
  private static boolean endsLater(Exclusion one, @Nullable Exclusion other) {
    return other == null
        || one.untilRevision() > other.untilRevision()
        || (one.untilRevision() == other.untilRevision() && one.scope().isCache());
  }

  /** The exclusions that hide keys of a database at the given revision. */
  List<Exclusion> hidingIn(int database, long revision, long lastRevision) {
    return all.stream()
        .filter(each -> each.hides(revision, lastRevision) && each.scope().mayInclude(database))
        .toList();
  }

  /** Whether any exclusion hides keys at the given revision. */
  public boolean hideSome(long revision, long lastRevision) {
    return !hidingIn(Namespaces.NO_DATABASE, revision, lastRevision).isEmpty();
  }

  /** Why an exclusion hides keys of a database: as cache keys, if the cache has them all now. */
  FloorReason reasonOf(Exclusion hiding, int database) {
    for (Exclusion each : all) {
      Scope scope = each.scope();
      if (each.isActive()
          && scope.isCache()
          && (scope.database() == Scope.ALL_DATABASES
              ? Arrays.equals(scope.glob().bytes(), hiding.scope().glob().bytes())
              : scope.database() == database || scope.equals(hiding.scope()))) {
        return FloorReason.CACHE;
      }
    }
    return hiding.scope().isCache() ? FloorReason.FORMER_CACHE : FloorReason.EXCLUDED;
  }

  /**
   * An exclusion, as users see it.
   *
   * @param database -1 for all
   * @param beforeRevision the last one at which its keys can still be read
   */
  public record Span(FloorReason reason, int database, byte[] pattern, long beforeRevision) {}

  /** The exclusions that hide keys at the given revision. */
  public List<Span> spansHiding(long revision, long lastRevision) {
    return hidingIn(Namespaces.NO_DATABASE, revision, lastRevision).stream()
        .map(this::spanOf)
        .toList();
  }

  /** The exclusions of the cache, ended ones too, with the oldest first. */
  public List<Span> spansOfCache() {
    return all.stream().filter(each -> each.scope().isCache()).map(this::spanOf).toList();
  }

  private Span spanOf(Exclusion exclusion) {
    Scope scope = exclusion.scope();
    return new Span(
        reasonOf(exclusion, Namespaces.NO_DATABASE),
        scope.database(),
        scope.glob().bytes(),
        exclusion.fromRevision() - 1);
  }
}
