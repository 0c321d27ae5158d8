package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.ChangedMembers;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.history.rewind.Substitute;
import heartwood.engine.history.rewind.UndoReport.Conflict;
import heartwood.engine.history.rewind.UndoReport.Form;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.history.rewind.Units;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.engine.version.Feature;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the conflicts of one key in pages, as an undo would find them now. A conflict is a
 * <i>unit</i> of the key, such as a field, whose bad writes (those to undo) cannot be taken back.
 * It can also list what the undo would restore. It only reads. Confined to the thread of its
 * keyspace, for one page.
 *
 * <p>A cursor is empty at both ends. Otherwise it is the code of the key's type and a unit's id, or
 * for a {@link TreeType} the number of conflicts on earlier pages.
 */
final class ConflictPage {
  private static final int WINDOW_UNITS = 1024;

  /** A page ends after this many ranges of {@link #WINDOW_UNITS} units, even without a conflict. */
  private static final int MAX_WINDOWS = 64;

  /** The work is counted against the command's budget after every so many rows. */
  private static final int SLICE_ROWS = 1024;

  private final UndoneKey past;
  private final long top;
  private final Form form;
  private final Verdict listed;
  private final UndoSums sums;
  private final List<Conflict> found = new ArrayList<>();
  private long readBytes;

  public ConflictPage(
      Keyspace keyspace, UndoScope scope, UndoScope.Operations operations, byte[] key, Form form) {
    this.past = new UndoneKey(keyspace, scope, operations, key);
    this.top = keyspace.history().lastRevision();
    this.form = form;
    this.listed = form == Form.PREVIEW ? Verdict.RESTORED : Verdict.CONFLICT;
    this.sums = new UndoSums(past);
  }

  /** Whether a client's cursor has a form that {@link #page} can have returned. */
  public boolean accepts(byte[] cursor) {
    KeyType merged = cursor.length < 2 ? null : past.mergedType(cursor[0]);
    return cursor.length == 0
        || (merged instanceof TreeType && cursor.length == 1 + Integer.BYTES && cursor[1] >= 0)
        || (merged instanceof UnitType type
            && cursor.length <= KeyLayout.MAX_WHOLE_BYTES + 2 * KeyLayout.MEMBER_HEAD
            && cursor[1] >= type.firstUnitKind()
            && cursor[1] <= type.lastUnitKind());
  }

  /** What {@link #page} has found. */
  public List<Conflict> found() {
    return found;
  }

  /** Finds at most {@code count} conflicts, and returns the next cursor. */
  public byte[] page(byte[] cursor, long count) {
    past.at(past.scope.toRevision()); // Throws if the history was purged.
    // Later pages need the trace too, because it leaves its findings in the UndoneKey.
    WholeTrace traced = cursor.length > 0 && !past.rules.findsDoubts() ? null : trace();
    try {
      if (cursor.length > 0) {
        KeyType type = requireNonNull(past.mergedType(cursor[0]));
        return addUnits(type, Arrays.copyOfRange(cursor, 1, cursor.length), count);
      }
      WholeTrace trace = requireNonNull(traced);
      QueueType queues = trace.queueType();
      KeyType type = trace.mergedType();
      if (queues != null) {
        addQueue(trace, queues);
        return Units.FIRST;
      } else if (past.scope.hasParts() && type != null) {
        return addParts(trace, type, count);
      } else if (type instanceof BytesType) {
        addString(trace, type);
        return Units.FIRST;
      } else if (type != null) {
        if (form != Form.PREVIEW && staysUndeleted(trace)) {
          addWhole("key", trace.key, null, Cause.AMENDED);
          return Units.FIRST;
        } else if (form != Form.PREVIEW) {
          addDoubtAndExpiry(trace);
        } else if (!previewExpiry(trace)) {
          return Units.FIRST;
        }
        return addUnits(type, Units.FIRST, count);
      }
      addKey(trace);
    } catch (NotMergeableException e) {
      found.clear();
      WholeTrace trace = past.rules.findsDoubts() ? requireNonNull(traced) : trace();
      if (e.conflict == Cause.NONE) {
        addKey(trace);
      } else {
        addUnmerged(trace, e.conflict);
      }
    }
    return Units.FIRST;
  }

  /** The earlier undo that prevents this one from repairing the key; null if there is none. */
  public @Nullable Obstacle obstacle() {
    past.at(past.scope.toRevision()); // Throws if the history was purged.
    return Obstacles.find(past, this::complete);
  }

  private WholeTrace trace() {
    WholeTrace trace = new WholeTrace(past, new KnownMoves());
    complete(trace::advance);
    return trace;
  }

