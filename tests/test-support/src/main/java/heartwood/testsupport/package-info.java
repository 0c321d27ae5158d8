/**
 * What the tests of several modules share: {@link heartwood.testsupport.NodeLogs}, which checks the
 * logs of a test's nodes and prints them if it fails; the launchers of Redis and Chromium; and the
 * fixtures {@code Await}, {@code ProcessRun}, {@code HttpCall} and {@code SingleNode}. It knows no
 * other module, and no product code may know it.
 */
@NullMarked
package heartwood.testsupport;

import org.jspecify.annotations.NullMarked;
