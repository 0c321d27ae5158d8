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

  /** Parses a client's path. The keyspace pays for all work of the result. */
  Selector selector(Keyspace keyspace, byte[] path);

  /**
   * A pattern for each name in a client's path. Empty for the root, and for a path that has other
   * steps than names and stars.
   */
  List<GlobPattern> stepsOf(Keyspace keyspace, byte[] path);

  /** A path that leads through these members, as a report of conflicts shows it. */
  byte[] pathOf(List<byte[]> names);

  /** Reads a part of values. */
  @FunctionalInterface
  interface Selector {
    /** The part as HISTORY shows it; null if the value has none. The key has this type. */
    byte @Nullable [] select(Keyspace then, KeyEntry entry);
  }

  /** What a value has at a path. A branch has members, and a leaf is merged as a whole. */
  enum Shape {
    ABSENT,
    LEAF,
    BRANCH
  }

  /** Hears of each path whose shape or leaf differs, but not of the members of a lost branch. */
  @FunctionalInterface
  interface Changes {
    /**
     * @param path valid during the call
     * @param mayAmend whether any command may have built the new leaf from the old one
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

    /** Compares two leaves. */
    boolean isSameLeaf(List<byte[]> path, Tree other);

    /** What exists at a path, as a report of conflicts shows it. */
    byte[] shown(List<byte[]> path);

    /** Returns about how many bytes it has read. */
    long changesSince(Tree older, Changes changes);

    /** Gives a path what the source has there, or removes it. Its parent must be a branch. */
    void copy(List<byte[]> path, Tree source);

    /** Gives a path a branch without members. Its parent must be a branch. */
    void putBranch(List<byte[]> path);

    /** Replaces a leaf with an integer. */
    void putInteger(List<byte[]> path, long number);

    /** Writes the changes to the key. */
    void save();
  }
}
