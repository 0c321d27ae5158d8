/**
 * The layout of all help pages: examples first, then the options in groups, within 80 columns.
 *
 * <p>A command has its texts in picocli's annotations, and its examples and groups in {@link
 * heartwood.tools.help.Page}. Begin with {@link heartwood.tools.help.HelpPage}. Picocli joins the
 * sections and wraps their lines. The package knows no subcommand. Stateless.
 */
@NullMarked
package heartwood.tools.help;

import org.jspecify.annotations.NullMarked;
