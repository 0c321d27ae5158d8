package heartwood.engine.history.summary;

/**
 * The first and the last revision of some writes. Immutable.
 *
 * <p>It is unbounded if the revision of one write is unknown.
 */
public record WriteSpan(long first, long last) {
  static final WriteSpan EMPTY = new WriteSpan(Long.MAX_VALUE, 0);

  /**
   * @param revision 0 if it is unknown
   */
  static WriteSpan of(long revision) {
    return new WriteSpan(revision, revision == 0 ? Long.MAX_VALUE : revision);
  }

  WriteSpan with(WriteSpan other) {
    return new WriteSpan(Math.min(first, other.first), Math.max(last, other.last));
  }

  boolean isBounded() {
    return first > 0 && first <= last;
  }

  void save(CursorWriter out) {
    out.number(first).number(last);
  }

  static WriteSpan load(CursorReader in) {
    return new WriteSpan(in.number(), in.number());
  }
}
