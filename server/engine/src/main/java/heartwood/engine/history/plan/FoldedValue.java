package heartwood.engine.history.plan;

import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.collection.MemberType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The value that a key would have without the selected writes, beside its real one. Confined to the
 * thread of its keyspace, valid within one command.
 *
 * <p>It is a <i>base</i> version, and the parts that differ from that. The base is normally the
 * real version, and moves on with it. After a selected deletion, or a selected write of very many
 * parts, it stays at the version before. So memory depends on the written parts, not on the size of
 * the key.
 */
final class FoldedValue {
  private static final int BATCH_PARTS = 256;
  private static final int CROWDS_IN_BUDGET = 4;

  private Version real;

  /** Null while the base is the real version. */
  private @Nullable Version oldBase;

  /** An empty content is a part that the base has, and this value lacks. */
  private final NavigableMap<PartId, Optional<Content>> overrides = new TreeMap<>();

  private long overrideBytes;

  /** The parts before this one count as right. */
  private PartId firstOpenPart = PartId.ROOT;

  /** Invariant: null exactly if no part exists. */
  private @Nullable KeyType type;

  FoldedValue(Version real) {
    this.real = real;
    type = real.type();
  }

  Version real() {
    return real;
  }

  @Nullable KeyType type() {
    return type;
  }

  /** False if this is certainly the real value. It costs nothing. */
  boolean mayDiffer() {
    return oldBase != null || !overrides.isEmpty();
  }

  boolean hasOldBase() {
    return oldBase != null;
  }

  /** Whether so many parts differ that further ones should not be kept one by one. */
  boolean isCrowded() {
    return overrideBytes > real.present.meter().budgetBytes() / CROWDS_IN_BUDGET;
  }

  @Nullable Content get(PartId part) {
    Optional<Content> override = overrides.get(part);
    return override != null ? override.orElse(null) : base().get(part);
  }

  /** Whether it is a document without members. */
  boolean hasOnlyRoot() {
    Stream<PartId> parts =
        Stream.concat(
            overrides.keySet().stream(), base().parts(PartId.ROOT, overrides.size() + 2).stream());
    return mayDiffer() && parts.noneMatch(part -> !part.names.isEmpty() && get(part) != null);
  }

  /** Whether a member of a document lacks its object, or an entry its stream. */
  boolean hasOrphan() {
    Version form = base().exists() ? base() : real;
    Stream<PartId> inner =
        overrides.keySet().stream()
            .filter(part -> !part.isExpiry())
            .flatMap(part -> form.parts(part, 2).stream());
    return Stream.concat(overrides.keySet().stream(), inner)
        .anyMatch(
            part -> {
              PartId outer = part.isExpiry() || get(part) == null ? null : form.containerOf(part);
              Content container = outer == null ? null : get(outer);
              return outer != null
                  && (container == null
                      || (form instanceof TreeVersion && !form.isContainer(container)));
            });
  }

  /** Null while the base is the real version. */
  @Nullable Version oldBase() {
    return oldBase;
  }

  /** The parts in which it differs from its base, without the expiry. */
  Set<PartId> overridden() {
    return overrides.headMap(PartId.EXPIRY).keySet();
  }

  Map<PartId, @Nullable Content> contentsOf(Set<PartId> parts) {
    Map<PartId, @Nullable Content> contents = new TreeMap<>();
    parts.forEach(part -> contents.put(part, get(part)));
    return contents;
  }

  /** Whether a write of parts can make it a value of that version's type. */
  boolean mayBecome(Version version) {
    return type == null || type == version.type();
  }

  private Version base() {
    return oldBase == null ? real : oldBase;
  }

  // ---- Changes ----

  /** Becomes a real version. */
  void reset(Version version) {
    real = version;
    type = version.type();
    oldBase = null;
    overrides.clear();
    overrideBytes = 0;
  }

  /** Stays as it is, while the real key gets another version. */
  void stayBehind(Version version) {
    oldBase = base();
    real = version;
    maybeRejoin();
  }

  /**
   * Follows the real key to its next version.
   *
   * @param contents what this value has in each part that differs between the two versions
   */
  void follow(Version version, Map<PartId, @Nullable Content> contents) {
    real = version;
    contents.forEach(this::put);
  }

  /** Becomes a real version, except in some parts. */
  void keepOnly(Set<PartId> parts, Version version) {
    Map<PartId, @Nullable Content> contents = contentsOf(parts);
    reset(version);
    contents.forEach(this::put);
  }

