/**
 * Decides what gives way when {@code max-data-bytes} or a disk is nearly full. It sees no store,
 * thread or clock. Begin with {@link heartwood.server.space.SpacePolicy}. {@code
 * disk.directory.DiskSpace} measures the disk, and {@code dispatch.SpaceCheck} refuses writes.
 *
 * <pre>
 *   Measurement ──► SpacePolicy.decide ──► Decision ──┬─► Offer ──► VoterOffers ──► the log
 *                         ▲                   │       ├─► CacheLimits ──► eviction
 *                         └───────────────────┘       └─► refusals
 * </pre>
 *
 * <p>Every node decides for its own state, and gossips its offer. Only an entry moves the horizon
 * or evicts a key, so all nodes keep the same data.
 *
 * <p>One refusal cannot wait for the apply thread: a disk below disk-min-free may be full within
 * milliseconds. So {@link heartwood.server.space.DiskSample#isLow} is asked at each check of the
 * disk, and the policy acts early enough to stay away from that mark.
 */
@NullMarked
package heartwood.server.space;

import org.jspecify.annotations.NullMarked;
