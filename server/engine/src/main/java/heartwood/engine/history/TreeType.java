package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A type whose values are trees of named members. HISTORY follows a path in them, and REWIND merges
 * them member by member, see {@code TreeMerge}. A value fits into the memory of one command.
 */
public interface TreeType extends ScalarType {
  /** Opens a key that has this type or is absent. */
  Tree tree(Keyspace keyspace, KeyEntry entry);

  /** Parses a client's path. All work of the selector counts against this keyspace's budget. */
  Selector selector(Keyspace keyspace, byte[] path);

  /**
   * A pattern for each step of a client's path, such as {@code items}, {@code *} and {@code price}
   * for {@code $.items.*.price}. Empty for the root, and for a path that has other steps than names
   * and stars.
   */
  List<GlobPattern> stepsOf(Keyspace keyspace, byte[] path);

  /** The beginning of the text of a key that exists. */
  Excerpt textOf(Keyspace keyspace, KeyEntry entry, int maxBytes);

  /**
   * The beginning of a path that leads through these members, as a report of conflicts shows it.
   */
  byte[] pathOf(List<byte[]> names, int maxBytes);

  /** Reads one path from the values of this type. */
  @FunctionalInterface
  interface Selector {
    /**
     * The value at the path as HISTORY shows it, or null if nothing matches. The key must have this
     * type.
     */
    byte @Nullable [] select(Keyspace then, KeyEntry entry);
  }

  /**
   * What a value has at a path. A branch has named members, as a JSON object does. Anything else is
   * a leaf, and is merged as a whole.
   */
  enum Shape {
    ABSENT,
    LEAF,
    BRANCH
  }

  /**
   * Receives each path whose shape or leaf differs, but not the members of a branch that is gone.
   */
  @FunctionalInterface
  interface Changes {
    /**
     * @param path valid only during the call
     * @param mayAmend whether the new leaf may contain parts of the old one, whatever the command
     *     was, as an array does when one of its elements is set
     */
    void onChange(List<byte[]> path, Shape older, boolean mayAmend);
  }

  /** One value. A path is the names from its root to a member. Valid within one command. */
  interface Tree {
    Shape shape(List<byte[]> path);

    /** The names of the members of a branch. */
    Iterable<byte[]> names(List<byte[]> path);

    /** Null if the path has no integer of up to 18 digits. */
    @Nullable Long integerAt(List<byte[]> path);

    /** Whether both trees have equal leaves at a path, or equal branches in the same order. */
    boolean isSameLeaf(List<byte[]> path, Tree other);

    /** The beginning of the text of the value at a path, which must exist. */
    Excerpt shown(List<byte[]> path, int maxBytes);

    /**
     * Reports the differences from an older value, and returns about how many bytes it has read.
     */
    long changesSince(Tree older, Changes changes);

    /**
     * Sets a path to the source's value there, or removes it if the source has none. Its parent
     * must be a branch.
     */
    void copy(List<byte[]> path, Tree source);

    /** Sets a path to an empty branch. Its parent must be a branch. */
    void putBranch(List<byte[]> path);

    /** Replaces a leaf with an integer. */
    void putInteger(List<byte[]> path, long number);

    /** Sets a path to the value that a text has. Its parent must be a branch. */
    void putText(List<byte[]> path, byte[] text);

    /** Removes a member, if it exists. */
    void remove(List<byte[]> path);

    /** Writes the changes to the key. */
    void save();
  }
}
