package heartwood.rdb;

import static heartwood.rdb.ModuleItems.expect;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Reads the index definitions that RediSearch saves before the keys, as arguments of FT.CREATE.
 * Options that Heartwood lacks are kept, so that it refuses them by name. Confined to one thread.
 *
 * <pre>
 *   data    when │ count │ index …                                    all are {@link ModuleItems}
 *   index   name │ flags │ count │ field … │ rule │ [stop words] │ [synonyms] │ timeout │ aliases
 *   field   attribute │ 0, or 1 and identifier │ type │ flags │ sort position │ options of the type
 *   rule    key type │ prefixes │ four optional strings │ score │ language │ INDEXALL (from 24 on)
 * </pre>
 *
 * Each item has a tag, so a later encoding is read if its layout is the same. Encoding 28 adds only
 * numbers after a vector's options, and 29 changes only indexes on disk.
 */
final class SearchEncoding {
  private static final String INDEXES = "ft_index0";
  private static final String DICTIONARIES = "scdtype00";

  private static final int FIRST_ENCODING = 22;
  private static final int FIRST_WITH_INDEXALL = 24;
  private static final int FIRST_WITHOUT_CAPACITY = 25;

  private static final int HAS_STOP_WORDS = 0x8;
  private static final int IS_WIDE = 0x80;
  private static final int HAS_SYNONYMS = 0x100;
  private static final int IS_TEMPORARY = 0x200;

  /** By bit, from the lowest. An index has these options if their bits are clear. */
  private static final List<String> NEGATIVE_OPTIONS =
      List.of("NOOFFSETS", "NOFIELDS", "", "", "NOFREQS", "", "NOHL");

  /** By bit, from the lowest. */
  private static final List<String> FIELD_FLAGS =
      List.of(
          "SORTABLE",
          "NOSTEM",
          "NOINDEX",
          "PHONETIC",
          "",
          "UNF",
          "WITHSUFFIXTRIE",
          "",
          "INDEXEMPTY",
          "INDEXMISSING");

  /** By bit, from the lowest. */
  private static final List<String> FIELD_TYPES =
      List.of("TEXT", "NUMERIC", "GEO", "TAG", "VECTOR", "GEOSHAPE");

  private static final List<String> ALGORITHMS = List.of("FLAT", "HNSW", "TIERED", "SVS-VAMANA");
  private static final List<String> ELEMENT_TYPES =
      List.of("FLOAT32", "FLOAT64", "BFLOAT16", "FLOAT16", "INT8", "UINT8");
  private static final List<String> METRICS = List.of("L2", "IP", "COSINE");

  private final ModuleItems items;
  private final long encoding;
  private final List<SavedIndex> indexes = new ArrayList<>();
  private final List<String> withSynonyms = new ArrayList<>();

  private SearchEncoding(ModuleItems items, long encoding) {
    this.items = items;
    this.encoding = encoding;
  }

  static boolean isSearch(long moduleId) {
    return List.of(INDEXES, DICTIONARIES).contains(UnsupportedData.moduleName(moduleId));
  }

  /** Passes on no index unless all have the expected layout. */
  static void read(long moduleId, RdbInput input, FileVisitor visitor, long offset)
      throws RdbException {
    boolean hasIndexes = UnsupportedData.moduleName(moduleId).equals(INDEXES);
    SearchEncoding reader =
        new SearchEncoding(new ModuleItems(input), moduleId & JsonEncoding.ENCODING_BITS);
    try {
      reader.readAll(hasIndexes);
    } catch (ModuleItems.UnknownLayout e) {
      reader.items.skipRest();
      String what = hasIndexes ? "indexes in encoding " + reader.encoding : "dictionaries";
      visitor.unsupported("RediSearch's " + what, null, offset);
      return;
    }
    reader.indexes.forEach(visitor::index);
    for (String name : reader.withSynonyms) {
      visitor.unsupported("the synonyms of " + SavedIndex.describe(name), null, offset);
    }
  }

  /** A server with the module writes a count even if it has no index or dictionary. */
  private void readAll(boolean hasIndexes) throws RdbException {
    items.integer(); // Before or after the keys.
    for (long rest = items.isAtEnd() ? 0 : items.integer(); rest != 0; rest--) {
      expect(hasIndexes && encoding >= FIRST_ENCODING);
      readIndex();
    }
    expect(items.isAtEnd());
  }

