package heartwood.engine.types.set;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** The members of sets that Redis stores as numbers, and lists in ascending order. Stateless. */
final class IntegerMembers {
  /** Redis' set-max-intset-entries. */
  static final int MAX_COUNT = 512;

  private static final byte[] HIGHEST = bytes(Long.MAX_VALUE);
  private static final byte[] LOWEST = bytes(Long.MIN_VALUE);

  private IntegerMembers() {}

  /** Whether a member is a 64-bit integer in its shortest form. */
  static boolean isInteger(byte[] member) {
    int firstDigit = member.length > 0 && member[0] == '-' ? 1 : 0;
    if (member.length == firstDigit || (member[firstDigit] == '0' && member.length > 1)) {
      return false;
    }
    for (int i = firstDigit; i < member.length; i++) {
      if (member[i] < '0' || member[i] > '9') {
        return false;
      }
    }
    return compare(member, LOWEST) >= 0 && compare(member, HIGHEST) <= 0;
  }

  /** Compares two integers by their values. */
  static int compare(byte[] left, byte[] right) {
    boolean isNegative = left[0] == '-';
    if (isNegative != (right[0] == '-')) {
      return isNegative ? -1 : 1;
    }
    int magnitude =
        left.length == right.length ? Arrays.compare(left, right) : left.length - right.length;
    return isNegative ? -magnitude : magnitude;
  }

  /**
   * Gives different members the order of a small set to which they were added one by one: the
   * integers before the first other member ascend.
   */
  public static void sortAsAdded(List<byte[]> members) {
    if (members.size() <= MAX_COUNT) {
      int integers = (int) members.stream().takeWhile(IntegerMembers::isInteger).count();
      members.subList(0, integers).sort(IntegerMembers::compare);
    }
  }

  private static byte[] bytes(long number) {
    return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
  }
}
