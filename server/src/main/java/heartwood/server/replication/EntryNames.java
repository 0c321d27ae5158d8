package heartwood.server.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.server.version.Feature;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the names of the clients whose commands an entry has. They follow the commands, if the
 * entry has the flag {@link EntryFormat#NAMES}. Big endian. Confined to one thread.
 *
 * <pre>
 *   for each command:  place(2) [length(1) name]
 *   length(4)          of the names, including this field
 * </pre>
 *
 * Place 0 is a client without a name. Names get the places from 1 on, and only the first command of
 * a name spells it out. An entry has too few commands to use up the places.
 */
public final class EntryNames {
  private static final int LENGTH_BYTES = Integer.BYTES;

  /** The names that the entry has spelled out so far. */
  private final List<String> names = new ArrayList<>();

  /** A copy, so that a large payload is not kept. Null if the entry has no names. */
  private @Nullable ByteBuffer rest;

  private boolean areKnown;

  /** The most bytes that a command adds to an entry's names. It is exact for a single command. */
  static int maxBytes(String name) {
    return Short.BYTES + (name.isEmpty() ? 0 : 1 + name.length() + LENGTH_BYTES);
  }

  /** Encodes a name for each command. At least one must not be empty. */
  static byte[] encode(List<String> names) {
    int maxBytes = 0;
    for (String name : names) {
      maxBytes += maxBytes(name);
    }
    ByteBuffer encoded = ByteBuffer.allocate(maxBytes);
    Map<String, Integer> places = new HashMap<>(2 * names.size());
    places.put("", 0);
    String previous = "";
    int place = 0;
    for (String name : names) {
      int newPlace = places.size();
      if (!name.equals(previous)) { // A pipeline repeats its client's name.
        place = Objects.requireNonNullElse(places.putIfAbsent(name, newPlace), newPlace);
        previous = name;
      }
      encoded.putChar((char) place);
      if (place == newPlace) {
        encoded.put((byte) name.length()).put(name.getBytes(ISO_8859_1));
      }
    }
    encoded.putInt(encoded.position() + LENGTH_BYTES);
    return Arrays.copyOf(encoded.array(), encoded.position());
  }

  /** Begins at the first command of an intact entry. Returns where its commands end. */
  public int beginEntry(byte[] payload) {
    names.clear();
    rest = null;
    areKnown = Feature.AUTHORS.isIn(EntryFormat.version(payload));
    if (!EntryFormat.hasNames(payload)) {
      return payload.length;
    }
    int start = payload.length - ByteBuffer.wrap(payload).getInt(payload.length - LENGTH_BYTES);
    rest = ByteBuffer.wrap(Arrays.copyOfRange(payload, start, payload.length));
    return start;
  }

  /**
   * The name for the next command. It is unknown in an entry of an older version, which may still
   * follow the entry that raised the version.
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
    return place == 0 ? "" : names.get(place - 1);
  }
}
