package heartwood.engine.command.acl;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * The commands and categories of Redis 8.8, its bundled modules and Valkey 9.1 that this server may
 * lack. Rules can name them. Such a rule is stored as it is, so it holds if a later release adds
 * the command. Stateless.
 */
final class ForeignNames {
  private static final Set<String> NAMES =
      Set.of(
          """
          @array @bloom @cms @cuckoo @tdigest @timeseries @topk
          arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget
          armset arnext arop arring arscan arseek arset
          vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim
          client|capa client|import-source clusterscan cluster|cancelslotmigrations
          cluster|flushslot cluster|getslotmigrations cluster|migrateslots cluster|migration
          cluster|slot-stats cluster|syncslots
          commandlog commandlog|get commandlog|help commandlog|len commandlog|reset
          module|load module|loadex module|unload script|show
          bgrewriteaof debug lolwut migrate pfdebug pfselftest psync sentinel
          trimslots xidmprecord"""
              .split("\\s+", -1));

  private static final Pattern OF_MODULE =
      Pattern.compile("(bf|cf|cms|_?ft|json|search|tdigest|timeseries|topk|ts)\\.[a-z_]+");

  private ForeignNames() {}

  /**
   * @param name in lower case; that of a category begins with {@code @}
   */
  static boolean has(String name) {
    return NAMES.contains(name) || OF_MODULE.matcher(name).matches();
  }
}
