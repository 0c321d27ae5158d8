package heartwood.engine.types.json.value;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The entries of a large string, array or object, in a B-tree that is searched by position. The
 * root keeps its page number, so a change inside does not reach the value's parent. Empty pages are
 * removed, but others are not merged. Confined to the thread of its keyspace.
 *
 * <pre>
 *   leaf     01 │ count 4 │ entries, see {@link Encoding}
 *   branch   02 │ count 4 │ for each child: count 4 │ page 8
 * </pre>
 *
 * <p>A count is the number of entries in or below the page.
 *
 * @param tag says what an entry is
 */
record PageTree(Pages pages, byte tag, long root) {
  /** A larger page is split, unless it has only one entry. Logged commands depend on this size. */
  static final int MAX_PAGE_BYTES = 2048;

  private static final byte LEAF = 1;
  private static final byte BRANCH = 2;
  private static final int HEAD_BYTES = 5;
  private static final int CHILD_BYTES = 12;

  /** Stores entries, of which there is at least one. */
  static PageTree create(Pages pages, byte tag, Run entries, int count) {
    PageTree tree = new PageTree(pages, tag, pages.add(new byte[0]));
    int length = entries.to() - entries.from();
    pages.meter.collect(length);
    tree.setRoot(pageOf(LEAF, count, entries));
    pages.meter.collect(-length);
    return tree;
  }

  /** The entries from one that exists to the end of its leaf. */
  Run seek(int index) {
    return seek(index, number -> {});
  }

  /** Also reports the pages from the root to that leaf. */
  Run seek(int index, LongConsumer visitor) {
    visitor.accept(root);
    byte[] page = pages.get(root);
    int rest = index;
    while (page[0] == BRANCH) {
      ByteBuffer children = ByteBuffer.wrap(page);
      int at = HEAD_BYTES;
      for (; rest >= children.getInt(at); at += CHILD_BYTES) {
        rest -= children.getInt(at);
      }
      pages.meter.steps(30 + at / CHILD_BYTES);
      long number = children.getLong(at + Integer.BYTES);
      visitor.accept(number);
      page = pages.get(number);
    }
    pages.meter.steps(30 + (tag == Encoding.STRING ? 0 : 2L * rest));
    return new Run(page, Encoding.skipEntries(tag, page, HEAD_BYTES, rest), page.length);
  }

  /** Replaces the entries {@code from <= i < to}. At least one entry must be left. */
  void splice(int from, int to, byte[] entries, int entryCount) {
    setRoot(spliced(root, from, to, entries, entryCount));
  }

  /** Visits all pages, each after its children. */
  void forEachPage(LongConsumer visitor) {
    forEachPage(root, visitor);
  }

  private void forEachPage(long number, LongConsumer visitor) {
    pages.meter.steps(50); // A page that was read before costs no other steps.
    ByteBuffer page = ByteBuffer.wrap(pages.get(number));
    for (int at = HEAD_BYTES; page.get(0) == BRANCH && at < page.limit(); at += CHILD_BYTES) {
      forEachPage(page.getLong(at + Integer.BYTES), visitor);
    }
    visitor.accept(number);
  }

  /** The entries in or below one page. */
  record Subtree(int first, int count) {}

  /** The highest pages that pass a test, in order. It reads only the pages that fail it. */
  List<Subtree> subtrees(int size, LongPredicate test) {
    List<Subtree> found = new ArrayList<>();
    collect(root, new Subtree(0, size), test, found);
    return found;
  }

  private void collect(long number, Subtree entries, LongPredicate test, List<Subtree> found) {
    pages.meter.steps(30);
    if (test.test(number)) {
      found.add(entries);
      return;
    }
    ByteBuffer page = ByteBuffer.wrap(pages.get(number));
    int first = entries.first();
    for (int at = HEAD_BYTES; page.get(0) == BRANCH && at < page.limit(); at += CHILD_BYTES) {
      collect(page.getLong(at + Integer.BYTES), new Subtree(first, page.getInt(at)), test, found);
      first += page.getInt(at);
    }
  }

