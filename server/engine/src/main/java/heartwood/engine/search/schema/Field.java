package heartwood.engine.search.schema;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One field of a schema. Immutable.
 *
 * @param position its place in the schema, from 0
 * @param identifier the hash field or JSON path that has its values
 * @param attribute its name in queries
 * @param separator of a TAG: one char, or empty if values are not split
 * @param weight of a TEXT; otherwise 1
 * @param vectorOptions null unless it is a VECTOR
 */
public record Field(
    int position,
    String identifier,
    String attribute,
    FieldType type,
    Set<Flag> flags,
    String separator,
    double weight,
    @Nullable VectorOptions vectorOptions) {
  /** The options without a value, in an order that RediSearch accepts. */
  public enum Flag {
    CASESENSITIVE,
    NOSTEM,
    WITHSUFFIXTRIE,
    INDEXEMPTY,
    INDEXMISSING,
    SORTABLE,
    UNF,
    NOINDEX
  }

  /** Without SORTABLE, the index keeps only the beginning of a string for sorting. */
  static final int MAX_SORT_BYTES = 256;

  /** A path into one member of the root. It has no filter, which could read other members. */
  private static final Pattern IN_ONE_MEMBER = Pattern.compile("\\$\\.([\\w-]++)([.\\[][^?]*+)?+");

  public Field {
    Set<Flag> ordered = EnumSet.noneOf(Flag.class);
    ordered.addAll(flags);
    flags = Collections.unmodifiableSet(ordered);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** Whether its strings are sorted and grouped in lower case. */
  public boolean sortsFolded() {
    return has(Flag.SORTABLE) && !has(Flag.UNF);
  }

  /** Whether a {@link FieldValues#sortText} of this field cannot have been truncated. */
  public boolean isWhole(String sortText) {
    return has(Flag.SORTABLE) || sortText.length() < MAX_SORT_BYTES;
  }

  /** The options of a field that is a VECTOR. */
  public VectorOptions vector() {
    return requireNonNull(vectorOptions);
  }

  /** The hash's field, or the member of a document's root, with all its values; null if unknown. */
  public @Nullable String part(IndexedType keyType) {
    if (keyType == IndexedType.HASH) {
      return identifier;
    }
    Matcher path = IN_ONE_MEMBER.matcher(identifier);
    return path.matches() ? path.group(1) : null;
  }

  /** This field with a JSON path like {@code $a} spelled as {@code $.a}. */
  Field withDottedPath() {
    String path = identifier.replaceFirst("^\\$(?=[^.\\[])", "\\$.");
    return new Field(position, path, attribute, type, flags, separator, weight, vectorOptions);
  }
}
