package heartwood.server.dispatch.blocking;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.dispatch.blocking.WaitQueue.Place;
import heartwood.server.dispatch.blocking.Waiter.State;
import heartwood.server.dispatch.client.WaitedKey;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.EntryProposal.Tries;
import heartwood.server.replication.ScheduledRetry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the waiting clients whose commands an entry retries, and the positions of the retries.
 * Confined to the raft loop.
 *
 * <p>It only sees what the commands are, and not what they will find. So it may choose a client
 * that finds no element and keeps waiting. It may also leave out a client that could be served:
 * {@link KeySignals} wakes that one after the entry.
 *
 * <p>The order is Redis'. After each write, its keys have their turns in the order in which they
 * first gained elements. The destination of a BLMOVE joins the end of that line.
 */
final class RetryPlanner {
  /**
   * The size limit for the retries in one entry. A single retry may exceed it. Clients that do not
   * fit are served by the next entry.
   */
  static final int MAX_RETRY_BYTES = 64 << 10;

  /**
   * How often after one write the retries of a BLMOVE or the like may wake the clients of its
   * destination. This ends cycles of moves.
   */
  private static final int MAX_MOVES = 2;

  /**
   * The elements that a key may have gained.
   *
   * @param takers see {@link AddedElements#takers}
   * @param isSure whether they are certain to be there, unless the key has another type
   */
  private record Gain(@Nullable String takers, long count, boolean isSure) {
    Gain plus(Gain more) {
      return new Gain(
          Objects.equals(takers, more.takers) ? takers : null, count + more.count, false);
    }
  }

  private final WaitQueues waitQueues;
  private final AddedElements added = new AddedElements();
  private final Arguments args = new Arguments();

  private final List<Tries> tries = new ArrayList<>();

  /** The clients to retry after the latest write. */
  private List<ScheduledRetry> woken = new ArrayList<>();

  private List<Integer> keyIndexes = new ArrayList<>();

  /** The keys that the latest write may add to, until their clients are chosen. */
  private final Map<WaitedKey, Gain> ready = new LinkedHashMap<>();

  /** The sum of the counts in {@link #ready}. */
  private long readyCount;

  private final Map<BlockedClient, Integer> moveCounts = new HashMap<>();

  private int writeCount;
  private int retryBytes;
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
    add(client, BlockedRetry.ANY_KEY);
    return true;
  }

  /** Adds the next write of the entry, and notes the keys that it may add elements to. */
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
    while (!ready.isEmpty()) {
      WaitedKey key = ready.keySet().iterator().next();
      Gain gain = requireNonNull(ready.remove(key));
      readyCount -= gain.count();
      wake(key, gain);
    }
    if (!woken.isEmpty()) {
      tries.add(new Tries(writeCount, woken, keyIndexes));
      moveCounts.clear();
      keyIndexes = new ArrayList<>();
      woken = new ArrayList<>();
    }
  }

  /** Returns the chosen retries. Must be called after the last write. */
  List<Tries> end() {
    endWrite();
    return tries;
  }

  /**
   * Notes the keys that a command may add elements to.
   *
   * @param mayBeRepeat whether the command has a token of ONCE, so that it may add nothing
   */
  private void onCommand(CommandSpec spec, Arguments arguments, int database, boolean mayBeRepeat) {
    if (spec.carried() != null) {
      onCarried(spec, arguments, database);
      return;
    }
    boolean isSure = !mayBeRepeat && AddedElements.isSure(spec, arguments);
    for (WaitedKey key : added.keys(spec, arguments, database)) {
      onGain(key, spec, AddedElements.most(spec, arguments), isSure);
    }
  }

  private void onCarried(CommandSpec spec, Arguments arguments, int database) {
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      carried.forEach(arguments, this::onCarried);
    }
    for (WaitedKey key : added.keys(spec, arguments, database)) {
      int count =
          spec.has(CommandTrait.PUSHES) ? AddedElements.most(spec, arguments) : arguments.count();
      onGain(key, spec, count, false); // A later command may take it again.
    }
  }

  private void onGain(WaitedKey key, CommandSpec adding, int count, boolean isSure) {
    if (!drained.contains(key) && !waitQueues.of(key).isEmpty()) {
      ready.merge(key, new Gain(AddedElements.takers(adding), count, isSure), Gain::plus);
      readyCount += count;
    }
  }

  /** Adds clients that wait for a key. */
  private void wake(WaitedKey key, Gain gain) {
    boolean hasClients = false;
    for (WaitQueue queue : waitQueues.of(key)) {
      if (requireNonNull(queue.first()).waiter instanceof BlockedReader reader) {
        reader.serveOnGuess();
      } else if (!isFull) {
        hasClients |= wake(queue, gain);
      }
    }
    if (!hasClients) {
      drained.add(key);
    }
  }

  /**
   * Adds the oldest clients of a queue, enough to take the gained elements. Returns false if no
   * client of the queue could be added, whatever the command adds.
   */
  private boolean wake(WaitQueue queue, Gain gain) {
    if (gain.count() == 0
        || (gain.takers() != null && !gain.takers().equals(queue.rivals.type()))) {
      return true;
    }
    boolean hasClients = false;
    boolean isServed = gain.isSure();
    long takerCount = 0;
    // These may take from one of their earlier keys, or put the element back.
    long doubtfulCount = 0;
    for (Place place = queue.first();
        place != null && takerCount - Math.min(doubtfulCount, readyCount) < gain.count();
        place = place.next()) {
      BlockedClient client = (BlockedClient) place.waiter;
      boolean isOpen = open.contains(client);
      if (client.state() == State.ENDED
          || (!isOpen && (client.state() == State.RUNNING || client.client().isGone()))) {
        continue;
      }
      if (!tryMakeRoom(client)) {
        break;
      }
      hasClients = true;
      // A first retry counts as a check of all keys.
      add(
          client,
          client.isFirst || client.places.size() == 1 ? BlockedRetry.ANY_KEY : place.keyIndex);
      isServed &= !isOpen && takerCount < gain.count();
      if (isServed) {
        open.remove(client);
      }
      isServed &= !client.spec().has(CommandTrait.TAKES_SEVERAL);
      if (!isOpen) { // A client in the open set may have been served already.
        takerCount++;
        doubtfulCount += place.keyIndex > 0 || ready.containsKey(place.key()) ? 1 : 0;
      }
    }
    return hasClients;
  }

  private boolean tryMakeRoom(BlockedClient client) {
    isFull |= retryBytes > 0 && retryBytes + client.retryBytes() > MAX_RETRY_BYTES;
    return !isFull;
  }

  private void add(BlockedClient client, int keyIndex) {
    if (client.state() != State.RUNNING) {
      client.become(State.RUNNING);
      client.number = clientCount++;
      open.add(client);
    }
    woken.add(client);
    keyIndexes.add(keyIndex);
    retryBytes += client.retryBytes();
    if (client.places.size() == 1 && moveCounts.merge(client, 1, Integer::sum) <= MAX_MOVES) {
      for (WaitedKey destination : added.keys(client.spec(), client.args(), client.database())) {
        onGain(destination, client.spec(), 1, false);
      }
    }
  }
}
