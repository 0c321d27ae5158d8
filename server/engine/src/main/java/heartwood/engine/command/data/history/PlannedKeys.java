package heartwood.engine.command.data.history;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import heartwood.engine.history.patch.Guard;
import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.history.patch.PatchJob;
import heartwood.engine.history.plan.NetTotals;
import heartwood.engine.history.plan.PatchMaker;
import heartwood.engine.history.plan.PatchSteps;
import heartwood.engine.history.plan.Plan;
import heartwood.engine.history.plan.Planner;
import heartwood.engine.history.plan.Reason;
import heartwood.engine.history.plan.Selection;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.limit.LargeChangeException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one planned REWIND, between its reads. It plans them a few at a time, chooses the
 * next patch, and plans a key again if its guard has failed. Confined to one thread at a time.
 */
final class PlannedKeys {
  /** After so many plans whose guards have failed, a key is named. */
  private static final int MAX_PLANS = 5;

  /** How often a patch may be sent again without a new plan. */
  private static final int MAX_CATCH_UPS = 20;

  /** A patch takes no further key once its revision writes about this much. */
  private static final long PATCH_BYTES = 1 << 20;

  /** Plans one key in the present read. */
  record Tools(Keyspace keyspace, Selection selection, Planner planner) {}

  private static final class Key {
    final byte[] name;
    List<ByteBuffer> sources = List.of();

    /** What is left to do; null once the key is done. */
    @Nullable PatchSteps steps;

    /** Its next step, as the last check of its guard has left it; null if there was none yet. */
    @Nullable KeyPatch checked;

    /** The part of a large key at which its present plan begins. */
    ByteBuffer position = ByteBuffer.allocate(0);

    /** Null if the undo selects none of its writes. */
    RewindEnding.@Nullable Key result;

    int planCount;
    int catchUpCount;
    boolean hasFailed;

    Key(byte[] name) {
      this.name = name;
    }

    KeyPatch due() {
      return checked != null ? checked : requireNonNull(steps).next();
    }
  }

  final @Nullable NetTotals totals;
  private final boolean isDryRun;

  /** In the order of their first plans. */
  private final Map<ByteBuffer, Key> planned = new LinkedHashMap<>();

  private final Deque<byte[]> unplanned;

  /** The keys that wait for a patch. A source comes before its targets, except in a cycle. */
  private final Set<Key> pending = new LinkedHashSet<>();

  private List<Key> sent = List.of();

  PlannedKeys(List<byte[]> keys, boolean isDryRun, boolean hasTotals) {
    unplanned = new ArrayDeque<>(keys);
    this.isDryRun = isDryRun;
    totals = hasTotals ? new NetTotals() : null;
  }

  // ---- The next patch ----

  /** Plans as many keys as fill a patch, and returns that. */
  List<KeyPatch> nextPatch(Tools tools) {
    long bytes = pending.stream().mapToLong(PlannedKeys::nextBytes).sum();
    while (bytes < PATCH_BYTES && !unplanned.isEmpty()) {
      byte[] name = unplanned.remove();
      if (!planned.containsKey(ByteBuffer.wrap(name))) {
        bytes += planWithSources(keyOf(name), tools);
      }
    }
    sent = choose();
    return sent.stream().map(Key::due).toList();
  }

  /** Whether all is done if the guards of the {@link #nextPatch} hold. */
  boolean isLastPatch() {
    return unplanned.isEmpty()
        && sent.size() == pending.size()
        && sent.stream().allMatch(PlannedKeys::hasOneStep);
  }

  private List<Key> choose() {
    Set<Key> chosen = new LinkedHashSet<>();
    Set<Key> passed = new HashSet<>();
    Set<Key> needed = new HashSet<>();
    long bytes = 0;
    for (Key key : pending) {
      List<Key> sources = key.sources.stream().map(planned::get).filter(pending::contains).toList();
      boolean mustWait =
          sources.stream().anyMatch(source -> passed.contains(source) || !hasOneStep(source));
      if (chosen.isEmpty() || (!mustWait && (bytes < PATCH_BYTES || needed.contains(key)))) {
        chosen.add(key);
        needed.addAll(sources);
        bytes += nextBytes(key);
      } else {
        passed.add(key);
      }
    }
    return List.copyOf(chosen);
  }

  private static boolean hasOneStep(Key key) {
    return requireNonNull(key.steps).hasOneStep();
  }

  private static long nextBytes(Key key) {
    return key.steps == null ? 0 : key.steps.steps().get(0).bytes();
  }

  // ---- Planning ----

  private Key keyOf(byte[] name) {
    return planned.computeIfAbsent(ByteBuffer.wrap(name), any -> new Key(name));
  }

