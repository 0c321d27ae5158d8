/** Tests of TIMELINE SUMMARY. */
@NullMarked
package heartwood.engine.command.data.history.summary;

import org.jspecify.annotations.NullMarked;
