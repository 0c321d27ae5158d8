package heartwood.server.dispatch;

import java.util.concurrent.Executor;

/**
 * The threads that a dispatcher uses: its own event loop, and those that it hands commands on to.
 *
 * @param loop the event loop that the dispatcher is confined to
 */
record LoopThreads(Executor loop, Executor raftLoop, Executor apply) {}
