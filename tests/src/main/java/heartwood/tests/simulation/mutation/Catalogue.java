package heartwood.tests.simulation.mutation;

import java.util.List;
import java.util.stream.Stream;

/**
 * All mutants. Each is a mistake that a developer could make, or that was made in another project.
 * Stateless.
 */
public final class Catalogue {
  /** The core mutants, followed by the node mutants. */
  public static final List<Mutant> ALL =
      Stream.concat(CoreMutants.all().stream(), NodeMutants.all().stream()).toList();

  private Catalogue() {}
}
