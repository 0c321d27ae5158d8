package heartwood.engine.history.summary;

import heartwood.engine.history.JsonSlice;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Hash64;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members in which the texts of two JSON objects differ. An instance is an index of one
 * object's names, which takes about 24 bytes a member and exists only during that search. Of
 * several members with one name, the last counts. Confined to the thread of its keyspace.
 */
final class JsonMembers {
  static final int ABSENT = -1;

  private static final int STEPS_A_BYTE = 4;
  private static final int STEPS_A_MEMBER = 100;
  private static final int BYTES_A_MEMBER = 24;

  private final JsonSlice object;
  private final int[] starts;

  /** The hash of each member's name, which stands for that name. */
  private final long[] hashes;

  /**
   * A hash table with linear probing. A slot has a member's number plus one, or 0 if it is free.
   */
  private final int[] slots;

  private JsonMembers(JsonSlice object, int[] starts) {
    this.object = object;
    this.starts = starts;
    hashes = new long[starts.length - 1];
    slots = new int[4 * Integer.highestOneBit(starts.length)];
  }

  /**
   * For each member that differs, its position in the older text and in the newer one, or {@link
   * #ABSENT}. The removed members come last. Null unless both texts are objects.
   */
  static int @Nullable [] differences(Keyspace keyspace, JsonSlice older, JsonSlice newer) {
    JsonMembers was = newer.hasBraces() ? of(keyspace, older) : null;
    JsonMembers is = was == null ? null : of(keyspace, newer);
    if (was == null || is == null) {
      return null;
    }
    IntStream.Builder pairs = IntStream.builder();
    for (int i = 0; i < is.hashes.length; i++) {
      int old = was.find(is.hashes[i]);
      if (is.find(is.hashes[i]) == i && (old == ABSENT || !is.isSame(i, was, old))) {
        pairs.add(old == ABSENT ? ABSENT : was.starts[old]).add(is.starts[i]);
      }
    }
    for (int i = 0; i < was.hashes.length; i++) {
      if (is.find(was.hashes[i]) == ABSENT && was.find(was.hashes[i]) == i) {
        pairs.add(was.starts[i]).add(ABSENT);
      }
    }
    return pairs.build().toArray();
  }

  /** The text if it is an object, and otherwise an empty object. */
  static JsonSlice objectOrEmpty(Keyspace keyspace, @Nullable JsonSlice text) {
    return text == null || of(keyspace, text) == null ? JsonSlice.EMPTY_OBJECT : text;
  }

  private static @Nullable JsonMembers of(Keyspace keyspace, JsonSlice text) {
    keyspace.budget().onSteps(text.hasBraces() ? (long) STEPS_A_BYTE * text.length() : 0);
    int[] starts = text.memberStarts();
    if (starts == null) {
      return null;
    }
    keyspace.budget().onSteps((long) STEPS_A_MEMBER * starts.length);
    keyspace.meter().requireFree((long) BYTES_A_MEMBER * starts.length);
    // Clients do not know this seed, so they cannot crowd their names into a few slots.
    long seed = keyspace.layout().hash(new byte[0]);
    JsonMembers members = new JsonMembers(text, starts);
    for (int i = 0; i < members.hashes.length; i++) {
      byte[] name = text.nameAt(starts[i]);
      if (name == null) {
        return null;
      }
      members.hashes[i] = Hash64.hash(seed, name);
      members.slots[members.slotOf(members.hashes[i])] = i + 1;
    }
    return members;
  }

  /** The number of the last member with a name, or {@link #ABSENT}. */
  private int find(long hash) {
    return slots[slotOf(hash)] - 1;
  }

  private int slotOf(long hash) {
    int slot = (int) hash & (slots.length - 1);
    while (slots[slot] != 0 && hashes[slots[slot] - 1] != hash) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private boolean isSame(int member, JsonMembers other, int namesake) {
    return textOf(member).isSame(other.textOf(namesake))
        || object.valueAt(starts[member]).isSame(other.object.valueAt(other.starts[namesake]));
  }

  private JsonSlice textOf(int member) {
    return object.slice(starts[member], starts[member + 1] - 1);
  }
}
