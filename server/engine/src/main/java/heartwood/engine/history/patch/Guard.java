package heartwood.engine.history.patch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a {@link KeyPatch} is still right, and brings it up to date with the writes since its
 * plan. Confined to the thread of its keyspace, valid until the next write.
 *
 * <pre>
 *   the patch                          holds if, since the plan
 *   always                             no other undo has acted on the key, and no purge has touched it
 *   replaces or deletes the key        no client has written the key, except under RESTORE
 *   puts or removes a part or expiry   the key was not replaced, and the part is as it was. A member
 *                                      that a client has set or removed just stays as it is
 *   corrects a number                  clients have only added to it
 *   edits a list                       clients have only pushed and popped, and left what it removes
 * </pre>
 */
public final class Guard {
  /** The guards of one patch read at most this many versions. */
  static final long MAX_VERSIONS = 10_000;

  private static final Pattern NUMBER =
      Pattern.compile("-?[0-9]{1,40}(\\.[0-9]{1,40})?([eE][-+]?[0-9]{1,2})?");

  private final Keyspace keyspace;
  private final CommandKinds kinds;
  private final long job;
  private final PatchRecords records;
  private final PastValues values;
  private long versionsLeft;

  /**
   * In a read there is no limit on the versions. So the leader can catch up with a busy key there,
   * and leave only the last writes to the log.
   *
   * @param job its own earlier patches do not count as writes
   */
  public Guard(Keyspace keyspace, CommandKinds kinds, long job) {
    this.keyspace = keyspace;
    this.kinds = kinds;
    this.job = job;
    records = new PatchRecords(keyspace);
    values = new PastValues(keyspace);
    versionsLeft = keyspace.isWriting() ? MAX_VERSIONS : Long.MAX_VALUE;
  }

  /** The patch for the key as it is now; null if it no longer holds. */
  public @Nullable KeyPatch check(KeyPatch patch) {
    long hash = PatchRecord.hashOf(patch.key());
    Set<Long> ownRevisions = new HashSet<>();
    for (PatchRecord record : records.after(patch.basis().revision())) {
      if (record.job == job) {
        ownRevisions.add(record.revision);
      } else if (record.has(hash)) {
        return null;
      }
    }
    try {
      if (new KeyHistory(keyspace, patch.key()).horizon() > patch.basis().oldestRevision()) {
        return null;
      }
      return patch.changesKey() ? checkChange(patch, ownRevisions) : patch;
    } catch (BelowFloorException e) {
      return null;
    }
  }

  private @Nullable KeyPatch checkChange(KeyPatch patch, Set<Long> ownRevisions) {
    if (patch.basis().dropsLaterWrites()) {
      return areSourcesAlive(patch) ? patch : null;
    }
    WritesSince writes = new WritesSince(keyspace, kinds, patch, ownRevisions);
    boolean areAllowed = writes.read(versionsLeft);
    versionsLeft -= writes.versionCount();
    if (!areAllowed || !areSourcesAlive(patch)) {
      return null;
    }
    PastValues.Value now = values.now(patch.key());
    KeyType type = now.entry().type();
    long revision = keyspace.history().lastRevision();
    if (!writes.exist()) { // The key may still have expired.
      return type == patch.basis().foundType()
          ? patch.at(revision, type, patch.parts(), patch.elements())
          : null;
    }
    PastValues.Value then = values.at(patch.basis().revision(), patch.key());
    if (patch.expiry() != KeyPatch.SAME_EXPIRY && now.entry().expiry() != then.entry().expiry()) {
      return null;
    } else if (!patch.elements().isEmpty()) {
      List<ListEdit> elements = writes.shifted(then.entry().size(), now.entry().size());
      return elements == null || (type != null && type != patch.type() && patch.type() != null)
          ? null
          : patch.at(revision, type, List.of(), elements);
    } else if (type == null || type != patch.basis().foundType()) {
      return null;
    }
    List<PartEdit> parts = new ArrayList<>();
    for (PartEdit edit : patch.parts()) {
      List<PartEdit> checked = checkPart(edit, then, now, writes);
      if (checked == null) {
        return null;
      }
      parts.addAll(checked);
    }
    return patch.at(revision, type, parts, List.of());
  }

