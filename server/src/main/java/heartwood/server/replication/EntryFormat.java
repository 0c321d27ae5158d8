package heartwood.server.replication;

import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.TimeGaps.Gap;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.Feature;
import heartwood.raft.message.MalformedException;
import heartwood.server.replication.EntryAction.CheckClocks;
import heartwood.server.replication.EntryAction.CountSubscribers;
import heartwood.server.replication.EntryAction.Evict;
import heartwood.server.replication.EntryAction.NewIncarnation;
import heartwood.server.replication.EntryAction.RecordGap;
import heartwood.server.replication.EntryAction.SetBudget;
import heartwood.server.replication.EntryAction.SetDiskLimit;
import heartwood.server.replication.EntryAction.SetHistoryFactor;
import heartwood.server.replication.EntryAction.SkipRevisions;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The bytes of a log entry's payload: a batch of client commands with one timestamp, or one {@link
 * EntryAction}. {@link DecodedEntry} is the decoded form. Big endian. Stateless.
 *
 * <pre>
 *    0  format     1   2, or 3 if the entry has a kind. Format 1 is 2 with version 0
 *    1  flags      1   1: delete expired keys after the commands; 2: set the budget;
 *                      4: take a new incarnation and a gap of revisions from the seed;
 *                      8: the names of clients follow the commands; 16: resume after a cut;
 *                      the top three bits: the scale of the {@link StepBudget}, or 0 for none
 *    2  version    2   the cluster version by which the entry is applied
 *    4  stamp      8   milliseconds since 1970 by the leader's clock
 *   12  seed       8   seed for the random numbers of the commands. Since version 9, its low
 *                      10 bits are also the microsecond for scripts: see {@code ScriptClock}
 *   20  count      4   commands that follow
 *   24  checksum   4   CRC-32C of bytes 0..23 and of all that follows
 *   28  command…, or with flag 2 only: traits(1) budget(7), in bytes. The {@link DataTraits}
 *                      count in a cluster's first entry, and are 0 before version 12
 *       names, with flag 8 only       see {@link EntryNames}
 *       or, without flags and commands: {@code SubscriberReport}…, since cluster version 6
 *       or, with flag 1 only: the factor for the size of history(4), in percent, since version 7
 *       or, with flag 1 only: the {@code DiskLimit} of history(8), since version 8
 *       or, in format 3, without flags and commands: kind(1), since version 9
 *                      1: skip the revisions up to the time in the seed
 *                      2: evict the cache keys that follow: see {@code Eviction}; since version 10
 *                      3: the seed is the time of the clocks: see {@code ClockChecks}. Before
 *                         version 13, this only moves the time, as it does in release 0.12.0
 *                      4: log time has a gap from the seed to the stamp; since version 13
 *
 *   command = header arguments        see {@link CommandHeader} and {@code Arguments}
 * </pre>
 *
 * An entry without commands only moves the log's time forward. An entry of a later version than the
 * state raises the state's version: see {@link ClusterVersion}.
 *
 * <p>Each write records whether its client uses RESP3, because that can change a JSON command's
 * outcome.
 */
public final class EntryFormat {
  public static final int HEADER_BYTES = 28;

  /** The entry deletes expired keys. Before cluster version 8, such an entry has no commands. */
  public static final int SWEEP = 1;

  /** The entry sets the memory that one command may hold. Since cluster version 3. */
  public static final int BUDGET = 2;

  private static final int NEW_INCARNATION = 4;

  /** A client of the entry's commands has a name or a sender. Since cluster version 4. */
  static final int NAMES = 8;

  /** The entry ends a cut: see {@code EntrySteps}. Since cluster version 5. */
  public static final int RESUME = 16;

  static final int STEP_BUDGET_SHIFT = 5;

  /** The format of stored entries from before the first raise of the version. */
  private static final byte FIRST_FORMAT = 1;

  private static final byte FORMAT = 2;

  /** The format of entries whose first byte after the header names their kind. */
  private static final byte KIND_FORMAT = 3;

  private static final byte REVISION_GAP = 1;
  private static final int REVISION_GAP_VERSION = 9;
  private static final byte EVICTION = 2;
  private static final byte CLOCK_CHECK = 3;
  private static final byte LATE_GAP = 4;
  private static final int VERSION_OFFSET = 2;
  private static final int STAMP_OFFSET = 4;
  private static final int SEED_OFFSET = 12;
  private static final int COUNT_OFFSET = 20;
  private static final int CHECKSUM_OFFSET = 24;

  private EntryFormat() {}

  // ---- Encoding ----

  /** Writes the header of a payload that already has its commands. */
  public static void seal(
      byte[] payload, int flags, int version, long stampMillis, long seed, int commandCount) {
    payload[0] = FORMAT;
    payload[1] = (byte) flags;
    Bytes.putShort(payload, VERSION_OFFSET, version);
    Bytes.putLong(payload, STAMP_OFFSET, stampMillis);
    Bytes.putLong(payload, SEED_OFFSET, seed);
    Bytes.putInt(payload, COUNT_OFFSET, commandCount);
    Bytes.putInt(payload, CHECKSUM_OFFSET, checksum(payload));
  }

