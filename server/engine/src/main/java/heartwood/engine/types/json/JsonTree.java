package heartwood.engine.types.json;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.Excerpt;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.TreeType.Changes;
import heartwood.engine.history.TreeType.Shape;
import heartwood.engine.history.TreeType.Tree;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.types.json.value.VersionComparison;
import heartwood.engine.types.json.value.VersionComparison.Span;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A document as a merge sees it: objects are the branches of a {@link TreeType}, and all other
 * values are leaves. Confined to the thread of its keyspace, valid within one command.
 */
record JsonTree(JsonDocument document, Keyspace keyspace) implements Tree {
  @Override
  public Shape shape(List<byte[]> path) {
    return shapeOf(find(path));
  }

  @Override
  public Iterable<byte[]> names(List<byte[]> path) {
    Iterable<JsonValue> members = get(path).children();
    return () ->
        StreamSupport.stream(members.spliterator(), false)
            .map(each -> requireNonNull(each.name()))
            .iterator();
  }

  @Override
  public boolean isSameLeaf(List<byte[]> path, Tree other) {
    return get(path).isSameInOrder(((JsonTree) other).get(path));
  }

  @Override
  public @Nullable Long integerAt(List<byte[]> path) {
    JsonValue value = find(path);
    return value != null && value.kind() == JsonKind.INTEGER && Math.abs(value.asDouble()) < 1e18
        ? value.asLong()
        : null;
  }

  @Override
  public Excerpt shown(List<byte[]> path, int maxBytes) {
    return textOf(get(path), keyspace, maxBytes);
  }

  /** An old log entry prints the whole text, because it must fail for the same lack of memory. */
  static Excerpt textOf(JsonValue value, Keyspace keyspace, int maxBytes) {
    JsonMeter meter = JsonMeter.of(keyspace);
    return keyspace.meter().countsHistory()
        ? JsonPrinter.excerpt(value, meter, maxBytes)
        : Excerpt.of(JsonPrinter.compact(value, meter), maxBytes);
  }

  @Override
  public long changesSince(Tree older, Changes changes) {
    JsonDocument oldDocument = ((JsonTree) older).document;
    int[] positions = document.changedSince(oldDocument);
    if (positions == null) {
      return 0;
    }
    List<byte[]> path = new ArrayList<>();
    JsonValue is = find(path);
    JsonValue was = ((JsonTree) older).find(path);
    boolean isInArray = false;
    for (int position : positions) {
      is = requireNonNull(is).child(position);
      was = requireNonNull(was).child(position);
      isInArray |= is.name() == null;
      if (!isInArray) {
        path.add(requireNonNull(is.name()));
      }
    }
    VersionComparison versions = document.comparedWith(oldDocument);
    if (!isInArray) {
      new Walk(versions, path, changes).compare(is, was);
    } else if (!versions.isSame(requireNonNull(is), requireNonNull(was))) {
      changes.onChange(path, Shape.LEAF, true);
    }
    return document.readBytes() + oldDocument.readBytes();
  }

  /** Reports the changes at and below a path. */
  private record Walk(VersionComparison versions, List<byte[]> path, Changes changes) {

    void compare(@Nullable JsonValue is, @Nullable JsonValue was) {
      if (is != null && is.kind() == JsonKind.OBJECT) {
        boolean wasObject = shapeOf(was) == Shape.BRANCH;
        if (!wasObject) {
          changes.onChange(path, shapeOf(was), false);
        }
        JsonValue old = wasObject ? requireNonNull(was) : JsonValue.emptyObject();
        versions.spans(is, old).forEach(span -> compareMembers(is, old, span));
      } else if (is == null || was == null) {
        if (is != null || was != null) {
          changes.onChange(path, shapeOf(was), false);
        }
      } else if (!versions.isSame(is, was)) {
        // An edited array counts as built on its old value, because it keeps its other elements.
        boolean areArrays = is.kind() == JsonKind.ARRAY && was.kind() == JsonKind.ARRAY;
        changes.onChange(path, shapeOf(was), areArrays);
      }
    }

    /** Most members keep their positions, so only the others are looked up. */
    private void compareMembers(JsonValue is, JsonValue was, Span span) {
      Iterator<JsonValue> newer = is.children(span.newFrom(), span.newTo()).iterator();
      Iterator<JsonValue> older = was.children(span.oldFrom(), span.oldTo()).iterator();
      while (newer.hasNext() || older.hasNext()) {
        JsonValue member = newer.hasNext() ? newer.next() : null;
        JsonValue old = older.hasNext() ? older.next() : null;
        if (member != null && old != null && member.hasNameOf(old)) {
          compareAt(member, member, old);
          continue;
        }
        if (member != null) {
          compareAt(member, member, was.member(requireNonNull(member.name())));
        }
        if (old != null && is.member(requireNonNull(old.name())) == null) {
          compareAt(old, null, old);
        }
      }
    }

    private void compareAt(JsonValue named, @Nullable JsonValue is, @Nullable JsonValue was) {
      path.add(requireNonNull(named.name()));
      compare(is, was);
      path.remove(path.size() - 1);
    }
  }

  @Override
  public void copy(List<byte[]> path, Tree source) {
    JsonValue value = ((JsonTree) source).find(path);
    if (value == null) {
      document.remove(get(path));
    } else {
      put(path, value);
    }
  }

  @Override
  public void putBranch(List<byte[]> path) {
    put(path, JsonValue.emptyObject());
  }

  @Override
  public void putInteger(List<byte[]> path, long number) {
    put(path, JsonValue.of(number));
  }

  @Override
  public void putText(List<byte[]> path, byte[] text) {
    put(path, JsonParser.literal(text, JsonMeter.of(keyspace)));
  }

  @Override
  public void remove(List<byte[]> path) {
    JsonValue value = find(path);
    if (value != null) {
      document.remove(value);
    }
  }

  private void put(List<byte[]> path, JsonValue value) {
    if (path.isEmpty()) {
      document.set(value);
    } else {
      int last = path.size() - 1;
      document.put(get(path.subList(0, last)), path.get(last), value);
    }
  }

  @Override
  public void save() {
    document.save();
  }

  private JsonValue get(List<byte[]> path) {
    return requireNonNull(find(path));
  }

  private @Nullable JsonValue find(List<byte[]> path) {
    JsonValue value = document.exists() ? document.root() : null;
    for (int i = 0; value != null && i < path.size(); i++) {
      value = value.member(path.get(i));
    }
    return value;
  }

  private static Shape shapeOf(@Nullable JsonValue value) {
    if (value == null) {
      return Shape.ABSENT;
    }
    return value.kind() == JsonKind.OBJECT ? Shape.BRANCH : Shape.LEAF;
  }
}
