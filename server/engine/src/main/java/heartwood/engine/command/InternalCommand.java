package heartwood.engine.command;

import static heartwood.engine.command.spec.CommandFlag.ADMIN;
import static heartwood.engine.command.spec.CommandFlag.DENYOOM;
import static heartwood.engine.command.spec.CommandFlag.READONLY;
import static heartwood.engine.command.spec.CommandFlag.SKIP_MONITOR;
import static heartwood.engine.command.spec.CommandFlag.SKIP_SLOWLOG;
import static heartwood.engine.command.spec.CommandFlag.WRITE;
import static heartwood.engine.command.spec.CommandTrait.HAS_RULES;
import static heartwood.engine.command.spec.CommandTrait.TAKES_EFFECT_LOCALLY;

import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The commands that clients cannot call: nodes send them in place of another. They share the ids of
 * the log with the commands of the command files, and {@code ids.txt} lists both.
 */
public enum InternalCommand {
  BLOCKED_RETRY(640, "blocked", 2, WRITE, SKIP_MONITOR),
  REWIND_BEGIN(990, "rewind", 3, WRITE, DENYOOM),
  REWIND_SLICE(991, "rewind", 3, WRITE, DENYOOM),
  REWIND_PATCH(992, "rewind", 13, WRITE, DENYOOM),
  EXEC_ADDING(1160, "exec", 1, WRITE, DENYOOM, SKIP_SLOWLOG),
  EXEC_FREEING(1161, "exec", 1, WRITE, SKIP_SLOWLOG),
  EXEC_READING(1162, "exec", 1, READONLY, SKIP_SLOWLOG),
  WATCH_VERSIONS(1163, "watch", 1, READONLY, SKIP_SLOWLOG),
  WATCH_VERSIONS_SINCE(1164, "timeline|watch", 4, READONLY, SKIP_SLOWLOG),
  WITH_SCRIPTS(1223, "", 8, WRITE, DENYOOM),
  SET_KEY_EVENTS(1340, "config|set", 1, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  SIGNED_ADDING(1341, "", 1, WRITE, DENYOOM),
  SIGNED_FREEING(1342, "", 1, WRITE),
  SIGNED_READING(1343, "", 1, READONLY),
  SET_STREAM_BLOCK_SIZE(1509, "config|set", 3, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  RESTORE_STREAM_PART(1660, "restore", 3, WRITE, DENYOOM),
  SET_LIMIT(1681, "config|set", 3, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  DROP_BEGIN(2020, "ft.dropindex", 5, WRITE),
  DROP_SLICE(2021, "ft.dropindex", 5, WRITE),
  SET_DIALECT(2022, "config|set", 6, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),
  SET_SCRIPT_STEPS(2023, "config|set", 8, Set.of(TAKES_EFFECT_LOCALLY), WRITE, ADMIN),

  // Without DENYOOM, so that a full disk does not prevent a revocation.
  SET_USER(1710, "acl|setuser", 3, Set.of(TAKES_EFFECT_LOCALLY, HAS_RULES), WRITE, ADMIN),
  DELETE_USERS(1711, "acl|deluser", 3, Set.of(TAKES_EFFECT_LOCALLY, HAS_RULES), WRITE, ADMIN),
  LOAD_USERS(1712, "acl|load", 3, Set.of(TAKES_EFFECT_LOCALLY, HAS_RULES), WRITE, ADMIN);

  @SuppressWarnings("ImmutableEnumChecker") // Nothing changes its sets.
  private final CommandDescription facts;

  /**
   * @param name that of the client's command, or empty if only the carried commands count
   * @param since the first cluster version that has it. In an older entry, a script or an import
   *     does not find it
   */
  InternalCommand(int id, String name, int since, CommandFlag... flags) {
    this(id, name, since, Set.of(), flags);
  }

  InternalCommand(int id, String name, int since, Set<CommandTrait> traits, CommandFlag... flags) {
    facts = CommandDescription.internal(id, since, name, EnumSet.copyOf(List.of(flags)), traits);
  }

  public int id() {
    return facts.id();
  }

  CommandDescription facts() {
    return facts;
  }
}
