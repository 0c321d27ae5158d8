package heartwood.engine.command.data;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A type whose values can be indexed and searched. An identifier selects a part of a value: it is a
 * hash's field, or a JSON path. Stateless.
 */
public interface DocumentType extends ValueOperations {
  /**
   * @throws heartwood.engine.command.CommandException if the identifier is malformed
   */
  default void requireIdentifier(Keyspace keyspace, byte[] identifier) {}

  /** Opens a key that exists and has this type. Checks no rights and counts no hits. */
  Content content(Keyspace keyspace, KeyEntry entry);

  /** The value of one key. Valid until the next write. */
  interface Content {
    /** Passes on what an identifier selects, for indexing. An array gives its elements. */
    void visit(byte[] identifier, Visitor visitor);

    /**
     * What RETURN and LOAD show. Null if the identifier is malformed or selects nothing.
     *
     * @param asArray whether JSON shows an array of all matches, as in dialect 3. Otherwise it
     *     shows the first match, a string without quotes, and a boolean as 1 or 0.
     */
    byte @Nullable [] shown(byte[] identifier, boolean asArray);

    /** Passes on the whole value as names and values: a hash's fields, or JSON as {@code $}. */
    void forEachShown(boolean asArray, BiConsumer<byte[], byte[]> action);
  }

  /** Receives selected values. Each method may throw to end the visit. */
  interface Visitor {
    /** The buffer is valid during the call. */
    void string(ByteBuffer value);

    void number(double value);

    void bool(boolean value);

    void nullValue();

    /** An object, or an array inside an array. */
    void container();

    /** Follows the elements of a selected array. */
    void endArray();

    /** Counts work, in steps of about a nanosecond, and bytes of memory. */
    void cost(long steps, long bytes);
  }
}
