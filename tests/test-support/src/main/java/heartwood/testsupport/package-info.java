/**
 * What the tests of several modules share: {@link heartwood.testsupport.NodeLogs}, which keeps logs
 * off the console until a test fails, and the launchers of Redis and Chromium. It knows no other
 * module, and no product code may know it.
 */
@NullMarked
package heartwood.testsupport;

import org.jspecify.annotations.NullMarked;
