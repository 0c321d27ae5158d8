package heartwood.server.dispatch.blocking;

import static java.util.Objects.requireNonNull;

import heartwood.server.command.Arguments;
import heartwood.server.command.CarriedCommands;
import heartwood.server.command.CommandSpec;
import heartwood.server.dispatch.blocking.WaitQueue.Place;
import heartwood.server.dispatch.blocking.Waiter.State;
import heartwood.server.dispatch.client.WaitedKey;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.EntryProposal.Tries;
import heartwood.server.replication.ScheduledRetry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the waiting clients whose commands an entry retries, and the positions of the retries.
 * Confined to the raft loop.
 *
 * <p>It only sees what the commands are, and not what they will find. So it may choose a client
 * that finds no element and keeps waiting. It may also leave out a client that could be served:
 * {@link KeySignals} wakes that one after the entry.
 */
final class RetryPlanner {
  /**
   * The size limit for the retries in one entry. A single retry may exceed it. Clients that do not
   * fit are served by the next entry.
   */
  static final int MAX_TRY_BYTES = 64 << 10;

  private final WaitQueues waitQueues;
  private final AddedElements added = new AddedElements();
  private final Arguments args = new Arguments();

  private final List<Tries> tries = new ArrayList<>();

  /** The clients to retry after the latest write. */
  private List<ScheduledRetry> woken = new ArrayList<>();

  private int writeCount;
  private int tryBytes;
  private int clientCount;

  /** The clients of this entry that may still be without an element. */
  private final Set<BlockedClient> open = new HashSet<>();

  /** The keys that have no client left for this entry. */
  private final Set<WaitedKey> drained = new HashSet<>();

  /** Whether a client was left out for lack of room. No younger one may take its place. */
  private boolean isFull;

  RetryPlanner(WaitQueues waitQueues) {
    this.waitQueues = waitQueues;
  }

  /**
   * Adds a client for which an element was found, ahead of all writes. Returns false if the entry
   * has no room.
   */
  boolean tryAdd(BlockedClient client) {
    if (!tryMakeRoom(client)) {
      return false;
    }
    add(client);
    wakeBehind(client);
    return true;
  }

  /** The next write of the entry. */
  void onWrite(CommandBatch batch, int operation) {
    endWrite();
    writeCount++;
    int offset = batch.sideOffset(operation);
    CommandHeader.decodeArguments(batch.writeBytes(), offset, args);
    onCommand(
        batch.spec(operation),
        args,
        CommandHeader.database(batch.writeBytes(), offset),
        CommandHeader.hasToken(batch.writeBytes(), offset));
  }

  private void endWrite() {
    if (!woken.isEmpty()) {
      tries.add(new Tries(writeCount, woken));
      woken = new ArrayList<>();
    }
  }

  /** Returns the chosen retries. Must be called after the last write. */
  List<Tries> end() {
    endWrite();
    return tries;
  }

  /**
   * @param mayBeRepeat whether the command has a token of ONCE, so that it may add nothing
   */
  private void onCommand(CommandSpec spec, Arguments arguments, int database, boolean mayBeRepeat) {
    if (spec.carried() != null) {
      onCarried(spec, arguments, database);
      return;
    }
    boolean isSure = !mayBeRepeat && AddedElements.isSure(spec, arguments);
    for (WaitedKey key : added.keys(spec, arguments, database)) {
      wake(key, spec, AddedElements.most(spec, arguments), isSure);
    }
  }

  private void onCarried(CommandSpec spec, Arguments arguments, int database) {
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      carried.forEach(arguments, this::onCarried);
    }
    for (WaitedKey key : added.keys(spec, arguments, database)) {
      wake(key, spec, arguments.count(), false); // A later command may take it again.
    }
  }

  /**
   * Adds clients that wait for a key.
   *
   * @param adding the command that adds elements
   * @param count how many it adds
   * @param isSure whether they are certain to be added, unless the key has another type
   */
  private void wake(WaitedKey key, CommandSpec adding, int count, boolean isSure) {
    if (drained.contains(key)) {
      return;
    }
    boolean hasClients = false;
    for (WaitQueue queue : waitQueues.of(key)) {
      if (requireNonNull(queue.first()).waiter instanceof BlockedReader reader) {
        reader.serveOnGuess();
      } else if (!isFull) {
        hasClients |= wake(queue, adding, count, isSure);
      }
    }
    if (!hasClients && !waitQueues.of(key).isEmpty()) {
      drained.add(key);
    }
  }

  /** Returns false if no client of the queue could be added, whatever the command adds. */
  private boolean wake(WaitQueue queue, CommandSpec adding, int count, boolean isSure) {
    Place place = requireNonNull(queue.first());
    if (!AddedElements.mayTake(place.waiter.spec(), adding)) {
      return true;
    }
    List<BlockedClient> chosen = new ArrayList<>();
    boolean isEachServed = isSure;
    for (int rest = count; place != null && rest > 0; place = place.next()) {
      BlockedClient client = (BlockedClient) place.waiter;
      boolean isOpen = open.contains(client);
      if (isOpen || (client.state() != State.RUNNING && !client.client().isGone())) {
        chosen.add(client);
        isEachServed &= !isOpen;
        rest -= isOpen ? 0 : 1; // A client in the open set may have been served already.
      }
    }
    for (BlockedClient client : chosen) {
      if (!tryMakeRoom(client)) {
        break;
      }
      boolean isNew = client.state() != State.RUNNING;
      add(client);
      if (isEachServed) {
        open.remove(client);
      }
      if (isNew) {
        wakeBehind(client);
      }
    }
    return !chosen.isEmpty() || count == 0;
  }

  private boolean tryMakeRoom(BlockedClient client) {
    isFull |= tryBytes > 0 && tryBytes + client.tryBytes() > MAX_TRY_BYTES;
    return !isFull;
  }

  private void add(BlockedClient client) {
    if (client.state() != State.RUNNING) {
      client.become(State.RUNNING);
      client.number = clientCount++;
      open.add(client);
    }
    woken.add(client);
    tryBytes += client.tryBytes();
  }

  /** Adds the clients that wait for a key to which {@code mover} may move an element. */
  private void wakeBehind(BlockedClient mover) {
    added
        .keys(mover.spec(), mover.args(), mover.database())
        .forEach(key -> wake(key, mover.spec(), 1, false));
  }
}
