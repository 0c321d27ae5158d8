/**
 * {@code heartwood backup}, {@code archive} and {@code restore}, and the check of their files.
 *
 * <pre>
 *   NodeSource ─► BackupWriter ─► Storage: folder or S3 ─► BackupReader ─► Restorer ─► server.disk.recovery
 *
 *   RestoreCommand:  check ─► RestoreSource builds NewFiles ─► OldFiles swaps ─► RestoreReport
 * </pre>
 *
 * <p>Only the classes whose names begin with {@code S3} know the AWS SDK. Everything runs on the
 * main thread, except an archive's base backups. Begin with {@link
 * heartwood.tools.backup.BackupCommand}.
 */
@NullMarked
package heartwood.tools.backup;

import org.jspecify.annotations.NullMarked;
