package heartwood.server;

import static heartwood.server.auth.LastConfiguration.USER;
import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;

import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Login;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserWrites;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.raft.node.Proposal;
import heartwood.server.auth.ConfiguredUsers;
import heartwood.server.auth.EditedUsers;
import heartwood.server.auth.LastConfiguration;
import heartwood.server.auth.ListedUsers;
import heartwood.server.config.ConfigException;
import heartwood.server.config.Directives;
import heartwood.server.config.FirstValues;
import heartwood.server.config.ServerConfig;
import heartwood.server.reconcile.SharedSettingCheck;
import heartwood.server.replication.ConfigEntry;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.AuditLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets "edit and restart" work as in Redis, while a node is alone. Logs the users whose lines have
 * changed since the last start, and a drop-in's shared settings too, before any port opens. An
 * unchanged line does not undo later commands. Confined to the thread that starts the node.
 */
final class ConfigEdits {
  private static final Logger logger = LoggerFactory.getLogger(AuditLog.LOGGER_NAME);

  private static final String DEFAULT_USER = USER + Login.DEFAULT_NAME;

  /**
   * In the record of the last configuration, the prefix of a setting or user that differs from the
   * stored value, and that no start has applied.
   */
  private static final String UNAPPLIED = "unapplied ";

  private final NodeCore core;
  private final LastConfiguration file;
  private final ServerConfig config;
  private final Logins logins;
  private final ReplicatedKeyspace state;

  /**
   * The entry with the edits. It runs as the rescue user, because the default user may be off, or
   * lack the rights.
   */
  private final ConfigEntry entry = new ConfigEntry(User.RESCUE.number());

  ConfigEdits(NodeCore core, LastConfiguration file) {
    this.core = core;
    this.file = file;
    config = core.config.current();
    logins = core.engine.logins();
    state = core.engine.state();
  }

  /**
   * @param configured the prepared rules of each user in the configuration, as they are written
   */
  void apply(Map<String, List<String>> configured, ListedUsers listed) throws ConfigException {
    if (!core.isAlone()) {
      file.delete();
      return;
    } else if (listed.hasLostFile() && !config.isDropIn()) {
      return;
    }
    Map<String, String> last = file.read();
    Map<String, String> now =
        LastConfiguration.ofUsers(
            config.get(Directives.ACLFILE).isEmpty()
                ? ConfiguredUsers.lines(config, core.table)
                : configured);
    // A line that only repeats the defaults counts once it is edited.
    Map<String, List<String>> users =
        configured.isEmpty()
                && last != null
                && now.containsKey(DEFAULT_USER)
                && !Objects.equals(now.get(DEFAULT_USER), last.get(DEFAULT_USER))
            ? ConfiguredUsers.ofLines(config, core.table)
            : configured;
    if (listed.hasLostConfiguration() && last != null) {
      now.putAll(userKeys(last)); // A drop-in still applies its settings.
    }
    Map<SharedSetting, String> settings = FirstValues.given(config);

    settings.forEach(
        (setting, text) ->
            now.put(setting.setting(), LastConfiguration.fingerprint(List.of(text))));
    if (config.isDropIn()) {
      applyToDropIn(users, settings, last, now);
    } else if (last != null) {
      applyToServer(users, last, now);
    } else if (!config.get(Directives.ACLFILE).isEmpty() || !userKeys(now).isEmpty()) {
      file.write(now); // A private node has no users, and must leave no record for its owner.
    }
  }

  /**
   * Applies the edited users of a node that is not a drop-in. Its shared settings are not applied,
   * because they are only initial values (see {@link FirstValues}). They are still recorded, in
   * case a drop-in later runs on the same data.
   */
  private void applyToServer(
      Map<String, List<String>> users, Map<String, String> last, Map<String, String> now)
      throws ConfigException {
    if (!userKeys(last).equals(userKeys(now)) && awaitLog()) {
      file.markEdited(USER, userKeys(now));
      applyEdits(logins.spread().granted(users), Map.of(), userKeys(last), userKeys(now));
    }
    if (!core.hasFailed()) {
      file.write(now);
    }
  }

  private static Map<String, String> userKeys(Map<String, String> fingerprints) {
    Map<String, String> users = new TreeMap<>(fingerprints);
    users.keySet().removeIf(key -> !key.startsWith(USER));
    return users;
  }

  /**
   * Waits until the node leads and has applied its log. Returns false if the node has failed; it
   * then stops, and logs the reason.
   */
  private boolean awaitLog() {
    core.tickUntil(
        () ->
            core.node.isLeader()
                && state.appliedTerm() == core.node.core().currentTerm()
                && state.applied().isAtFloor());
    return !core.hasFailed();
  }

  private void applyToDropIn(
      Map<String, List<String>> written,
      Map<SharedSetting, String> settings,
      @Nullable Map<String, String> last,
      Map<String, String> now)
      throws ConfigException {
    // After a crash, the checkpoint may have users that the log has revoked.
    boolean mayHaveEdits =
        logins.users().table().revision() > 0
            || !now.isEmpty()
            || (last != null && !last.isEmpty());
    if (mayHaveEdits && awaitLog()) {
      file.markEdited("", now);
      applyEdits(
          logins.spread().granted(written),
          settings,
          last == null ? assumedRecord(now) : last,
          now);
    }
    if (core.hasFailed()) {
      return;
    }
    warnOfDifferences(logins.spread().granted(written), settings, last)
        .forEach(key -> now.put(UNAPPLIED + key, LastConfiguration.EDITED));
    file.write(now);
  }

