/**
 * The cache: the keys that {@code CacheSettings} names, and their eviction.
 *
 * <pre>
 *   on every node        writes ──► CacheSize ◄── a count, after a start
 *                        reads  ──► UseTable
 *   on the leader        size above the limit ──► VictimSearch ──► an entry of the log
 *   on every node        that entry ──► Eviction
 * </pre>
 *
 * <p>Size and use are known to one node. They are never stored or sent, and no logged command reads
 * them. Only {@code Eviction} changes the state, and it decides by the state alone. So a mistake
 * can evict too few or too many cache keys, but no other key, and all nodes stay equal.
 *
 * <p>Begin with {@link heartwood.engine.cache.Cache}. This package knows nothing of Raft. It is
 * confined to the apply thread, except where a class says otherwise.
 */
@NullMarked
package heartwood.engine.cache;

import org.jspecify.annotations.NullMarked;
