/** Geospatial commands, on sorted sets. Begin with {@code GeoCommands}. */
@NullMarked
package heartwood.server.command.data.geo;

import org.jspecify.annotations.NullMarked;
