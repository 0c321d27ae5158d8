package heartwood.server.dispatch;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.server.replication.read.Readers;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The settings that control how commands are dispatched. They may change while the node runs.
 * Thread-safe.
 *
 * @param allowsCrossSlot whether a command may name keys of several slots on the redirect port
 * @param readsAtFollowers whether followers answer reads of their proxy port by themselves
 * @param leaderWaitMillis how long a command waits for a leader
 * @param momentWaitMillis how long a read waits for a moment that is still to come
 * @param maxStalenessMillis how old a follower's state may be when it answers after READONLY; 0:
 *     any age
 * @param longReadMaxMillis how long a read of many rows may take
 * @param triesScripts whether this node, as the leader, tries a long script before it runs
 * @param parallelReads which batches of reads run on readers
 * @param maxTrackedKeys the most keys that are remembered for CLIENT TRACKING; 0: no limit
 * @param maxVectorCopyBytes the memory for the local copy of vectors; 0: no copy
 * @param maxClusterVersion the highest cluster version that this node accepts, see {@code
 *     ClusterVersion}
 * @param maxBudgetBytes the largest command budget that this node accepts
 * @param firstValues what this node logs first if it is the first leader of a new cluster
 * @param firstTraits what that first entry fixes for the data
 * @param proxyPort the proxy port that clients are told; 0: none
 * @param repliesZeroIfUncertain whether a PUBLISH with an unknown outcome replies 0
 */
public record DispatchSettings(
    BooleanSupplier allowsCrossSlot,
    BooleanSupplier readsAtFollowers,
    LongSupplier leaderWaitMillis,
    LongSupplier momentWaitMillis,
    LongSupplier maxStalenessMillis,
    LongSupplier longReadMaxMillis,
    BooleanSupplier triesScripts,
    Supplier<Readers.Policy> parallelReads,
    LongSupplier maxTrackedKeys,
    LongSupplier maxVectorCopyBytes,
    IntSupplier maxClusterVersion,
    LongSupplier maxBudgetBytes,
    Map<SharedSetting, String> firstValues,
    DataTraits firstTraits,
    int proxyPort,
    BooleanSupplier repliesZeroIfUncertain) {}
