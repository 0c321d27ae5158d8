/**
 * Transactions: how queued commands become one command of the log, and how that command runs.
 *
 * <p>The client's own node queues the commands ({@code TransactionRoute} in {@code dispatch}) and
 * sends them as one {@link heartwood.engine.command.transaction.TransactionRequest}. So a
 * transaction is one revision with one stamp, no reader sees half of it, and no crash leaves half.
 *
 * <p>WATCH asks for the revision that wrote each key last. The transaction carries these revisions,
 * and {@link heartwood.engine.command.transaction.TransactionCommands} compares them before
 * anything runs. Expiry, FLUSHALL, SWAPDB and a change of the leader need no rules of their own.
 *
 * <p>EXEC also replies null if it cannot prove that an absent key has stayed absent: after a purge,
 * or once the horizon has passed the WATCH. For a key with little or no history, a swap, a changed
 * history setting or many new keys of that kind can have the same effect. The probability is 0.4 %
 * after 16,000 such keys, and 37 % after 65,000.
 */
@NullMarked
package heartwood.engine.command.transaction;

import org.jspecify.annotations.NullMarked;