  /**
   * Repeats a step until it returns true. A long read moves to another thread meanwhile. Inside a
   * write it cannot, so there the command budget limits it.
   */
  private void complete(Predicate<Slice> step) {
    Keyspace keyspace = past.keyspace;
    for (Slice slice = Slice.ofRows(SLICE_ROWS);
        !step.test(slice);
        slice = Slice.ofRows(SLICE_ROWS)) {
      keyspace.budget().willVisit(SLICE_ROWS);
      readBytes += slice.takenBytes();
      if (keyspace.budget().isWrite() && readBytes > keyspace.meter().budgetBytes()) {
        throw LargeChangeException.overBudget(keyspace.meter().budgetBytes());
      }
    }
  }

  private void addQueue(WholeTrace trace, QueueType type) {
    QueueMerge merge = new QueueMerge(past, UnitMerge.Place.NOWHERE, type);
    complete(merge::advance);
    if (form == Form.PREVIEW && merge.hasRestored()) {
      addPreview("key", trace.key, merge.result());
    }
  }

  /**
   * Lists the units of an undo of some fields or paths. A dry run of the merge first finds the
   * conflicts of the key as a whole: a doubt, or that the merge would delete it.
   */
  private byte[] addParts(WholeTrace trace, KeyType type, long count) {
    Set<byte[]> ids =
        type instanceof MemberType members
            ? SparseMerge.idsOf(past, trace.key, members, Slice.unlimited())
            : null;
    boolean isInDoubt = form != Form.PREVIEW && trace.isInDoubt();
    if (isInDoubt
        || (type instanceof MemberType && now().entry().size() <= ChangedMembers.MAX_MEMBERS)) {
      Merge merge =
          type instanceof TreeType trees
              ? new TreeMerge(past, trees)
              : ids != null
                  ? new SparseMerge(past, (MemberType) type, true, ids)
                  : new UnitMerge(past, UnitMerge.Place.NOWHERE, (UnitType) type);
      complete(merge::advance);
      if (merge.deletesKey()) {
        throw new NotMergeableException(Cause.EXISTENCE);
      }
      if (isInDoubt && merge.hasDamage()) {
        addWhole("doubt", trace.key, null, Cause.DOUBT);
      }
    }
    return ids == null
        ? addUnits(type, Units.FIRST, count)
        : addRows((UnitType) type, UnitTrace.ofSome(past, top, ids), count);
  }

  private void addUnmerged(WholeTrace trace, Cause cause) {
    if (form != Form.PREVIEW && cause != Cause.NONE) {
      addWhole(cause == Cause.MOVE ? "move" : "key", trace.key, null, cause);
    }
  }

  private void addKey(WholeTrace trace) {
    if (past.scope.hasParts()) {
      addUnmerged(trace, trace.causeOfUnmergedParts());
      return;
    }
    WriteRun run = trace.key;
    boolean goesByValues = !past.rules.needsProof();
    if (!run.exists() || (goesByValues && form != Form.PREVIEW && !run.isWrittenLater())) {
      return;
    }
    KeyPast.Version before = past.before(run);
    if (form == Form.PREVIEW && past.fallback != 0 && run.isWrittenLater()) {
      if (!isSettled(run, before) && !isSame(now(), trace.wholeValue())) {
        addFallback("key", null, run, this::keyAt);
      }
      return;
    }
    Substitute substitute = trace.substitute();
    if (substitute != null) {
      addSubstituted(trace, substitute);
      return;
    }
    boolean hasExpired = past.keyspace.clock().isDue(before.entry().goneAt());
    RenewalTrace renewal = trace.renewal();
    boolean mayBeListed =
        hasExpired
            ? trace.outlivesOldValue(now().entry())
                || (renewal != null && renewal.isConflict() && now().entry().exists())
            : run.isWrittenLater();
    if (form == Form.PREVIEW) {
      mayBeListed = !hasExpired && (!run.isWrittenLater() || past.scope.policy() == Policy.RESTORE);
    }
    if (mayBeListed
        && !isSettled(run, before)
        && !((goesByValues || form == Form.PREVIEW) && isSame(now(), before))) {
      addWhole(past.keepsMoves ? "move" : "key", run, sumOf(run, this::keyAt), trace.causeOfKey());
    }
  }

  private void addSubstituted(WholeTrace trace, Substitute substitute) {
    WriteRun run = trace.key;
    KeyPast.Version old = past.before(run);
    if (isSettled(run, old) || trace.hasEnded(substitute, now().entry())) {
      return;
    }
    boolean isConflict = run.isWrittenLater() && !trace.renewsWithoutConflict();
    substitute.applyTo(old.entry());
    if (form != Form.PREVIEW && isConflict) {
      addWhole(past.keepsMoves ? "move" : "key", run, null, trace.causeOfKey());
    } else if (form == Form.PREVIEW
        && (!isConflict || past.scope.policy() == Policy.RESTORE)
        && !isSame(now(), old)) {
      addPreview("key", run, ShownValue.of(old));
    }
  }

