/**
 * CONFIG SET and CONFIG GET of the settings that all nodes share. {@code SharedSetting} is their
 * table, and {@code keyspace.settings} has their rows. A change runs on the apply thread of every
 * node.
 */
@NullMarked
package heartwood.engine.command.settings;

import org.jspecify.annotations.NullMarked;
