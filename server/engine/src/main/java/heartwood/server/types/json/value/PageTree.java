package heartwood.server.types.json.value;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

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
  static PageTree create(Pages pages, byte tag, Run entries) {
    PageTree tree = new PageTree(pages, tag, pages.add(new byte[0]));
    tree.setRoot(LEAF, entries);
    return tree;
  }

  /** The entries from one that exists to the end of its leaf. */
  Run seek(int index) {
    byte[] page = pages.get(root);
    int rest = index;
    while (page[0] == BRANCH) {
      ByteBuffer children = ByteBuffer.wrap(page);
      int at = HEAD_BYTES;
      for (; rest >= children.getInt(at); at += CHILD_BYTES) {
        rest -= children.getInt(at);
      }
      pages.meter.steps(30 + at / CHILD_BYTES);
      page = pages.get(children.getLong(at + Integer.BYTES));
    }
    pages.meter.steps(30 + (tag == Encoding.STRING ? 0 : 2L * rest));
    return new Run(page, Encoding.skipEntries(tag, page, HEAD_BYTES, rest), page.length);
  }

  /** Replaces the entries {@code from <= i < to}. At least one entry must be left. */
  void splice(int from, int to, byte[] entries) {
    byte[] page = pages.get(root);
    setRoot(page[0], spliced(page, from, to, entries));
  }

  /** Visits all pages, each after its children. */
  void forEachPage(LongConsumer visitor) {
    forEachPage(root, visitor);
  }

  private void forEachPage(long number, LongConsumer visitor) {
    ByteBuffer page = ByteBuffer.wrap(pages.get(number));
    for (int at = HEAD_BYTES; page.get(0) == BRANCH && at < page.limit(); at += CHILD_BYTES) {
      forEachPage(page.getLong(at + Integer.BYTES), visitor);
    }
    visitor.accept(number);
  }

  /** The content of a page after a splice. It may be empty, or too large for one page. */
  private Run spliced(byte[] page, int from, int to, byte[] entries) {
    Bytes out = new Bytes(pages.meter, page.length + (page[0] == LEAF ? entries.length : 0));
    if (page[0] == LEAF) {
      int begin = Encoding.skipEntries(tag, page, HEAD_BYTES, from);
      int end = Encoding.skipEntries(tag, page, begin, to - from);
      out.add(page, HEAD_BYTES, begin).add(entries).add(page, end, page.length);
    } else {
      spliceChildren(page, from, to, entries, out);
    }
    return out.finishAsRun();
  }

  private void spliceChildren(byte[] page, int from, int to, byte[] entries, Bytes out) {
    ByteBuffer children = ByteBuffer.wrap(page);
    int at = HEAD_BYTES;
    int first = 0;
    for (;
        at + CHILD_BYTES < page.length && first + children.getInt(at) <= from;
        at += CHILD_BYTES) {
      first += children.getInt(at);
    }
    out.add(page, HEAD_BYTES, at);
    byte[] inserted = entries;
    do {
      int count = children.getInt(at);
      long number = children.getLong(at + Integer.BYTES);
      byte[] child = pages.get(number);
      Run content =
          spliced(child, Math.max(0, from - first), Math.min(count, to - first), inserted);
      cut(child[0], content, number, out);
      inserted = new byte[0];
      first += count;
      at += CHILD_BYTES;
    } while (first < to);
    out.add(page, at, page.length);
  }

  /** Adds levels until the content fits into the root. */
  private void setRoot(byte level, Run content) {
    if (content.to() - content.from() <= MAX_PAGE_BYTES - HEAD_BYTES
        || (level == LEAF && skip(level, content.bytes(), content.from()) == content.to())) {
      pages.set(root, firstPage(level, content, content.to()));
    } else {
      Bytes children = new Bytes(pages.meter, 2 * CHILD_BYTES);
      cut(level, content, pages.add(new byte[0]), children);
      setRoot(BRANCH, children.finishAsRun());
    }
  }

  /** Stores content in a page, and in further ones of about equal size. Lists them as children. */
  private void cut(byte level, Run content, long firstNumber, Bytes children) {
    int length = content.to() - content.from();
    if (length == 0) {
      pages.delete(firstNumber);
      return;
    }
    int pageCount = 1 + (length - 1) / (MAX_PAGE_BYTES - HEAD_BYTES);
    for (int at = content.from(); at < content.to(); ) {
      byte[] page =
          firstPage(level, new Run(content.bytes(), at, content.to()), 1 + length / pageCount);
      long number = firstNumber;
      if (at == content.from()) {
        pages.set(number, page);
      } else {
        number = pages.add(page);
      }
      children.add(page, 1, HEAD_BYTES).next(Long.BYTES).putLong(number);
      at += page.length - HEAD_BYTES;
    }
  }

  /** A page of the first entries or children, until it has the wanted bytes or is full. */
  private byte[] firstPage(byte level, Run content, int wantedBytes) {
    ByteBuffer bytes = ByteBuffer.wrap(content.bytes());
    int maxBytes = Math.min(content.to() - content.from(), MAX_PAGE_BYTES - HEAD_BYTES);
    int end = content.from();
    int count = 0;
    if (level == LEAF && tag == Encoding.STRING) {
      count = Math.min(maxBytes, wantedBytes);
      end += count;
    }
    while (count == 0 || end - content.from() < Math.min(maxBytes, wantedBytes)) {
      int next = skip(level, content.bytes(), end);
      if (count > 0 && next - content.from() > maxBytes) {
        break;
      }
      count += level == LEAF ? 1 : bytes.getInt(end);
      end = next;
    }
    int length = end - content.from();
    pages.meter.steps(100 + 2L * length);
    ByteBuffer page = ByteBuffer.allocate(HEAD_BYTES + length).put(level).putInt(count);
    return page.put(content.bytes(), content.from(), length).array();
  }

  private int skip(byte level, byte[] bytes, int at) {
    return level == LEAF ? Encoding.skipEntries(tag, bytes, at, 1) : at + CHILD_BYTES;
  }
}
