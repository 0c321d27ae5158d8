package heartwood.server.config;

import heartwood.engine.command.settings.PatternDoubt;
import heartwood.engine.command.settings.SettingText;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.keyspace.settings.PatternList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The directives that give a new cluster the first values of its {@link SharedSetting}s. A node
 * never applies them by itself: the first leader logs its own. Stateless.
 */
public final class FirstValues {
  static final DirectiveGroup GROUP = new DirectiveGroup();

  private static final Map<SharedSetting, Directive<String>> DIRECTIVES =
      new EnumMap<>(SharedSetting.class);

  static {
    define(
        SharedSetting.HISTORY_RETENTION, "TIME", "How long old versions are kept; 0: no history.");
    define(
        SharedSetting.HISTORY_MAX_BYTES,
        "BYTES",
        "Bytes of writes above which younger versions are dropped too; 0: no limit. They can take twice as much on disk. Unless this is set, history also shrinks to fit the disks.");
    define(
        SharedSetting.HISTORY_MAX_VERSIONS_PER_KEY,
        "N",
        "Maximum number of versions of one key; 0: no limit.");
    define(
        SharedSetting.HISTORY_EXCLUDE_PATTERN,
        "PATTERN …",
        "Patterns of keys that have no history. Several lines add up.");
    define(
        SharedSetting.HISTORY_ADDRESSES,
        "yes|no",
        "Whether history records the address of each write's client. Until it is first set, the leader's line also counts in an existing cluster.");
    define(
        SharedSetting.CACHE_KEYS,
        "PATTERN …",
        "Patterns of cache keys, in any database. They have no history, and may be evicted. Several lines add up.");
    define(
        SharedSetting.CACHE_DATABASES,
        "N …",
        "Databases that have only cache keys. Several lines add up.");
    define(
        SharedSetting.CACHE_MAX_BYTES,
        "BYTES",
        "Stored size of the cache above which its keys are evicted; 0: none are.");
    define(
        SharedSetting.CACHE_EVICTS,
        "all|expiring",
        "Whether all cache keys may be evicted, or only those with an expiry.");
    define(
        SharedSetting.MAX_DATA_BYTES,
        "BYTES",
        "Size of the data above which writes that add data are refused; 0: no limit.");
    define(SharedSetting.ONCE_RETENTION, "TIME", "How long a token of ONCE is valid.");
    define(SharedSetting.ONCE_MAX_TOKENS, "N", "Maximum number of stored tokens of ONCE.");
    define(SharedSetting.SCRIPT_MAX_STEPS, "N", "Maximum steps of a script or function.");
    define(
        SharedSetting.ROLLBACK_ON_ERROR,
        "no|scripts|yes",
        "Whether a failed script writes nothing. With yes, a transaction with a failed command writes nothing either.");
    define(SharedSetting.SEARCH_DEFAULT_DIALECT, "N", "Dialect of a search that names none.");
    define(
        SharedSetting.STREAM_NODE_MAX_ENTRIES,
        "N",
        "Entries in a block of a stream. Trimming with ~ removes whole blocks.");
  }

  private FirstValues() {}

  private static void define(SharedSetting setting, String placeholder, String help) {
    ValueType<String> type = ValueType.shared(setting, placeholder);
    DIRECTIVES.put(
        setting, GROUP.atFounding(setting.setting(), type, setting.defaultText()).help(help));
  }

  /** The values that a configuration sets, as CONFIG GET shows them. */
  public static Map<SharedSetting, String> given(ServerConfig config) {
    Map<SharedSetting, String> values = written(config);
    values.keySet().removeAll(misread(config));
    return values;
  }

  /** The traits of the node's data, or else those that the node would give to new data. */
  public static DataTraits traits(ServerConfig config) {
    DataTraits known = config.traits();
    if (known != null) {
      return known;
    }
    return new DataTraits(
            ListenAddress.isStandalone(config) && !asksForClusterMode(config),
            config.isDropIn(),
            true,
            true)
        .at(config.get(Directives.CLUSTER_VERSION_MAX));
  }

  private static boolean asksForClusterMode(ServerConfig config) {
    return config.isGiven(Directives.CLUSTER_ENABLED)
        ? config.get(Directives.CLUSTER_ENABLED)
        : !config.get(Directives.CLUSTER_ALLOW_CROSS_SLOT)
            || config.isGiven(Directives.CLUSTER_ANNOUNCE_IP)
            || config.isGiven(Directives.CLUSTER_ANNOUNCE_PORT)
            || config.get(Directives.CLUSTER_PRIMARIES).equals(Directives.ALL_NODES);
  }

  /** The settings that the node starts without, because they have a lone star. */
  public static List<SharedSetting> misread(ServerConfig config) {
    return written(config).entrySet().stream()
        .filter(each -> each.getKey().isMisread(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** A remark for each list of patterns that is misread or doubtful. */
  static List<String> remarks(ServerConfig config) {
    List<String> remarks = new ArrayList<>();
    written(config)
        .forEach(
            (setting, text) -> {
              List<String> patterns = setting.hasPatterns() ? PatternList.parse(text) : List.of();
              String misread = SettingText.whyMisread(patterns);
              PatternDoubt doubt = PatternDoubt.of(patterns);
              if (misread != null) {
                remarks.add(setting.setting() + " is ignored: " + misread);
              } else if (doubt != null) {
                remarks.add(
                    "A pattern of %s %s. %s"
                        .formatted(setting.setting(), doubt.text(), doubt.remedy(patterns)));
              }
            });
    return remarks;
  }

  /** The given values, and the misread ones. */
  static Map<SharedSetting, String> written(ServerConfig config) {
    Map<SharedSetting, String> values = new EnumMap<>(SharedSetting.class);
    DIRECTIVES.forEach(
        (setting, directive) -> {
          if (config.isGiven(directive)) {
            values.put(setting, config.get(directive));
          }
        });
    return values;
  }

  /**
   * The given values that need an entry. For history-max-bytes, even the default differs from no
   * value.
   */
  public static Map<SharedSetting, String> toLog(ServerConfig config) {

    Map<SharedSetting, String> values = given(config);
    values
        .entrySet()
        .removeIf(
            each ->
                (each.getValue().equals(each.getKey().defaultText())
                        && each.getKey() != SharedSetting.HISTORY_MAX_BYTES)
                    || each.getKey().isAuto(each.getValue()));
    return values;
  }
}
