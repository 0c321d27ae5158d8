package heartwood.engine.types.json.path;

import heartwood.engine.command.CommandException;
import heartwood.engine.history.KeyPatterns;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.types.json.path.Segment.Indexes;
import heartwood.engine.types.json.path.Segment.Names;
import heartwood.engine.types.json.text.Utf8;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed path. It is a JSONPath if it is {@code $}, or begins with {@code $.} or {@code $[}. Any
 * other is a legacy path. Both select alike, but commands reply with all matches of a JSONPath, and
 * with one match of a legacy path. Confined to one command.
 */
public final class JsonPath {
  private final List<Segment> segments;
  private final boolean isLegacy;
  private final boolean hasOldFilters;

  private JsonPath(List<Segment> segments, boolean isLegacy, boolean hasOldFilters) {
    this.segments = segments;
    this.isLegacy = isLegacy;
    this.hasOldFilters = hasOldFilters;
  }

  /**
   * @param clusterVersion decides what filters select
   * @throws CommandException if the path is malformed
   */
  public static JsonPath parse(byte[] text, int clusterVersion, JsonMeter meter) {
    Utf8.require(text, 0, text.length);
    boolean isLegacy = isLegacy(text);
    List<Segment> segments = PathParser.parse(isLegacy ? fromLegacy(text) : text, meter);
    return new JsonPath(segments, isLegacy, !Feature.CORRECTED_JSON_FILTERS.isIn(clusterVersion));
  }

  public static boolean isLegacy(byte[] text) {
    return text.length == 0
        || text[0] != '$'
        || (text.length > 1 && text[1] != '.' && text[1] != '[');
  }

  /** Turns {@code .} into {@code $}, and both {@code .a} and {@code a} into {@code $.a}. */
  private static byte[] fromLegacy(byte[] text) {
    boolean hasDot = text.length > 0 && text[0] == '.';
    if (hasDot && text.length == 1) {
      return new byte[] {'$'};
    }
    byte[] path = new byte[text.length + (hasDot ? 1 : 2)];
    path[0] = '$';
    path[1] = '.';
    System.arraycopy(text, 0, path, path.length - text.length, text.length);
    return path;
  }

  public boolean isLegacy() {
    return isLegacy;
  }

  public boolean isRoot() {
    return segments.isEmpty();
  }

  /** Whether each segment is one name or one index, so that there is at most one match. */
  public boolean isStatic() {
    return segments.stream()
        .allMatch(
            segment ->
                (segment instanceof Names names && names.names().size() == 1)
                    || (segment instanceof Indexes indexes && indexes.indexes().size() == 1));
  }

  /** The name with which a static path ends; null if it ends with an index. Not for the root. */
  public byte @Nullable [] lastName() {
    return segments.get(segments.size() - 1) instanceof Names last ? last.names().get(0) : null;
  }

  /** A pattern for each segment, if all are single names or stars. Otherwise empty. */
  public List<GlobPattern> namePatterns() {
    List<GlobPattern> patterns = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment instanceof Names names && names.names().size() == 1) {
        patterns.add(new GlobPattern(KeyPatterns.globOf(names.names().get(0))));
      } else if (segment instanceof Segment.Wildcard) {
        patterns.add(new GlobPattern(new byte[] {'*'}));
      } else {
        return List.of();
      }
    }
    return patterns;
  }

  /** A static path without its last segment. Not for the root. */
  public JsonPath parent() {
    return new JsonPath(segments.subList(0, segments.size() - 1), isLegacy, hasOldFilters);
  }

  /**
   * All matches, in RedisJSON's order. A value may match several times.
   *
   * @param meter a {@link StepLimit}, if the path is a client's
   */
  public List<JsonValue> find(JsonValue root, JsonMeter meter) {
    return new Search(root, segments, Search.ALL, hasOldFilters, meter).from(root);
  }

  /** The first match, or null. */
  public @Nullable JsonValue first(JsonValue root, JsonMeter meter) {
    List<JsonValue> matches = new Search(root, segments, 1, hasOldFilters, meter).from(root);
    return matches.isEmpty() ? null : matches.get(0);
  }
}
