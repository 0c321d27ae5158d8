package heartwood.server.command;

import static heartwood.server.command.spec.CommandFlag.ADMIN;
import static heartwood.server.command.spec.CommandFlag.DENYOOM;
import static heartwood.server.command.spec.CommandFlag.READONLY;
import static heartwood.server.command.spec.CommandFlag.SKIP_MONITOR;
import static heartwood.server.command.spec.CommandFlag.SKIP_SLOWLOG;
import static heartwood.server.command.spec.CommandFlag.WRITE;
import static heartwood.server.command.spec.CommandTrait.HAS_RULES;
import static heartwood.server.command.spec.CommandTrait.TAKES_EFFECT_LOCALLY;

import heartwood.server.command.spec.CommandDescription;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.version.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The commands that clients cannot call: nodes send them in place of another. They share the ids of
 * the log with the commands of the command files, and {@code ids.txt} lists both.
 */
public enum InternalCommand {
  BLOCKED_RETRY(640, "blocked", Feature.QUEUES, WRITE, SKIP_MONITOR),
  REWIND_BEGIN(990, "rewind", Feature.SLICED_REWIND, WRITE, DENYOOM),
  REWIND_SLICE(991, "rewind", Feature.SLICED_REWIND, WRITE, DENYOOM),
  EXEC_ADDING(1160, "exec", Feature.TRANSACTIONS, WRITE, DENYOOM, SKIP_SLOWLOG),
  EXEC_FREEING(1161, "exec", Feature.TRANSACTIONS, WRITE, SKIP_SLOWLOG),
  EXEC_READING(1162, "exec", Feature.TRANSACTIONS, READONLY, SKIP_SLOWLOG),
  WATCH_VERSIONS(1163, "watch", Feature.TRANSACTIONS, READONLY, SKIP_SLOWLOG),
  WATCH_VERSIONS_SINCE(1164, "timeline|watch", Feature.WATCH_SINCE, READONLY, SKIP_SLOWLOG),
  WITH_SCRIPTS(1223, "", Feature.SCRIPT_LRU, WRITE, DENYOOM),
  SET_KEY_EVENTS(
      1340, "config|set", Feature.NOTIFICATIONS, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  SIGNED_ADDING(1341, "", Feature.NOTIFICATIONS, WRITE, DENYOOM),
  SIGNED_FREEING(1342, "", Feature.NOTIFICATIONS, WRITE),
  SIGNED_READING(1343, "", Feature.NOTIFICATIONS, READONLY),
  SET_STREAM_BLOCK_SIZE(
      1509, "config|set", Feature.SHARED_LIMITS, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  RESTORE_STREAM_PART(1660, "restore", Feature.STREAM_PARTS, WRITE, DENYOOM),
  SET_LIMIT(1681, "config|set", Feature.SHARED_LIMITS, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  DROP_BEGIN(2020, "ft.dropindex", Feature.SEARCH, WRITE),
  DROP_SLICE(2021, "ft.dropindex", Feature.SEARCH, WRITE),
  SET_DIALECT(
      2022, "config|set", Feature.SEARCH_OPTIONS, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  SET_SCRIPT_STEPS(
      2023, "config|set", Feature.SCRIPT_STEP_SETTING, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),

  // Without DENYOOM, so that a full disk does not prevent a revocation.
  SET_USER(
      1710, "acl|setuser", Feature.USERS, Set.of(TAKES_EFFECT_LOCALLY, HAS_RULES), WRITE, ADMIN),
  DELETE_USERS(
      1711, "acl|deluser", Feature.USERS, Set.of(TAKES_EFFECT_LOCALLY, HAS_RULES), WRITE, ADMIN),
  LOAD_USERS(
      1712, "acl|load", Feature.USERS, Set.of(TAKES_EFFECT_LOCALLY, HAS_RULES), WRITE, ADMIN);

  @SuppressWarnings("ImmutableEnumChecker") // Nothing changes its sets.
  private final CommandDescription facts;

  /**
   * @param name that of the client's command, or empty if only the carried commands count
   */
  InternalCommand(int id, String name, Feature feature, CommandFlag... flags) {
    this(id, name, feature, Set.of(), flags);
  }

  InternalCommand(
      int id, String name, Feature feature, Set<CommandTrait> traits, CommandFlag... flags) {
    facts =
        CommandDescription.internal(
            id, feature.since(), name, EnumSet.copyOf(List.of(flags)), traits);
  }

  public int id() {
    return facts.id();
  }

  CommandDescription facts() {
    return facts;
  }
}
