package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandAction.ReadPast;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.acl.Denial;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserSpread.Standing;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Rights.Place;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.apply.AppliedView;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The part of {@link Admission} that concerns the client's user. Confined to an event loop. */
public final class AccessCheck {
  /** The shortest time for which a command waits until the node has current users. */
  private static final long MIN_WAIT_MILLIS = 2000;

  private static final Set<String> STATUS_COMMANDS =
      Set.of("raft|status", "raft|explain", "raft|members");
  private static final Arguments MONITOR = Arguments.of("monitor");

  private final Logins logins;
  private final Users users;
  private final AppliedView applied;
  private final LeaderWait leaderWait;
  private final LocalReplies localReplies;
  private final UserChangeRoute changes;

  AccessCheck(
      Logins logins,
      AppliedView applied,
      LeaderWait leaderWait,
      LocalReplies localReplies,
      UserChangeRoute changes) {
    this.changes = changes;
    this.logins = logins;
    this.users = logins.users();
    this.applied = applied;
    this.leaderWait = leaderWait;
    this.localReplies = localReplies;
  }

  /**
   * Holds a login, and the commands of an unconfirmed login, while the node knows that its users
   * are outdated. Returns null if the command may go on.
   */
  @Nullable Outcome awaitUsers(DispatchedClient client, CommandSpec spec, Request request) {
    ClientState state = client.state();
    // HELLO without options only chooses the protocol.
    boolean isLogin =
        spec.has(CommandTrait.LOGS_IN) && (request.count() > 2 || !spec.name().equals("hello"));
    boolean isUnconfirmed = state.login().unconfirmed() != null && state.isAuthenticated();
    boolean isInitializing = client.userState().isInitializing;
    if (!isInitializing && ((!isLogin && !isUnconfirmed) || client.hasBegunCommand())) {
      return null;
    }
    if (isLogin && client.awaitsReplies()) {
      // Earlier commands may be sent again, and must keep their user.
      return Outcome.AWAITS_REPLIES;
    }
    if (isInitializing || canInitialize()) {
      Outcome outcome = changes.initialize(client, spec);
      if (outcome != null) {
        return outcome;
      }
    }
    Standing standing = logins.spread().standing();
    boolean isAboutNode = spec.action() instanceof OnConnection && !isLogin;
    if (standing == Standing.UNINITIALIZED
        || (standing == Standing.BEHIND && !isAboutNode)
        || isOpenOnlyForLackOfUsers(spec)) {
      long waitMillis = Math.max(MIN_WAIT_MILLIS, leaderWait.maxMillis());
      if (client.userState().waitNanos(leaderWait.nowNanos())
          < TimeUnit.MILLISECONDS.toNanos(waitMillis)) {
        return Outcome.AWAITS_PROGRESS;
      }
      if (!spec.has(CommandFlag.NO_AUTH)) {
        client.userState().endWait();
        return localReplies.rejectAndAbort(client, spec, Logins.LOADING);
      }
    }
    client.userState().endWait();
    logins.review(state);
    return null;
  }

  /**
   * Whether a command must wait for the users although the client counts as logged in. A node that
   * has no users yet lets the default user in without a password. Such a client may ask about the
   * node, but must not control it, or see other clients and their messages.
   */
  private boolean isOpenOnlyForLackOfUsers(CommandSpec spec) {
    return (spec.has(CommandFlag.ADMIN)
            || spec.has(CommandFlag.PUBSUB)
            || spec.has(CommandTrait.READS_ALL_KEYS))
        && !STATUS_COMMANDS.contains(spec.name())
        && logins.spread().lacksAllUsers()
        && logins.isOpen();
  }

  private boolean canInitialize() {
    return logins.spread().standing() == Standing.UNINITIALIZED && applied.isAtFloor();
  }

  /** Refuses a request that the client's user may not run, or returns null. */
  @Nullable Outcome refuse(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.isForwarded()) {
      return refuseForwarded(client, spec, request);
    }
    return client.hasBegunCommand() ? null : check(client, spec, request);
  }

  /**
   * Checks the rights of a forwarded command. Reads and writes are checked later, when they run,
   * against the users of that revision, because this node's current users may be older.
   */
  private @Nullable Outcome refuseForwarded(
      DispatchedClient client, CommandSpec spec, Request request) {
    boolean isCheckedLater =
        spec.action() instanceof Read
            || spec.action() instanceof Write
            || spec.action() instanceof ReadPast;
    if (isCheckedLater) {
      return null;
    }
    return users.table().isLater(client.userNumber())
        ? localReplies.giveBack(client, spec)
        : check(client, spec, request);
  }

  private @Nullable Outcome check(DispatchedClient client, CommandSpec spec, Request request) {
    User user = users.numbered(client.userNumber());
    Denial denial = users.check(user, request, client.state().frozenAt() != null);
    if (denial == null) {
      return null;
    }
    if (LocalReplies.mustWait(client)) {
      return Outcome.AWAITS_REPLIES;
    }
    Place place = client.transaction().isOpen() ? Place.MULTI : Place.TOPLEVEL;
    users.report(denial, user.name(), place, client);
    return localReplies.rejectAndAbort(client, spec, denial.error(user.name(), place));
  }

  /**
   * Disconnects a client whose user is deleted, or may no longer run the command in which it
   * listens or is blocked. To be called on the client's loop, after the users have changed.
   */
  public static void maybeDisconnect(DispatchedClient client, Logins logins) {
    if (client.userState().change != null) {
      return; // The client gets the reply to its change first.
    }
    ClientState state = client.state();
    logins.review(state);
    User user = logins.users().table().numbered(client.userNumber());
    if (user == null || !mayGoOn(client, user, logins.users())) {
      if (client.isBlocked() || client.receivesAllKeys) {
        client.connection().close();
      } else {
        client.connection().closeAfterReply();
      }
    }
  }

  private static boolean mayGoOn(DispatchedClient client, User user, Users users) {
    ClientState state = client.state();
    if (!state.isAuthenticated()) {
      return !state.subscriptions().isAny()
          && !state.isMonitoring()
          && !client.receivesAllKeys
          && !state.tracking().isOn()
          && !client.isBlocked();
    }
    if (client.connection().portKind() == PortKind.SENTINEL) {
      return true;
    }
    if (!user.mayReadAnyKey()
        && (client.receivesAllKeys || (state.tracking().isOn() && !user.isOn()))) {
      return false;
    }
    Arguments blocking = client.blocked().request();
    if ((blocking != null && users.check(user, blocking, false) != null)
        || (state.isMonitoring() && users.check(user, MONITOR, false) != null)) {
      return false;
    }
    for (ChannelKind kind : ChannelKind.values()) {
      byte[] command = RedisText.ascii(kind.subscribeWord());
      for (ByteBuffer name : state.subscriptions().all(kind)) {
        if (users.check(user, Arguments.of(command, KeyLayout.bytes(name)), false) != null) {
          return false;
        }
      }
    }
    return true;
  }
}
