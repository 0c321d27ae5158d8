/**
 * Holds log entries that the node has promised to keep but that are not yet in LMDB. The log store
 * writes each batch here in one synced write, and moves many batches into LMDB later, in one
 * commit.
 *
 * <pre>
 *   write ──► Journal (file after file) ──► durable, acknowledged
 *                 │ a file is full
 *                 └──► LMDB, in the background ──► the file can be overwritten
 * </pre>
 *
 * <p>Large payloads are not copied: LMDB points to them, and their file stays until the log is
 * compacted.
 *
 * <p>Why there is a journal: a commit of LMDB writes some seven pages in seven places and waits for
 * two flushes. A journal writes once and waits for one flush. The files get their full size when
 * they are created. A write never changes that size, so the file system has no metadata of its own
 * to write.
 *
 * <p>Knows files and bytes; must never know LMDB, Raft or Redis.
 */
@NullMarked
package heartwood.storage.journal;

import org.jspecify.annotations.NullMarked;
