package heartwood.engine.history.plan;

import java.util.ArrayList;
import java.util.List;

/**
 * Remembers some real versions of a key, to judge a plain REWIND. History does not say which moment
 * that has copied, so its result is right if it equals only versions without damage. Confined to
 * one thread.
 */
final class PastVersions {
  private static final int MAX_VERSIONS = 16;

  private final List<Version> right = new ArrayList<>();
  private final List<Version> damaged = new ArrayList<>();

  void addRight(Version version) {
    add(right, version);
  }

  void addDamaged(Version version) {
    add(damaged, version);
  }

  /** The first ones stay, and the newest. */
  private static void add(List<Version> versions, Version version) {
    if (versions.size() == MAX_VERSIONS) {
      versions.remove(MAX_VERSIONS / 2);
    }
    versions.add(version);
  }

  boolean restoresRightOne(Write write) {
    return write.isRewind()
        && write.mark().replacesKey()
        && right.stream().anyMatch(write.newer::hasValueOf)
        && damaged.stream().noneMatch(write.newer::hasValueOf);
  }
}
