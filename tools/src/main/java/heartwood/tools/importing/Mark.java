package heartwood.tools.importing;

/**
 * How much of one source has been imported. Immutable.
 *
 * @param origin identifies the files or the snapshot that the other fields count in; empty at first
 * @param part the number of the file; for a server, {@link #SNAPSHOT} or {@link #STREAM}
 * @param records the keys and libraries of the part's RDB data that are done
 * @param offset where the next command begins, or the next cursor of SCAN
 * @param database the database of that command or cursor
 * @param replicationId the history that a server's offset counts in
 */
record Mark(
    String origin, int part, long records, long offset, int database, String replicationId) {
  static final int SNAPSHOT = 0;
  static final int STREAM = 1;
  static final Mark START = startOf("", 0);

  static Mark startOf(String origin, int part) {
    return new Mark(origin, part, 0, 0, 0, "");
  }

  Mark withRecords(long done) {
    return new Mark(origin, part, done, offset, database, replicationId);
  }

  Mark at(long nextOffset, int nextDatabase) {
    return new Mark(origin, part, records, nextOffset, nextDatabase, replicationId);
  }

  Mark withReplicationId(String id) {
    return new Mark(origin, part, records, offset, database, id);
  }
}
