/**
 * Geospatial commands, on sorted sets. Begin with {@code GeoCommands}. Confined to the thread of
 * the keyspace.
 */
@NullMarked
package heartwood.engine.types.zset.geo;

import org.jspecify.annotations.NullMarked;
