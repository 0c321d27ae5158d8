/**
 * What an operator sees of a running node. Nothing below this package depends on it, except for the
 * start.
 *
 * <ul>
 *   <li>{@code status}: reads the running parts, and fills in the records of {@code server.report}.
 *   <li>{@code http}: serves those records on the admin port, as JSON, metrics and pages.
 *   <li>{@code fault}: causes failures on request, with the directive {@code dev}.
 * </ul>
 *
 * <p>INFO and the other commands that show the same records are in {@code server.command}.
 */
@NullMarked
package heartwood.server.admin;

import org.jspecify.annotations.NullMarked;
