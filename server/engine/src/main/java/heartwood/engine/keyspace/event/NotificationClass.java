package heartwood.engine.keyspace.event;

/** The classes of key events, with the letters of Redis' {@code notify-keyspace-events}. */
public enum NotificationClass {
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  SORTED_SET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  MODULE('d'),
  /** Redis 8's arrays. There are none here, so {@code A} need not include them. */
  ARRAY('a'),
  /** A key that did not exist before. Not part of {@code A}. */
  NEW('n'),
  /** A key whose whole value was replaced. Not part of {@code A}. */
  OVERWRITTEN('o'),
  /** The same, by a value of another type. Not part of {@code A}. */
  TYPE_CHANGED('c'),
  /** A read that found no key. Not part of {@code A}. */
  KEY_MISS('m');

  private final char letter;

  NotificationClass(char letter) {
    this.letter = letter;
  }

  public char letter() {
    return letter;
  }

  /** Whether the letter {@code A} stands for this class too. */
  public boolean isInAll() {
    return this != NEW && this != KEY_MISS && !isOfRedis8();
  }

  public boolean isOfRedis8() {
    return this == ARRAY || this == OVERWRITTEN || this == TYPE_CHANGED;
  }
}
