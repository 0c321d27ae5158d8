package heartwood.engine.command;

import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.resp.Request;
import java.nio.ByteBuffer;

/**
 * The internal commands that the leader logs in place of FT.DROPINDEX with DD, as {@link
 * SlicedRewind} does for REWIND. Each deletes some documents, and the last one drops the index.
 * Stateless.
 *
 * <pre>
 *   arguments 0 and 1   as the client sent them
 *   argument 2          begin   slice bytes(4) idle milliseconds(4)        big endian
 *                       slice   job id(8)
 * </pre>
 */
public final class SlicedDrop {
  /** The id of FT.DROPINDEX itself. */
  public static final int DROPINDEX = 2007;

  public static final String INTERRUPTED =
      "ERR FT.DROPINDEX was interrupted after deleting some documents. Repeat it to delete the rest";

  private SlicedDrop() {}

  public static boolean deletesDocuments(Request drop) {
    return drop.count() == 3 && AsciiWords.equal(drop, 2, "dd");
  }

  public static Arguments begin(Request drop, JobLimits limits) {
    return step(drop, (long) limits.sliceBytes() << Integer.SIZE | limits.idleMillis());
  }

  public static JobLimits limitsOf(Arguments begin) {
    ByteBuffer bytes = begin.slice(2);
    return new JobLimits(bytes.getInt(), bytes.getInt());
  }

  public static Arguments slice(Request drop, long job) {
    return step(drop, job);
  }

  public static long jobOf(Arguments slice) {
    return slice.slice(2).getLong();
  }

  private static Arguments step(Request drop, long last) {
    return Arguments.of(
        Arguments.bytesOf(drop, 0),
        Arguments.bytesOf(drop, 1),
        ByteBuffer.allocate(Long.BYTES).putLong(last).array());
  }
}
