/** Tests of TIMELINE SHOW and of the diffs in the change feed. */
@NullMarked
package heartwood.engine.command.data.history.diff;

import org.jspecify.annotations.NullMarked;
