/**
 * {@code heartwood bench}: measures a server's speed and compares it with other servers.
 *
 * <ul>
 *   <li>What is sent: {@link heartwood.tools.bench.Load}, {@link heartwood.tools.bench.Loads},
 *       {@link heartwood.tools.bench.JobQueue}, {@link heartwood.tools.bench.RandomRequestParts},
 *       {@link heartwood.tools.bench.KeyChoice}.
 *   <li>One measurement: {@link heartwood.tools.bench.LoadRun} with a {@link
 *       heartwood.tools.bench.LoadClient} for each connection, counted by {@link
 *       heartwood.tools.bench.LoopMeasurements}.
 *   <li>Alternating measurements: {@link heartwood.tools.bench.Comparison}, over {@link
 *       heartwood.tools.bench.Target}s. A {@link heartwood.tools.bench.Preloader} writes a server's
 *       data, and a {@link heartwood.tools.bench.Trial} runs its rounds and restarts.
 *   <li>Servers that the run starts: {@link heartwood.tools.bench.StartedServer}.
 *   <li>What is shown: {@link heartwood.tools.bench.ResultTable}, {@link
 *       heartwood.tools.bench.ResultFiles}, {@link heartwood.tools.bench.LogChart}.
 * </ul>
 */
@NullMarked
package heartwood.tools.bench;

import org.jspecify.annotations.NullMarked;
