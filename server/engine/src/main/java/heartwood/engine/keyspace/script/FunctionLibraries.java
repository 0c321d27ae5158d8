package heartwood.engine.keyspace.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The libraries of FUNCTION LOAD. They are part of the state, and have no history. Confined to the
 * thread of its keyspace. Numbers are big endian; a text is its length (4 bytes) and its bytes.
 *
 * <pre>
 *   44 │ 04 │ library name │ 00               → format 1 │ code │ count 4 │ functions
 *                               a function:     name │ flags 1 │ 0, or 1 and the description
 *   44 │ 05 │ lower-case function name │ 00   → format 1 │ library name, without a length
 * </pre>
 */
public final class FunctionLibraries {
  /** The longest name of a library or a function. Names are part of the rows' keys. */
  public static final int MAX_NAME_BYTES = 256;

  private static final byte FORMAT = 1;
  private static final int BYTES_A_NAME = 64;

  /**
   * @param flags a bit for each flag, as the scripting commands number them
   */
  public record Definition(String name, int flags, byte @Nullable [] description) {
    /** The memory that this object takes, the same on every node. */
    public long heapBytes() {
      return 2L * BYTES_A_NAME + name.length() + (description == null ? 0 : description.length);
    }
  }

  /** A library with the functions that its code registers. The arrays must not be changed. */
  public record Library(String name, byte[] code, List<Definition> functions) {}

  /** The numbers of libraries and of their functions. */
  public record Counts(long libraries, long functions) {
    public static final Counts NONE = new Counts(0, 0);
  }

  private final Keyspace keyspace;

  public FunctionLibraries(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** The name of the library that has a function, or null. Ignores the case, as Redis does. */
  public @Nullable String libraryOf(String function) {
    ByteBuffer row = row(KeyLayout.FUNCTION_NAME, function.toLowerCase(Locale.ROOT));
    return row == null ? null : new String(KeyLayout.bytes(row), UTF_8);
  }

  /** The code of a library, or null. A view that is valid until the next write. */
  public @Nullable ByteBuffer code(String library) {
    ByteBuffer row = row(KeyLayout.FUNCTION_LIBRARY, library);
    return row == null ? null : row.slice(row.position() + Integer.BYTES, row.getInt());
  }

  public @Nullable Library find(String name) {
    ByteBuffer row = row(KeyLayout.FUNCTION_LIBRARY, name);
    if (row == null) {
      return null;
    }
    byte[] code = text(row);
    List<Definition> functions = new ArrayList<>();
    for (int left = row.getInt(); left > 0; left--) {
      functions.add(
          new Definition(
              new String(text(row), UTF_8), row.get(), row.get() == 0 ? null : text(row)));
    }
    return new Library(name, code, functions);
  }

  /** The names of all libraries, in ascending order. */
  public List<String> libraryNames() {
    return names(KeyLayout.FUNCTION_LIBRARY);
  }

  /** The names of the libraries that were loaded or replaced after a revision. */
  public List<String> loadedAfter(long revision) {
    return libraryNames().stream()
        .filter(
            name ->
                requireNonNull(rows().get(key(KeyLayout.FUNCTION_LIBRARY, name))).born() > revision)
        .toList();
  }

  public int functionCount() {
    return names(KeyLayout.FUNCTION_NAME).size();
  }

  /** Visits every library and function. It charges nothing, so commands must not call it. */
  public Counts count() {
    return new Counts(rowCount(KeyLayout.FUNCTION_LIBRARY), rowCount(KeyLayout.FUNCTION_NAME));
  }

  private long rowCount(byte kind) {
    byte[] from = {KeyLayout.SCRIPT, kind};
    long count = 0;
    try (Cursor cursor = rows().scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  /** Stores a library. Neither its name nor those of its functions may be in use. */
  public void add(Library library) {
    keyspace.participants().changes().onLibraryChange();
    keyspace.participants().scripts().onLibraryChange();
    byte[] name = library.name().getBytes(UTF_8);
    byte[] owner = ByteBuffer.allocate(1 + name.length).put(FORMAT).put(name).array();
    long size = 1L + 2 * Integer.BYTES + library.code().length;
    for (Definition function : library.functions()) {
      byte[] description = function.description();
      size +=
          Integer.BYTES
              + function.name().length()
              + 2L
              + (description == null ? 0 : Integer.BYTES + (long) description.length);
      keyspace.writer().rows().putRow(functionKey(function), owner);
    }
    keyspace.meter().requireFree(size);
    ByteBuffer row = ByteBuffer.allocate(Math.toIntExact(size)).put(FORMAT);
    putText(row, library.code()).putInt(library.functions().size());
    for (Definition function : library.functions()) {
      byte[] description = function.description();
      putText(row, function.name().getBytes(UTF_8)).put((byte) function.flags());
      row.put((byte) (description == null ? 0 : 1));
      if (description != null) {
        putText(row, description);
      }
    }
    keyspace.writer().rows().putRow(key(KeyLayout.FUNCTION_LIBRARY, library.name()), row.array());
  }

  /** Removes a library with its functions. Returns whether it existed. */
  public boolean remove(String name) {
    Library library = find(name);
    if (library != null) {
      keyspace.participants().changes().onLibraryChange();
      keyspace.participants().scripts().onLibraryChange();
      library
          .functions()
          .forEach(function -> keyspace.writer().rows().deleteRow(functionKey(function)));
      keyspace.writer().rows().deleteRow(key(KeyLayout.FUNCTION_LIBRARY, name));
    }
    return library != null;
  }

  private List<String> names(byte kind) {
    byte[] from = {KeyLayout.SCRIPT, kind};
    List<String> names = new ArrayList<>();
    try (Cursor cursor = rows().scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        byte[] key = KeyLayout.bytes(cursor.key());
        keyspace.meter().collect(BYTES_A_NAME + (long) key.length);
        names.add(new String(key, from.length, key.length - from.length - 1, UTF_8));
      }
    }
    return names;
  }

  /** The value of a row after its format. A keyspace of the past has the current libraries. */
  private @Nullable ByteBuffer row(byte kind, String name) {
    boolean isPossible = name.getBytes(UTF_8).length <= MAX_NAME_BYTES && name.indexOf(0) < 0;
    Row row = isPossible ? rows().get(key(kind, name)) : null;
    if (row == null) {
      return null;
    }
    ByteBuffer value = row.value().slice();
    byte format = value.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of a function library: " + format);
    }
    return value;
  }

  private ReadTxn rows() {
    return keyspace.present().history().latest();
  }

  private static byte[] functionKey(Definition function) {
    return key(KeyLayout.FUNCTION_NAME, function.name().toLowerCase(Locale.ROOT));
  }

  private static byte[] key(byte kind, String name) {
    byte[] bytes = name.getBytes(UTF_8);
    return ByteBuffer.allocate(bytes.length + 3).put(KeyLayout.SCRIPT).put(kind).put(bytes).array();
  }

  private static byte[] text(ByteBuffer row) {
    byte[] bytes = new byte[row.getInt()];
    row.get(bytes);
    return bytes;
  }

  private static ByteBuffer putText(ByteBuffer row, byte[] bytes) {
    return row.putInt(bytes.length).put(bytes);
  }
}
