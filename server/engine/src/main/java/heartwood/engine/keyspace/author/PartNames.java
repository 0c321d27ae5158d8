package heartwood.engine.keyspace.author;

import heartwood.storage.Hash64;

/**
 * The fields or members that the running command names, as hashes. Confined to one thread.
 *
 * <p>A path can be written in several ways, so only its last word counts. Two names that share a
 * hash are taken for one, which only makes an undo more careful.
 */
public final class PartNames {
  /** With more names, a command or a revision counts as writing any part. */
  static final int MAX_NAMES = 64;

  final IntList hashes = new IntList();

  /** False if the command may write any part. */
  boolean areKnown;

  void clear() {
    hashes.clear();
    areKnown = false;
  }

  /** Takes a name. Returns false if there are too many. */
  public boolean add(byte[] bytes, int offset, int length) {
    hashes.add(hashOf(bytes, offset, length));
    areKnown = hashes.size() <= MAX_NAMES;
    return areKnown;
  }

  public void addPath(byte[] bytes, int offset, int length) {
    hashes.add(hashOfLastWord(bytes, offset, length));
    areKnown = true;
  }

  public static int hashOfField(byte[] name) {
    return hashOf(name, 0, name.length);
  }

  /** A record needs the highest bit for itself. */
  private static int hashOf(byte[] bytes, int offset, int length) {
    return (int) Hash64.hash(0, bytes, offset, length) & Integer.MAX_VALUE;
  }

  /** The hash that each path to a member of this name has. */
  public static int hashOfPathTo(byte[] name) {
    return hashOfLastWord(name, 0, name.length);
  }

  private static int hashOfLastWord(byte[] bytes, int offset, int length) {
    int end = offset + length;
    while (end > offset && !isInWord(bytes[end - 1])) {
      end--;
    }
    int start = end;
    while (start > offset && isInWord(bytes[start - 1])) {
      start--;
    }
    return hashOf(bytes, start, end - start);
  }

  private static boolean isInWord(byte each) {
    return each < 0 || each == '_' || Character.isLetterOrDigit(each);
  }
}