  /** A page after a splice. It may be empty, or too large. */
  private byte[] spliced(long pageNumber, int from, int to, byte[] entries, int entryCount) {
    pages.markEdited(pageNumber);
    byte[] page = pages.get(pageNumber);
    int begin = HEAD_BYTES;
    int end;
    byte[] middle = entries;
    if (page[0] == LEAF) {
      begin = Encoding.skipEntries(tag, page, begin, from);
      end = Encoding.skipEntries(tag, page, begin, to - from);
    } else {
      ByteBuffer children = ByteBuffer.wrap(page);
      int first = 0;
      while (begin + CHILD_BYTES < page.length && first + children.getInt(begin) <= from) {
        first += children.getInt(begin);
        begin += CHILD_BYTES;
      }
      Bytes changed = new Bytes(pages.meter, CHILD_BYTES);
      for (end = begin; end == begin || first < to; end += CHILD_BYTES) {
        long number = children.getLong(end + Integer.BYTES);
        int last = Math.min(children.getInt(end), to - first);
        byte[] child =
            end == begin
                ? spliced(number, from - first, last, entries, entryCount)
                : spliced(number, 0, last, new byte[0], 0);
        store(child, number, changed);
        first += children.getInt(end);
      }
      middle = changed.finish();
    }
    if (Arrays.equals(page, begin, end, middle, 0, middle.length)) {
      return page;
    }
    pages.meter.steps(50 + (begin + page.length) / 4);
    Bytes out = new Bytes(pages.meter, page.length - (end - begin) + middle.length);
    out.next(HEAD_BYTES).put(page[0]).putInt(countOf(page) - (to - from) + entryCount);
    return out.add(page, HEAD_BYTES, begin).add(middle).add(page, end, page.length).finish();
  }

  /** Adds levels until the page fits into the root. */
  private void setRoot(byte[] page) {
    if (fits(page)) {
      pages.set(root, page);
    } else {
      Bytes branch = new Bytes(pages.meter, HEAD_BYTES + 2 * CHILD_BYTES);
      branch.add(BRANCH).add(page, 1, HEAD_BYTES);
      store(page, pages.add(new byte[0]), branch);
      setRoot(branch.finish());
    }
  }

  /** Stores a page, or splits it into some of about equal size. Lists the result as children. */
  private void store(byte[] page, long number, Bytes children) {
    if (countOf(page) == 0) {
      pages.delete(number);
      return;
    }
    int length = page.length - HEAD_BYTES;
    int wantedBytes = 1 + length / (1 + (length - 1) / (MAX_PAGE_BYTES - HEAD_BYTES));
    for (int at = HEAD_BYTES; at < page.length; ) {
      byte[] part = fits(page) ? page : partOf(page, at, wantedBytes);
      long partNumber = at == HEAD_BYTES ? number : pages.add(new byte[0]);
      pages.set(partNumber, part);
      children.add(part, 1, HEAD_BYTES).next(Long.BYTES).putLong(partNumber);
      at += part.length - HEAD_BYTES;
    }
  }

  /** A page of the entries or children from a position on, until it has the wanted bytes. */
  private byte[] partOf(byte[] page, int from, int wantedBytes) {
    int end = from;
    int count = 0;
    while (end < page.length && end - from < wantedBytes) {
      int next = page[0] == LEAF ? Encoding.skipEntries(tag, page, end, 1) : end + CHILD_BYTES;
      if (count > 0 && HEAD_BYTES + next - from > MAX_PAGE_BYTES) {
        break;
      }
      count += page[0] == LEAF ? 1 : ByteBuffer.wrap(page).getInt(end);
      end = next;
    }
    pages.meter.steps(100 + end - from);
    return pageOf(page[0], count, new Run(page, from, end));
  }

  private static byte[] pageOf(byte level, int count, Run content) {
    int length = content.to() - content.from();
    ByteBuffer page = ByteBuffer.allocate(HEAD_BYTES + length).put(level).putInt(count);
    return page.put(content.bytes(), content.from(), length).array();
  }

  private static boolean fits(byte[] page) {
    return page.length <= MAX_PAGE_BYTES || countOf(page) == 1;
  }

  private static int countOf(byte[] page) {
    return ByteBuffer.wrap(page).getInt(1);
  }
}