  private void addPreview(String kind, WriteRun run, @Nullable ShownValue result) {
    found.add(new Conflict(kind, null, result, keyAt(run.after()), keyAt(top), null, Cause.NONE));
  }

  /**
   * Whether ONEXPIRED DELETE leaves a key whose merged value would have expired, because it has
   * good writes.
   */
  private boolean staysUndeleted(WholeTrace trace) {
    return past.scope.onExpired() == OnExpired.DELETE
        && now().entry().exists()
        && past.keyspace.clock().isDue(trace.mergedExpiry(now().entry()));
  }

  private void addString(WholeTrace trace, KeyType type) {
    StringMerge merge = new StringMerge(past, trace, type.code());
    complete(merge::advance);
    WriteRun run = requireNonNull(trace.string).value;
    if (form == Form.PREVIEW) {
      if (previewExpiry(trace) && merge.hasRestored()) {
        ShownValue merged =
            ShownValue.ofMerged(type, merge.result(), trace.mergedExpiry(now().entry()));
        addPreview("key", run, merged);
      }
    } else if (merge.conflicts() > 0) {
      addWhole("key", run, sumOf(run, this::keyAt), merge.cause());
    } else {
      addDoubtAndExpiry(trace);
    }
  }

  private boolean isSettled(WriteRun run, KeyPast.Version before) {
    return run.isWrittenLater()
        && Verdict.byHistory(run, revision -> isSame(past.at(revision), before)) == Verdict.STAYS;
  }

  private KeyPast.Version now() {
    return past.at(top, past.keyspace.context().stampMillis());
  }

  private void addWhole(String kind, WriteRun run, @Nullable BigDecimal sum, Cause cause) {
    found.add(
        new Conflict(
            kind,
            null,
            ShownValue.of(past.before(run)),
            keyAt(run.after()),
            ShownValue.of(now()),
            sum,
            cause));
  }

  /**
   * Previews a unit that goes back only to {@link UndoneKey#fallback}, the revision before the
   * newest bad writes.
   */
  private void addFallback(
      String kind, byte @Nullable [] name, WriteRun run, UndoSums.Values values) {
    add(
        kind,
        name,
        run,
        revision -> values.at(revision == run.before() ? past.fallback : revision));
  }

  private @Nullable ShownValue keyAt(long revision) {
    return ShownValue.of(past.at(revision));
  }

  private void add(String kind, byte @Nullable [] name, WriteRun run, UndoSums.Values values) {
    add(kind, name, run, values, run.cause(past));
  }

  private void add(
      String kind, byte @Nullable [] name, WriteRun run, UndoSums.Values values, Cause cause) {
    found.add(
        new Conflict(
            kind,
            name == null ? null : ShownValue.cutName(name),
            values.at(run.before()),
            values.at(run.after()),
            values.at(top),
            name == null ? null : sumOf(run, values),
            cause));
  }

  private @Nullable BigDecimal sumOf(WriteRun run, UndoSums.Values values) {
    return form.hasSums() && run.cause(past) != Cause.OVERWRITTEN ? sums.of(run, values) : null;
  }

  private boolean isSame(KeyPast.Version is, KeyPast.Version was) {
    KeyType type = was.entry().type();
    past.keyspace.budget().willVisit(type == null ? 0 : type.rowsOf(was.entry().size()));
    return ValueComparison.isSame(is.keyspace(), is.entry(), was.keyspace(), was.entry());
  }

  private void addDoubtAndExpiry(WholeTrace trace) {
    if (trace.isInDoubt()) {
      addWhole("doubt", trace.key, null, Cause.DOUBT);
    }
    if (trace.verdictOfExpiry(past.at(top).entry()) == Verdict.CONFLICT) {
      add("expiry", null, trace.expiry, this::keyAt, trace.causeOfExpiry());
    }
  }

  /**
   * Previews the change of the expiry, if any. Returns false if the merged key would have expired,
   * so that the undo changes nothing.
   */
  private boolean previewExpiry(WholeTrace trace) {
    KeyEntry now = now().entry();
    long expiry = trace.mergedExpiry(now);
    boolean isDue = past.keyspace.clock().isDue(expiry);
    if (expiry != now.expiry() && trace.renews()) {
      KeyPast.Version renewed = now();
      renewed.entry().setExpiry(expiry);
      addPreview("expiry", trace.key, ShownValue.of(renewed));
    } else if (!isDue && expiry != now.expiry() && trace.fallsBackInExpiry(now)) {
      addFallback("expiry", null, trace.expiry, this::keyAt);
    } else if (!isDue && expiry != now.expiry()) {
      add("expiry", null, trace.expiry.exists() ? trace.expiry : trace.key, this::keyAt);
    }
    return !isDue;
  }

