package heartwood.storage.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.storage.Sender;
import heartwood.storage.StorageException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The senders (client connections and addresses) in a segment of the {@link ChangeList}. A segment
 * spells out each of its senders and addresses once, so nothing outside it grows with the number of
 * connections. All numbers are varints.
 *
 * <pre>
 *   sender   0                           unknown
 *            2n + 1                      the segment's sender n, counted from 0
 *            2d + 2, difference, address a new one. Its connection is that of the sender d places
 *                                        before it, or 0 if d is 0, plus the zigzag difference
 *   address  0                           unknown
 *            2n + 1                      the segment's address n, counted from 0
 *            2s + 2, length, bytes       a new one, which begins with s bytes of address 0
 * </pre>
 *
 * So a known connection takes one byte, and a new one from a known address about three.
 */
final class SegmentSenders {
  static final int MAX_BYTES = 2 + Varint.MAX_BYTES + 2 + 1 + Sender.MAX_ADDRESS_LENGTH;

  /** Connections that agree above these bits are stored as differences. */
  private static final int NEAR_BITS = 28;

  private SegmentSenders() {}

  /** Writes the senders of one segment after another. Confined to one thread. */
  static final class Encoder {
    private final Map<Sender, Integer> places = new HashMap<>();
    private final Map<String, Integer> addressPlaces = new HashMap<>();

    /** By the high bits of a connection: the last new sender that had them. */
    private final Map<Long, Sender> lastNear = new HashMap<>();

    private String firstAddress = "";

    void beginSegment() {
      places.clear();
      addressPlaces.clear();
      lastNear.clear();
      firstAddress = "";
    }

    /** Returns the position after the sender. */
    int put(byte[] target, int offset, Sender sender) {
      if (!sender.isKnown()) {
        return Varint.put(target, offset, 0);
      }
      int newPlace = places.size();
      Integer known = places.putIfAbsent(sender, newPlace);
      if (known != null) {
        return Varint.put(target, offset, 2L * known + 1);
      }
      Sender near = lastNear.put(sender.connection() >>> NEAR_BITS, sender);
      int distance = near == null ? 0 : newPlace - places.getOrDefault(near, newPlace);
      long difference = sender.connection() - (near == null ? 0 : near.connection());
      int position = Varint.put(target, offset, 2L * distance + 2);
      position = Varint.put(target, position, Varint.zigzag(difference));
      return putAddress(target, position, sender.address());
    }

    private int putAddress(byte[] target, int offset, @Nullable String address) {
      if (address == null) {
        return Varint.put(target, offset, 0);
      }
      Integer known = addressPlaces.putIfAbsent(address, addressPlaces.size());
      if (known != null) {
        return Varint.put(target, offset, 2L * known + 1);
      }
      byte[] bytes = address.getBytes(ISO_8859_1);
      int shared = Math.max(0, Arrays.mismatch(firstAddress.getBytes(ISO_8859_1), bytes));
      firstAddress = firstAddress.isEmpty() ? address : firstAddress;
      int position = Varint.put(target, offset, 2L * shared + 2);
      position = Varint.put(target, position, bytes.length - shared);
      System.arraycopy(bytes, shared, target, position, bytes.length - shared);
      return position + bytes.length - shared;
    }
  }

  /**
   * Reads the senders of one segment after another. A search passes many senders, so an object is
   * made only for one that is asked for. Confined to one thread.
   */
  static final class Decoder {
    private static final int NONE = -1;
    private static final int FIRST_LENGTH = 16;

    private byte[] segment = new byte[0];
    private int position;

    // By the place of a sender.
    private long[] connections = new long[FIRST_LENGTH];
    private int[] addressPlaces = new int[FIRST_LENGTH];
    private @Nullable Sender[] senders = new Sender[FIRST_LENGTH];
    private int count;

    // By the place of an address. There are no more of them than senders.
    private int[] addressOffsets = new int[FIRST_LENGTH];
    private @Nullable String[] addresses = new String[FIRST_LENGTH];
    private int addressCount;
    private int firstAddressLength;

    /** The place of the sender that was read last. */
    private int place = NONE;

    void beginSegment(byte[] bytes) {
      segment = bytes;
      count = 0;
      addressCount = 0;
      firstAddressLength = 0;
      place = NONE;
    }

    /** Reads the sender at an offset, and returns the position after it. */
    int read(int offset) {
      position = offset;
      long code = varint();
      if (code == 0) {
        place = NONE;
      } else if ((code & 1) == 1) {
        place = below(count, code >>> 1);
      } else {
        readNew(below(count + 1, (code >>> 1) - 1));
      }
      return position;
    }

    private void readNew(int distance) {
      if (count == connections.length) {
        connections = Arrays.copyOf(connections, 4 * count);
        addressPlaces = Arrays.copyOf(addressPlaces, 4 * count);
        senders = Arrays.copyOf(senders, 4 * count);
        addressOffsets = Arrays.copyOf(addressOffsets, 4 * count);
        addresses = Arrays.copyOf(addresses, 4 * count);
      }
      long zigzag = varint();
      long near = distance == 0 ? 0 : connections[count - distance];
      connections[count] = near + Varint.unzigzag(zigzag);
      if (connections[count] <= 0) {
        throw damaged();
      }
      addressPlaces[count] = readAddress();
      senders[count] = null;
      place = count++;
    }

    private int readAddress() {
      int offset = position;
      long code = varint();
      if (code == 0) {
        return NONE;
      } else if ((code & 1) == 1) {
        return below(addressCount, code >>> 1);
      }
      int shared = below(firstAddressLength + 1, (code >>> 1) - 1);
      int rest = below(Sender.MAX_ADDRESS_LENGTH - shared + 1, varint());
      if (shared + rest == 0 || rest > segment.length - position) {
        throw damaged();
      }
      position += rest;
      firstAddressLength = addressCount == 0 ? rest : firstAddressLength;
      addressOffsets[addressCount] = offset;
      addresses[addressCount] = null;
      return addressCount++;
    }

    /** The sender that was read last. */
    Sender sender() {
      if (place == NONE) {
        return Sender.UNKNOWN;
      }
      Sender sender = senders[place];
      if (sender == null) {
        int addressPlace = addressPlaces[place];
        sender =
            new Sender(connections[place], addressPlace == NONE ? null : address(addressPlace));
        senders[place] = sender;
      }
      return sender;
    }

    private String address(int addressPlace) {
      String address = addresses[addressPlace];
      if (address == null) {
        position = addressOffsets[addressPlace];
        int shared = (int) (varint() >>> 1) - 1;
        int length = (int) varint();
        String rest = new String(segment, position, length, ISO_8859_1);
        address = shared == 0 ? rest : address(0).substring(0, shared).concat(rest);
        addresses[addressPlace] = address;
      }
      return address;
    }

    private long varint() {
      int start = position;
      if (start < segment.length && segment[start] >= 0) {
        return segment[position++];
      }
      int end = Varint.end(segment, start, segment.length);
      if (end < 0) {
        throw damaged();
      }
      position = end;
      return Varint.get(segment, start);
    }

    private int below(int limit, long number) {
      if (number < 0 || number >= limit) {
        throw damaged();
      }
      return (int) number;
    }

    private StorageException damaged() {
      return new StorageException.Corrupt("segment of changes: damaged sender at byte " + position);
    }
  }
}
