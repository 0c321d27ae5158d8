/**
 * Small replacements for JDK and slf4j classes that are unavailable in a browser. TeaVM substitutes
 * them at compile time. They never run on a JVM. Begin with {@link
 * heartwood.simulator.platform.BrowserSubstitutions}.
 */
@NullMarked
package heartwood.simulator.platform;

import org.jspecify.annotations.NullMarked;
