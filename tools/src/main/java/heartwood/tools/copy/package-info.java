/**
 * {@code heartwood copy}: brings chosen keys from a Redis or Heartwood into a cluster that keeps
 * serving. It is a client of both, and writes only with ordinary commands.
 *
 * <pre>
 *   Source ─► Preview ─► Plan ─► Copier ─┬─ DUMP ─► SmallKey ────┬─► Target
 *                                        └─ pages ─► LargeKey ───┘   with its Journal
 * </pre>
 *
 * <p>The preview writes the names into a temporary file, so the run takes exactly the keys that
 * were checked. Each transaction also records its keys in the {@code Journal}, so a repeated run
 * skips them. Memory grows with the keys in two cases: a list of keys from a file is held whole,
 * and a repeated run holds 8 bytes for each key that was written before. The main thread does all
 * but the {@code Background} requests. Begin with {@link heartwood.tools.copy.CopyCommand}.
 */
@NullMarked
package heartwood.tools.copy;

import org.jspecify.annotations.NullMarked;
