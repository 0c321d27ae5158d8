package heartwood.engine.keyspace;

import heartwood.engine.keyspace.name.SipHash;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a keyspace keeps in memory about its store, apart from the keys. A revision changes it at
 * once. {@link #keep} commits the change, {@link #discard} undoes it. Confined to the thread of its
 * keyspace.
 *
 * <p>The first row of a new cluster's state, under META: {@code cluster → format 1 (1 byte) │
 * secret 16 │ number of databases 4}. From cluster version 3 on, a recovery appends {@code
 * incarnation 4 │ gaps}: see {@link RevisionGaps}.
 *
 * @param incarnation identifies the cluster: 32 bits that are the same on all nodes. They are
 *     derived from the secret, until a recovery replaces them
 * @param nextObjectId the next object id to allocate
 */
record KeyspaceState(
    KeyLayout layout,
    long incarnation,
    RevisionGaps gaps,
    Namespaces namespaces,
    StoredCounter nextObjectId,
    HistoryRules history) {
  private static final byte FORMAT = 1;
  private static final int INCARNATION_OFFSET = 1 + SipHash.SECRET_BYTES + 4;
  private static final int GAPS_OFFSET = INCARNATION_OFFSET + 4;

  /** Writes the first row, which {@link #read} needs. */
  static void initialize(WriteTxn txn, byte[] secret, int databaseCount) {
    if (secret.length != SipHash.SECRET_BYTES) {
      throw new IllegalArgumentException("secret: " + secret.length + " bytes (expected: 16)");
    }
    byte[] row = new byte[INCARNATION_OFFSET];
    row[0] = FORMAT;
    System.arraycopy(secret, 0, row, 1, SipHash.SECRET_BYTES);
    KeyLayout.putInt(row, 1 + SipHash.SECRET_BYTES, databaseCount);
    txn.put(KeyLayout.metaKey(KeyLayout.META_CLUSTER), row);
  }

  /** Reads the state of a store; null if it was never initialized. */
  static @Nullable KeyspaceState read(ReadTxn txn) {
    Row cluster = txn.get(KeyLayout.metaKey(KeyLayout.META_CLUSTER));
    if (cluster == null) {
      return null;
    }
    byte[] secret = KeyLayout.secretOf(cluster.value());
    int position = cluster.value().position();
    int databaseCount = cluster.value().getInt(position + 1 + SipHash.SECRET_BYTES);
    boolean isRecovered = cluster.value().remaining() > INCARNATION_OFFSET;
    long incarnation =
        isRecovered
            ? Integer.toUnsignedLong(cluster.value().getInt(position + INCARNATION_OFFSET))
            : KeyLayout.incarnation(secret);
    StoredCounter nextObjectId = new StoredCounter(1);
    nextObjectId.read(txn, KeyLayout.COUNTER_NEXT_OBJECT, 1);
    Namespaces namespaces = new Namespaces(txn, databaseCount);
    return new KeyspaceState(
        new KeyLayout(secret),
        incarnation,
        isRecovered
            ? RevisionGaps.decode(cluster.value().duplicate().position(position + GAPS_OFFSET))
            : RevisionGaps.NONE,
        namespaces,
        nextObjectId,
        HistoryRules.read(txn, namespaces));
  }

  /** Writes a further gap, and the incarnation after it, into the first row. */
  void writeGap(WriteTxn txn, RevisionGaps.Gap gap, int nextIncarnation) {
    byte[] key = KeyLayout.metaKey(KeyLayout.META_CLUSTER);
    ByteBuffer former = Objects.requireNonNull(txn.get(key)).value();
    byte[] allGaps = gaps.encodeWith(gap);
    byte[] row = new byte[GAPS_OFFSET + allGaps.length];
    System.arraycopy(allGaps, 0, row, GAPS_OFFSET, allGaps.length);
    former.get(former.position(), row, 0, INCARNATION_OFFSET);
    KeyLayout.putInt(row, INCARNATION_OFFSET, nextIncarnation);
    txn.put(key, row);
  }

  /** The state at a moment of the past. Reads only what has changed since. */
  KeyspaceState asOf(ReadTxn view, long revision) {
    return new KeyspaceState(
        layout, incarnation, gaps, namespaces.asOf(view, revision), nextObjectId, history);
  }

  /** A copy for a reader on another thread, between two revisions. */
  KeyspaceState copy() {
    Namespaces copied = namespaces.copy();
    return new KeyspaceState(
        layout,
        incarnation,
        gaps,
        copied,
        new StoredCounter(nextObjectId.now()),
        history.copy(copied));
  }

  void keep() {
    namespaces.keep();
    nextObjectId.keep();
    history.keep();
  }

  void discard() {
    namespaces.discard();
    nextObjectId.discard();
    history.discard();
  }
}
