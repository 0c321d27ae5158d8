package heartwood.testsupport;

/** The sizes of seeded tests, which are larger with {@code -Plong}. Stateless. */
public final class Sizes {
  private Sizes() {}

  /** The value of a system property, or else the size for this build. */
  public static int of(String property, int usual, int inLongProfile) {
    return Integer.getInteger(property, Boolean.getBoolean("test.long") ? inLongProfile : usual);
  }
}
