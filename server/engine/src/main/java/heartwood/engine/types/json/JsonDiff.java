package heartwood.engine.types.json;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.Excerpt;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.SequenceDiff;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.types.json.value.VersionComparison;
import heartwood.engine.types.json.value.VersionComparison.Span;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the paths at which two documents differ. A large array or object is added as an empty one
 * and then filled, and is emptied before it is removed. Confined to the thread of its keyspace,
 * valid within one command.
 */
final class JsonDiff {
  private static final int MAX_WHOLE_BYTES = 64 << 10;

  /** About the text of a number, or the punctuation of another value. */
  private static final int VALUE_BYTES = 8;

  /** A member or an element of the value at the parent path. Null is the root's path. */
  private record Path(@Nullable Path parent, byte @Nullable [] name, long index) {}

  /** Reads an array's elements by rising index. A seek for each would decode its page again. */
  private static final class ArrayWalk {
    private final JsonValue array;
    private Iterator<JsonValue> rest = Collections.emptyIterator();
    private @Nullable JsonValue current;

    ArrayWalk(JsonValue array) {
      this.array = array;
    }

    JsonValue get(long index) {
      if (current == null) {
        rest = array.children((int) index).iterator();
      }
      while (current == null || current.index() < index) {
        current = rest.next();
      }
      return current;
    }
  }

  private final VersionComparison versions;
  private final Keyspace view;
  private final DiffPage page;

  private JsonDiff(VersionComparison versions, Keyspace view, DiffPage page) {
    this.versions = versions;
    this.view = view;
    this.page = page;
  }

  static boolean diff(ValuePair values, DiffPage page) {
    long mark = values.after().meter().collectedBytes();
    JsonDocument was = JsonType.JSON.open(values.before(), values.was());
    JsonDocument is = JsonType.JSON.open(values.after(), values.is());
    boolean isComplete =
        new JsonDiff(is.comparedWith(was), values.after(), page)
            .diffAt(null, was.exists() ? was.root() : null, is.exists() ? is.root() : null);
    values.after().meter().dropCollectedSince(mark);
    return isComplete;
  }

  private boolean diffAt(@Nullable Path path, @Nullable JsonValue was, @Nullable JsonValue is) {
    if (was != null && is != null && was.kind() == is.kind()) {
      if (isContainer(is)) {
        return diffChildren(path, was, is);
      } else if (versions.isSame(is, was)) {
        page.spend(DiffPage.ROW_WORK / 2);
        page.spendOnBytes(is.size());
        return true;
      }
    }
    JsonValue emptied = emptyIfLarge(was);
    JsonValue unfilled = emptyIfLarge(is);
    return page.inOrder(
        () -> emptied == null || diffAt(path, was, emptied),
        () ->
            page.addExcerpts(
                "path",
                textOf(path).finish(),
                print(emptied == null ? was : emptied),
                print(unfilled == null ? is : unfilled)),
        () -> unfilled == null || diffAt(path, unfilled, is));
  }

  private boolean diffChildren(@Nullable Path path, JsonValue was, JsonValue is) {
    List<Span> spans = versions.spans(is, was);
    return page.forEach(
        0,
        spans.size(),
        i ->
            is.kind() == JsonKind.ARRAY
                ? diffElements(path, was, is, spans.get((int) i))
                : diffMembers(path, was, is, spans.get((int) i)));
  }

  private boolean diffMembers(@Nullable Path path, JsonValue was, JsonValue is, Span span) {
    LongPredicate removed =
        i -> {
          JsonValue member = was.child((int) i);
          page.spend(DiffPage.ROW_WORK / 2);
          return namesake(member, is, i - span.oldFrom() + span.newFrom()) != null
              || diffAt(new Path(path, member.name(), 0), member, null);
        };
    LongPredicate written =
        i -> {
          JsonValue member = is.child((int) i);
          return diffAt(
              new Path(path, member.name(), 0),
              namesake(member, was, i - span.newFrom() + span.oldFrom()),
              member);
        };
    return page.inOrder(
        () -> page.forEach(span.oldFrom(), span.oldTo(), removed),
        () -> page.forEach(span.newFrom(), span.newTo(), written));
  }

  /** A lookup by name reads another page, so the likely position and its neighbours come first. */
  private static @Nullable JsonValue namesake(JsonValue member, JsonValue object, long likely) {
    for (long position : new long[] {likely, likely - 1, likely + 1}) {
      JsonValue other =
          position >= 0 && position < object.size() ? object.child((int) position) : null;
      if (other != null && other.hasNameOf(member)) {
        return other;
      }
    }
    return object.member(requireNonNull(member.name()));
  }

  private boolean diffElements(
      @Nullable Path path, JsonValue oldArray, JsonValue newArray, Span span) {
    ArrayWalk older = new ArrayWalk(oldArray);
    ArrayWalk newer = new ArrayWalk(newArray);
    SequenceDiff.Elements<JsonValue> elements =
        new SequenceDiff.Elements<>() {
          @Override
          public JsonValue older(long index) {
            return older.get(index);
          }

          @Override
          public JsonValue newer(long index) {
            return newer.get(index);
          }

          @Override
          public boolean isSame(JsonValue was, JsonValue is) {
            return versions.isSame(is, was);
          }

          @Override
          public boolean diff(long index, @Nullable JsonValue was, @Nullable JsonValue is) {
            return diffAt(new Path(path, null, index), was, is);
          }
        };
    return new SequenceDiff(span.oldFrom(), span.oldTo(), span.newFrom(), span.newTo())
        .diff(elements, page);
  }

  private static boolean isContainer(JsonValue value) {
    return value.kind() == JsonKind.ARRAY || value.kind() == JsonKind.OBJECT;
  }

  private static @Nullable JsonValue emptyIfLarge(@Nullable JsonValue value) {
    if (value == null || !isContainer(value) || bytesLeft(value, MAX_WHOLE_BYTES) >= 0) {
      return null;
    }
    return value.kind() == JsonKind.ARRAY ? JsonValue.emptyArray() : JsonValue.emptyObject();
  }

  /** Subtracts about the length of a value's text, but stops reading below zero. */
  private static long bytesLeft(JsonValue value, long bytes) {
    long left = bytes - VALUE_BYTES - value.size();
    for (Iterator<JsonValue> children = value.children().iterator();
        left >= 0 && children.hasNext(); ) {
      JsonValue child = children.next();
      byte[] name = child.name();
      left = bytesLeft(child, left - (name == null ? 0 : name.length));
    }
    return left;
  }

  private @Nullable Excerpt print(@Nullable JsonValue value) {
    return value == null ? null : JsonTree.textOf(value, view, page.maxValueBytes());
  }

  private PathText textOf(@Nullable Path path) {
    if (path == null) {
      return new PathText(page.maxValueBytes());
    }
    PathText above = textOf(path.parent);
    return path.name == null ? above.addIndex(path.index) : above.addName(path.name);
  }
}
