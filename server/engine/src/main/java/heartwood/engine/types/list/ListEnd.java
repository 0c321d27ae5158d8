package heartwood.engine.types.list;

import java.util.List;

/** The two ends of a list, in Redis' words. */
public enum ListEnd {
  LEFT,
  RIGHT;

  public ListEnd other() {
    return this == LEFT ? RIGHT : LEFT;
  }

  /** Adds an item to this end. */
  <T> void add(List<T> items, T item) {
    items.add(this == LEFT ? 0 : items.size(), item);
  }

  /** The item at this end. */
  <T> T of(List<T> items) {
    return items.get(this == LEFT ? 0 : items.size() - 1);
  }

  /** Removes the item at this end. */
  <T> T remove(List<T> items) {
    return items.remove(this == LEFT ? 0 : items.size() - 1);
  }
}
