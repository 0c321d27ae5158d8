/** Tests of TIMELINE SUMMARY. */
@NullMarked
package heartwood.server.command.data.history.summary;

import org.jspecify.annotations.NullMarked;
