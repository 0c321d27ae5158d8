package heartwood.engine.history.plan;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a fold cannot prove, with the reasons: single parts, or the whole key. The manual says that
 * a plan <i>names</i> them. Confined to one thread.
 */
final class Unproven {
  private final FoldedValue value;

  /** A part stays here until a write sets it. */
  private final NavigableMap<PartId, Reason> parts = new TreeMap<>();

  private long heapBytes;
  private long additionCount;

  /** Why any part may be wrong, or null. Only a replacement of the key ends it. */
  private @Nullable Reason ofKey;

  Unproven(FoldedValue value) {
    this.value = value;
  }

  /** A part keeps its first reason. */
  void add(PartId part, Reason reason) {
    additionCount++;
    if (parts.putIfAbsent(part, reason) == null) {
      heapBytes += part.heapBytes();
      value.real().present.meter().requireFree(heapBytes);
    }
  }

  void remove(PartId part) {
    heapBytes -= parts.remove(part) == null ? 0 : part.heapBytes();
  }

  void addKey(Reason reason) {
    additionCount++;
    ofKey = reason;
  }

  void removeKey() {
    ofKey = null;
  }

  void clear() {
    parts.clear();
    heapBytes = 0;
    ofKey = null;
  }

  boolean has(PartId part) {
    return parts.containsKey(part);
  }

  NavigableMap<PartId, Reason> parts() {
    return parts;
  }

  @Nullable Reason ofKey() {
    return ofKey;
  }

  /** Whether the folded value has become the real one, with whatever damage that had. */
  boolean hasGivenUpOnKey() {
    return ofKey != null && ofKey != Reason.DOUBT;
  }

  /** How often anything was added, also if it was here already. */
  long additionCount() {
    return additionCount;
  }

  boolean isEmpty() {
    return parts.isEmpty() && ofKey == null;
  }

  /** Whether each part but the expiry has its real content, and is proven, when a write comes. */
  boolean isValueRight(Write write) {
    return parts.headMap(PartId.EXPIRY).isEmpty()
        && value.differences(PartId.ROOT, 1, write::hasPassed).stream().allMatch(PartId::isExpiry);
  }

  boolean isExpiryRight() {
    return !has(PartId.EXPIRY) && value.expiry() == value.real().event.expiry();
  }
}