  /** Opening a value throws if it was purged under another name. */
  private boolean areSourcesAlive(KeyPatch patch) {
    Stream.concat(
            patch.parts().stream().map(PartEdit::source),
            patch.elements().stream().map(ListEdit::source))
        .filter(source -> source != 0)
        .distinct()
        .forEach(source -> values.at(source, patch.key()));
    if (patch.base() > KeyPatch.NOTHING) {
      KeyEntry old = values.at(patch.base(), patch.key()).entry();
      old.setExpiry(patch.expiry());
      return !keyspace.clock().isDue(old.goneAt());
    }
    return patch.expiry() == KeyPatch.SAME_EXPIRY || !keyspace.clock().isDue(patch.expiry());
  }

  /** The edit as it must be now; none if it is no longer needed. Null if the guard fails. */
  private @Nullable List<PartEdit> checkPart(
      PartEdit edit, PastValues.Value then, PastValues.Value now, WritesSince writes) {
    KeyType type = now.entry().requireType();
    byte[] key = now.entry().key;
    Unit was = then.shown(type, edit);
    Unit is = now.shown(type, edit);
    for (WritesSince.Write write : writes.of(edit, !Unit.isSame(was, is), is == null)) {
      versionsLeft -= 2;
      if (versionsLeft < 0) {
        return null;
      } else if (!write.addsTo(type, edit)
          && !Unit.isSame(
              values.at(write.revision() - 1, key).shown(type, edit),
              values.at(write.revision(), key).shown(type, edit))) {
        return write.setsParts() && type instanceof MemberType ? List.of() : null;
      }
    }
    if (Unit.isSame(was, is)) {
      return is != null || hasSameParent(edit, then, now) ? List.of(edit) : null;
    } else if (edit.found() == null || was == null || is == null || was.expiry() != is.expiry()) {
      return null;
    }
    PartEdit corrected = withAdditions(edit, is.content().get(0), type instanceof TreeType);
    return corrected == null ? null : List.of(corrected);
  }

  /** A member cannot go into an object that a client has removed. */
  private static boolean hasSameParent(PartEdit edit, PastValues.Value then, PastValues.Value now) {
    if (!(now.entry().type() instanceof TreeType trees) || edit.names().isEmpty()) {
      return true;
    }
    List<byte[]> parent = edit.names().subList(0, edit.names().size() - 1);
    return trees.tree(then.view(), then.entry()).shape(parent)
        == trees.tree(now.view(), now.entry()).shape(parent);
  }

  /** The edit, with what clients have added since. Null if an integer would overflow. */
  private static @Nullable PartEdit withAdditions(
      PartEdit edit, ByteBuffer present, boolean isDocument) {
    String text = US_ASCII.decode(present.duplicate()).toString();
    if (!NUMBER.matcher(text).matches()) {
      return null;
    }
    BigDecimal now = new BigDecimal(text);
    BigDecimal planned = new BigDecimal(new String(requireNonNull(edit.text()), US_ASCII));
    BigDecimal sum = planned.add(now.subtract(requireNonNull(edit.found()))).stripTrailingZeros();
    if (sum.scale() <= 0 && sum.toBigInteger().bitLength() >= Long.SIZE) {
      return null;
    }
    // A document tells 2.0 from 2.
    String suffix = isDocument && planned.scale() > 0 && sum.scale() <= 0 ? ".0" : "";
    return new PartEdit(
        edit.id(),
        edit.names(),
        0,
        (sum.toPlainString() + suffix).getBytes(US_ASCII),
        edit.expiry(),
        now);
  }
}
