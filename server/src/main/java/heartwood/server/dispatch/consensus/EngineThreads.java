package heartwood.server.dispatch.consensus;

import heartwood.server.replication.read.Readers;
import java.util.concurrent.Executor;

/**
 * The threads that all clients of a node share.
 *
 * @param raftLoop where consensus is decided
 * @param apply where entries and reads are run, in order
 * @param readers where reads of many rows run, so that they hold up no other command
 * @param batchReaders where batches of short reads run
 * @param searchers where long searches run
 */
public record EngineThreads(
    Executor raftLoop,
    Executor apply,
    Executor readers,
    Executor batchReaders,
    Readers.Pool searchers) {}
