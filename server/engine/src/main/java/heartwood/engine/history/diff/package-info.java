/**
 * Answers "what did this revision change?" for TIMELINE SHOW, the change feed and reports of
 * conflicts. It only reads, and knows no commands. All classes are confined to the thread of their
 * keyspace, and valid until its next write.
 *
 * <p>Begin with {@link heartwood.engine.history.diff.KeyChange}. It opens both versions of a key,
 * and lets their type compare them where the revision's {@link heartwood.engine.keyspace.Footprints
 * footprint} says that they may differ.
 */
@NullMarked
package heartwood.engine.history.diff;

import org.jspecify.annotations.NullMarked;
