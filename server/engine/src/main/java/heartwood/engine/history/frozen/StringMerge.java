package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Restores the value of a string, or subtracts the undone increments from it. {@link KeyUndo}
 * handles its expiry. The new value is computed and written in the job's last revision, so no
 * progress is stored. Confined to the thread of its keyspace, valid within one revision.
 */
final class StringMerge implements Merge {
  /**
   * A larger string is not merged but restored or kept with its expiry, because only whole keys are
   * copied in slices.
   */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * The merge fails if the revision holds more than a quarter of the command budget already,
   * because writing the values needs memory too.
   */
  private static final int PARTS_OF_BUDGET = 4;

  private final UndoneKey past;
  private final WholeTrace trace;
  private final StringTrace string;
  private final long typeCode;
  private @Nullable BytesType type;
  private Verdict verdict = Verdict.STAYS;
  private boolean hasSubtracted;
  private boolean hasFallenBack;

  /** The new value; null to delete the key. */
  private byte @Nullable [] result;

  StringMerge(UndoneKey past, WholeTrace trace, long typeCode) {
    this.past = past;
    this.trace = trace;
    this.typeCode = typeCode;
    string = requireNonNull(trace.string);
  }

  @Override
  public void save(StateWriter out) {
    out.number(typeCode);
  }

  @Override
  public boolean advance(Slice slice) {
    if (type != null) {
      return true;
    }
    if (!trace.follow(slice)) {
      return false;
    }
    type = string.type(trace.key);
    RevisionMeter meter = past.keyspace.meter();
    if (type == null
        || (meter.isOn() && meter.heldBytes() > meter.budgetBytes() / PARTS_OF_BUDGET)) {
      throw new NotMergeableException();
    }
    if (string.value.exists()) {
      judge(string.value);
    }
    meter.collect(result == null ? 0 : result.length);
    return true;
  }

  private void judge(WriteRun run) {
    byte[] before = bytesOf(past.before(run));
    if (!run.isWrittenLater()) {
      verdict = Verdict.byValues(run, hasValueAt(run.after(), before), true);
      result = verdict == Verdict.RESTORED ? before : null;
      return;
    }
    verdict = Verdict.byHistory(run, revision -> hasValueAt(revision, before));
    Long excess = verdict == Verdict.CONFLICT ? run.excess(past, string::numberAt) : null;
    Long repaired =
        Increments.shift(string.numberAt(past.keyspace.history().lastRevision()), excess, 0L);
    if (excess != null
        && repaired != null
        && !run.mayBeAbsent(past, repaired, at -> past.at(at).entry().exists())) {
      hasSubtracted = excess != 0;
      verdict = hasSubtracted ? Verdict.RESTORED : Verdict.STAYS;
      result = repaired.toString().getBytes(StandardCharsets.US_ASCII);
    } else if (verdict == Verdict.CONFLICT && past.fallback != 0) {
      result = bytesOf(past.at(past.fallback));
      hasFallenBack = !hasValueAt(trace.top, result);
    }
  }

  /**
   * Compares the sizes first, because a page of REWIND limits only the size of the old values that
   * it reads.
   */
  private boolean hasValueAt(long revision, byte @Nullable [] value) {
    KeyPast.Version version = past.at(revision);
    return value == null
        ? !version.entry().exists()
        : version.entry().size() == value.length && Arrays.equals(value, bytesOf(version));
  }

  private byte @Nullable [] bytesOf(KeyPast.Version version) {
    KeyEntry entry = version.entry();
    if (!entry.exists()) {
      return null;
    }
    if (entry.type() != type || entry.size() > MAX_BYTES) {
      throw new NotMergeableException();
    }
    return requireNonNull(type).bytesOf(version.keyspace(), entry);
  }

  /** The new value, if it {@link #hasRestored}. */
  byte @Nullable [] result() {
    return result;
  }

  @Override
  public boolean hasRestored() {
    return verdict == Verdict.RESTORED || hasFallenBack;
  }

  @Override
  public long conflicts() {
    return verdict == Verdict.CONFLICT ? 1 : 0;
  }

  @Override
  public Cause cause() {
    return verdict == Verdict.CONFLICT ? string.value.cause(past) : Cause.NONE;
  }

  @Override
  public WriteKind writeKind() {
    if (!hasRestored()) {
      return WriteKind.SETS_EXPIRY;
    }
    if (result == null) {
      return WriteKind.REPLACES_KEY;
    }
    return hasSubtracted ? WriteKind.AMENDS_UNITS : WriteKind.SETS_UNITS;
  }

  @Override
  public void apply(KeyEntry before) {
    KeyEntry now = past.keyspace.find(past.key);
    if (result == null) {
      past.keyspace.writer().remove(now);
    } else {
      requireNonNull(type).put(past.keyspace, now, result);
    }
  }

  @Override
  public boolean isBuilt() {
    return true;
  }
}
