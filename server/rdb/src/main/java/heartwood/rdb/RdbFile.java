package heartwood.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.rdb.RdbException.Kind;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads an RDB file. Confined to one thread.
 *
 * <pre>
 *   "REDIS0010" or "VALKEY080" │ records │ FF │ checksum 8, little-endian
 *
 *   record   opcode │ its operands,   or   type │ key │ value
 * </pre>
 *
 * The checksum exists since version 5. It is 0 if the writer had {@code rdbchecksum no}.
 */
public final class RdbFile {
  public static final int HEADER_BYTES = 9;

  private static final Pattern HEADER = Pattern.compile("(REDIS|VALKEY)(\\d+)");
  private static final String COMPRESSED_HEADER = "VCS";
  private static final int FIRST_VERSION_WITH_CHECKSUM = 5;

  private final RdbInput input;
  private final int version;
  private final Dialect dialect;
  private final FileVisitor visitor;
  private final HashTemplates templates;
  private int database;

  /** The expiry of the next key. */
  private long expiry = ValueVisitor.NO_EXPIRY;

  /** Describes the skipped metadata of the next key, if it has any. */
  private @Nullable String metadata;

  private byte @Nullable [] lastKey;

  /** Reads the header. */
  RdbFile(RdbInput input, FileVisitor visitor) throws RdbException {
    this.input = input;
    Matcher header = readHeader(input);
    version = Integer.parseInt(header.group(2));
    dialect = Dialect.of(version, header.group(1).equals("VALKEY"), 0);
    this.visitor = visitor;
    templates = new HashTemplates(input);
  }

  /**
   * Reads a file up to its checksum, and returns the offset after that. An append-only file goes on
   * there with commands.
   *
   * @param size the bytes of the stream
   * @throws java.io.UncheckedIOException if the stream fails
   */
  public static long read(InputStream stream, long size, MemoryLimit memory, FileVisitor visitor)
      throws RdbException {
    RdbFile file = new RdbFile(new RdbInput(stream, size, memory), visitor);
    try {
      while (file.readNext()) {}
    } catch (RdbException e) {
      throw file.dialect.isNewer() && e.kind() == Kind.DAMAGED ? e.inNewerVersion(file.version) : e;
    }
    file.readChecksum();
    return file.offset();
  }

  /** Whether the first bytes of a file are those of an RDB file, of any server and version. */
  public static boolean hasHeader(byte[] start) {
    String text = new String(start, ISO_8859_1);
    return HEADER.matcher(text).lookingAt() || text.startsWith(COMPRESSED_HEADER);
  }

  void readChecksum() throws RdbException {
    if (version >= FIRST_VERSION_WITH_CHECKSUM) {
      long computed = input.checksum();
      long stated = input.littleEndian(8);
      if (stated != 0 && stated != computed) {
        throw new RdbException(Kind.CHECKSUM, "damaged: wrong checksum", input.offset() - 8);
      }
    }
  }

  long offset() {
    return input.offset();
  }

  /** Reads only the beginning of a file that Heartwood has written, and returns its indexes. */
  public static List<SavedIndex> readOwnIndexes(InputStream stream, long size) throws RdbException {
    RdbInput input = new RdbInput(stream, size, MemoryLimit.NONE);
    readHeader(input);
    List<SavedIndex> indexes = new ArrayList<>();
    while (input.unsignedByte() == Codes.AUX) {
      readAux(input, indexes::add, (name, value) -> {});
    }
    return indexes;
  }

  private static void readAux(
      RdbInput input, Consumer<SavedIndex> onIndex, BiConsumer<byte[], byte[]> onOther)
      throws RdbException {
    byte[] name = input.string();
    if (new String(name, ISO_8859_1).equals(SavedIndex.FIELD)) {
      onIndex.accept(SavedIndex.decode(input.string(), input.memory()));
    } else {
      onOther.accept(name, input.string());
    }
  }

  private static Matcher readHeader(RdbInput input) throws RdbException {
    byte[] header = new byte[HEADER_BYTES];
    input.fill(header);
    String text = new String(header, ISO_8859_1);
    if (text.startsWith(COMPRESSED_HEADER)) {
      throw new RdbException(
          Kind.NEWER,
          "a file that Valkey has compressed as a whole (with rdbcompression yes, SAVE and BGREWRITEAOF write plain files)",
          0);
    }
    Matcher matcher = HEADER.matcher(text);
    if (!matcher.matches()) {
      throw new RdbException(Kind.DAMAGED, "not an RDB file: no REDIS or VALKEY header", 0);
    }
    return matcher;
  }