  /**
   * The record to assume if the last start left none. No line counts as edited, except the settings
   * of the cache and of rollbacks if the state never had them.
   */
  private Map<String, String> assumedRecord(Map<String, String> now) {
    Map<String, String> assumed = new TreeMap<>(now);
    if (state.cache().status().settings().isUnset()) {
      assumed.keySet().removeIf(ConfigEdits::isOfCache);
    }
    if (state.applied().sharedLimits().isDefault(SharedLimit.ROLLBACK_ON_ERROR)) {
      assumed.remove(SharedSetting.ROLLBACK_ON_ERROR.setting());
    }
    return assumed;
  }

  private static boolean isOfCache(String key) {
    SharedSetting setting = SharedSetting.named(key);
    return setting != null && setting.isOfCache();
  }

  private void applyEdits(
      Map<String, List<String>> users,
      Map<SharedSetting, String> settings,
      Map<String, String> last,
      Map<String, String> now)
      throws ConfigException {
    List<String> edited =
        now.keySet().stream().filter(key -> !Objects.equals(now.get(key), last.get(key))).toList();
    List<String> removed =
        last.keySet().stream()
            .filter(key -> !now.containsKey(key) && !key.startsWith(UNAPPLIED))
            .toList();
    long usersRevision = logins.users().table().revision();
    Map<String, List<String>> merged =
        new EditedUsers(logins).merge(users, Set.copyOf(edited), removed, !config.isDropIn());
    if (merged != null) {
      entry.add(
          core.table.get(InternalCommand.LOAD_USERS),
          UserWrites.loadRequest(merged, false, logins));
    }

    Map<SharedSetting, String> changed = new TreeMap<>(settings);
    changed.keySet().removeIf(setting -> !edited.contains(setting.setting()));
    // A cache that outlived its lines would go on evicting.
    for (SharedSetting each : SharedSetting.values()) {
      if (each.isOfCache() && removed.contains(each.setting())) {
        changed.put(each, each.defaultText());
      }
    }
    changed.forEach(
        (setting, text) -> entry.add(setting.commandIn(core.table), setting.request(text)));
    if (!entry.isEmpty()) {
      commit();
      if (core.hasFailed()) {
        return;
      }
      List<String> refused = differing(changed);
      if (merged != null && logins.users().table().revision() == usersRevision) {
        refused.add("users");
      }
      if (!refused.isEmpty()) {
        throw new ConfigException(
            "cannot apply the edited "
                + String.join(", ", refused)
                + ". Take the edit back. CONFIG SET or ACL LOAD then gives the reason");
      }
      logger.info(
          "configuration applied edited=\"{}\" removed=\"{}\"",
          String.join(", ", edited),
          String.join(", ", removed));
    }
    warn(
        "LineRemoved",
        "These lines were removed from the configuration, but their values stay: ",
        removed.stream()
            .filter(key -> key.startsWith(USER) ? key.equals(DEFAULT_USER) : !isOfCache(key))
            .toList(),
        "To change a value, add its line with the new value, and restart.");
  }

  /** Proposes the entry, and blocks until it has failed or is applied. */
  private void commit() {
    AtomicLong index = new AtomicLong(Long.MAX_VALUE);
    Proposal proposal =
        entry.seal(
            state.applied().clusterVersion(),
            core.engine.stampMillis(),
            0,
            isCommitted -> index.set(core.node.core().commitIndex()));
    core.raftLoop.execute(() -> core.node.propose(proposal));
    core.tickUntil(() -> state.appliedIndex() >= index.get());
    NodeCore.await(core.threads.apply(), () -> {});
  }

  /**
   * Warns of settings and users that differ from the stored ones while no record shows which is
   * newer, and returns their names. A later start repeats the warning for those that still differ.
   */
  private List<String> warnOfDifferences(
      Map<String, List<String>> users,
      Map<SharedSetting, String> settings,
      @Nullable Map<String, String> last) {
    List<String> names = differing(settings);
    ConfiguredUsers.differing(users, logins).forEach(name -> names.add(USER + name));
    ConfiguredUsers.unlisted(config, users, logins).forEach(name -> names.add(USER + name));
    names.removeIf(name -> last != null && !last.containsKey(UNAPPLIED + name));
    warn(
        "ConfigurationDiffers",
        "The configuration differs from the stored values, and no record shows which is newer: ",
        names,
        "Use CONFIG SET, ACL LOAD, ACL SETUSER or ACL DELUSER, or edit those lines. Then restart.");
    return names;
  }

  private List<String> differing(Map<SharedSetting, String> settings) {
    List<String> names = new ArrayList<>();
    NodeCore.await(
        core.threads.apply(),
        () ->
            SharedSettingCheck.differing(state, settings)
                .keySet()
                .forEach(each -> names.add(each.setting())));
    return names;
  }

  private void warn(String name, String text, List<String> lines, String remedy) {
    if (!lines.isEmpty()) {
      core.data.warnings().put(name, WARNING, text + String.join(", ", lines) + ".", remedy);
    }
  }
}
