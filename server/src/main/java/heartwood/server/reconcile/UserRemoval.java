package heartwood.server.reconcile;

import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;

import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Login;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserSpread.Standing;
import heartwood.engine.command.acl.UserTable;
import heartwood.engine.command.acl.UserWrites;
import heartwood.raft.node.RaftNode;
import heartwood.server.auth.ListedUsers;
import heartwood.server.auth.UserSharing;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.replication.ConfigEntry;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.AuditLog;
import heartwood.server.report.StandingWarnings;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a user once no member's configuration has its line, and warns until then. Confined to the
 * raft loop, after {@link #open}.
 *
 * <p>Each node gossips the users that it agrees to delete: those whose lines it has lost, and those
 * that a peer names and for which it has no line. The leader deletes what all members name. A
 * fingerprint stands for a user with its rules, so a command that changes the user voids the
 * agreement.
 */
public final class UserRemoval {
  private static final Logger logger = LoggerFactory.getLogger(AuditLog.LOGGER_NAME);

  /** Bounds the gossip. Further users follow when these are deleted. */
  private static final int MAX_USERS = 1000;

  /** What a review depends on. */
  private record Inputs(
      UserTable table,
      Map<String, List<String>> lines,
      boolean guardsHistory,
      boolean isCurrent,
      Set<Long> ofPeers) {}

  private final RaftNode node;
  private final CommandEngine engine;
  private final StandingWarnings warnings;
  private final ReplicatedKeyspace state;
  private final Logins logins;
  private final UserSharing sharing;
  private final ListedUsers listed;
  private final Executor disk;

  /** The users that this node agrees to delete, by their fingerprints. */
  private final Map<Long, User> removable = new LinkedHashMap<>();

  private @Nullable Inputs reviewed;

  /** The rules that the reviewed lines grant. */
  private Map<String, List<String>> granted = Map.of();

  /** The next deletion waits until this index is applied. It is the largest while one is open. */
  private long awaitedIndex;

  public UserRemoval(
      RaftNode node,
      CommandEngine engine,
      StandingWarnings warnings,
      UserSharing sharing,
      ListedUsers listed,
      Executor disk) {
    this.node = node;
    this.engine = engine;
    this.warnings = warnings;
    this.sharing = sharing;
    this.listed = listed;
    this.disk = disk;
    state = engine.state();
    logins = engine.logins();
  }

  /** Records the lines before the node serves. Blocks. */
  public void open() {
    review(logins.users().table(), Runnable::run);
  }

  public void tick() {
    // Read the position first, so that the table has the changes of earlier leaders and deletions.
    boolean mayPropose =
        node.isLeader()
            && state.appliedTerm() == node.core().currentTerm()
            && state.appliedIndex() >= awaitedIndex
            && state.applied().isAtFloor();
    UserTable table = logins.users().table();
    review(table, disk);
    if (mayPropose && !removable.isEmpty()) {
      maybeDelete(table);
    }
  }

  private void review(UserTable table, Executor writer) {
    Inputs now =
        new Inputs(
            table,
            sharing.lines(),
            sharing.guardsHistory(),
            sharing.standing() == Standing.CURRENT,
            sharing.removableAtAnyPeer());
    if (now.equals(reviewed)) {
      return;
    }
    if (reviewed == null
        || !now.lines().equals(reviewed.lines())
        || now.guardsHistory() != reviewed.guardsHistory()) {
      granted = sharing.granted(now.lines());
    }
    reviewed = now;
    List<User> own = listed.update(granted, table, now.isCurrent(), writer);
    removable.clear();
    for (User user : now.ofPeers().isEmpty() ? own : table.all()) {
      if (removable.size() < MAX_USERS
          && !now.lines().containsKey(user.name())
          && !user.name().equals(Login.DEFAULT_NAME)) {
        long fingerprint = ListedUsers.fingerprint(user);
        if (now.ofPeers().contains(fingerprint) || own.contains(user)) {
          removable.put(fingerprint, user);
        }
      }
    }
    sharing.setRemovable(removable.keySet());
    warn(
        "UserNotDeleted",
        "The lines of these users were removed on this node, but they still have access: ",
        own.stream().map(User::name).toList(),
        "Remove their lines on every member and restart it, or run ACL DELUSER. The last administrator stays until there is another.");
    warn(
        "ChangedUserKept",
        "The lines of these users were removed, but a command had changed them, so they still have access: ",
        listed.changed(),
        "Run ACL DELUSER. To keep them, restart each node that has this warning.");
  }

  private void warn(String name, String text, Collection<String> users, String remedy) {
    if (users.isEmpty()) {
      warnings.remove(name);
    } else {
      warnings.put(name, WARNING, text + String.join(", ", users) + ".", remedy);
    }
  }

  private void maybeDelete(UserTable table) {
    Set<Long> agreed = sharing.removableEverywhere();
    List<User> users =
        removable.entrySet().stream()
            .filter(each -> agreed.contains(each.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    boolean hasOtherAdministrator =
        users.isEmpty()
            || table.all().stream()
                .anyMatch(user -> isAdministrator(user) && !users.contains(user));
    List<String> names =
        users.stream()
            .filter(user -> hasOtherAdministrator || !isAdministrator(user))
            .map(User::name)
            .toList();
    if (names.isEmpty()) {
      return;
    }
    logger.info("deleting users whose lines were removed users=\"{}\"", String.join(" ", names));
    ConfigEntry entry = new ConfigEntry(User.RESCUE.number());
    entry.add(
        engine.table().get(InternalCommand.DELETE_USERS), UserWrites.deleteRequest(names, table));
    awaitedIndex = Long.MAX_VALUE;
    node.propose(
        entry.seal(
            state.applied().clusterVersion(),
            engine.stampMillis(),
            0,
            isCommitted -> awaitedIndex = isCommitted ? node.core().commitIndex() : 0));
  }

  private boolean isAdministrator(User user) {
    return logins.users().isAdministrator(logins.resolve(user));
  }
}
