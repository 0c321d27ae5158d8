/**
 * Geospatial commands, on sorted sets. Begin with {@code GeoCommands}. Confined to the thread of
 * the keyspace.
 */
@NullMarked
package heartwood.server.types.zset.geo;

import org.jspecify.annotations.NullMarked;
