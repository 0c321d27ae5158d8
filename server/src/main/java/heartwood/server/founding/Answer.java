package heartwood.server.founding;

import heartwood.server.config.MemberAddress;
import heartwood.server.founding.FoundingRecord.Founder;
import java.util.List;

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
   */
  record Running(long clusterId, MemberAddress address, int nextNumber, boolean hasMetNumber)
      implements Answer {}

  /** The sender's membership is committed, under the number that it asked for. */
  record Admitted() implements Answer {}

  /** The request was refused, or no answer came. */
  record Failed(String reason) implements Answer {}
}
