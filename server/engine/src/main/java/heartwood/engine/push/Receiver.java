package heartwood.engine.push;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes the pushes for one client. Any thread may call its methods, and none of them blocks. */
@FunctionalInterface
public interface Receiver<P extends Push> {
  /** A fixed set of receivers that get the same pushes. Thread-safe. */
  @FunctionalInterface
  interface Group<P extends Push> {
    /**
     * @param except a member that does not get this push; null if all do
     */
    void push(P push, @Nullable Receiver<? super P> except);
  }

  void push(P push);

  /**
   * Joins receivers, of which this is the first. A connection overrides it, so that the cost of a
   * push for the calling thread does not grow with the number of members.
   */
  default <Q extends P> Group<Q> join(List<Receiver<? super Q>> members) {
    return (push, except) -> {
      for (Receiver<? super Q> member : members) {
        if (!member.equals(except)) {
          member.push(push);
        }
      }
    };
  }

  /** Joins receivers. The list must not change afterwards. */
  static <P extends Push> Group<P> groupOf(List<Receiver<? super P>> members) {
    return members.isEmpty() ? (push, except) -> {} : members.get(0).join(members);
  }
}
