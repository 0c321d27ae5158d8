/**
 * DUMP and RESTORE: values as payloads in Redis' RDB format. The module {@code rdb} knows the
 * bytes, and this package maps its events to the value classes. Begin with {@code DumpCommands}.
 */
@NullMarked
package heartwood.server.command.data.dump;

import org.jspecify.annotations.NullMarked;
