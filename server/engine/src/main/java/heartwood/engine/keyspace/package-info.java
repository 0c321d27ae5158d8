/**
 * Stores keys and their values in a store of ordered rows. It names no type of values: see {@code
 * KeyType}, and the package {@code types} for the row API that a type uses.
 *
 * <p>This package knows nothing of Raft, Netty, LMDB or replies. All of it is confined to the
 * thread that owns the {@link heartwood.engine.keyspace.Keyspace}: the apply thread writes and
 * reads the present, other threads read copies. Time and randomness come from {@link
 * heartwood.engine.keyspace.CommandContext} alone.
 *
 * <p>Begin with {@code Keyspace}, which finds keys, and {@code KeyWriter}, which changes them. The
 * classes form layers, and each uses only those below it:
 *
 * <pre>
 *   what commands use   Keyspace, KeyWriter, Databases, KeyScan; their owner is KeyspaceLifecycle
 *   features            the Participants: events, scripts, the cache, imports; KeyspaceHistory
 *   one command         RunningCommand: its transaction, time and limits; RowWriter
 *   state in memory     KeyspaceState: Namespaces, HistoryRules
 *   formats             KeyLayout for raw keys; MetadataRow, KeyEntry and KeyType for a key's row
 * </pre>
 *
 * <p>The rows:
 *
 * <pre>
 *   SELECT 0                     SET greeting "hello"            HSET user name Ada
 *      │                            │                               │
 *      ▼                            ▼                               ▼
 *   META                         DIRECTORY  in SCAN's order: slot, hash, key
 *   ┌──────────────────────┐     ┌────────────────────────────────────────────────────────┐
 *   │ database 0 → ns 0  ──┼────►│ ns 0 │ slot │ hash │ greeting → string, "hello"         │
 *   │ database 1 → ns 7    │     │ ns 0 │ slot │ hash │ user     → hash, object 42, 1 field│
 *   │ ns 0: 2 keys, 1 ttl  │     └──────────────────────────────────────┬─────────────────┘
 *   │ next object, next ns │        ▲                                   ▼
 *   └──────────────────────┘        │                 ELEMENT  below object ids
 *                                   │                 ┌────────────────────────────────────┐
 *   EXPIRY  by when a key is gone   │                 │ 42 │ field │ hash │ name → Ada     │
 *   ┌───────────────────────────────┴────────┐        │ 42 │ expiry │ time │ hash │ name   │
 *   │ ns 0 │ 1700000000999 │ slot hash user  │        │ 57 │ chunk │ 0           → 4032 B  │
 *   └────────────────────────────────────────┘        │ 57 │ chunk │ 1           → 4032 B  │
 *   FIELDS  by when a first field expires             └────────────────────────────────────┘
 *   ┌────────────────────────────────────────┐                          ▲
 *   │ ns 0 │ 1700000000999 │ slot hash user  │                          │
 *   └────────────────────────────────────────┘                          │
 *   DEAD  in the order of death                                         │
 *   ┌────────────────────────────────────────┐  swept in slices         │
 *   │ revision │ object 57                   ├──────────────────────────┘
 *   │ revision │ ns 3                        │
 *   └────────────────────────────────────────┘
 *   FLOOR  what is purged
 *   ┌────────────────────────────────────────┐
 *   │ metadata key  │ from when on           │
 *   │ object 42     │ from when on           │
 *   └────────────────────────────────────────┘
 * </pre>
 *
 * <ul>
 *   <li>RENAME moves a metadata row; DEL, an overwrite or an expiry deletes it and queues the
 *       object; FLUSHDB maps the database to a new namespace and queues the old one. Their cost
 *       does not depend on the size of the data.
 *   <li>A key exists if it has a row whose expiry is later than the stamp. Only DBSIZE and the
 *       sweep use the expiry index; lookups do not.
 *   <li>A field that expires has its expiry in its row. A second row below the object lists the
 *       field in the order of time. The metadata row stores the number of such fields, their first
 *       expiry and their last. That is enough to see whether any field has expired, and when the
 *       hash disappears with its last field. The expiry index lists such a hash under its last
 *       expiry. The sweep finds other hashes with expired fields in the index of first expiries.
 *   <li>The keyspace of the present has a past: {@code Keyspace.at} opens a moment as if it were
 *       now. The package {@code history} builds on that.
 *   <li>A purged key has a floor, and so has each object that it held ({@code Floor}). {@code
 *       RaisedFloors} raises a floor. Rows below it are never read again, because some nodes may
 *       have removed them already. So every read of the past first checks {@code MomentGuard},
 *       which compares the moment with the floors of the present. Reads of the present need no
 *       floors.
 * </ul>
 */
@NullMarked
package heartwood.engine.keyspace;

import org.jspecify.annotations.NullMarked;
