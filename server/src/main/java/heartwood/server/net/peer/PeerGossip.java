package heartwood.server.net.peer;

import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.NodeLimits;
import heartwood.engine.version.NodeLimits.OldData;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.health.Vitals;
import heartwood.server.report.BackupStatus;
import heartwood.server.report.FailedMembers;
import heartwood.server.report.NamedMaster;
import heartwood.server.report.ReplicationProgress;
import heartwood.server.report.ReplicationProgress.Position;
import heartwood.server.report.UserProgress;
import heartwood.server.space.Offer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Small facts that a node tells its peers about itself: once a second, when they connect, and when
 * one of them changes. Immutable.
 *
 * <p>The body is a list of facts, big endian. A fact of an unknown type is skipped, so a later
 * version may add types without a change of the protocol.
 *
 * <pre>
 *   0  type    2
 *   2  length  2   bytes of the value, unsigned
 *   4  value
 *
 *   type 1  CLOCK     millis(8)  the sender's wall clock when it wrote this
 *   type 2  PASSWORD  number(8) millis(8) node(4) hash(32), or no hash: there is no password;
 *                     missing if it was never changed while the cluster ran
 *   type 3  VERSION   number(2)  the cluster version up to which the sender goes
 *   type 4  FAILED    term(8) node(4)...  the members that the sender, which leads this term,
 *                     considers failed; missing if it does not lead
 *   type 5  SENTINEL  port(2)  where the sender answers like Redis Sentinel; missing: nowhere
 *   type 6  MASTER    term(8) node(4)  the member that the sender, which leads this term, names to
 *                     Sentinel clients as the master; missing if it does not lead
 *   type 7  BUDGET    bytes(8)  the largest command budget that the sender accepts
 *   type 8  REPLICA   port(2)  where the sender says that it is a replica; missing: nowhere
 *   type 9  USERS     revision(8) durable revision(8)  see {@link UserProgress}; missing if the
 *                     users were never changed
 *   type 12 BACKUP    backupMillis(8) reportMillis(8) index(8)  see {@link BackupStatus}; missing
 *                     if no backup tool has reported
 *   type 13 LINE      like PASSWORD, with number 0: the password comes from a configuration
 *   type 20 PROGRESS  term(8) millis(8) lastIndex(8), and for each member node(4) matchIndex(8)
 *                     silentMillis(8); missing if the sender does not lead
 *   type 30 LOG_TIME  millis(8)  the sender's log time; missing if it has just started
 *   type 40 VITALS    see {@link Vitals}
 *   type 41 PRIORITY  number(2)  the sender's leader-priority; missing: 0
 *   type 42 HEARS     node(4)...  the peers whose gossip reaches the sender
 *   type 43 HISTORY   spanBytes(8) writtenBytes(8)  see {@link Offer}
 *   type 44 LISTENERS (empty)  a client of the sender listens for expiries; missing: none does
 *   type 47 HELD      (empty)  the hold of an undo keeps the sender's disk full; missing: none does
 *   type 45 CACHE     bytes(8)  the size of the cache that the sender's disk allows; missing: any
 *   type 48 LIMITS    affordableBytes(8) raises(1)  see {@link NodeLimits}
 *   type 49 FAILOVER  term(8) node(4)  like MASTER: a client of the sender wants it replaced
 *   type 50 CUT       revision(8)  the horizon that the sender needs; missing: the present one
 *   type 60 REMOVABLE fingerprint(8)...  see {@link UserProgress}; missing if there is none
 * </pre>
 *
 * @param clockMillis the sender's wall clock
 * @param logMillis the sender's log time; 0 if it is unknown
 * @param password the last change that the sender has on disk
 * @param failed null if the sender does not lead
 * @param sentinelPort 0 if there is none
 * @param master null if the sender does not lead
 * @param unwantedMaster null unless SENTINEL FAILOVER is in progress at the sender
 * @param replicaPort 0 if there is none
 * @param progress null if the sender does not lead
 * @param history null if the sender has not measured its disk
 * @param cacheBytes 0 if the sender has not measured that
 */
