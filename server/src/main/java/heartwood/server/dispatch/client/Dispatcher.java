package heartwood.server.dispatch.client;

import heartwood.server.cluster.leadership.LeaderWait;

/** What a client's unanswered commands need from the dispatcher. Called on the event loop. */
public interface Dispatcher {
  /** Counts the bytes of the unanswered commands of this event loop. */
  PendingBytes pendingBytes();

  LeaderWait leaderWait();

  RecentReplies recentReplies();

  /**
   * Dispatches a returned command again, with the client's original settings.
   *
   * @param isTooLate whether the command has kept coming back for the whole time that it may wait
   *     for a leader
   */
  Outcome dispatchAgain(DispatchedClient client, UnexecutedCommand command, boolean isTooLate);

  /** Holds a client as for {@link Outcome#AWAITS_TICK}. */
  void holdForTick(DispatchedClient client);

  /** A client has disconnected while a command of it waits on this node. */
  void onWaiterLeft(DispatchedClient client);

  /** Adds 1 or -1 to the number of clients whose commands came back and must be sent again. */
  void onReturning(int moreClients);
}
