package heartwood.server.dispatch;

import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.SlicedDrop;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;

/**
 * The way that an admitted request takes. This file is the only place that classifies requests, and
 * {@link Router} is the only one that switches on the result. Each route has a class of its own.
 *
 * <p>It is an enum, so that a classification allocates nothing, and the compiler finds a missing
 * case.
 */
enum Route {
  /** A write that is one command in the log, such as SET or EVAL. */
  WRITE(true),
  /** A read of the current state, such as GET. */
  READ(true),
  /** A read or write that may wait for elements, such as BLPOP or XREAD BLOCK. */
  BLOCKING(true),
  /** A write that takes several log entries: REWIND, or FT.DROPINDEX with DD. */
  SLICED(true),
  /** PUBLISH, SPUBLISH or PUBSUB. */
  PUB_SUB(true),
  /** WAIT or WAITAOF. */
  REPLICATION_WAIT(true),
  /** A change of the members or of the leader, such as RAFT REMOVE or FAILOVER. */
  MEMBERSHIP(true),
  /** A command about the connection or the node, such as PING, SELECT or INFO. */
  CONNECTION(false),
  /** MULTI, EXEC, DISCARD, WATCH or UNWATCH, or a command between MULTI and EXEC. */
  TRANSACTION(false),
  /** ACL SETUSER, DELUSER or LOAD. */
  USER_CHANGE(false),
  /** AT or TIMELINE WAIT. */
  HISTORY_READ(false),
  /** A command that would go to the leader, on a connection that CLIENT ASOF has frozen. */
  FROZEN(false),
  /** XREAD or XRANGE of the change feed. */
  FEED(false),
  /** FUNCTION STATS. */
  FUNCTION_STATS(false);

  private final boolean isForLeader;

  Route(boolean isForLeader) {
    this.isForLeader = isForLeader;
  }

  /**
   * Whether the command itself normally goes to the leader. The other routes begin on the client's
   * node, and may send other commands to the leader.
   */
  boolean isForLeader() {
    return isForLeader;
  }

  /** The route of a client's new request, which also depends on the state of its connection. */
  static Route of(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.transaction().isOpen() && !spec.has(CommandTrait.ENDS_TRANSACTION)) {
      return TRANSACTION;
    }
    Route usual = ofCommand(spec, request);
    if (!usual.isForLeader) {
      return usual;
    } else if (client.state().frozenAt() != null) {
      return FROZEN;
    } else if (client.isForwarded()) {
      return usual; // The client's own node has already tried the next two routes.
    } else if (spec.isRead() && FeedName.isReadBy(spec, request)) {
      return FEED;
    }
    return spec.has(CommandTrait.SHOWS_FUNCTION) ? FUNCTION_STATS : usual;
  }

  /** The route that follows from the request alone. Internal and resent commands take it. */
  static Route ofCommand(CommandSpec spec, Request request) {
    CommandAction action = spec.action();
    if (action instanceof CommandAction.Write) {
      return spec.mayWait(request) ? BLOCKING : isSliced(spec, request) ? SLICED : WRITE;
    } else if (action instanceof CommandAction.Read) {
      return spec.mayWait(request) ? BLOCKING : READ;
    } else if (action instanceof CommandAction.OnConnection) {
      return CONNECTION;
    } else if (action instanceof CommandAction.InTransaction) {
      return TRANSACTION;
    } else if (action instanceof CommandAction.PubSub) {
      return PUB_SUB;
    } else if (action instanceof CommandAction.ReadPast) {
      return HISTORY_READ;
    } else if (action instanceof CommandAction.AwaitNodes) {
      return REPLICATION_WAIT;
    } else if (action instanceof CommandAction.ChangeUsers) {
      return USER_CHANGE;
    } else if (action instanceof CommandAction.ChangeMembers) {
      return MEMBERSHIP;
    }
    throw new IllegalArgumentException(spec + " has no route");
  }

  private static boolean isSliced(CommandSpec write, Request request) {
    if (write.id() == SlicedDrop.DROPINDEX) {
      // A token of ONCE must commit with its whole command.
      return SlicedDrop.deletesDocuments(request) && OnceRequest.tokenOf(request) == null;
    }
    return write.has(CommandTrait.SLICED);
  }
}
