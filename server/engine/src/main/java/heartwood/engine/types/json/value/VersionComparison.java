package heartwood.engine.types.json.value;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the values of two versions of a document, without reading the pages that they share.
 * Confined to the thread of its keyspace, valid within one command.
 */
public final class VersionComparison {

  /** The entries {@code oldFrom <= i < oldTo} have become {@code newFrom <= i < newTo}. */
  public record Span(int oldFrom, int oldTo, int newFrom, int newTo) {}

  private final @Nullable LongPredicate isShared;

  /**
   * @param isShared whether a page and all values below it are unchanged; null if that is unknown
   */
  VersionComparison(@Nullable LongPredicate isShared) {
    this.isShared = isShared;
  }

  /** Where two arrays or two objects may differ, in order. Their other entries are the same. */
  public List<Span> spans(JsonValue is, JsonValue was) {
    List<Span> spans = new ArrayList<>();
    int oldFrom = 0;
    int newFrom = 0;
    if (isShared != null
        && is.isPaged()
        && was.isPaged()
        && is.tree().root() == was.tree().root()) {
      // An edit never reorders pages, so both trees have the same list of shared ones.
      Iterator<PageTree.Subtree> older = was.tree().subtrees(was.size(), isShared).iterator();
      for (PageTree.Subtree shared : is.tree().subtrees(is.size(), isShared)) {
        int oldTo = older.next().first();
        addUnlessEmpty(spans, new Span(oldFrom, oldTo, newFrom, shared.first()));
        oldFrom = oldTo + shared.count();
        newFrom = shared.first() + shared.count();
      }
    }
    addUnlessEmpty(spans, new Span(oldFrom, was.size(), newFrom, is.size()));
    return spans;
  }

  private static void addUnlessEmpty(List<Span> spans, Span span) {
    if (span.oldFrom < span.oldTo || span.newFrom < span.newTo) {
      spans.add(span);
    }
  }

  /** Whether both have the same text. */
  public boolean isSame(JsonValue is, JsonValue was) {
    if (isShared == null || is.tag != was.tag || is.size() != was.size() || is.size() == 0) {
      return is.isSameInOrder(was);
    }
    if (is.tag == Encoding.STRING) {
      return spans(is, was).isEmpty() || is.isSameInOrder(was);
    }
    int compared = 0;
    for (Span span : spans(is, was)) {
      // Shared entries that have moved must be compared too.
      int from = span.oldFrom == span.newFrom ? span.newFrom : compared;
      Iterator<JsonValue> older = was.children(from).iterator();
      for (JsonValue child : is.children(from, span.newTo)) {
        JsonValue old = older.next();
        if (!child.hasNameOf(old) || !isSame(child, old)) {
          return false;
        }
      }
      compared = span.newTo;
    }
    return true;
  }
}
