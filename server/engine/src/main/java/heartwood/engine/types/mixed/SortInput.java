package heartwood.engine.types.mixed;

import heartwood.engine.command.Errors;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.list.ListType;
import heartwood.engine.types.list.ListValue;
import heartwood.engine.types.set.SetType;
import heartwood.engine.types.set.SetValue;
import heartwood.engine.types.zset.Scores;
import heartwood.engine.types.zset.SortedSetType;
import heartwood.engine.types.zset.SortedSetValue;
import heartwood.engine.version.Feature;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the elements of a list, set or sorted set that SORT returns, in their order. Confined to
 * one command.
 */
final class SortInput {
  private static final String NOT_NUMBERS = "ERR One or more scores can't be converted into double";

  private static final Set<KeyType> SORTABLE =
      Set.of(ListType.LIST, SetType.SET, SortedSetType.SORTED_SET);

  /** The memory that an element needs besides its bytes. */
  private static final int ELEMENT_BYTES = 64;

  /** An element and its sort key: a number or, for ALPHA, a text. */
  private record Weighted(byte[] element, double number, byte @Nullable [] text) {}

  private static final Comparator<Weighted> BY_NUMBER =
      (left, right) ->
          left.number == right.number
              ? Arrays.compareUnsigned(left.element, right.element)
              : left.number < right.number ? -1 : 1;

  /** Elements without a text come first. Those with equal texts stay in their order. */
  private static final Comparator<Weighted> BY_TEXT =
      (left, right) -> Arrays.compareUnsigned(left.text, right.text);

  private final SortRequest request;
  private final Keyspace keyspace;
  private final FoundBytes bytes;
  private final List<byte[]> elements = new ArrayList<>();

  private SortInput(SortRequest request, Keyspace keyspace) {
    this.request = request;
    this.keyspace = keyspace;
    this.bytes = new FoundBytes(keyspace);
  }

  static List<byte[]> of(SortRequest request, KeyEntry entry, Keyspace keyspace) {
    SortInput sorted = new SortInput(request, keyspace);
    KeyType type = entry.type();
    if (type == null) {
      return List.of();
    }
    if (!SORTABLE.contains(type)) {
      ListValue.open(keyspace, entry); // Throws WRONGTYPE.
    }
    long size = entry.size();
    long from = Math.min(Math.max(request.offset(), 0), size);
    long to = request.count() < 0 ? size : from + Math.min(request.count(), size - from);
    boolean isOrdered = type != SetType.SET;
    if (request.keepsOrder() && isOrdered) {
      sorted.load(entry, type, from, to);
      return sorted.elements;
    }
    keyspace.budget().willVisit(size);
    sorted.load(entry, type, 0, size);
    sorted.sort();
    return sorted.elements.subList((int) from, (int) to);
  }

  /**
   * Loads a range of elements. If DESC is given but sorting is skipped, the range counts from the
   * end.
   */
  private void load(KeyEntry entry, KeyType type, long from, long to) {
    if (request.destination() != 0) {
      EarlyRefusal.requireRoomToStore(keyspace, to - from, (to - from) * ELEMENT_BYTES);
    }
    boolean isReverse = request.keepsOrder() && request.isDescending();
    if (type == ListType.LIST) {
      ListValue list = ListValue.open(keyspace, entry);
      long size = list.size();
      list.forEach(isReverse ? size - to : from, isReverse ? size - from : to, this::add);
      if (isReverse) {
        Collections.reverse(elements);
      }
    } else if (type == SortedSetType.SORTED_SET) {
      SortedSetValue set = SortedSetValue.open(keyspace, entry);
      set.forEach(from, to - from, isReverse, each -> add(each.member()));
    } else {
      SetValue.open(keyspace, entry).forEach(this::add);
    }
  }

  private void add(ByteBuffer view) {
    add(KeyLayout.bytes(view));
  }

  private void add(byte[] element) {
    bytes.add(element.length + ELEMENT_BYTES);
    elements.add(element);
  }

  /** A set without an order of its own is sorted by its bytes, as Redis does it in scripts. */
  private void sort() {
    boolean isByBytes = request.keepsOrder();
    SortPattern by = isByBytes ? null : request.by();
    boolean isAlphabetic = isByBytes || request.isAlphabetic();
    if (by != null) {
      keyspace.budget().willVisit(elements.size());
    }
    List<Weighted> weighted = new ArrayList<>(elements.size());
    for (byte[] element : elements) {
      byte[] text = by == null ? element : textFor(element, by);
      if (!isAlphabetic && text != null && keyspace.has(Feature.CHARGED_DECIMALS)) {
        keyspace
            .budget()
            .onComputing(3 * Scores.steps(text.length)); // A script's step is three of these.
      }
      weighted.add(new Weighted(element, isAlphabetic ? 0 : number(text), text));
    }
    Comparator<Weighted> order = isAlphabetic ? BY_TEXT : BY_NUMBER;
    weighted.sort(request.isDescending() ? order.reversed() : order);
    elements.clear();
    weighted.forEach(each -> elements.add(each.element));
  }

  private byte @Nullable [] textFor(byte[] element, SortPattern by) {
    ByteBuffer view = by.valueFor(element, keyspace);
    if (view == null) {
      return null;
    }
    bytes.add(view.remaining());
    return KeyLayout.bytes(view);
  }

  /**
   * Parses a whole string like C's strtod: spaces before the number do not matter, and a zero byte
   * ends it. An empty or missing string counts as 0.
   */
  private static double number(byte @Nullable [] text) {
    int from = 0;
    int to = 0;
    while (text != null && to < text.length && text[to] != 0) {
      to++;
    }
    if (text == null || to == 0) {
      return 0;
    }
    while (from < to && (text[from] == ' ' || (text[from] >= '\t' && text[from] <= '\r'))) {
      from++;
    }
    Errors.require(from != to, NOT_NUMBERS);
    return Scores.require(Arrays.copyOfRange(text, from, to), 0, NOT_NUMBERS);
  }
}
