package heartwood.storage.version;

import heartwood.storage.Sender;
import java.util.Arrays;

/**
 * The sender of each change in an {@link OverlayLog}, with the same thread rule. A connection that
 * keeps writing is stored about once, and a change has only its position.
 */
final class OverlaySenders {
  private static final int[] NO_POSITIONS = {};
  private static final Sender[] ONLY_UNKNOWN = {Sender.UNKNOWN};

  /** A power of two. */
  private static final int RECENT_SLOTS = 1024;

  /** The memory of a sender and its address string, without the characters. */
  private static final int SENDER_BYTES = 72;

  /**
   * For each change, the index of its sender. Changes beyond the end have 0, the unknown sender.
   */
  private int[] positions = NO_POSITIONS;

  private Sender[] senders = ONLY_UNKNOWN;
  private int count = 1;
  private long senderBytes;

  /** A cache of indexes into {@link #senders}, by a hash of the connection. */
  private int[] recent = NO_POSITIONS;

  /** A copy for any thread, as {@link OverlayLog#frozen} makes it. */
  OverlaySenders frozen() {
    OverlaySenders copy = new OverlaySenders();
    copy.positions = positions;
    copy.senders = senders;
    return copy;
  }

  /** Sets the sender of the changes {@code from <= at < to}, which follow all that have one. */
  void set(int from, int to, Sender sender) {
    if (to > positions.length) {
      positions = Arrays.copyOf(positions, ArrayGrowth.lengthFor(to));
    }
    Arrays.fill(positions, from, to, positionOf(sender));
  }

  private int positionOf(Sender sender) {
    if (recent.length == 0) {
      recent = new int[RECENT_SLOTS];
    }
    int slot = Long.hashCode(sender.connection()) & (RECENT_SLOTS - 1);
    if (!senders[recent[slot]].equals(sender)) {
      if (count == senders.length) {
        senders = Arrays.copyOf(senders, ArrayGrowth.lengthFor(count));
      }
      String address = sender.address();
      senderBytes += SENDER_BYTES + (address == null ? 0 : address.length());
      senders[count] = sender;
      recent[slot] = count++;
    }
    return recent[slot];
  }

  Sender of(int change) {
    return senders[change < positions.length ? positions[change] : 0];
  }

  void clear() {
    positions = NO_POSITIONS;
    senders = ONLY_UNKNOWN;
    count = 1;
    senderBytes = 0;
    recent = NO_POSITIONS;
  }

  long bytes() {
    return 4L * (positions.length + senders.length - 1 + recent.length) + senderBytes;
  }
}
