package heartwood.storage.lmdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.storage.Hole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a damaged LMDB file without mapping or changing it, and says where rows may be lost. {@link
 * DataFileCheck} has the layout. Confined to one thread.
 */
public final class FileRemains implements AutoCloseable {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_TRIES = 3;

  /** A longer value is read only if its overflow page confirms the length. */
  private static final int MAX_UNCONFIRMED_BYTES = 1 << 20;

  private static final byte[] LOWEST = {};
  private static final byte[] HIGHEST = {-1, -1, -1, -1};

  /** Receives rows and holes in the order of their keys. */
  public interface Visitor {
    /** Whether the row's checksum matches. */
    default boolean isIntact(byte[] key, ByteBuffer row) {
      return true;
    }

    /** Corrects a damaged row and its key in place, if possible. */
    default boolean tryCorrect(byte[] key, ByteBuffer row) {
      return false;
    }

    void onRow(byte[] key, ByteBuffer row, boolean wasCorrected);

    default void onHole(Hole hole) {}

    /** A page may have the content of another time, as after a lost write. */
    default void onStalePage() {}
  }

  private record Node(byte[] key, ByteBuffer row, boolean wasCorrected) {}

  private final FileChannel channel;
  private final DataFileCheck file;
  private final List<Commit> commits = new ArrayList<>();

  /** Returns null if the directory has no such file. */
  public static @Nullable FileRemains open(Path directory) throws IOException {
    Path path = directory.resolve(DataFileCheck.FILE_NAME);
    return Files.notExists(path) ? null : new FileRemains(path);
  }

  private FileRemains(Path path) throws IOException {
    channel = FileChannel.open(path);
    file = new DataFileCheck(path, channel);
    file.intactMetas().forEach(meta -> commits.add(new Commit(meta)));
  }

  /**
   * Up to two, the newest first. LMDB overwrites no page of the older one before its next commit.
   */
  public List<Commit> commits() {
    return commits;
  }

  /** Visits the rows of all leaves, in no order. They may be of any table and any age. */
  public void scanAll(Visitor visitor) {
    for (long number = 0; number < file.pageCount(); number++) {
      nodesOf(page(number), visitor).stream()
          .filter(Objects::nonNull)
          .forEach(node -> visitor.onRow(node.key, node.row, node.wasCorrected));
    }
  }

  /** Visits the rows of the leaves that are not excluded, without following a tree. */
  void scan(BitSet excluded, Visitor visitor) {
    List<Map.Entry<byte[], Integer>> leaves = new ArrayList<>();
    for (int at = excluded.nextClearBit(0);
        at < file.pageCount();
        at = excluded.nextClearBit(at + 1)) {
      int number = at;
      nodesOf(page(at), visitor).stream()
          .filter(Objects::nonNull)
          .findFirst()
          .ifPresent(node -> leaves.add(Map.entry(node.key, number)));
    }
    leaves.sort(Map.Entry.comparingByKey(Arrays::compareUnsigned));
    byte[] last = LOWEST;
    for (Map.Entry<byte[], Integer> leaf : leaves) {
      for (Node node : nodesOf(page(leaf.getValue()), visitor)) {
        if (node != null && isBefore(last, node.key)) {
          last = node.key;
          visitor.onRow(node.key, node.row, node.wasCorrected);
        }
      }
    }
  }

  /** The tables as one meta page describes them. */
  public final class Commit {
    private final ByteBuffer meta;
    private final Map<String, ByteBuffer> tables = new TreeMap<>();

    private Commit(ByteBuffer meta) {
      this.meta = meta;
      walkTree(
          record(1),
          new BitSet(),
          (name, row, wasCorrected) -> {
            if (row.remaining() == DataFileCheck.TABLE_BYTES) {
              tables.put(new String(name, UTF_8), row.order(ByteOrder.nativeOrder()));
            }
          });
    }

    private ByteBuffer record(int position) {
      return meta.slice(
              DataFileCheck.META_TABLES + position * DataFileCheck.TABLE_BYTES,
              DataFileCheck.TABLE_BYTES)
          .order(meta.order());
    }

    public Set<String> names() {
      return tables.keySet();
    }

    public boolean hasAllNames() {
      return tables.size() == record(1).getLong(32);
    }

    /** LMDB's count of a table's rows. */
    public long rowCount(String table) {
      ByteBuffer record = tables.get(table);
      return record == null ? 0 : record.getLong(32);
    }

    /** Follows a table's tree. */
    public void walk(String table, Visitor visitor) {
      ByteBuffer record = tables.get(table);
      if (record == null) {
        visitor.onHole(new Hole(LOWEST, HIGHEST));
      } else {
        walkTree(record, new BitSet(), visitor);
      }
    }

    /**
     * Finds a table's leaves without its branches: they are neither free nor in another table. It
     * reports no holes, so the caller must prove the result.
     */
    public void search(String table, Visitor visitor) {
      BitSet others = freePages();
      tables.forEach(
          (name, record) -> {
            if (!name.equals(table)) {
              walkTree(record, others, (key, row, wasCorrected) -> {});
            }
          });
      scan(others, visitor);
    }

    BitSet freePages() {
      BitSet free = new BitSet();
      try {
        file.forEachFreePage(
            meta, Long.MAX_VALUE, number -> free.set(isInFile(number) ? (int) number : 0));
      } catch (IOException unreadable) {
        free.clear();
      }
      return free;
    }
  }

