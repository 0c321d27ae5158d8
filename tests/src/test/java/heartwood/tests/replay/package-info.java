/**
 * Checks that this build applies old log entries as the releases did. {@code EntryRecorder} makes a
 * recording from a release, and {@code OldEntriesTest} replays it.
 */
@NullMarked
package heartwood.tests.replay;

import org.jspecify.annotations.NullMarked;
