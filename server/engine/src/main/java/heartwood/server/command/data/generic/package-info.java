/** Commands on databases and on keys of any type. */
@NullMarked
package heartwood.server.command.data.generic;

import org.jspecify.annotations.NullMarked;
