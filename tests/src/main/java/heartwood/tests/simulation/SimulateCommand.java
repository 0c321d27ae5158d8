package heartwood.tests.simulation;

import heartwood.simulation.SeededRun;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import heartwood.tests.simulation.founding.FoundingSimulation;
import heartwood.tests.simulation.mutation.MutantsCommand;
import heartwood.testsupport.QuietNodes;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Subcommand;
import heartwood.tools.help.Page;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code heartwood simulate}: runs seeds, and replays the one that failed. */
@Command(
    name = "simulate",
    description = "Runs whole clusters under simulated faults, each decided by one seed.",
    mixinStandardHelpOptions = true,
    subcommands = MutantsCommand.class,
    footer = {"", "Exit codes: 0 passed, 1 an invariant failed, 2 usage."})
@Page(examples = "heartwood simulate --mode node --seeds 20")
public final class SimulateCommand implements Subcommand {
  static final long DEFAULT_STEPS = 20_000;

  private static final long DEFAULT_SEEDS = 1000;

  @Spec private @Nullable CommandSpec spec;

  @Option(names = "--seed", description = "Run this seed only, twice, and compare the runs.")
  private @Nullable Long seed;

  @Option(
      names = "--seeds",
      description = "How many seeds to run: 1000; with --for, as many as the time allows.")
  private @Nullable Long seeds;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Start no further seed after this time: 30s, 10m.")
  private @Nullable Duration duration;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of seeds that run in parallel.",
      defaultValue = "1")
  private int threads = 1;

  @Option(names = "--first", description = "The first seed.", defaultValue = "1")
  private long first = 1;

  @Option(
      names = "--steps",
      description = "Steps with faults per seed.",
      defaultValue = "" + DEFAULT_STEPS)
  private long steps = DEFAULT_STEPS;

  @Option(
      names = "--mode",
      converter = ModeConverter.class,
      description =
          "core: consensus alone, for volume; node: commands and store too; founding: empty nodes and lost disks; limping: a slow or hung node.",
      defaultValue = "core")
  private Mode mode = Mode.CORE;

  @Option(names = "--trace", description = "Print every step.")
  private boolean isTracing;

  enum Mode {
    CORE,
    NODE,
    FOUNDING,
    LIMPING;

    SeededRun of(long seed, @Nullable PrintStream trace) {
      return switch (this) {
        case CORE -> new Simulation(seed, SimulationMode.CORE, trace);
        case NODE -> new Simulation(seed, SimulationMode.NODE, trace);
        case FOUNDING -> new FoundingSimulation(seed, trace);
        case LIMPING -> new LimpingSimulation(seed, trace);
      };
    }
  }

  /** Parses a mode name, ignoring case. */
  static final class ModeConverter implements ITypeConverter<Mode> {
    @Override
    public Mode convert(String word) {
      for (Mode mode : Mode.values()) {
        if (mode.name().equals(word.toUpperCase(Locale.ROOT))) {
          return mode;
        }
      }
      throw new TypeConversionException(
          "'" + word + "' (expected: core, node, founding or limping)");
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (threads < 1 && spec != null) {
      throw new ParameterException(
          spec.commandLine(), "--threads: " + threads + " (expected: 1 or more)");
    }
    QuietNodes quiet = new QuietNodes();
    try {
      return seed == null ? runMany() : replay(seed);
    } catch (SimulationFailure failure) {
      Stdio.out().println("\nFAILED: " + failure.getMessage());
      Throwable cause = failure.getCause();
      if (cause != null) {
        cause.printStackTrace(Stdio.out());
      }
      return 1;
    } finally {
      quiet.close();
    }
  }

  private int replay(long chosen) {
    Simulation.Result result = mode.of(chosen, isTracing ? Stdio.out() : null).run(steps);
    Simulation.Result again = mode.of(chosen, null).run(steps);
    Stdio.out().println(result);
    if (!again.equals(result)) {
      Stdio.out().println("FAILED: the same seed took another course: " + again);
      return 1;
    }
    return 0;
  }

  private int runMany() throws InterruptedException {
    Duration limit = duration;
    long count = seeds != null ? seeds : limit != null ? Long.MAX_VALUE : DEFAULT_SEEDS;
    new SeedRuns(each -> mode.of(each, null), first, count, steps, limit, Stdio.out()).run(threads);
    return 0;
  }
}