  private void walkTree(ByteBuffer record, BitSet seen, Visitor visitor) {
    if (record.getLong(40) != -1) {
      walkPage(record.getLong(40), 1, new Hole(LOWEST, HIGHEST), seen, visitor);
    }
  }

  private void walkPage(long number, int level, Hole range, BitSet seen, Visitor visitor) {
    if (!isInFile(number) || level > MAX_DEPTH) {
      visitor.onHole(range);
      return;
    }
    seen.set((int) number);
    TreePage page = page(number);
    if (page.isSound(number, false, range.from(), range.to())) {
      for (int i = 0; i < page.nodeCount(); i++) {
        Hole part =
            new Hole(
                i == 0 ? range.from() : page.key(i),
                i + 1 < page.nodeCount() ? page.key(i + 1) : range.to());
        walkPage(page.child(i), level + 1, part, seen, visitor);
      }
    } else if (page.number() == number
        || (page.isSound(page.number(), true, range.from(), range.to())
            && Long.bitCount(page.number() ^ number) == 1)) {
      if (page.number() != number) {
        visitor.onStalePage(); // Unless the table's sum proves that only this bit has flipped.
      }
      walkLeaf(page, range, visitor);
    } else {
      visitor.onHole(range); // It may be an older version of the right page.
    }
  }

  private void walkLeaf(TreePage page, Hole range, Visitor visitor) {
    List<@Nullable Node> nodes = nodesOf(page, visitor);
    if (page.isSound(page.number(), false, LOWEST, null)
        || page.isOverflow()
        || nodes.stream()
            .anyMatch(
                node ->
                    node != null
                        && (isBefore(node.key, range.from()) || !isBefore(node.key, range.to())))) {
      visitor.onStalePage();
      visitor.onHole(range);
      return;
    }
    if (page.mayBeLeaf()
        && page.isFilledExactly(true)
        && IntStream.range(0, nodes.size())
            .anyMatch(
                i ->
                    nodes.get(i) == null
                        && page.flags(i) == DataFileCheck.NODE_IS_OVERFLOW
                        && !isZeroed(page.value(i).getLong(0)))) {
      visitor.onHole(range); // This may be an older leaf, whose long value was overwritten since.
      return;
    }
    byte[] next = range.from();
    boolean isInHole = false;
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      if (node == null
          || isBefore(node.key, next)
          || (i + 1 < nodes.size() && !isInOrder(node, nodes.get(i + 1)))) {
        isInHole = true;
        continue;
      }
      if (isInHole) {
        visitor.onHole(new Hole(next, node.key));
      }
      isInHole = false;
      next = Hole.of(node.key).to();
      visitor.onRow(node.key, node.row, node.wasCorrected);
    }
    if (isInHole || !page.isFilledExactly(true)) { // The count of its nodes may be too low.
      visitor.onHole(new Hole(next, range.to()));
    }
  }

  private boolean isZeroed(long number) {
    return !isInFile(number) || page(number).number() == 0;
  }

  private static boolean isInOrder(Node node, @Nullable Node next) {
    return next == null || isBefore(node.key, next.key);
  }

  /** Reads any page as a leaf. A node that is no row is null. */
  private List<@Nullable Node> nodesOf(TreePage page, Visitor visitor) {
    List<@Nullable Node> nodes = new ArrayList<>();
    // A damaged count can reach far beyond the page. Those nodes would all be null.
    int count = Math.min(page.nodeCount(), file.pageBytes() / Short.BYTES);
    for (int i = 0; page.mayBeLeaf() && i < count; i++) {
      try {
        byte[] key = page.key(i);
        ByteBuffer row = valueOf(page, i).order(ByteOrder.BIG_ENDIAN);
        boolean isIntact = visitor.isIntact(key, row);
        nodes.add(
            key.length > 0 && (isIntact || visitor.tryCorrect(key, row))
                ? new Node(key, row, !isIntact)
                : null);
      } catch (IndexOutOfBoundsException outsideThePage) {
        nodes.add(null);
      }
    }
    if (nodes.isEmpty()) {
      nodes.add(null);
    }
    return nodes;
  }

  private ByteBuffer valueOf(TreePage page, int i) {
    if (page.flags(i) != DataFileCheck.NODE_IS_OVERFLOW) {
      return page.value(i);
    }
    long first = Objects.checkIndex(page.value(i).getLong(0), file.pageCount());
    long offset = first * file.pageBytes();
    long pages =
        Math.min(file.pageCount() - first, read(offset, DataFileCheck.HEADER_BYTES).getInt(12));
    Objects.checkIndex(
        page.valueBytes(i), Math.max(MAX_UNCONFIRMED_BYTES, pages * file.pageBytes()));
    return read(offset + DataFileCheck.HEADER_BYTES, page.valueBytes(i));
  }

  private TreePage page(long number) {
    return new TreePage(read(number * file.pageBytes(), file.pageBytes()), false);
  }

  /** What stays unreadable is zeros, which pass no check. */
  private ByteBuffer read(long offset, int length) {
    for (int tries = 1; ; tries++) {
      try {
        return file.read(offset, length);
      } catch (ClosedChannelException interrupted) {
        throw new UncheckedIOException(interrupted);
      } catch (IOException e) {
        if (tries == MAX_TRIES) {
          return ByteBuffer.allocate(length);
        }
      }
    }
  }

  private boolean isInFile(long number) {
    return number >= 0 && number < file.pageCount();
  }

  private static boolean isBefore(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
