package heartwood.engine.types.list;

import java.util.List;

/** The two ends of a list, in Redis' words. */
public enum ListEnd {
  LEFT,
  RIGHT;

  public ListEnd other() {
    return this == LEFT ? RIGHT : LEFT;
  }

  <T> void add(List<T> items, T item) {
    items.add(this == LEFT ? 0 : items.size(), item);
  }

  <T> T of(List<T> items) {
    return items.get(this == LEFT ? 0 : items.size() - 1);
  }

  <T> T remove(List<T> items) {
    return items.remove(this == LEFT ? 0 : items.size() - 1);
  }
}
