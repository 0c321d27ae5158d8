/**
 * A cluster inside a Java test. Begin with {@link heartwood.embedded.Heartwood}; {@link
 * heartwood.embedded.HeartwoodExtension} starts and stops one for JUnit 5.
 *
 * <p>The nodes are the server's own, with TCP on loopback and LMDB in a temporary directory. This
 * package must never set a system property, configure logging or need a JVM flag, because the JVM
 * belongs to the user. All threads of a cluster are in its {@code ClusterThreads}.
 */
@NullMarked
package heartwood.embedded;

import org.jspecify.annotations.NullMarked;