  private void readIndex() throws RdbException {
    List<String> words = new ArrayList<>(List.of(items.string()));
    long flags = items.integer();
    List<String> schema = new ArrayList<>(List.of("SCHEMA"));
    for (long rest = items.integer(); rest != 0; rest--) {
      readField(schema);
    }
    readRule(words);
    words.addAll(namesOfBits(~flags, NEGATIVE_OPTIONS));
    if ((flags & IS_WIDE) != 0) {
      words.add("MAXTEXTFIELDS");
    }
    if ((flags & HAS_STOP_WORDS) != 0) {
      addCounted(words, "STOPWORDS", items.strings());
    }
    if ((flags & HAS_SYNONYMS) != 0) {
      withSynonyms.add(words.get(0));
      for (long rest = items.integer(); rest != 0; rest--) {
        items.string(); // A term, and then its groups.
        items.strings();
      }
    }
    long timeoutMillis = items.integer();
    if ((flags & IS_TEMPORARY) != 0) {
      Collections.addAll(words, "TEMPORARY", Long.toString(timeoutMillis / 1000));
    }
    words.addAll(schema);
    indexes.add(new SavedIndex(0, words, items.strings()));
  }

  private void readRule(List<String> words) throws RdbException {
    Collections.addAll(words, "ON", items.string());
    addCounted(words, "PREFIX", items.strings());
    for (String option : List.of("FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD")) {
      if (items.integer() != 0) {
        Collections.addAll(words, option, items.string());
      }
    }
    Collections.addAll(words, "SCORE", Double.toString(items.number()));
    if (items.integer() != 0) { // The numbers of the other languages differ between releases.
      Collections.addAll(words, "LANGUAGE", "other than English");
    }
    if (encoding >= FIRST_WITH_INDEXALL) {
      items.integer(); // It changes no answer.
    }
  }

  private void readField(List<String> words) throws RdbException {
    String attribute = items.string();
    String identifier = items.integer() == 0 ? attribute : items.string();
    List<String> types = namesOfBits(items.integer(), FIELD_TYPES);
    long flags = items.integer();
    expect(types.size() == 1 && flags >>> FIELD_FLAGS.size() == 0);
    items.integer(); // Its position among the sortable fields.
    Collections.addAll(words, identifier, "AS", attribute, types.get(0));
    switch (types.get(0)) {
      case "TEXT" -> {
        items.integer(); // Its position among the text fields.
        Collections.addAll(words, "WEIGHT", Double.toString(items.number()));
      }
      case "TAG" -> {
        words.addAll(namesOfBits(items.integer(), List.of("CASESENSITIVE")));
        Collections.addAll(words, "SEPARATOR", items.string());
      }
      case "VECTOR" -> readVector(words);
      default -> items.skipNumbers(); // A shape's coordinate system.
    }
    words.addAll(namesOfBits(flags, FIELD_FLAGS));
  }

  private void readVector(List<String> words) throws RdbException {
    items.integer(); // The bytes of a vector.
    String algorithm = oneOf(ALGORITHMS);
    if (algorithm.equals("TIERED")) { // A write buffer in front of the real algorithm.
      algorithm = oneOf(ALGORITHMS);
      items.integer();
    }
    List<String> pairs = new ArrayList<>(List.of("TYPE", oneOf(ELEMENT_TYPES)));
    Collections.addAll(pairs, "DIM", Long.toString(items.integer()));
    Collections.addAll(pairs, "DISTANCE_METRIC", oneOf(METRICS));
    if (algorithm.equals("HNSW")) {
      items.integer(); // Whether the path can select several vectors.
      if (encoding < FIRST_WITHOUT_CAPACITY) {
        items.integer();
      }
      for (String option : List.of("M", "EF_CONSTRUCTION", "EF_RUNTIME")) {
        Collections.addAll(pairs, option, Long.toString(items.integer()));
      }
    }
    items.skipNumbers(); // More tuning. Both a field and a rule begin with a string.
    addCounted(words, algorithm, pairs);
  }

  private String oneOf(List<String> names) throws RdbException {
    long position = items.integer();
    expect(position >= 0 && position < names.size());
    return names.get((int) position);
  }

  private static List<String> namesOfBits(long bits, List<String> names) {
    List<String> found = new ArrayList<>();
    for (int bit = 0; bit < names.size(); bit++) {
      if ((bits >>> bit & 1) != 0 && !names.get(bit).isEmpty()) {
        found.add(names.get(bit));
      }
    }
    return found;
  }

  private static void addCounted(List<String> words, String option, List<String> values) {
    Collections.addAll(words, option, Integer.toString(values.size()));
    words.addAll(values);
  }
}
