package heartwood.tests.rig;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a class twice under {@code -Plong}: with the default event loops, and with {@code io-threads
 * 2} on all nodes. Its constructor gets the count for {@link IoThreadRuns#flags}. On a small
 * machine the raft loop serves all clients by default, which would leave the hand-over between
 * loops untested.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedClass(name = "io-threads {0}")
@MethodSource("heartwood.tests.rig.IoThreadRuns#counts")
public @interface AlsoWithIoThreads {}
