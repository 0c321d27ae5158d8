package heartwood.server.cluster.health;

import java.util.Locale;

/** Why a member is neither ready nor spare. Peers send the ordinal, so add constants at the end. */
public enum Problem {
  NONE("is fit", ""),
  UNKNOWN("does not report its progress", "Check its process and the network to it."),
  JOURNAL("is slow to write its log", "Check the disk of its log."),
  STATE("is slow to write its state", "Check the disk of its state."),
  APPLY("is slow to apply entries", "Check its memory and disk, and take a thread dump."),
  LOOP("has a stalled raft loop", "Check its CPU and memory, and take a thread dump."),
  BEHIND("lacks the leader's data", "Stop no other node until it has caught up."),
  LOST_STATE("has lost its state", "Stop no other node until it has a snapshot."),
  DAMAGED_LOG("has a damaged or suspect log", "Stop no other node until it is repaired."),
  UNREADABLE("cannot read its files", "Its log has the error. Check its disk and its directory."),
  UNLINKED(
      "has had no link with a voter since its start",
      "Stop no other node. The warning LinkBroken names the link.");

  private final String predicate;
  private final String advice;

  Problem(String predicate, String advice) {
    this.predicate = predicate;
    this.advice = advice;
  }

  /** A word of a later release is {@link #UNKNOWN}. */
  public static Problem of(String word) {
    for (Problem problem : values()) {
      if (problem.word().equals(word)) {
        return problem;
      }
    }
    return UNKNOWN;
  }

  /** The name in INFO and the status. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A sentence about a node, without the full stop. */
  public String describe(Object node) {
    return node + " " + predicate;
  }

  public String advice() {
    return advice;
  }

  /** Whether the member is slow or stuck, and so should not lead. */
  public boolean isLimping() {
    return this == JOURNAL || this == STATE || this == APPLY || this == LOOP;
  }
}
