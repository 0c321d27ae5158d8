/**
 * {@code heartwood export}: fetches an RDB file that a node writes. It runs on the main thread, and
 * knows nothing about the data. Begin with {@code ExportCommand}.
 */
@NullMarked
package heartwood.tools.export;

import org.jspecify.annotations.NullMarked;
