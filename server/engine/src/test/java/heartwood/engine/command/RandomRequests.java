package heartwood.engine.command;

import heartwood.engine.command.spec.ArgumentDoc;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/** Makes random requests that follow the documented syntax of a command. Confined. */
public final class RandomRequests {
  private final Random random;
  private final Function<ArgumentDoc, String> values;

  /** How often each repeated argument of the present request appears. */
  private int repeats;

  /**
   * @param values chooses the keys, patterns and strings
   */
  public RandomRequests(Random random, Function<ArgumentDoc, String> values) {
    this.random = random;
    this.values = values;
  }

  public List<String> next(CommandSpec command) {
    repeats = 1 + random.nextInt(2);
    List<String> words = new ArrayList<>(List.of(command.name().split("\\|", -1)));
    command.facts().arguments().forEach(argument -> add(argument, words));
    return words;
  }

  private void add(ArgumentDoc argument, List<String> words) {
    boolean isCounted = argument.type() == ArgumentDoc.Type.KEY && argument.multiple();
    if (argument.optional() && !isCounted && random.nextInt(3) > 0) {
      return;
    }
    for (int i = 0; i < (argument.multiple() ? repeats : 1); i++) {
      String token = argument.token();
      if (token != null && (i == 0 || argument.multipleToken())) {
        words.add(token);
      }
      List<ArgumentDoc> parts = argument.parts();
      if (argument.name().equals("timeout") || "BLOCK".equals(token)) { // 0 would wait for ever.
        words.add(argument.type() == ArgumentDoc.Type.DOUBLE ? "0.001" : "1");
        continue;
      }
      switch (argument.type()) {
        case PURE_TOKEN -> {}
        case BLOCK -> parts.forEach(part -> add(part, words));
        case ONE_OF -> add(parts.get(random.nextInt(parts.size())), words);
        case INTEGER -> words.add(argument.name().startsWith("num") ? "" + repeats : small());
        case DOUBLE -> words.add(small());
        case UNIX_TIME -> words.add("4000000000");
        case KEY, PATTERN, STRING -> words.add(values.apply(argument));
      }
    }
  }

  private String small() {
    return Integer.toString(random.nextInt(2));
  }
}
