/**
 * The ports of the storage: {@code Store} is what the keyspace asks for, in ordered rows and
 * revisions. {@code Tables}, below it, is what the store asks of a disk.
 *
 * <pre>
 *   engine.keyspace
 *        │  Store: WriteTxn, ReadTxn, Cursor, Row, Applied
 *   storage.version ······· overlay, checkpoint
 *        │  Tables: TablesWriter, TablesReader, TableCursor
 *   storage.lmdb │ storage.memory          storage.snapshot: copies of the whole file
 * </pre>
 *
 * <p>Knows neither Redis nor Raft nor LMDB. The package also holds what all packages below share:
 * the hash and the frame of a row, which are stored formats, and durable operations on directories.
 * The apply thread writes; each port says which other threads may call it. Begin with {@link
 * heartwood.storage.Store}, then {@link heartwood.storage.Tables}.
 */
@NullMarked
package heartwood.storage;

import org.jspecify.annotations.NullMarked;
