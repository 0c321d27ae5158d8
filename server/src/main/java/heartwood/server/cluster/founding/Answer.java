package heartwood.server.cluster.founding;

import heartwood.server.cluster.founding.FoundingRecord.Founder;
import heartwood.server.config.MemberAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to a {@link Probe}. All are immutable. */
public sealed interface Answer {
  /**
   * The peer has no data. This is also all that an empty node stores.
   *
   * @param nameId the id of its {@code cluster-id}
   * @param prepared the records that it has prepared, the newest last
   */
  record Empty(long nameId, Founder self, List<FoundingRecord> prepared) implements Answer {
    public Empty {
      prepared = List.copyOf(prepared);
    }
  }

  /**
   * The peer has data.
   *
   * @param nextNumber the next free node number if the peer is a leader that can change its members
   *     now, otherwise 0
   * @param hasMetNumber whether it has met a node with the survey's number
   * @param side null from a release before 0.9.0
   */
  record Running(
      long clusterId,
      MemberAddress address,
      int nextNumber,
      boolean hasMetNumber,
      @Nullable Side side)
      implements Answer {
    /** An older release opens its client ports together with its peer port. */
    boolean isServing() {
      return side == null || side.isServing();
    }
  }

  /** The sender's membership is committed, under the number that it asked for. */
  record Admitted() implements Answer {}

  /** The request was refused, or no answer came. */
  record Failed(String reason, Port port) implements Answer {
    /** Whether something listens at the address. A name that does not resolve counts as closed. */
    public enum Port {
      OPEN,
      CLOSED,
      UNKNOWN
    }

    public Failed(String reason) {
      this(reason, Port.UNKNOWN);
    }
  }
}
