package heartwood.tests.history;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Explains why an operation fits no valid order, from what is known about its result. Stateless.
 */
final class Explanation {
  private Explanation() {}

  static String of(Operation stuck, List<Operation> all) {
    String told = stuck.result();
    if (stuck.kind() != OperationKind.GET || told == null) {
      return "no order of the operations lets " + stuck.kind() + " return " + shown(told);
    }
    String read = "a read returned " + shown(told) + ", ";
    for (Operation write : all) {
      if (write.kind() == OperationKind.SET && told.equals(write.argument())) {
        return read + "which " + what(write, stuck);
      }
    }
    return read + "which nobody wrote";
  }

  private static String what(Operation write, Operation read) {
    if (write.outcome() == Outcome.NOT_EXECUTED) {
      return "was reported as not executed";
    }
    if (write.invokeNanos() > read.completeNanos()) {
      return "was written later";
    }
    return "was not the value then; it was written at "
        + String.format("%.3f ms", write.invokeNanos() / 1e6);
  }

  /** A value or state in readable form. */
  static String shown(@Nullable String value) {
    String text = Objects.requireNonNullElse(value, "nothing");
    if (text.equals(Model.ABSENT)) {
      return "nothing";
    }
    return text.indexOf('\1') >= 0 ? "something that nobody read" : text;
  }
}
