/**
 * Redis' RDB format: whole files, and the payloads of DUMP and FUNCTION DUMP.
 *
 * <p>Reading turns bytes into events, one for each element. It needs memory for the largest
 * element, or the largest block of small elements, or the largest JSON document, but not for a
 * whole collection. It reads Redis' and Valkey's files of any version whose records it knows, with
 * the documents of RedisJSON. Invalid input ends with an {@link heartwood.rdb.RdbException}, which
 * names the cause and the offset.
 *
 * <ul>
 *   <li>{@link heartwood.rdb.RdbFile} reads a file into a {@link heartwood.rdb.FileVisitor}.
 *   <li>{@link heartwood.rdb.DumpPayload} reads one value into a {@link
 *       heartwood.rdb.ValueVisitor}.
 *   <li>{@link heartwood.rdb.RdbWriter} writes both, in an {@link heartwood.rdb.RdbFormat}.
 *   <li>{@link heartwood.rdb.FunctionPayload} reads and writes function libraries.
 * </ul>
 *
 * <p>RESTORE runs on every node, and at each replay of the log. So the events, the errors and the
 * amounts reported to a {@link heartwood.rdb.MemoryLimit} depend only on the input. A change to any
 * of them needs a new cluster version.
 *
 * <p>The module knows only the JDK. It has no threads and no clock, and opens no files.
 */
@NullMarked
package heartwood.rdb;

import org.jspecify.annotations.NullMarked;
