package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.history.diff.Change;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.tools.console.Escapes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys and fields that {@code heartwood changes} shows. Immutable. */
final class ChangeFilter {
  /** Well below the limit of a feed's pattern. */
  private static final int MAX_PREFIX_BYTES = 256;

  private final List<GlobPattern> keys;
  private final List<GlobPattern> fields;

  ChangeFilter(List<String> keys, List<String> fields, Escapes escapes) {
    this.keys = globsOf(keys.isEmpty() ? List.of("*") : keys, escapes);
    this.fields = globsOf(fields, escapes);
  }

  private static List<GlobPattern> globsOf(List<String> patterns, Escapes escapes) {
    return patterns.stream().distinct().map(escapes::pattern).map(GlobPattern::new).toList();
  }

  /** A feed has one pattern. For several, it is their common beginning and a star. */
  byte[] feedPattern() {
    if (keys.size() == 1) {
      return keys.get(0).bytes();
    }
    byte[] first = keys.get(0).literalPrefix();
    int length = Math.min(first.length, MAX_PREFIX_BYTES);
    for (GlobPattern each : keys) {
      int mismatch = Arrays.mismatch(first, each.literalPrefix());
      length = mismatch < 0 ? length : Math.min(length, mismatch);
    }
    byte[] pattern = Arrays.copyOf(first, length + 1);
    pattern[length] = '*';
    return pattern;
  }

  /** An item without a key is about all keys. */
  boolean selects(FeedItem item) {
    byte[] key = item.key();
    boolean isTruncated = item.has("truncated");
    return key == null
        || keys.stream().anyMatch(each -> isTruncated ? each.mayMatchWith(key) : each.matches(key));
  }

  boolean namesFields() {
    return !fields.isEmpty();
  }

  /** Like {@link #selects(Change)}, and also looks into the objects and arrays of JSON. */
  boolean selectsSomeOf(Change change) {
    return selects(change) || JsonMembers.leavesOf(change).stream().anyMatch(this::selects);
  }

  boolean selects(Change change) {
    if (fields.isEmpty()) {
      return true;
    }
    byte[] name = change.name();
    return switch (change.kind()) {
      case "field", "field-expiry", "member" -> isField(name);
      case "entry" -> isField(change.part());
      case "path" ->
          name != null
              && JsonMembers.namesIn(new String(name, UTF_8)).stream()
                  .anyMatch(each -> isField(each.getBytes(UTF_8)));
      default -> false;
    };
  }

  private boolean isField(byte @Nullable [] name) {
    return name != null && fields.stream().anyMatch(each -> each.matches(name));
  }
}