  private static byte[] sealed(byte[] body, int flags, int version, long stampMillis, long seed) {
    byte[] payload = new byte[HEADER_BYTES + body.length];
    System.arraycopy(body, 0, payload, HEADER_BYTES, body.length);
    seal(payload, flags, version, stampMillis, seed, 0);
    return payload;
  }

  private static byte[] ofKind(byte kind, byte[] body, int version, long stampMillis, long seed) {
    byte[] kindAndBody = ByteBuffer.allocate(1 + body.length).put(kind).put(body).array();
    byte[] payload = sealed(kindAndBody, 0, version, stampMillis, seed);
    payload[0] = KIND_FORMAT;
    Bytes.putInt(payload, CHECKSUM_OFFSET, checksum(payload));
    return payload;
  }

  /** The flags that give an entry a step budget. Since cluster version 5. */
  public static int flagsOf(StepBudget budget) {
    return budget.scale() << STEP_BUDGET_SHIFT;
  }

  /** The unsealed payload of an entry that sets the budget. */
  static byte[] withBudget(long budgetBytes) {
    byte[] payload = new byte[HEADER_BYTES + Long.BYTES];
    Bytes.putLong(payload, HEADER_BYTES, budgetBytes);
    return payload;
  }

  /** The payload of an entry that raises the version and sets the budget, but not the time. */
  public static byte[] raise(int version, long budgetBytes, long seed) {
    byte[] payload = withBudget(budgetBytes);
    seal(payload, BUDGET, version, 0, seed, 0);
    return payload;
  }

  /**
   * The payload of an entry that gives the cluster a new incarnation, drawn from the seed. It has
   * no commands and does not move the log's time.
   *
   * @param clockMillis this machine's clock, because log time may be old or wrong
   */
  public static byte[] newIncarnation(long clockMillis, long random) {
    long clockMicros = clockMillis * 1000 + Math.floorMod(random, 1000);
    return sealed(new byte[0], NEW_INCARNATION, Feature.ORDERED_RESTORES.since(), 0, clockMicros);
  }

  /** The payload of an entry that skips revisions, but keeps the cluster's incarnation. */
  public static byte[] revisionGap(long clockMillis) {
    return ofKind(REVISION_GAP, new byte[0], REVISION_GAP_VERSION, 0, clockMillis * 1000);
  }

  /** The payload of an entry that carries encoded reports of subscribers. */
  public static byte[] subscribers(byte[] reports, int version, long stampMillis, long seed) {
    return sealed(reports, 0, version, stampMillis, seed);
  }

  /** The payload of an entry that evicts cache keys. */
  public static byte[] eviction(byte[] victims, int version, long stampMillis, long seed) {
    return ofKind(EVICTION, victims, version, stampMillis, seed);
  }

  /** The payload of an entry that moves log time, and compares it with the clocks. */
  public static byte[] clockCheck(int version, long stampMillis, long clocksMillis) {
    return ofKind(CLOCK_CHECK, new byte[0], version, stampMillis, clocksMillis);
  }

  /** The payload of an entry that records an earlier gap. It does not move the log's time. */
  public static byte[] lateGap(Gap gap, int version) {
    return ofKind(LATE_GAP, new byte[0], version, gap.toMillis(), gap.fromMillis());
  }

  /** The payload of a sweep that first sets how much history fits on the disks. */
  public static byte[] diskLimit(DiskLimit limit, int version, long stampMillis, long seed) {
    byte[] body = ByteBuffer.allocate(Long.BYTES).putLong(limit.value()).array();
    return sealed(body, SWEEP, version, stampMillis, seed);
  }

  /** The payload of a sweep that first sets the factor for the size of history. */
  public static byte[] historyFactor(int percent, int version, long stampMillis, long seed) {
    byte[] body = ByteBuffer.allocate(Integer.BYTES).putInt(percent).array();
    return sealed(body, SWEEP, version, stampMillis, seed);
  }

  /**
   * Copies an entry, with {@code count} copies of one command in place of its own commands. The
   * copy neither sweeps nor evicts. A gap of revisions stays, because later commands may name
   * revisions. So does an entry about the time.
   */
  public static byte[] replaceCommands(byte[] payload, byte[] command, int count) {
    if (isOfKind(payload, EVICTION)) {
      return eviction(new byte[0], version(payload), stampMillis(payload), seed(payload));
    } else if (payload[0] == KIND_FORMAT) {
      return payload.clone();
    }
    int offset = commandsOffset(payload);
    byte[] copy = Arrays.copyOf(payload, offset + count * command.length);
    for (int i = 0; i < count; i++) {
      System.arraycopy(command, 0, copy, offset + i * command.length, command.length);
    }
    int flags = flags(payload) & ~(SWEEP | NAMES);
    seal(copy, flags, version(payload), stampMillis(payload), seed(payload), count);
    return copy;
  }

