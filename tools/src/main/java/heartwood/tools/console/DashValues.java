package heartwood.tools.console;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets the value of an option begin with a dash, as in {@code --client -prod}, which picocli would
 * take for {@code -p rod}. A value that is itself the name of an option needs the form {@code
 * --match=--yes}, because otherwise the value was most likely forgotten. Stateless.
 */
final class DashValues implements IParameterPreprocessor {
  @Override
  @SuppressWarnings("JdkObsolete") // picocli passes a Stack.
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec none, Map<String, Object> info) {
    boolean hasDashValue = false;
    boolean lacksValue = false;
    for (int i = arguments.size() - 1; i >= 0; i--) { // The first argument is on top.
      String[] parts = arguments.get(i).split("=", 2);
      OptionSpec option = command.optionsMap().get(parts[0]);
      boolean takesValue = option != null && option.arity().min() > 0;
      if (takesValue && parts.length == 2) {
        hasDashValue |= parts[1].startsWith("-");
      } else if (takesValue && i > 0) {
        String value = arguments.get(--i);
        hasDashValue |= value.startsWith("-");
        lacksValue |= command.optionsMap().containsKey(value.split("=", 2)[0]);
      }
    }
    command.parser().allowOptionsAsOptionParameters(hasDashValue && !lacksValue);
    return false;
  }
}
