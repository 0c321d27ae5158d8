package heartwood.server.cluster.health;

/** The recent delays of one kind of work, counted in samples. Confined to the raft loop. */
final class DelayWindow {
  private static final int WINDOW = 30;

  /** Work that has been blocked this long is late. */
  private static final int LATE = 3;

  /** Work that has been blocked this long hangs, however the other members do. */
  private static final int HUNG = 100;

  /** Work that uses the CPU, or delays no client, is late only at this age. */
  private static final int OVERDUE = 300;

  /** The most late samples in the window of a prompt stage. */
  static final int TOLERATED = 3;

  /** One bit for each sample of the window, set if the work was late. Bit 0 is the newest. */
  private int lateBits;

  private long age;
  private long blockedAge;

  /**
   * @param newAge the age of the oldest unfinished work; 0 if there is none
   * @param isBlocked whether that work delays clients, and waits for something else than the CPU
   */
  void add(long newAge, boolean isBlocked) {
    age = newAge;
    blockedAge = isBlocked ? Math.min(blockedAge + 1, age) : 0;
    add(blockedAge >= LATE || age >= OVERDUE);
  }

  void add(boolean isLate) {
    lateBits = (lateBits << 1 | (isLate ? 1 : 0)) & ((1 << WINDOW) - 1);
  }

  long age() {
    return age;
  }

  boolean isPrompt() {
    return Integer.bitCount(lateBits) <= TOLERATED;
  }

  /** Whether the work is late now, and was for half of the window. */
  boolean isSlow() {
    return (lateBits & 1) != 0 && Integer.bitCount(lateBits) >= WINDOW / 2;
  }

  boolean isHung() {
    return blockedAge >= HUNG;
  }
}
