package heartwood.tests.simulation.mutation;

import java.util.Locale;

/**
 * A deliberate mistake in the product's source. Immutable.
 *
 * @param name a short name, for the command line and the table
 * @param sourceFile the path from the root of the repository
 * @param snippet the text to replace, which must occur exactly once
 * @param replacement the wrong text
 * @param mode the mode of the simulation that should notice it
 */
public record Mutant(
    String name, String sourceFile, String snippet, String replacement, Mode mode) {
  /** The mode of the simulation. */
  public enum Mode {
    /** Consensus alone, with a few registers as its state. */
    CORE(5000),
    /** Whole nodes with commands, store and clients. */
    NODE(150),
    /** Empty nodes that found or join a cluster. */
    FOUNDING(2000);

    /** Each mutant must be found within so many seeds, on a machine of any speed. */
    final int seeds;

    Mode(int seeds) {
      this.seeds = seeds;
    }

    /** The name on the command line. */
    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Returns the source with the mistake.
   *
   * @throws IllegalStateException if the source has changed, so that the mutant must be adapted
   */
  String breakIn(String source) {
    int at = source.indexOf(snippet);
    if (at < 0 || source.indexOf(snippet, at + 1) >= 0) {
      throw new IllegalStateException(
          name
              + ": "
              + sourceFile
              + " has this snippet "
              + (at < 0 ? "nowhere" : "twice")
              + " (expected: once):\n"
              + snippet);
    }
    return source.substring(0, at) + replacement + source.substring(at + snippet.length());
  }
}
