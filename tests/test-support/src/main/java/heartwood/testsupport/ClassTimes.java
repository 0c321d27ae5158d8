package heartwood.testsupport;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Records the CPU time and the wall time of each test class. JUnit finds this extension by itself.
 * Thread-safe.
 *
 * <p>Each class gets a file in the folder that Maven names by the parameter {@value #FOLDER}. The
 * file has one line: the seconds of CPU time, the seconds of wall time, and the name of the class.
 */
public final class ClassTimes implements ExecutionCondition {
  static final String FOLDER = "heartwood.class.times";

  private static final Namespace OURS = Namespace.create(ClassTimes.class);
  private static final CpuMeter METER = new CpuMeter();

  /** The only callback that comes before the static initializers, which may start nodes. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (context.getParent().orElse(null) == context.getRoot()) {
      context.getConfigurationParameter(FOLDER, Path::of).ifPresent(to -> begin(context, to));
    }
    return ConditionEvaluationResult.enabled(null);
  }

  /** JUnit closes the store after all callbacks, so the times include the stop of the nodes. */
  private static void begin(ExtensionContext context, Path folder) {
    String name = context.getRequiredTestClass().getName();
    long beganNanos = System.nanoTime();
    CpuMeter.Account account = METER.open();
    AutoCloseable end =
        () -> {
          double cpuSeconds = METER.close(account) / 1e9;
          double wallSeconds = (System.nanoTime() - beganNanos) / 1e9;
          Files.writeString(
              Files.createDirectories(folder).resolve(name + ".txt"),
              String.format(Locale.ROOT, "%.2f %.2f %s%n", cpuSeconds, wallSeconds, name));
        };
    context.getStore(OURS).put(name, end);
  }
}
