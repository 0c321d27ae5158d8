package heartwood.simulation;

import java.util.concurrent.Executor;

/**
 * The threads of one process, each with its own typical delays. Confined to the simulation.
 *
 * @param loop the raft loop
 * @param clients the event loop of the clients; it may be the raft loop
 * @param log writes the log
 * @param apply runs commands
 * @param snapshot stages, receives and compacts
 * @param checkpoint writes the state
 * @param readers a pool, whose tasks may end in any order
 */
public record SimThreads(
    SimExecutor loop,
    SimExecutor clients,
    SimExecutor log,
    SimExecutor apply,
    SimExecutor snapshot,
    SimExecutor checkpoint,
    Executor readers) {}
