package heartwood.rdb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the hashes of Redis 8.10 that share their field names. A file defines each template once,
 * and its hashes refer to it. A payload has the names itself. Confined to one thread.
 *
 * <pre>
 *   template   F2 │ id │ count │ names
 *   type 29    own names │ listpack: an id, and the values
 *   type 30    listpack: the id, and the values
 *   type 31    own names │ values
 *   type 32    id │ values
 *
 *   own names  0 │ listpack,   or   1 │ count │ names
 * </pre>
 *
 * The fields of such a hash do not expire. The names of all templates stay in memory while a file
 * is read.
 */
final class HashTemplates {
  private static final int PACKED_NAMES = 0;
  private static final int PLAIN_NAMES = 1;

  private final RdbInput input;
  private final Map<Long, List<byte[]>> namesById = new HashMap<>();

  HashTemplates(RdbInput input) {
    this.input = input;
  }

  /** Reads a template of a file, after its opcode. */
  void readTemplate() throws RdbException {
    long id = input.number();
    if (namesById.put(id, readNames(PLAIN_NAMES)) != null) {
      throw input.damaged("the template " + id + " occurs twice");
    }
  }

  void readHash(int code, ValueVisitor visitor) throws RdbException {
    if (code == Codes.HASH_TMPL_LP) {
      List<byte[]> names = readNames(input.number());
      Listpack values = new Listpack(input);
      values.nextLong(); // The id means something only to the writer.
      readValues(names, values, visitor);
    } else if (code == Codes.HASH_TMPL_LP_REF) {
      Listpack values = new Listpack(input);
      readValues(namesOf(values.nextLong()), values, visitor);
    } else {
      long first = input.number();
      for (byte[] name : code == Codes.HASH_TMPL_ARRAY ? readNames(first) : namesOf(first)) {
        visitor.field(name, input.string(), ValueVisitor.NO_EXPIRY);
      }
    }
  }

  private static void readValues(List<byte[]> names, Listpack values, ValueVisitor visitor)
      throws RdbException {
    for (byte[] name : names) {
      visitor.field(name, values.next(), ValueVisitor.NO_EXPIRY);
    }
    if (values.hasNext()) {
      throw values.block.damaged("has more values than its template has fields");
    }
  }

  private List<byte[]> namesOf(long id) throws RdbException {
    List<byte[]> names = namesById.get(id);
    if (names == null) {
      throw input.damaged("unknown template " + id);
    }
    return names;
  }

  private List<byte[]> readNames(long format) throws RdbException {
    List<byte[]> names = new ArrayList<>();
    if (format == PACKED_NAMES) {
      for (Listpack packed = new Listpack(input); packed.hasNext(); ) {
        names.add(packed.next());
      }
    } else if (format == PLAIN_NAMES) {
      for (long rest = input.count(); rest > 0; rest--) {
        names.add(input.string());
      }
    } else {
      throw input.damaged("unknown format " + format + " of a template");
    }
    if (names.isEmpty()) {
      throw input.damaged("a template has no fields");
    }
    // All names stay in memory together.
    input
        .memory()
        .willAllocate(
            names.stream().mapToLong(name -> (long) RdbInput.ARRAY_BYTES + name.length).sum());
    return names;
  }
}
