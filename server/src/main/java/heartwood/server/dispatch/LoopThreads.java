package heartwood.server.dispatch;

import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;

/**
 * The threads that a dispatcher uses: its own event loop, and the apply thread.
 *
 * @param loop the event loop that the dispatcher is confined to
 * @param timer runs a task on that loop, after so many nanoseconds
 */
record LoopThreads(Executor loop, ObjLongConsumer<Runnable> timer, Executor apply) {}
