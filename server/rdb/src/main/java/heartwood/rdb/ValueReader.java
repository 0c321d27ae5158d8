package heartwood.rdb;

import static heartwood.rdb.ValueVisitor.NO_EXPIRY;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.regex.Pattern;

/** Reads one value in any encoding, and passes it to a visitor. Confined to one thread. */
final class ValueReader {
  private static final int PLAIN_NODE = 1;
  private static final int PACKED_NODE = 2;
  private static final int MAX_SCORE_BYTES = 255;
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][-+]?+\\d++)?+");

  private final RdbInput input;
  private final Dialect dialect;
  private final HashTemplates templates;
  private final ValueVisitor visitor;

  ValueReader(RdbInput input, Dialect dialect, HashTemplates templates, ValueVisitor visitor) {
    this.templates = templates;
    this.input = input;
    this.dialect = dialect;
    this.visitor = visitor;
  }

  /** The type that a code stands for. The code was the last byte read. */
  static ValueType typeOf(int code, Dialect dialect, RdbInput input) throws RdbException {
    return switch (code > dialect.lastType ? -1 : code) {
      case Codes.STRING -> ValueType.STRING;
      case Codes.LIST, Codes.LIST_ZIPLIST, Codes.LIST_QUICKLIST, Codes.LIST_QUICKLIST_2 ->
          ValueType.LIST;
      case Codes.SET, Codes.SET_INTSET, Codes.SET_LISTPACK -> ValueType.SET;
      case Codes.ZSET, Codes.ZSET_2, Codes.ZSET_ZIPLIST, Codes.ZSET_LISTPACK ->
          ValueType.SORTED_SET;
      case Codes.HASH,
          Codes.HASH_ZIPMAP,
          Codes.HASH_ZIPLIST,
          Codes.HASH_LISTPACK,
          Codes.HASH_METADATA_PRE_GA,
          Codes.HASH_LISTPACK_EX_PRE_GA,
          Codes.HASH_METADATA,
          Codes.HASH_LISTPACK_EX,
          Codes.HASH_TMPL_LP,
          Codes.HASH_TMPL_LP_REF,
          Codes.HASH_TMPL_ARRAY,
          Codes.HASH_TMPL_ARRAY_REF ->
          ValueType.HASH;
      case Codes.STREAM_LISTPACKS,
          Codes.STREAM_LISTPACKS_2,
          Codes.STREAM_LISTPACKS_3,
          Codes.STREAM_LISTPACKS_4,
          Codes.STREAM_LISTPACKS_5 ->
          ValueType.STREAM;
      // Its format is not known, so the reader cannot skip it.
      case Codes.GCRA -> throw UnsupportedData.failure("a GCRA rate limiter", input.offset() - 1);
      default ->
          throw dialect.isNewer()
              ? NewerRecords.unknown(code, dialect, input.offset() - 1)
              : new RdbException(
                  RdbException.Kind.DAMAGED, "unknown type or opcode " + code, input.offset() - 1);
    };
  }

  void read(ValueType type, int code) throws RdbException {
    visitor.begin(type);
    switch (type) {
      case STRING -> input.stringInParts(visitor::stringPart);
      case LIST, SET -> readElements(code);
      case SORTED_SET -> readSortedSet(code);
      case HASH -> readHash(code);
      case STREAM -> new StreamReader(input, code, visitor).read();
      case JSON -> throw new IllegalArgumentException("a document is the value of a module");
    }
    visitor.end();
  }

  // Lists and sets.

  private void readElements(int code) throws RdbException {
    switch (code) {
      case Codes.LIST_ZIPLIST -> readElements(new Ziplist(input));
      case Codes.SET_INTSET -> readElements(new Intset(input));
      case Codes.SET_LISTPACK -> readElements(new Listpack(input));
      default -> {
        for (long rest = input.count(); rest > 0; rest--) {
          readNode(code);
        }
      }
    }
  }

  private void readNode(int code) throws RdbException {
    if (code == Codes.LIST_QUICKLIST) {
      readElements(new Ziplist(input));
      return;
    }
    long container = code == Codes.LIST_QUICKLIST_2 ? input.number() : PLAIN_NODE;
    if (container == PLAIN_NODE) {
      visitor.element(input.string());
    } else if (container == PACKED_NODE) {
      readElements(new Listpack(input));
    } else {
      throw input.damaged("unknown quicklist container " + container);
    }
  }

  private void readElements(PackedElements elements) throws RdbException {
    while (elements.hasNext()) {
      visitor.element(elements.next());
    }
  }

  // Sorted sets.

  private void readSortedSet(int code) throws RdbException {
    if (code == Codes.ZSET || code == Codes.ZSET_2) {
      for (long rest = input.count(); rest > 0; rest--) {
        byte[] member = input.string();
        onMember(
            member,
            code == Codes.ZSET ? readTextScore() : Double.longBitsToDouble(input.littleEndian(8)));
      }
      return;
    }
    PackedElements elements = code == Codes.ZSET_ZIPLIST ? new Ziplist(input) : new Listpack(input);
    while (elements.hasNext()) {
      onMember(elements.next(), parseScore(elements.next()));
    }
  }

  private void onMember(byte[] member, double score) throws RdbException {
    if (Double.isNaN(score)) {
      throw input.damaged("a score is not a number");
    }
    visitor.member(member, score);
  }

  private double readTextScore() throws RdbException {
    int length = input.unsignedByte();
    return switch (length) {
      case 253 -> Double.NaN;
      case 254 -> Double.POSITIVE_INFINITY;
      case 255 -> Double.NEGATIVE_INFINITY;
      default -> {
        byte[] text = new byte[length];
        input.fill(text);
        yield parseScore(text);
      }
    };
  }

  /** Returns NaN for text that is not a score. */
  private static double parseScore(byte[] bytes) {
    String text = bytes.length > MAX_SCORE_BYTES ? "" : new String(bytes, US_ASCII);
    return switch (text) {
      case "inf", "+inf" -> Double.POSITIVE_INFINITY;
      case "-inf" -> Double.NEGATIVE_INFINITY;
      default -> DECIMAL.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
    };
  }

  // Hashes.

  private void readHash(int code) throws RdbException {
    boolean hasBase = code == Codes.HASH_METADATA || code == Codes.HASH_LISTPACK_EX;
    long baseMillis = hasBase ? input.littleEndian(8) : 1;
    switch (code) {
      case Codes.HASH_ZIPMAP -> readFields(new Zipmap(input), false);
      case Codes.HASH_ZIPLIST -> readFields(new Ziplist(input), false);
      case Codes.HASH_LISTPACK -> readFields(new Listpack(input), false);
      case Codes.HASH_LISTPACK_EX_PRE_GA, Codes.HASH_LISTPACK_EX ->
          readFields(new Listpack(input), true);
      case Codes.HASH_TMPL_LP,
          Codes.HASH_TMPL_LP_REF,
          Codes.HASH_TMPL_ARRAY,
          Codes.HASH_TMPL_ARRAY_REF ->
          templates.readHash(code, visitor);
      default -> {
        for (long rest = input.count(); rest > 0; rest--) {
          readField(code, baseMillis);
        }
      }
    }
  }

  private void readFields(PackedElements elements, boolean hasExpiries) throws RdbException {
    while (elements.hasNext()) {
      visitor.field(
          elements.next(),
          elements.next(),
          hasExpiries ? requireExpiry(elements.nextLong()) : NO_EXPIRY);
    }
  }

  /**
   * Redis writes a field's expiry first: 0 for none, or its distance from the base plus one. Valkey
   * writes it last: -1 for none, or the time.
   */
  private void readField(int code, long baseMillis) throws RdbException {
    if (code == Codes.HASH) {
      visitor.field(input.string(), input.string(), NO_EXPIRY);
    } else if (dialect.isValkey()) {
      byte[] field = input.string();
      byte[] value = input.string();
      long expiry = input.littleEndian(8);
      visitor.field(field, value, expiry == -1 ? NO_EXPIRY : Math.max(1, requireExpiry(expiry)));
    } else {
      long distance = input.number();
      long expiry =
          distance == 0 ? NO_EXPIRY : Math.max(1, requireExpiry(baseMillis + distance - 1));
      visitor.field(input.string(), input.string(), expiry);
    }
  }

  private long requireExpiry(long millis) throws RdbException {
    if (millis < 0) {
      throw input.damaged("a field has the negative expiry " + millis);
    }
    return millis;
  }
}
