package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Damages commands as a careless client would: a word is missing, repeated, moved or wrong. */
public final class RandomMistakes {
  private static final String[] WRONG_WORDS = {"", "0", "-1", "2", "1.5", "wrong", "+", "1-x"};

  private final RandomCommands commands;

  public RandomMistakes(RandomCommands commands) {
    this.commands = commands;
  }

  /** Returns one command of six with a mistake, and the others as they are. */
  public String[] sometimes(String[] command) {
    Random random = commands.random;
    if (command.length < 2 || random.nextInt(6) != 0) {
      return command;
    }
    List<String> words = new ArrayList<>(List.of(command));
    int position = 1 + random.nextInt(words.size() - 1);
    switch (random.nextInt(6)) {
      case 0 -> words.remove(position);
      case 1 -> words.add(words.get(position));
      case 2 -> words.subList(position, words.size()).clear();
      case 3 -> Collections.swap(words, position, words.size() - 1);
      default -> words.set(position, commands.oneOf(WRONG_WORDS));
    }
    return words.toArray(new String[0]);
  }
}