  /**
   * A source may belong to a later page. It is patched now, so that no data is left without a copy.
   */
  private long planWithSources(Key key, Tools tools) {
    plan(key, tools);
    List<Key> group = new ArrayList<>(List.of(key));
    for (ByteBuffer source : isDryRun ? List.<ByteBuffer>of() : key.sources) {
      if (!planned.containsKey(source)) {
        group.add(keyOf(KeyLayout.bytes(source)));
        plan(group.get(group.size() - 1), tools);
      }
    }
    Collections.reverse(group);
    for (Key each : group) {
      if (each.steps != null
          && each.sources.stream()
              .map(planned::get)
              .anyMatch(source -> source != null && source.hasFailed)) {
        fail(each, Reason.MOVE, tools);
      }
      pending.remove(each);
      if (each.steps != null) {
        pending.add(each);
      }
    }
    return group.stream().mapToLong(PlannedKeys::nextBytes).sum();
  }

  private void plan(Key key, Tools tools) {
    RevisionMeter meter = tools.keyspace.meter();
    long mark = meter.collectedBytes();
    try {
      Plan plan = tools.planner.plan(key.name, key.position);
      boolean wasLeftAlone = plan.isLeftAlone();
      PatchSteps steps =
          plan.isSelected() ? PatchMaker.make(plan, tools.selection, key.planCount > 0) : null;
      key.hasFailed = plan.isLeftAlone() && (!wasLeftAlone || key.planCount > 0);
      key.sources = plan.sources().stream().map(ByteBuffer::wrap).toList();
      key.steps = isDryRun ? null : steps;
      key.checked = null;
      if (!key.position.hasRemaining() || plan.reason() != null) {
        key.result =
            plan.isSelected() ? PlanResults.of(key.name, plan, tools.selection, steps) : null;
      }
      if (totals != null && key.planCount == 0) {
        totals.add(plan);
      }
    } catch (BelowFloorException e) {
      fail(key, PlanResults.ofMissing(key.name, e.reason()));
    } catch (LargeChangeException e) {
      fail(key, Reason.LARGE, tools);
    } finally {
      meter.dropCollectedSince(mark);
      key.planCount++;
    }
  }

  private void fail(Key key, Reason reason, Tools tools) {
    fail(key, PlanResults.ofFailure(key.name, tools.keyspace.find(key.name).type(), reason));
  }

  private void fail(Key key, RewindEnding.Key result) {
    key.steps = null;
    key.hasFailed = true;
    key.result = result;
    pending.remove(key);
  }

  // ---- After a patch ----

  void onApplied(PatchJob job, Guard guard, Tools tools) {
    Predicate<byte[]> isPatched = job.patchedKeys();
    Set<ByteBuffer> stale = new HashSet<>();
    for (Key key : sent.subList(0, Math.min(sent.size(), job.reachedCount()))) {
      PatchSteps steps = requireNonNull(key.steps);
      if (isPatched.test(key.name)) {
        goOn(key, steps);
      } else if (key.catchUpCount++ >= MAX_CATCH_UPS) {
        stale.add(ByteBuffer.wrap(key.name));
        continue;
      }
      // A read may check more writes than the log does, and so spares it their cost.
      key.checked = key.steps == null ? null : guard.check(key.due());
      if (key.checked == null && (key.steps != null || steps.nextPosition() != null)) {
        stale.add(ByteBuffer.wrap(key.name));
      }
    }
    pending.removeIf(key -> key.steps == null && !stale.contains(ByteBuffer.wrap(key.name)));
    for (Key key : List.copyOf(pending)) {
      boolean isStale = stale.contains(ByteBuffer.wrap(key.name));
      if (isStale && key.planCount >= MAX_PLANS) {
        fail(key, Reason.BUSY, tools);
      } else if (isStale || key.sources.stream().anyMatch(stale::contains)) {
        planWithSources(key, tools);
      }
    }
  }

  /** After a step that has held. A large key gets new tries for each part of its work. */
  private static void goOn(Key key, PatchSteps steps) {
    key.steps = steps.rest();
    key.checked = null;
    key.catchUpCount = 0;
    if (key.steps == null && steps.nextPosition() != null) {
      key.position = requireNonNull(steps.nextPosition());
      key.planCount = 1;
    }
  }

  // ---- The results ----

  /** Those of the keys in which the undo selects a write. */
  List<RewindEnding.Key> results() {
    return planned.values().stream().map(key -> key.result).filter(Objects::nonNull).toList();
  }

  RewindEnding.Key resultOf(byte[] name) {
    return requireNonNullElse(keyOf(name).result, PlanResults.ofUnselected(name));
  }
}
