/**
 * What a revision tells others: notifications, changed keys, destructive writes and inner commands.
 * None of it is stored, and it knows no rows. The thread of the keyspace collects it. Begin with
 * {@code KeyspaceEvent}.
 */
@NullMarked
package heartwood.engine.keyspace.event;

import org.jspecify.annotations.NullMarked;