  void put(PartId part, @Nullable Content content) {
    boolean differs = !Content.isSame(content, base().get(part));
    Optional<Content> old =
        differs ? overrides.put(part, Optional.ofNullable(content)) : overrides.remove(part);
    overrideBytes -= old == null ? 0 : bytesOf(part, old.orElse(null));
    overrideBytes += differs ? bytesOf(part, content) : 0;
    real.present.meter().requireFree(overrideBytes);
  }

  private static long bytesOf(PartId part, @Nullable Content content) {
    return part.heapBytes() + (content == null ? 0 : content.heapBytes());
  }

  /**
   * After a write of parts: the key exists while it has one, and loses its expiry with the last.
   */
  void settle(@Nullable KeyType written, LongPredicate hasPassed) {
    if (hasPart(hasPassed)) {
      type = type == null ? written : type;
    } else {
      delete();
    }
  }

  void delete() {
    Version version = real;
    reset(version.absent());
    stayBehind(version);
  }

  private void maybeRejoin() {
    if (type == null && !real.exists()) {
      reset(real);
    }
  }

  // ---- Time ----

  /** Whether it exists, but its expiry has passed, or that of each field. */
  boolean hasExpired(LongPredicate hasPassed) {
    return type != null
        && (hasPassed.test(expiry()) || (type instanceof MemberType && !hasPart(hasPassed)));
  }

  long expiry() {
    return overrides.containsKey(PartId.EXPIRY)
        ? PartId.EXPIRY.expiryIn(get(PartId.EXPIRY))
        : base().event.expiry();
  }

  private boolean hasPart(LongPredicate hasPassed) {
    Version base = base();
    if (base.type() instanceof MemberType
        && base.event.size() > overrides.size()
        && (base.event.packed() != null || base.entry().expiringElements() == 0)) {
      return true;
    }
    for (Optional<Content> content : overrides.headMap(PartId.EXPIRY).values()) {
      real.present.budget().onSteps(1);
      if (Content.alive(content.orElse(null), hasPassed) != null) {
        return true;
      }
    }
    if (!(base.type() instanceof MemberType)) {
      return base.exists() && !overrides.containsKey(PartId.ROOT);
    }
    for (PartId from = PartId.ROOT; ; ) {
      List<PartId> batch = base.parts(from, BATCH_PARTS + 1);
      if (batch.stream().anyMatch(part -> Content.alive(get(part), hasPassed) != null)) {
        return true;
      } else if (batch.size() <= BATCH_PARTS) {
        return false;
      }
      from = batch.get(BATCH_PARTS);
    }
  }

  // ---- Comparison with the real value ----

  /** Spares the comparison of the parts that earlier patches of this undo have dealt with. */
  void compareFrom(PartId first) {
    firstOpenPart = first;
  }

  /** The first parts that differ from the real ones, from an id on. The expiry comes last. */
  List<PartId> differences(PartId from, int maxCount, LongPredicate hasPassed) {
    List<PartId> found = new ArrayList<>();
    long foundBytes = 0;
    PartId first = from.compareTo(firstOpenPart) < 0 ? firstOpenPart : from;
    for (PartId next = first; next != null && found.size() < maxCount; ) {
      List<PartId> batch = candidates(next);
      next = batch.size() > BATCH_PARTS ? batch.get(BATCH_PARTS) : null;
      for (int i = 0; i < Math.min(batch.size(), BATCH_PARTS) && found.size() < maxCount; i++) {
        PartId part = batch.get(i);
        real.present.budget().onRow();
        Content folded = Content.alive(get(part), hasPassed);
        if (!real.isSame(part, folded, Content.alive(real.get(part), hasPassed))) {
          found.add(part);
          foundBytes += part.heapBytes();
          real.present.meter().requireFree(overrideBytes + foundBytes);
        }
      }
    }
    return found;
  }

  /** The next parts that may differ. All up to the one after a full batch are there. */
  private List<PartId> candidates(PartId from) {
    NavigableSet<PartId> parts = new TreeSet<>();
    overrides.tailMap(from).keySet().stream().limit(BATCH_PARTS + 1).forEach(parts::add);
    if (oldBase != null) {
      parts.addAll(oldBase.parts(from, BATCH_PARTS + 1));
      parts.addAll(real.parts(from, BATCH_PARTS + 1));
      parts.add(PartId.EXPIRY);
    }
    return List.copyOf(parts.tailSet(from));
  }
}
