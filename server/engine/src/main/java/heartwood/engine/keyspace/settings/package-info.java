/**
 * The settings that all nodes share, as rows of the state. This package only reads and encodes
 * them: it knows no keys, values or commands. {@code command.settings.SharedSetting} has their
 * names, and changes them. Everything here is immutable.
 */
@NullMarked
package heartwood.engine.keyspace.settings;

import org.jspecify.annotations.NullMarked;