public record PeerGossip(
    long clockMillis,
    long logMillis,
    @Nullable PasswordChange password,
    NodeLimits limits,
    @Nullable FailedMembers failed,
    int sentinelPort,
    @Nullable NamedMaster master,
    @Nullable NamedMaster unwantedMaster,
    int replicaPort,
    UserProgress users,
    BackupStatus backups,
    @Nullable ReplicationProgress progress,
    Vitals vitals,
    int leaderPriority,
    Set<NodeId> hears,
    @Nullable Offer history,
    boolean hasExpiryListeners,
    long cacheBytes) {
  private static final short CLOCK = 1;
  private static final short PASSWORD = 2;
  private static final short VERSION = 3;
  private static final short FAILED = 4;
  private static final short SENTINEL = 5;
  private static final short MASTER = 6;
  private static final short BUDGET = 7;
  private static final short REPLICA = 8;
  private static final short USERS = 9;
  private static final short BACKUP = 12;
  private static final short LINE = 13;
  private static final short PROGRESS = 20;

  private static final short LOG_TIME = 30;
  private static final short VITALS = 40;
  private static final short PRIORITY = 41;
  private static final short HEARS = 42;
  private static final short HISTORY = 43;
  private static final short LISTENERS = 44;
  private static final short HELD = 47;
  private static final short CUT = 50;
  private static final short CACHE = 45;
  private static final short LIMITS = 48;
  private static final short FAILOVER = 49;
  private static final short REMOVABLE = 60;
  private static final int HEAD_BYTES = 4;
  private static final int CHANGE_BYTES = 20;
  private static final int HASH_BYTES = 32;
  private static final int LIMITS_BYTES = Long.BYTES + 1;
  private static final int MASTER_BYTES = Long.BYTES + Integer.BYTES;
  private static final int BACKUP_BYTES = 3 * Long.BYTES;
  private static final int POSITION_BYTES = Integer.BYTES + 2 * Long.BYTES;

  ByteBuffer encode() {
    int failedBytes = failed == null ? 0 : Long.BYTES + Integer.BYTES * failed.nodes().size();
    int progressBytes =
        progress == null ? 0 : 3 * Long.BYTES + POSITION_BYTES * progress.members().size();
    int removableBytes = Long.BYTES * users.removable().size();
    ByteBuffer body =
        ByteBuffer.allocate(
            4 * HEAD_BYTES
                + 2 * Long.BYTES
                + Short.BYTES
                + CHANGE_BYTES
                + HASH_BYTES
                + (HEAD_BYTES + LIMITS_BYTES)
                + (HEAD_BYTES + Vitals.BYTES)
                + (HEAD_BYTES + Integer.BYTES * hears.size())
                + (cacheBytes == 0 ? 0 : HEAD_BYTES + Long.BYTES)
                + (history == null ? 0 : HEAD_BYTES + 2 * Long.BYTES)
                + (history != null && history.isBlockedByHold() ? HEAD_BYTES : 0)
                + (history != null && history.cutRevision() > 0 ? HEAD_BYTES + Long.BYTES : 0)
                + (hasExpiryListeners ? HEAD_BYTES : 0)
                + (logMillis == 0 ? 0 : HEAD_BYTES + Long.BYTES)
                + (backups.equals(BackupStatus.NONE) ? 0 : HEAD_BYTES + BACKUP_BYTES)
                + (failed == null ? 0 : HEAD_BYTES + failedBytes)
                + (progress == null ? 0 : HEAD_BYTES + progressBytes)
                + (sentinelPort == 0 ? 0 : HEAD_BYTES + Short.BYTES)
                + (leaderPriority == 0 ? 0 : HEAD_BYTES + Short.BYTES)
                + (replicaPort == 0 ? 0 : HEAD_BYTES + Short.BYTES)
                + (users.revision() == 0 ? 0 : HEAD_BYTES + 2 * Long.BYTES)
                + (unwantedMaster == null ? 0 : HEAD_BYTES + MASTER_BYTES)
                + (removableBytes == 0 ? 0 : HEAD_BYTES + removableBytes)
                + (master == null ? 0 : HEAD_BYTES + MASTER_BYTES));
    body.putShort(CLOCK).putShort((short) Long.BYTES).putLong(clockMillis);
    body.putShort(VERSION).putShort((short) Short.BYTES).putShort((short) limits.version());
    body.putShort(BUDGET).putShort((short) Long.BYTES).putLong(limits.budgetBytes());
    body.putShort(LIMITS).putShort((short) LIMITS_BYTES).putLong(limits.affordableBytes());
    body.put((byte) (limits.oldData() == OldData.RAISES ? 1 : 0));
    vitals.encode(body.putShort(VITALS).putShort((short) Vitals.BYTES));
    body.putShort(HEARS).putShort((short) (Integer.BYTES * hears.size()));
    hears.forEach(node -> body.putInt(node.number()));
    if (logMillis != 0) {
      body.putShort(LOG_TIME).putShort((short) Long.BYTES).putLong(logMillis);
    }

    if (leaderPriority != 0) {
      body.putShort(PRIORITY).putShort((short) Short.BYTES).putShort((short) leaderPriority);
    }

    if (history != null) {
      body.putShort(HISTORY).putShort((short) (2 * Long.BYTES));
      body.putLong(history.spanBytes()).putLong(history.writtenBytes());
      if (history.isBlockedByHold()) {
        body.putShort(HELD).putShort((short) 0);
      }
      if (history.cutRevision() > 0) {
        body.putShort(CUT).putShort((short) Long.BYTES).putLong(history.cutRevision());
      }
    }
    if (hasExpiryListeners) {
      body.putShort(LISTENERS).putShort((short) 0);
    }
    if (cacheBytes != 0) {
      body.putShort(CACHE).putShort((short) Long.BYTES).putLong(cacheBytes);
    }

    if (failed != null) {
      body.putShort(FAILED).putShort((short) failedBytes).putLong(failed.term());
      failed.nodes().forEach(node -> body.putInt(node.number()));
    }
    if (progress != null) {
      body.putShort(PROGRESS).putShort((short) progressBytes).putLong(progress.term());
      body.putLong(progress.atMillis()).putLong(progress.lastIndex());
      progress
          .members()
          .forEach(
              (node, at) ->
                  body.putInt(node.number()).putLong(at.matchIndex()).putLong(at.silentMillis()));
    }
    if (sentinelPort != 0) {
      body.putShort(SENTINEL).putShort((short) Short.BYTES).putShort((short) sentinelPort);
    }
    if (replicaPort != 0) {
      body.putShort(REPLICA).putShort((short) Short.BYTES).putShort((short) replicaPort);
    }
    if (users.revision() != 0) {
      body.putShort(USERS).putShort((short) (2 * Long.BYTES));
      body.putLong(users.revision()).putLong(users.durableRevision());
    }
    if (removableBytes != 0) {
      body.putShort(REMOVABLE).putShort((short) removableBytes);
      users.removable().forEach(body::putLong);
    }
    putMaster(body, MASTER, master);
    putMaster(body, FAILOVER, unwantedMaster);
    if (!backups.equals(BackupStatus.NONE)) {
      body.putShort(BACKUP).putShort((short) BACKUP_BYTES).putLong(backups.backupMillis());
      body.putLong(backups.reportMillis()).putLong(backups.archivedIndex());
    }
    PasswordChange change = password;
    if (change != null) {
      boolean isNone = change.requirepass().isEmpty();
      byte[] hash = isNone ? new byte[0] : PasswordHash.of(change.requirepass());
      body.putShort(change.number() == 0 ? LINE : PASSWORD);
      body.putShort((short) (CHANGE_BYTES + hash.length));
      body.putLong(change.number()).putLong(change.millis()).putInt(change.node()).put(hash);
    }
    return body.flip();
  }

  private static void putMaster(ByteBuffer body, short type, @Nullable NamedMaster master) {
    if (master != null) {
      body.putShort(type).putShort((short) MASTER_BYTES);
      body.putLong(master.term()).putInt(master.node().number());
    }
  }

  /**
   * @param protocol that of the sender's frame
   * @throws MalformedException when a fact is cut short, or a required one is missing
   */
  public static PeerGossip decode(ByteBuffer body, int protocol) {
    Long clockMillis = null;
    long logMillis = 0;
    PasswordChange password = null;
    int clusterVersion = 0;
    FailedMembers failed = null;
    ReplicationProgress progress = null;
    Vitals vitals = null;
    Set<NodeId> hears = Set.of();
    Offer history = null;
    boolean hasExpiryListeners = false;
    int sentinelPort = 0;
    int replicaPort = 0;
    int leaderPriority = 0;
    NamedMaster master = null;
    NamedMaster unwantedMaster = null;
    long budgetBytes = 0;
    long affordableBytes = 0;
    OldData oldData = null;
    long cacheBytes = 0;
    UserProgress users = UserProgress.NONE;
    Set<Long> removable = new HashSet<>();
    BackupStatus backups = BackupStatus.NONE;
    try {
      while (body.hasRemaining()) {
        short type = body.getShort();
        int length = Short.toUnsignedInt(body.getShort());
        ByteBuffer value = body.slice(body.position(), length);
        body.position(body.position() + length);
        if (type == CLOCK) {
          clockMillis = value.getLong();
        } else if (type == LOG_TIME) {
          logMillis = value.getLong();
        } else if (type == PASSWORD || type == LINE) {
          password = decodePassword(value, type == LINE);
        } else if (type == VERSION) {
          clusterVersion = Short.toUnsignedInt(value.getShort());
        } else if (type == FAILED) {
          failed = new FailedMembers(value.getLong(), decodeNodes(value));
        } else if (type == HEARS) {
          hears = decodeNodes(value);
        } else if (type == HISTORY) {
          history = new Offer(Math.max(1, value.getLong()), value.getLong());
        } else if (type == HELD && history != null) {
          history = history.blockedByHold();
        } else if (type == CUT && history != null) {
          history = history.withCut(value.getLong());
        } else if (type == CACHE) {
          cacheBytes = value.getLong();
        } else if (type == LISTENERS) {
          hasExpiryListeners = true;
        } else if (type == PROGRESS) {
          progress = decodeProgress(value);
        } else if (type == VITALS) {
          vitals = Vitals.decode(value);
        } else if (type == PRIORITY) {
          leaderPriority = Short.toUnsignedInt(value.getShort());
        } else if (type == SENTINEL) {
          sentinelPort = Short.toUnsignedInt(value.getShort());
        } else if (type == REPLICA) {
          replicaPort = Short.toUnsignedInt(value.getShort());
        } else if (type == MASTER) {
          master = new NamedMaster(value.getLong(), new NodeId(value.getInt()));
        } else if (type == FAILOVER) {
          unwantedMaster = new NamedMaster(value.getLong(), new NodeId(value.getInt()));
        } else if (type == USERS) {
          users = new UserProgress(value.getLong(), value.getLong(), Set.of());
        } else if (type == REMOVABLE) {
          while (value.hasRemaining()) {
            removable.add(value.getLong());
          }
        } else if (type == BACKUP) {
          backups = new BackupStatus(value.getLong(), value.getLong(), value.getLong());
        } else if (type == BUDGET) {
          budgetBytes = value.getLong();
        } else if (type == LIMITS) {
          affordableBytes = value.getLong();
          oldData = decodeOldData(value, protocol);
        }
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new MalformedException("news: a fact is cut short");
    }
    if (clockMillis == null || vitals == null || budgetBytes <= 0 || oldData == null) {
      throw new MalformedException("news without the sender's clock, vitals or limits");
    }
    return new PeerGossip(
        clockMillis,
        logMillis,
        password,
        new NodeLimits(clusterVersion, budgetBytes, affordableBytes, oldData),
        failed,
        sentinelPort,
        master,
        unwantedMaster,
        replicaPort,
        new UserProgress(users.revision(), users.durableRevision(), Set.copyOf(removable)),
        backups,
        progress,
        vitals,
        leaderPriority,
        hears,
        history,
        hasExpiryListeners,
        cacheBytes);
  }

  /** The previous release reports on its own floor, which is lower. It serves data below ours. */
  private static OldData decodeOldData(ByteBuffer value, int protocol) {
    boolean raises = value.get() == 1;
    if (ClusterVersion.knownTo(protocol) < ClusterVersion.LATEST) {
      return OldData.SERVES;
    }
    return raises ? OldData.RAISES : OldData.WAITS;
  }

  private static Set<NodeId> decodeNodes(ByteBuffer value) {
    Set<NodeId> nodes = new TreeSet<>();
    while (value.hasRemaining()) {
      nodes.add(new NodeId(value.getInt()));
    }
    return nodes;
  }

  private static ReplicationProgress decodeProgress(ByteBuffer value) {
    long term = value.getLong();
    long atMillis = value.getLong();
    long lastIndex = value.getLong();
    Map<NodeId, Position> members = new HashMap<>();
    while (value.hasRemaining()) {
      members.put(new NodeId(value.getInt()), new Position(value.getLong(), value.getLong()));
    }
    return new ReplicationProgress(term, atMillis, lastIndex, members);
  }

  private static PasswordChange decodePassword(ByteBuffer value, boolean isOfLine) {
    long number = value.getLong();
    long millis = value.getLong();
    int node = value.getInt();
    byte[] hash = new byte[value.remaining()];
    value.get(hash);
    if ((isOfLine ? number != 0 : number < 1) || (hash.length != 0 && hash.length != HASH_BYTES)) {
      throw new MalformedException(
          "news: password change " + number + " with a hash of " + hash.length + " bytes");
    }
    return new PasswordChange(
        number, millis, node, hash.length == 0 ? "" : PasswordHash.withoutText(hash));
  }
}
