package heartwood.rdb;

import org.jspecify.annotations.Nullable;

/** Receives the contents of a file in their order. The checksum is verified only at its end. */
public interface FileVisitor {
  /** Describes such a set to {@link #unsupported}. */
  String EXPIRING_SET = "a set whose members expire";

  /** A fact about the file, such as {@code redis-ver}. */
  default void aux(byte[] name, byte[] value) {}

  /** The source code of a function library. */
  default void function(byte[] code) {}

  default void index(SavedIndex index) {}

  /**
   * A key. Returns the visitor for its value.
   *
   * @param expiry may be in the past, or {@link ValueVisitor#NO_EXPIRY}
   */
  ValueVisitor key(int database, byte[] key, long expiry);

  /**
   * Data that the reader has skipped. Throw to end the reading.
   *
   * @param what such as {@code a value of the module type MBbloom--}
   * @param key null if the data belongs to no key
   */
  void unsupported(String what, byte @Nullable [] key, long offset);
}
