package heartwood.raft.node;

/**
 * An entry that this node proposes, and its waiting clients. The raft loop calls these methods; the
 * apply thread reports the result through {@link StateMachine#apply}.
 *
 * <pre>
 *           ┌── notExecuted ──────────────► it has no effect, now or later
 *           │
 *   open ───┼── unknown ──────────────────► this node cannot know the outcome
 *           │                    ▲
 *           └── committed ───────┤
 *                                └── apply ► executed, with a result
 * </pre>
 *
 * <p>So a proposal ends exactly once: with {@code notExecuted}, {@code unknown} or {@code apply}. A
 * committed proposal takes effect. If it then ends with {@code unknown}, only its result is
 * unknown.
 */
public interface Proposal {
  byte[] payload();

  /**
   * Whether applying the entry takes less time than a thread switch. If so, the raft loop may apply
   * it while the apply thread is idle.
   */
  default boolean isQuick() {
    return false;
  }

  /**
   * Raft loop. The entry is committed, and was passed to the apply thread. That thread may have
   * applied it already.
   */
  void committed();

  /** The entry was not appended, or another one was committed at its index. It has no effect. */
  void notExecuted();

  /**
   * The entry may or may not take effect: the node lost the leadership, and the outcome did not
   * become known in time. After {@link #committed}: the entry took effect, but this node got its
   * result only as part of a snapshot.
   */
  void unknown();
}
