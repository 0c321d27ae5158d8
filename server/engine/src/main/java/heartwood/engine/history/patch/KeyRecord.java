package heartwood.engine.history.patch;

import heartwood.engine.history.StateWriter;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which writes of one key an undo has taken back or scaled. It has revisions and hashes, but no
 * name or value. Immutable.
 *
 * @param oldestRevision the revision before the first write or patch that it names
 * @param isOrdinary whether no replay gives the patch's result, as after a renewal. The patch then
 *     counts as a write, and this record only keeps its writes from being selected again
 * @param isUnfinished whether it has named a part, or the patch was only the first step for a large
 *     key
 * @param isStep whether further patches for a large key were to follow
 * @param hasConflict whether a later write had met the damage
 * @param readsText whether the members of JSON text in a string were parts
 * @param withdrawn the revisions of the earlier patches that it took back, with their records
 * @param left the parts that the undo has only named, so that its decisions do not hold for them
 * @param runs see {@link Runs}
 */
public record KeyRecord(
    long oldestRevision,
    boolean isOrdinary,
    boolean isUnfinished,
    boolean isStep,
    boolean hasConflict,
    boolean readsText,
    List<Long> withdrawn,
    SortedSet<Long> left,
    ByteBuffer runs) {

  /** A record without decisions, as the steps of a large key have after the first. */
  public static KeyRecord empty(long revision, boolean isStep) {
    return new KeyRecord(
        revision,
        false,
        false,
        isStep,
        false,
        false,
        List.of(),
        Collections.emptySortedSet(),
        ByteBuffer.allocate(0));
  }

  public Runs.Reader decisions() {
    return new Runs.Reader(runs);
  }

  public byte[] encode() {
    StateWriter out =
        new StateWriter()
            .varint(oldestRevision)
            .flag(isOrdinary)
            .flag(isUnfinished)
            .flag(isStep)
            .flag(hasConflict)
            .flag(readsText);
    return out.list(withdrawn, out::varint)
        .list(left, out::number)
        .rest(runs.duplicate())
        .toBytes();
  }

  static KeyRecord decode(ByteBuffer in) {
    return new KeyRecord(
        Varint.get(in),
        StateWriter.flagIn(in),
        StateWriter.flagIn(in),
        StateWriter.flagIn(in),
        StateWriter.flagIn(in),
        StateWriter.flagIn(in),
        StateWriter.listIn(in, () -> Varint.get(in)),
        new TreeSet<>(StateWriter.listIn(in, in::getLong)),
        in.slice());
  }
}
