package heartwood.tests.rig;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a class twice under {@code -Plong}: with the default event loops, and with {@code io-threads
 * 2} on all nodes of its {@link RunningCluster}. On a small machine the raft loop serves all
 * clients by default, which would leave the hand-over between loops untested.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ClassTemplate
@ExtendWith(IoThreadRuns.class)
public @interface AlsoWithIoThreads {}
