package heartwood.engine.unicode;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;

/**
 * The general categories and the case folding of Unicode 13. {@link Character} has a different
 * version in each JDK, but all nodes must match the same characters. So the tables are a resource,
 * which must never change. Stateless.
 */
public final class Unicode {
  /** A set of categories has a bit for each, in this order. */
  public static final List<String> CATEGORIES =
      List.of(
          "Cn", "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Me", "Mc", "Nd", "Nl", "No", "Zs", "Zl", "Zp",
          "Cc", "Cf", "Co", "Cs", "Pd", "Ps", "Pe", "Pc", "Po", "Sm", "Sc", "Sk", "So", "Pi", "Pf");

  /** A map from code points to numbers. Each value holds from its start to the next start. */
  private static final class Runs {
    private final int[] starts;
    private final int[] values;

    /** The resource has comment lines, and words of the form {@code start:value}. */
    Runs(String resource) {
      String[] words = read(resource).replaceAll("#.*", "").strip().split("\\s+", -1);
      starts = new int[words.length];
      values = new int[words.length];
      for (int i = 0; i < words.length; i++) {
        int colon = words[i].indexOf(':');
        starts[i] = Integer.parseInt(words[i], 0, colon, 16);
        values[i] = Integer.parseInt(words[i].substring(colon + 1));
      }
    }

    private static String read(String resource) {
      try (InputStream in = requireNonNull(Unicode.class.getResourceAsStream(resource))) {
        return new String(in.readAllBytes(), US_ASCII);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    int at(int codePoint) {
      int found = Arrays.binarySearch(starts, codePoint);
      return values[found >= 0 ? found : -found - 2];
    }
  }

  private static final Runs CATEGORY = new Runs("categories.txt");
  private static final Runs CASE_DISTANCE = new Runs("cases.txt");

  private Unicode() {}

  /** The set of all categories whose names begin with one of the prefixes. */
  public static int categories(String... prefixes) {
    int set = 0;
    for (String prefix : prefixes) {
      for (int i = 0; i < CATEGORIES.size(); i++) {
        set |= CATEGORIES.get(i).startsWith(prefix) ? 1 << i : 0;
      }
    }
    return set;
  }

  public static boolean isIn(int categories, int codePoint) {
    return (categories & (1 << CATEGORY.at(codePoint))) != 0;
  }

  /** Characters that differ only in case form a ring. Returns the next one in it. */
  public static int nextCase(int codePoint) {
    return codePoint + CASE_DISTANCE.at(codePoint);
  }
}
