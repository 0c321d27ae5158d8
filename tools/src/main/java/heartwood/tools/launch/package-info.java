/**
 * Chooses the JVM's flags before a command or a local node starts.
 *
 * <pre>
 *   bin/heartwood ─► JvmFlags ─► NodeSize ─► Machine ─► Cgroup
 *   cluster start ────────────────┘
 * </pre>
 *
 * <p>This code runs before every command, so it loads few classes and does not log. No threads.
 * Begin with {@link heartwood.tools.launch.JvmFlags}.
 */
@NullMarked
package heartwood.tools.launch;

import org.jspecify.annotations.NullMarked;
