package heartwood.server.command;

import heartwood.engine.command.ClientPause;
import heartwood.server.report.CommandObserver;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The parts of a node that operators' commands switch on and off. All are thread-safe.
 *
 * @param shutdown begins an orderly stop of the node, and does not wait. It gets the address of the
 *     client and the options in lower case, and may be called more than once
 */
public record NodeControls(
    CommandObserver observer, ClientPause pause, BiConsumer<String, Set<String>> shutdown) {}
