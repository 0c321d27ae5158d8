/**
 * The {@code heartwood} command and its subcommands.
 *
 * <pre>
 *   Main ─┬─ node      server, demo
 *         ├─ sandbox   sandbox ─► backup, and a node in this JVM
 *         ├─ copy      copy ─► importing's readers, and a client
 *         ├─ watch     watch ─► admin ports over HTTP
 *         ├─ bench     bench ─► servers under load, with a proxy between their nodes
 *         ├─ cluster   cluster start|stop|…, status      ┐
 *         └─ cli       cli                               ├─► client ─► resp-codec
 *                                                        ┘
 *   launch: the JVM's flags, before any of them starts
 *   console: shared by all of them
 * </pre>
 */
@NullMarked
package heartwood.tools;

import org.jspecify.annotations.NullMarked;
