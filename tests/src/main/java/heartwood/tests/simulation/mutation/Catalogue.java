package heartwood.tests.simulation.mutation;

import java.util.List;
import java.util.stream.Stream;

/**
 * All mutants. Each is a mistake that a developer could make, or that was made in another project.
 * Stateless.
 */
final class Catalogue {
  /** The mutants of each mode in turn. */
  public static final List<Mutant> ALL =
      Stream.of(
              CoreMutants.all(),
              NodeMutants.all(),
              ConnectionMutants.all(),
              ResendMutants.all(),
              ForwardMutants.all(),
              ReaderMutants.all(),
              TrialMutants.all(),
              FreshnessMutants.all(),
              TimeoutMutants.all(),
              FoundingMutants.all())
          .flatMap(List::stream)
          .toList();

  private Catalogue() {}
}