  /** Reads a record, with the prefixes just before it. False at the end of the records. */
  boolean readNext() throws RdbException {
    int code;
    do {
      code = input.unsignedByte();
      if (code == Codes.EOF) {
        return false;
      }
      readRecord(code, input.offset() - 1);
    } while (isPrefix(code));
    return true;
  }

  private boolean isPrefix(int code) {
    return code == Codes.EXPIRETIME
        || code == Codes.EXPIRETIME_MS
        || code == Codes.FREQ
        || code == Codes.IDLE
        || NewerRecords.isEvictionFlag(code, dialect);
  }

  /** Whether a record that was read already belongs to the next key. */
  boolean hasPrefix() {
    return expiry != ValueVisitor.NO_EXPIRY || metadata != null;
  }

  private void readRecord(int code, long offset) throws RdbException {
    switch (code) {
      case Codes.SELECTDB -> readDatabase();
      case Codes.EXPIRETIME -> expiry = Math.max(1, input.littleEndian(4) * 1000);
      case Codes.EXPIRETIME_MS -> expiry = Math.max(1, input.littleEndian(8));
      case Codes.AUX -> readAux(input, visitor::index, visitor::aux);
      case Codes.FUNCTION -> visitor.function(input.string());
      case Codes.FREQ -> input.unsignedByte();
      case Codes.IDLE, Codes.RAM_LRU -> skipNumbers(1);
      case Codes.RESIZEDB -> skipNumbers(2);
      case Codes.SLOT_INFO -> skipNumbers(3);
      case Codes.MODULE_AUX -> readModuleAux(offset);
      case Codes.KEY_META -> {
        if (dialect.isValkey()) {
          visitor.unsupported(UnsupportedData.skipSlotImport(input), null, offset);
        } else {
          metadata = UnsupportedData.skipKeyMetadata(input);
        }
      }
      case Codes.HASH_TEMPLATE -> {
        if (dialect.hasTemplates()) {
          templates.readTemplate();
        } else {
          readKey(code, offset); // It fails.
        }
      }
      case Codes.FUNCTION_PRE_GA -> throw FunctionPayload.preReleaseFormat(offset);
      default -> {
        if (!NewerRecords.isEvictionFlag(code, dialect)) {
          readKey(code, offset);
        }
      }
    }
  }

  private void readDatabase() throws RdbException {
    long number = input.number();
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw input.damaged("database number " + Long.toUnsignedString(number));
    }
    database = (int) number;
  }

  private void skipNumbers(int count) throws RdbException {
    for (int i = 0; i < count; i++) {
      input.number();
    }
  }

  private void readModuleAux(long offset) throws RdbException {
    long moduleId = input.number();
    if (SearchEncoding.isSearch(moduleId)) {
      SearchEncoding.read(moduleId, input, visitor, offset);
      return;
    }
    String what = UnsupportedData.skipModuleAux(moduleId, input);
    if (!JsonEncoding.isJson(moduleId)) { // No document in encoding 3 or 4 depends on it.
      visitor.unsupported(what, null, offset);
    }
  }

  private void readKey(int code, long offset) throws RdbException {
    ValueType type = UnsupportedData.isValue(code, dialect) ? null : typeOf(code);
    byte[] key = input.string();
    lastKey = key;
    if (metadata != null) {
      visitor.unsupported(metadata, key, offset);
    }
    try {
      if (code == Codes.MODULE_2) {
        readModuleValue(key, offset);
      } else if (type == null) {
        visitor.unsupported(UnsupportedData.skipValue(code, dialect, input), key, offset);
      } else {
        new ValueReader(input, dialect, templates, visitor.key(database, key, expiry))
            .read(type, code);
      }
    } catch (RdbException e) {
      throw e.inKey(key);
    }
    expiry = ValueVisitor.NO_EXPIRY;
    metadata = null;
  }

  /** If the record is unknown, the error names its key, or else the key before it. */
  private ValueType typeOf(int code) throws RdbException {
    try {
      return ValueReader.typeOf(code, dialect, input);
    } catch (RdbException e) {
      if (e.kind() == Kind.DAMAGED) {
        throw e;
      } else if (NewerRecords.hasKey(code)) {
        throw e.inKey(input.string());
      }
      throw lastKey == null ? e : e.afterKey(lastKey);
    }
  }

  private void readModuleValue(byte[] key, long offset) throws RdbException {
    long moduleId = input.number();
    if (JsonEncoding.canRead(moduleId)) {
      JsonEncoding.read(moduleId, input, visitor.key(database, key, expiry));
    } else {
      visitor.unsupported(JsonEncoding.skipOther(moduleId, input), key, offset);
    }
  }
}