  // ---- Decoding ----

  /** Throws if the payload is damaged, or only a later release can apply it. */
  public static void requireIntact(byte[] payload) {
    if (payload.length < HEADER_BYTES || payload[0] < FIRST_FORMAT || payload[0] > KIND_FORMAT) {
      throw new MalformedException("entry format: not 1, 2 or 3");
    }
    if (Bytes.getInt(payload, CHECKSUM_OFFSET) != checksum(payload)) {
      throw new MalformedException("entry checksum does not match");
    }
    if (version(payload) > ClusterVersion.LATEST) {
      throw new MalformedException(
          "entry of cluster version "
              + version(payload)
              + ": this heartwood knows "
              + ClusterVersion.LATEST
              + ", install a later one");
    }
  }

  public static EntryHeader header(byte[] payload) {
    return new EntryHeader(flags(payload), version(payload), stampMillis(payload), seed(payload));
  }

  /** Only this method knows how the flags, the kind and the length identify each action. */
  public static EntryAction action(byte[] payload) {
    int flags = flags(payload);
    int bodyBytes = payload.length - HEADER_BYTES;
    if (setsBudget(payload)) {
      long bytes = Bytes.getLong(payload, HEADER_BYTES) << Byte.SIZE >>> Byte.SIZE;
      return new SetBudget(bytes, DataTraits.ofBits(payload[HEADER_BYTES]));
    } else if ((flags & NEW_INCARNATION) != 0) {
      return new NewIncarnation();
    } else if (isOfKind(payload, REVISION_GAP)) {
      return new SkipRevisions();
    } else if (isOfKind(payload, EVICTION)) {
      return new Evict(ByteBuffer.wrap(payload).position(HEADER_BYTES + 1));
    } else if (isOfKind(payload, CLOCK_CHECK)) {
      return new CheckClocks(seed(payload));
    } else if (isOfKind(payload, LATE_GAP)) {
      return new RecordGap(new Gap(seed(payload), stampMillis(payload)));
    } else if (payload[0] == KIND_FORMAT || bodyBytes <= 0 || commandCount(payload) != 0) {
      return EntryAction.NONE;
    }
    int version = version(payload);
    if (flags == 0 && Feature.SCRIPTS_SEE_SUBSCRIBERS.isIn(version)) {
      return new CountSubscribers(ByteBuffer.wrap(payload).position(HEADER_BYTES));
    } else if (flags == SWEEP && bodyBytes == Long.BYTES && Feature.DISK_LIMIT.isIn(version)) {
      return new SetDiskLimit(new DiskLimit(Bytes.getLong(payload, HEADER_BYTES)));
    } else if (flags == SWEEP
        && bodyBytes == Integer.BYTES
        && Feature.MEASURED_HISTORY.isIn(version)) {
      return new SetHistoryFactor(Bytes.getInt(payload, HEADER_BYTES));
    }
    return EntryAction.NONE;
  }

  /** The offset after the bytes of an entry's action. Some actions fill the whole payload. */
  static int actionEnd(byte[] payload, EntryAction action) {
    boolean fillsPayload =
        action instanceof CountSubscribers
            || action instanceof Evict
            || action instanceof SetDiskLimit
            || action instanceof SetHistoryFactor;
    return fillsPayload ? payload.length : commandsOffset(payload);
  }

  private static boolean isOfKind(byte[] payload, byte kind) {
    return payload[0] == KIND_FORMAT && payload[HEADER_BYTES] == kind;
  }

  /** Whether the action is {@link SetBudget}. Reads only the flags, so the rest may be damaged. */
  public static boolean setsBudget(byte[] payload) {
    return (flags(payload) & BUDGET) != 0;
  }

  static boolean hasNames(byte[] payload) {
    return (flags(payload) & NAMES) != 0;
  }

  private static int flags(byte[] payload) {
    return Byte.toUnsignedInt(payload[1]);
  }

  /** The cluster version by which the entry is applied. */
  public static int version(byte[] payload) {
    return payload[0] == FIRST_FORMAT ? 0 : Bytes.getShort(payload, VERSION_OFFSET);
  }

  public static long stampMillis(byte[] payload) {
    return Bytes.getLong(payload, STAMP_OFFSET);
  }

  public static long seed(byte[] payload) {
    return Bytes.getLong(payload, SEED_OFFSET);
  }

  public static int commandCount(byte[] payload) {
    return Bytes.getInt(payload, COUNT_OFFSET);
  }

  /** The offset of the first command. */
  static int commandsOffset(byte[] payload) {
    return HEADER_BYTES + (setsBudget(payload) ? Long.BYTES : payload[0] == KIND_FORMAT ? 1 : 0);
  }

  private static int checksum(byte[] payload) {
    CRC32C crc = new CRC32C();
    crc.update(payload, 0, CHECKSUM_OFFSET);
    crc.update(payload, HEADER_BYTES, payload.length - HEADER_BYTES);
    return (int) crc.getValue();
  }
}
