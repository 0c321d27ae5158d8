/**
 * Puts mistakes into the product on purpose and checks that the simulation notices them. A
 * simulation that never fails might not check anything.
 *
 * <pre>
 *   Catalogue ──Mutant──► MutantCompiler ──classes──► MutantRun: seed 1, 2, … in a MutantLoader
 *                            │ one snippet of one source file, replaced                 │
 *                            └── gone from the source: a loud failure                   ▼
 *                                                                      MutantRun.Verdict: caught, at which seed
 * </pre>
 *
 * <p>This package only knows the product's sources as text, and the simulation as a main class.
 * Begin with {@link heartwood.tests.simulation.mutation.Catalogue}; run it with {@code heartwood
 * simulate mutants}.
 */
@NullMarked
package heartwood.tests.simulation.mutation;

import org.jspecify.annotations.NullMarked;
