package heartwood.tests.simulation.mutation;

import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code heartwood simulate mutants}: checks that the simulation notices mistakes in the product.
 */
@Command(
    name = "mutants",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Mutation testing: plants bugs and reports whether the simulation finds them.")
@Page(examples = "heartwood simulate mutants --seeds 20")
public final class MutantsCommand implements Callable<Integer> {
  @Option(names = "--only", description = "Only mutants whose name contains this.")
  private @Nullable String only;

  @Option(names = "--root", description = "Root of the repository.", defaultValue = ".")
  private Path root = Path.of(".");

  @Option(names = "--seeds", description = "Maximum seeds for each mutant; default: by its mode.")
  private @Nullable Long seeds;

  @Option(names = "--seconds", description = "Maximum seconds for one seed.", defaultValue = "600")
  private long seconds = 600;

  @Override
  public Integer call() throws IOException, InterruptedException {
    String wanted = only;
    List<Mutant> mutants =
        Catalogue.ALL.stream()
            .filter(mutant -> wanted == null || mutant.name().contains(wanted))
            .toList();
    if (mutants.isEmpty()) {
      Stdio.err().println("no mutant's name contains " + wanted);
      return 2;
    }
    try (MutantCompiler compiler = new MutantCompiler(root)) {
      return judge(mutants, compiler);
    }
  }

  /** Prints a line for each mutant, and returns the exit code. */
  private int judge(List<Mutant> mutants, MutantCompiler compiler)
      throws IOException, InterruptedException {
    int survivors = 0;
    int known = 0;
    for (Mutant mutant : mutants) {
      MutantRun run = new MutantRun(compiler, seeds == null ? mutant.mode().seeds : seeds, seconds);
      MutantRun.Verdict verdict = run.judge(mutant, "", 1);
      survivors += verdict.isCaught() ? 0 : 1;
      Stdio.out().println(verdict.line());
      for (RareMutant rare : RareMutant.ALL) {
        if (!verdict.isCaught() && rare.name().equals(mutant.name())) {
          known++;
          Stdio.out().printf("  known: it needs %s. %s finds it%n", rare.needs(), rare.test());
        }
      }
    }
    Stdio.out().printf("%d mutants, %d survive%n", mutants.size(), survivors);
    return survivors == known ? 0 : 1;
  }
}
