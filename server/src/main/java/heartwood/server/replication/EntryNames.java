package heartwood.server.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.version.Feature;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the names and senders of the clients whose commands an entry has. They follow the commands,
 * if the entry has the flag {@link EntryFormat#NAMES}. Big endian. Confined to one thread.
 *
 * <pre>
 *   for each command:  place(2) [length(1) name] [sender]
 *   padding            ignored
 *   length(4)          of all this, including this field. Since cluster version 11, its top bit
 *                      says that each command has a sender
 *
 *   sender = 0(1)                                   that of the command before, or unknown
 *          | 1(1) connection(8)                     with the address of the command before
 *          | 2(1) connection(8) length(1) address   length 0: no address
 * </pre>
 *
 * Place 0 is a client without a name. Names get the places from 1 on, and only the first command of
 * a name spells it out. An entry has too few commands to use up the places.
 */
public final class EntryNames {
  private static final int LENGTH_BYTES = Integer.BYTES;
  private static final int WITH_SENDERS = 1 << 31;
  private static final byte SAME_SENDER = 0;
  private static final byte SAME_ADDRESS = 1;
  private static final byte NEW_ADDRESS = 2;

  /** The most bytes that a command's sender takes. */
  public static final int MAX_SENDER_BYTES = 1 + Long.BYTES + 1 + Sender.MAX_ADDRESS_LENGTH;

  /**
   * The distinct names that were read from the entry so far. A name's place is its position plus 1.
   */
  private final List<String> names = new ArrayList<>();

  /**
   * The unread part of the entry's names; null if it has none. It is a copy, so that a large
   * payload can be freed.
   */
  private @Nullable ByteBuffer rest;

  /**
   * Whether the entry's version records names, so that a missing name means a client without one.
   */
  private boolean areKnown;

  private boolean hasSenders;
  private Sender sender = Sender.UNKNOWN;

  /**
   * The most bytes that a command adds to an entry's names.
   *
   * @param before the sender of the command before; null if there is none yet
   */
  static int maxBytes(String name, Sender sender, @Nullable Sender before) {
    int nameBytes = Short.BYTES + (name.isEmpty() ? 0 : 1 + name.length());
    if (before != null && sender.connection() == before.connection()) {
      return nameBytes + 1; // A connection has one address.
    }
    String address = sender.address();
    int senderBytes = 1 + Long.BYTES + 1 + (address == null ? 0 : address.length());
    return nameBytes + senderBytes + (before == null ? LENGTH_BYTES : 0);
  }

  /**
   * Encodes a name for each command.
   *
   * @param senders one for each command, or none
   * @param minBytes the result is padded to this length
   */
  static byte[] encode(List<String> names, List<Sender> senders, int minBytes) {
    int maxBytes = LENGTH_BYTES;
    Sender before = Sender.UNKNOWN;
    for (int i = 0; i < names.size(); i++) {
      Sender next = senders.isEmpty() ? before : senders.get(i);
      maxBytes += maxBytes(names.get(i), next, before);
      before = next;
    }
    ByteBuffer encoded = ByteBuffer.allocate(Math.max(minBytes, maxBytes));
    Map<String, Integer> places = new HashMap<>(2 * names.size());
    places.put("", 0);
    String previous = "";
    int place = 0;
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      int newPlace = places.size();
      if (!name.equals(previous)) { // A pipeline repeats its client's name.
        place = Objects.requireNonNullElse(places.putIfAbsent(name, newPlace), newPlace);
        previous = name;
      }
      encoded.putChar((char) place);
      if (place == newPlace) {
        encoded.put((byte) name.length()).put(name.getBytes(ISO_8859_1));
      }
      if (!senders.isEmpty()) {
        put(senders.get(i), i == 0 ? Sender.UNKNOWN : senders.get(i - 1), encoded);
      }
    }
    int length = Math.max(minBytes, encoded.position() + LENGTH_BYTES);
    encoded.putInt(length - LENGTH_BYTES, senders.isEmpty() ? length : length | WITH_SENDERS);
    return Arrays.copyOf(encoded.array(), length);
  }

  private static void put(Sender sender, Sender before, ByteBuffer target) {
    if (sender.connection() == before.connection()) {
      target.put(SAME_SENDER);
    } else if (Objects.equals(sender.address(), before.address())) {
      target.put(SAME_ADDRESS).putLong(sender.connection());
    } else {
      byte[] address = Objects.requireNonNullElse(sender.address(), "").getBytes(ISO_8859_1);
      target.put(NEW_ADDRESS).putLong(sender.connection()).put((byte) address.length).put(address);
    }
  }

  /** Begins at the first command of an intact entry. Returns where its commands end. */
  public int beginEntry(byte[] payload) {
    names.clear();
    rest = null;
    sender = Sender.UNKNOWN;
    areKnown = Feature.AUTHORS.isIn(EntryFormat.version(payload));
    if (!EntryFormat.hasNames(payload)) {
      return payload.length;
    }
    int length = Bytes.getInt(payload, payload.length - LENGTH_BYTES);
    hasSenders = (length & WITH_SENDERS) != 0;
    int start = payload.length - (length & ~WITH_SENDERS);
    rest = ByteBuffer.wrap(Arrays.copyOfRange(payload, start, payload.length));
    return start;
  }

  /**
   * The client's name for the next command; empty if it has none. Null in an entry of a version
   * without names, which may still follow the entry that raised the version.
   */
  public @Nullable String next() {
    if (rest == null) {
      return areKnown ? "" : null;
    }
    int place = rest.getChar();
    if (place > names.size()) {
      byte[] name = new byte[Byte.toUnsignedInt(rest.get())];
      rest.get(name);
      names.add(new String(name, ISO_8859_1));
    }
    if (hasSenders) {
      readSender(rest);
    }
    return place == 0 ? "" : names.get(place - 1);
  }

  private void readSender(ByteBuffer source) {
    byte kind = source.get();
    if (kind == SAME_ADDRESS) {
      sender = new Sender(source.getLong(), sender.address());
    } else if (kind == NEW_ADDRESS) {
      long connection = source.getLong();
      byte[] address = new byte[source.get()];
      source.get(address);
      sender = new Sender(connection, address.length == 0 ? null : new String(address, ISO_8859_1));
    }
  }

  /** The sender of the command whose name {@link #next} has returned last. */
  public Sender sender() {
    return sender;
  }
}
