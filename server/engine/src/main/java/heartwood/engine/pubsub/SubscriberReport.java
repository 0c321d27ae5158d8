package heartwood.engine.pubsub;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The counts of subscribers that have changed on one node. Big endian. Immutable.
 *
 * <pre>
 *   node(4) whole(1) unlisted(1) counts(4) { kind(1) subscribers(4) length(4) name }
 * </pre>
 *
 * @param isWhole whether it replaces all earlier reports of the node
 * @param unlistedKinds the bits of the kinds of which the node has more names than it reports
 */
public record SubscriberReport(int node, boolean isWhole, int unlistedKinds, List<Count> counts) {
  /** The current number of a name's subscribers, which may be 0. */
  public record Count(int kindBit, int subscribers, byte[] name) {}

  /** The report of a node without subscribers. */
  public static SubscriberReport none(int node) {
    return new SubscriberReport(node, true, 0, List.of());
  }

  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(10 + counts.stream().mapToInt(each -> 9 + each.name.length).sum());
    out.putInt(node).put((byte) (isWhole ? 1 : 0)).put((byte) unlistedKinds).putInt(counts.size());
    for (Count each : counts) {
      out.put((byte) each.kindBit).putInt(each.subscribers).putInt(each.name.length).put(each.name);
    }
    return out.array();
  }

  /**
   * Reads one report, and leaves the buffer after it.
   *
   * @throws BufferUnderflowException if it is malformed
   */
  public static SubscriberReport decode(ByteBuffer in) {
    int node = in.getInt();
    boolean isWhole = in.get() != 0;
    int unlistedKinds = in.get();
    List<Count> counts = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      int kindBit = in.get();
      int subscribers = in.getInt();
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new BufferUnderflowException();
      }
      byte[] name = new byte[length];
      in.get(name);
      counts.add(new Count(kindBit, subscribers, name));
    }
    return new SubscriberReport(node, isWhole, unlistedKinds, counts);
  }
}
