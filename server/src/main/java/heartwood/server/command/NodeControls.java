package heartwood.server.command;

import heartwood.engine.command.ClientPause;
import heartwood.server.report.CommandObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The parts of a node that operators' commands switch on and off. All are thread-safe.
 *
 * @param drainWrites waits for the writes from before a pause. Its result is false if they have
 *     outlasted the pause
 * @param shutdown begins an orderly stop of the node, and does not wait. It gets the address of the
 *     client and the options in lower case, and may be called more than once
 */
public record NodeControls(
    CommandObserver observer,
    ClientPause pause,
    Supplier<CompletableFuture<Boolean>> drainWrites,
    BiConsumer<String, Set<String>> shutdown) {}
