/**
 * IMPORT, through which {@code heartwood import} writes. The tool reads the source and translates
 * it into commands; this package applies each batch of them exactly once. It knows no file format
 * and no source. Begin with {@code ImportCommands}.
 */
@NullMarked
package heartwood.engine.command.data.importing;

import org.jspecify.annotations.NullMarked;
