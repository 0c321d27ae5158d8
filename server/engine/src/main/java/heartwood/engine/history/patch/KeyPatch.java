package heartwood.engine.history.patch;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.KeyTypes;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a patch does to one key. It begins with a base, edits that, and sets the expiry. Callers
 * must not change its arrays.
 *
 * @param basis what the plan has read
 * @param type the planned type; null if the key is deleted
 * @param base {@link #PRESENT}, {@link #NOTHING}, or the revision whose whole value is restored
 * @param expiry the planned one, or {@link #SAME_EXPIRY}
 * @param rebuilds whether the parts go into a new value, because a stream takes no entry out of
 *     order
 * @param record the encoded {@link KeyRecord}
 */
@SuppressWarnings("ArrayRecordComponent") // Patches are never compared.
public record KeyPatch(
    byte[] key,
    Basis basis,
    @Nullable KeyType type,
    long base,
    List<PartEdit> parts,
    List<ListEdit> elements,
    long expiry,
    boolean rebuilds,
    byte[] record) {

  public static final long PRESENT = -1;
  public static final long NOTHING = 0;
  public static final long SAME_EXPIRY = -1;

  /**
   * What a {@link Guard} must know of the plan. Immutable.
   *
   * @param revision the patch is right for the state of this revision
   * @param oldestRevision the plan has read the key's history from here on
   * @param foundType the key's type at {@code revision}; null if it was absent
   * @param isInDoubt whether the user must check the key anyway, because a write may have read it
   * @param dropsLaterWrites whether the patch replaces the key whatever clients have written since
   * @param sources the hashes of the keys that must get their data back first, because a move took
   *     it to this key
   */
  public record Basis(
      long revision,
      long oldestRevision,
      @Nullable KeyType foundType,
      boolean isInDoubt,
      boolean dropsLaterWrites,
      List<Long> sources) {}

  /** If not, the patch only records which writes were taken back. */
  public boolean changesKey() {
    return base != PRESENT || !parts.isEmpty() || !elements.isEmpty() || expiry != SAME_EXPIRY;
  }

  /** The first step of a key that changes in several. */
  public KeyPatch first(int partCount) {
    return new KeyPatch(
        key, basis, type, base, parts.subList(0, partCount), elements, expiry, rebuilds, record);
  }

  /**
   * What is left after that step.
   *
   * @param isStep whether the next step is not the last one either
   */
  public KeyPatch rest(int partCount, boolean isStep) {
    Basis after =
        new Basis(
            basis.revision, basis.oldestRevision, type, basis.isInDoubt, false, basis.sources);
    return new KeyPatch(
        key,
        after,
        type,
        PRESENT,
        parts.subList(partCount, parts.size()),
        List.of(),
        SAME_EXPIRY,
        false,
        KeyRecord.empty(basis.revision, isStep).encode());
  }

  /** The same change for a later state of the key. */
  KeyPatch at(
      long revision,
      @Nullable KeyType foundType,
      List<PartEdit> laterParts,
      List<ListEdit> laterElements) {
    Basis later =
        new Basis(
            revision,
            basis.oldestRevision,
            foundType,
            basis.isInDoubt,
            basis.dropsLaterWrites,
            basis.sources);
    return new KeyPatch(
        key, later, type, base, laterParts, laterElements, expiry, rebuilds, record);
  }

  public void encode(StateWriter out) {
    out.bytes(key).varint(basis.revision).varint(basis.oldestRevision);
    out.type(basis.foundType);
    out.flag(basis.isInDoubt).flag(basis.dropsLaterWrites).list(basis.sources, out::number);
    out.type(type);
    out.varint(base - PRESENT)
        .list(parts, each -> each.encode(out))
        .list(elements, each -> each.encode(out));
    out.varint(expiry - SAME_EXPIRY).flag(rebuilds).bytes(record);
  }

  public static KeyPatch decode(ByteBuffer in, KeyTypes types) {
    return new KeyPatch(
        StateWriter.bytesIn(in),
        new Basis(
            Varint.get(in),
            Varint.get(in),
            StateWriter.typeIn(in, types),
            StateWriter.flagIn(in),
            StateWriter.flagIn(in),
            StateWriter.listIn(in, in::getLong)),
        StateWriter.typeIn(in, types),
        Varint.get(in) + PRESENT,
        StateWriter.listIn(in, () -> PartEdit.decode(in)),
        StateWriter.listIn(in, () -> ListEdit.decode(in)),
        Varint.get(in) + SAME_EXPIRY,
        StateWriter.flagIn(in),
        StateWriter.bytesIn(in));
  }
}
