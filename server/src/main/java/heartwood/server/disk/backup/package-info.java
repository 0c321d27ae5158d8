/**
 * Serves a running node's state and log to the backup tools, and remembers what they have saved.
 * The tools own the files that they write; {@code recovery} restores them.
 *
 * <p>One thread copies the state, and another reads the copies and the log. Both exist only while
 * there is work. Begin with {@link heartwood.server.disk.backup.BackupService}.
 */
@NullMarked
package heartwood.server.disk.backup;

import org.jspecify.annotations.NullMarked;