  private byte[] addUnits(KeyType type, byte[] from, long count) {
    return type instanceof TreeType trees
        ? addMembers(trees, from.length == 0 ? 0 : ByteBuffer.wrap(from).getInt(), count)
        : addRows(
            (UnitType) type,
            UnitTrace.ofAll(past, (UnitType) type, top, WINDOW_UNITS, from),
            count);
  }

  private byte[] addMembers(TreeType type, int skipped, long count) {
    long end = skipped + Math.max(0, count - found.size());
    TreeMerge merge = new TreeMerge(past, type);
    if (form == Form.PREVIEW) {
      complete(merge::advance);
      if (merge.hasRestored()) {
        found.add(
            new Conflict(
                "key",
                null,
                ShownValue.ofMerged(type, merge.result()),
                keyAt(past.scope.untilRevision()),
                keyAt(top),
                null,
                Cause.NONE));
      }
      return Units.FIRST;
    }
    merge.listen(
        (path, run) -> {
          if (merge.conflicts() > skipped && merge.conflicts() <= end) {
            add(
                "member",
                type.pathOf(path, ShownValue.MAX_BYTES),
                run,
                revision -> ShownValue.of(type, merge.at(revision), path, revision));
          }
        });
    complete(merge::advance);
    return merge.conflicts() <= end
        ? Units.FIRST
        : cursorAt(type, ByteBuffer.allocate(Integer.BYTES).putInt((int) end).array());
  }

  private byte[] addRows(UnitType type, UnitTrace first, long count) {
    UnitTrace next = first;
    for (int i = 0; next != null && i < MAX_WINDOWS; i++) {
      UnitTrace window = next;
      complete(slice -> window.advance(past, type, slice));
      past.keyspace.budget().willVisit(window.runs.size());
      for (Map.Entry<byte[], WriteRun> each : window.runs.entrySet()) {
        if (found.size() >= count) {
          return cursorAt(type, each.getKey());
        }
        if (each.getValue().exists()) {
          addUnit(type, each.getKey(), each.getValue());
        }
      }
      next = window.next(past, type);
    }
    return next == null ? Units.FIRST : cursorAt(type, next.from());
  }

  private static byte[] cursorAt(KeyType type, byte[] id) {
    return ByteBuffer.allocate(1 + id.length).put((byte) type.code()).put(id).array();
  }

  private void addUnit(UnitType type, byte[] id, WriteRun run) {
    Slice slice = Slice.unlimited();
    UndoSums.Values values =
        revision -> shown(type, past.unitsAt(revision, type).get(id, slice), revision);
    Unit before = past.unitsAt(run.before(), type).get(id, slice);
    Unit now = past.unitsAt(top, type).get(id, slice);
    Verdict verdict = Verdict.ofUnit(past, type, id, run, before, now, slice);
    Unit renewed =
        verdict == Verdict.STAYS ? null : FieldRenewal.of(past, type, id, run, now, top, slice);
    Unit repaired =
        verdict == Verdict.CONFLICT && renewed == null
            ? Verdict.subtracted(past, type, id, run, before, now, slice)
            : renewed;
    if (repaired != null) {
      if (form == Form.PREVIEW && !Unit.isSame(repaired, now)) {
        add(
            repaired.kind(),
            repaired.name(),
            run,
            revision ->
                revision == run.before()
                    ? shown(type, repaired, renewed == null ? 0 : revision)
                    : values.at(revision));
      }
    } else if (verdict == Verdict.CONFLICT && form == Form.PREVIEW && past.fallback != 0) {
      Unit was = past.unitsAt(past.fallback, type).get(id, slice);
      if (!Unit.isSame(was, now)) {
        Unit any = was != null ? was : requireNonNull(now);
        addFallback(any.kind(), any.name(), run, values);
      }
    } else if (verdict == listed) {
      Unit any = now;
      for (long revision : run.knownRevisions()) {
        any = any != null ? any : past.unitsAt(revision, type).get(id, 0, slice);
      }
      add(any == null ? "doubt" : any.kind(), any == null ? null : any.name(), run, values);
    }
  }

  private @Nullable ShownValue shown(UnitType type, @Nullable Unit unit, long revision) {
    return ShownValue.of(type, unit, revision, past.keyspace.has(Feature.LARGE_INTEGERS));
  }
}
