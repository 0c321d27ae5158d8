package heartwood.engine.command;

import heartwood.engine.command.spec.AsciiWords;
import heartwood.resp.Request;
import org.jspecify.annotations.Nullable;

/**
 * Finds a command by a word of a request, ignoring case and without creating a string. Uses open
 * addressing and is at most a quarter full, so nearly every search ends at its first slot. Filled
 * by one thread, then read by any.
 */
final class WordIndex {
  /** The golden ratio, which spreads the bytes of a prefix over the upper bits. */
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private record Entry(long prefix, String word, CommandSpec spec) {}

  private @Nullable Entry[] slots = new Entry[16];
  private int count;

  void put(String word, CommandSpec spec) {
    if (4 * ++count > slots.length) {
      @Nullable Entry[] former = slots;
      slots = new Entry[2 * former.length];
      for (Entry entry : former) {
        if (entry != null) {
          insert(entry);
        }
      }
    }
    insert(new Entry(AsciiWords.prefix(Arguments.of(word), 0), word, spec));
  }

  @Nullable CommandSpec find(Request request, int argument) {
    long prefix = AsciiWords.prefix(request, argument);
    boolean isWhole = request.length(argument) <= AsciiWords.PREFIX_LETTERS;
    for (int slot = firstSlot(prefix); ; slot = nextSlot(slot)) {
      Entry entry = slots[slot];
      if (entry == null) {
        return null;
      }
      if (entry.prefix() == prefix
          && (isWhole || AsciiWords.equal(request, argument, entry.word()))) {
        return entry.spec();
      }
    }
  }

  private void insert(Entry entry) {
    int slot = firstSlot(entry.prefix());
    while (slots[slot] != null) {
      slot = nextSlot(slot);
    }
    slots[slot] = entry;
  }

  private int firstSlot(long prefix) {
    return (int) ((prefix * MULTIPLIER) >>> 48) & (slots.length - 1);
  }

  private int nextSlot(int slot) {
    return (slot + 1) & (slots.length - 1);
  }
}
