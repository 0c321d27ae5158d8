package heartwood.server.report;

/**
 * What the backup tools have last reported to any node of the cluster. Times are milliseconds since
 * 1970, or 0 if there was no report. Immutable.
 *
 * @param backupMillis when a backup was last completed
 * @param reportMillis when {@code archivedIndex} was reported
 * @param archivedIndex the last entry in the archive; 0 if no archive is kept
 */
public record BackupStatus(long backupMillis, long reportMillis, long archivedIndex) {
  public static final BackupStatus NONE = new BackupStatus(0, 0, 0);

  /** When the archive was last up to date; 0 if no archive is kept. */
  public long archiveMillis() {
    return archivedIndex == 0 ? 0 : reportMillis;
  }

  public BackupStatus withBackup(long nowMillis) {
    return new BackupStatus(Math.max(nowMillis, backupMillis), reportMillis, archivedIndex);
  }

  /** The new report wins over the old one, even if that came from a clock that is ahead. */
  public BackupStatus withArchived(long index, long nowMillis) {
    return new BackupStatus(backupMillis, Math.max(nowMillis, reportMillis + 1), index);
  }

  /** The later reports of both. */
  public BackupStatus merged(BackupStatus other) {
    BackupStatus archive = other.reportMillis > reportMillis ? other : this;
    return new BackupStatus(
        Math.max(backupMillis, other.backupMillis), archive.reportMillis, archive.archivedIndex);
  }
}
