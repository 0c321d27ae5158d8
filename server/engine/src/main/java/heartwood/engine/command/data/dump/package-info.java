/**
 * DUMP and RESTORE: values as payloads in Redis' RDB format. The module {@code rdb} knows the
 * bytes, and each {@code DataType} maps them to its values. Begin with {@code DumpCommands}.
 * Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.command.data.dump;

import org.jspecify.annotations.NullMarked;
