package heartwood.engine.command.spec;

import heartwood.engine.version.ClusterVersion;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The description of a command in its command file. Immutable.
 *
 * @param id identifies the command in the log: 1..64999, unique, never reused. Higher numbers are
 *     for operations that are not commands, see {@code RevisionCauses}
 * @param clusterVersion the first version of the cluster that has the command, see {@link
 *     ClusterVersion}
 * @param name in lower case; a subcommand's is {@code container|subcommand}
 * @param group Redis' name for the command's group, and the name of the file
 * @param arity the number of arguments, including the name. A negative number is a minimum
 * @param dataOption the option, in lower case, that makes a write return data
 * @param secrets the words that passwords follow, each with the number of arguments to hide
 * @param cursorArgument the argument that is a cursor, for commands that reply in pages; 0: none
 * @param hasPast whether a command that reads the keyspace can also read the past
 * @param replacedBy the replacement of a deprecated command
 */
public record CommandDescription(
    int id,
    int clusterVersion,
    String name,
    String group,
    int arity,
    String since,
    Set<CommandFlag> flags,
    Set<CommandTrait> traits,
    @Nullable String dataOption,
    Map<String, Integer> secrets,
    Set<AclCategory> categories,
    List<KeySpec> keySpecs,
    int cursorArgument,
    boolean hasPast,
    List<String> tips,
    List<ArgumentDoc> arguments,
    String summary,
    String complexity,
    @Nullable String deprecatedSince,
    @Nullable String replacedBy) {

  /** Describes a command that only nodes call. */
  public static CommandDescription internal(
      int id, int clusterVersion, String name, Set<CommandFlag> flags, Set<CommandTrait> traits) {
    return new CommandDescription(
        id,
        clusterVersion,
        name,
        "internal",
        -1,
        "1.0.0",
        flags,
        traits,
        null,
        Map.of(),
        Set.of(),
        List.of(),
        0,
        true,
        List.of(),
        List.of(),
        "",
        "",
        null,
        null);
  }

  /** The container that a subcommand belongs to, else null. */
  public @Nullable String container() {
    int bar = name.indexOf('|');
    return bar < 0 ? null : name.substring(0, bar);
  }

  /** Whether Heartwood has added the command, and Redis does not have it. */
  public boolean isOwn() {
    return since.startsWith("0.") || categories.contains(AclCategory.HISTORY);
  }

  /** The name within the container, or the whole name. */
  public String ownName() {
    return name.substring(name.indexOf('|') + 1);
  }

  /**
   * Whether Redis would mark the command {@code movablekeys}, because its keys are not in one
   * simple range.
   */
  static boolean hasMovableKeys(List<KeySpec> keySpecs) {
    return LegacyRange.of(keySpecs).movable();
  }

  /** All flags as COMMAND shows them. */
  public Set<CommandFlag> shownFlags() {
    if (!hasMovableKeys(keySpecs)) {
      return flags;
    }
    EnumSet<CommandFlag> all = EnumSet.of(CommandFlag.MOVABLEKEYS);
    all.addAll(flags);
    return all;
  }
}
