package heartwood.testsupport.commands;

import java.util.Random;

/** One family of random commands. All of its draws come from one {@link RandomCommands}. */
public abstract class RandomFamily {
  final RandomCommands commands;
  public final Random random;

  RandomFamily(RandomCommands commands) {
    this.commands = commands;
    this.random = commands.random;
  }

  final String oneOf(String... choices) {
    return commands.oneOf(choices);
  }

  /** True once in so many calls. */
  final boolean isIn(int chances) {
    return random.nextInt(chances) == 0;
  }

  static String[] line(String... words) {
    return words;
  }
}
