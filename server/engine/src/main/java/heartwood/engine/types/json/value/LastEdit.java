package heartwood.engine.types.json.value;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the last revision that edited a paged document has changed it. With that, a merge compares
 * two successive versions without reading all of them. Immutable.
 *
 * <pre>
 *   revision │ previous revision │ counts │ positions │ pages, all as varints
 *   counts = number of positions + 256 (number of pages + 1), or + 0 if the pages are unknown
 * </pre>
 *
 * @param previous the revision of the edit before it, or 0. A rewrite has its own revision here, so
 *     it builds on no older version
 * @param positions lead from the root to a value that contains all changes
 * @param pages the older pages of {@link PageTree}s with a change in or below them, in ascending
 *     order; null if they are unknown
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record LastEdit(long revision, long previous, int[] positions, long @Nullable [] pages) {
  static final LastEdit NONE = new LastEdit(0, 0, new int[0], null);

  /** Bounds the metadata row. Logged commands depend on this number. */
  private static final int MAX_PAGES = 256;

  private static final int POSITION_COUNTS = 256;

  /** For a document that is set whole, and keeps its object. */
  static LastEdit ofRewrite(long revision) {
    return new LastEdit(revision, revision, new int[0], null);
  }

  boolean isRewriteIn(long otherRevision) {
    return revision == otherRevision && previous == otherRevision;
  }

  /**
   * Adds a change of a value.
   *
   * @param listsPages whether the cluster version stores the pages
   */
  LastEdit with(long editRevision, JsonValue value, boolean listsPages) {
    int[] path = new int[value.depth()];
    int level = path.length;
    for (JsonValue each = value; each != null && level > 0; each = each.parent()) {
      path[--level] = each.index();
    }
    if (editRevision != revision) {
      return new LastEdit(editRevision, revision, path, listsPages ? new long[0] : null);
    }
    int common = Arrays.mismatch(positions, path);
    return common < 0 ? this : new LastEdit(revision, previous, Arrays.copyOf(path, common), pages);
  }

  /** Adds the pages of one command. */
  LastEdit with(Set<Long> edited) {
    if (pages == null) {
      return this;
    }
    long[] all = Arrays.copyOf(pages, pages.length + edited.size());
    int count = pages.length;
    for (long page : edited) {
      if (!mayHaveEdited(page)) {
        all[count++] = page;
      }
    }
    Arrays.sort(all, 0, count);
    return new LastEdit(
        revision, previous, positions, count > MAX_PAGES ? null : Arrays.copyOf(all, count));
  }

  boolean mayHaveEdited(long page) {
    return pages == null || Arrays.binarySearch(pages, page) >= 0;
  }

  void encode(Bytes out) {
    int counts = positions.length + (pages == null ? 0 : POSITION_COUNTS * (pages.length + 1));
    out.addVarint(revision).addVarint(previous).addVarint(counts);
    for (int position : positions) {
      out.addVarint(position);
    }
    for (int i = 0; pages != null && i < pages.length; i++) {
      out.addVarint(pages[i]);
    }
  }

  static LastEdit decode(ByteBuffer in) {
    long revision = Varint.get(in);
    long previous = Varint.get(in);
    int counts = (int) Varint.get(in);
    int[] positions = new int[counts % POSITION_COUNTS];
    Arrays.setAll(positions, each -> (int) Varint.get(in));
    long[] pages = null;
    if (counts >= POSITION_COUNTS) {
      pages = new long[counts / POSITION_COUNTS - 1];
      Arrays.setAll(pages, each -> Varint.get(in));
    }
    return new LastEdit(revision, previous, positions, pages);
  }
}
