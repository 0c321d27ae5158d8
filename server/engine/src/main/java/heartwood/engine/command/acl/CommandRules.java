package heartwood.engine.command.acl;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.SlicedDrop;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.version.Feature;
import heartwood.resp.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a selector that begin with + or -. The last rule that matches a command decides.
 * Filled by one thread before it is shared, then thread-safe.
 *
 * <p>A command of {@code @history} must also pass a second test, in which only {@code @all}, {@code
 * @history} and the command's own name count. So {@code +@read} does not reveal deleted values. And
 * {@code +@history} alone allows no write.
 *
 * <p>No category but {@code @admin} allows an administrative command of Heartwood's own. So {@code
 * +@write} cannot erase history, and {@code +@slow} cannot remove a member.
 *
 * <p>{@code -@dangerous} also denies FT.DROPINDEX with DD, but {@code +@dangerous} does not allow it.
 */
final class CommandRules {
  private static final String HISTORY = "@" + AclCategory.HISTORY.word();
  private static final String ADMIN = "@" + AclCategory.ADMIN.word();
  private static final String DANGEROUS = "@" + AclCategory.DANGEROUS.word();
  private static final int CACHED_IDS = 2048;
  private static final byte ALLOWED = 1;
  private static final byte DENIED = 2;

  private boolean beginsWithAll;

  /** Whether each command, category or first argument is allowed, in the order of the rules. */
  private final Map<String, Boolean> targets = new LinkedHashMap<>();

  /** The verdicts by command id, or 0. Threads that race compute the same values. */
  private volatile byte @Nullable [] verdicts;

  /** Adds {@code +target} or {@code -target}. Names are not checked against the command table. */
  void add(String rule) {
    boolean isAllowed = rule.charAt(0) == '+';
    String target = rule.substring(1).toLowerCase(Locale.ROOT);
    if (target.equals("@all")) {
      beginsWithAll = isAllowed;
      targets.clear();
    } else {
      targets.remove(target);
      targets.put(target, isAllowed);
    }
  }

  boolean allowsAll() {
    return beginsWithAll && targets.isEmpty();
  }

  /**
   * @param version the cluster version whose rules decide
   */
  boolean allows(CommandSpec command, Request request, int version) {
    if (!Feature.ADMIN_ONLY_COMMANDS.isIn(version) && command.isOnlyForAdmins()) {
      return decide(command, request, false, false);
    }
    int id = command.id();
    if (id == SlicedDrop.DROPINDEX && SlicedDrop.deletesDocuments(request)) {
      return decide(command, request, false, Feature.DANGEROUS_DROP.isIn(version));
    }
    byte[] known = verdicts;
    if (known == null) {
      known = new byte[CACHED_IDS];
      verdicts = known;
    }
    if (id < CACHED_IDS && known[id] != 0) {
      return known[id] == ALLOWED;
    }
    boolean isAllowed = decide(command, request, command.isOnlyForAdmins(), false);
    if (id < CACHED_IDS && !hasFirstArgumentRule(command)) {
      known[id] = isAllowed ? ALLOWED : DENIED;
    }
    return isAllowed;
  }

  private boolean decide(
      CommandSpec command, Request request, boolean isOnlyForAdmins, boolean isDangerous) {
    boolean isAllowed = beginsWithAll;
    boolean hasHistory = beginsWithAll;
    for (Map.Entry<String, Boolean> rule : targets.entrySet()) {
      String target = rule.getKey();
      boolean deniesDanger = isDangerous && !rule.getValue() && target.equals(DANGEROUS);
      if (!deniesDanger && !matches(target, command, request)) {
        continue;
      }
      boolean isHistory = target.equals(HISTORY);
      if (isHistory || !target.startsWith("@")) {
        hasHistory = rule.getValue();
      }
      boolean isOrdinaryGrant = rule.getValue() && target.startsWith("@") && !target.equals(ADMIN);
      if (!(isHistory && command.isWrite()) && !(isOnlyForAdmins && isOrdinaryGrant)) {
        isAllowed = rule.getValue();
      }
    }
    return isAllowed && (hasHistory || !command.isIn(AclCategory.HISTORY));
  }

  private static boolean matches(String target, CommandSpec command, Request request) {
    if (target.startsWith("@")) {
      AclCategory category = AclCategory.named(target.substring(1));
      return category != null && command.isIn(category);
    }
    return target.equals(command.name())
        || target.equals(command.facts().container())
        || (isFirstArgumentRule(target, command)
            && AsciiWords.equal(request, 1, target.substring(command.name().length() + 1)));
  }

  private boolean hasFirstArgumentRule(CommandSpec command) {
    return targets.keySet().stream().anyMatch(target -> isFirstArgumentRule(target, command));
  }

  /** Whether a target is like {@code select|0}. */
  private static boolean isFirstArgumentRule(String target, CommandSpec command) {
    return target.startsWith(command.name() + "|");
  }

  List<String> rules() {
    List<String> rules = new ArrayList<>();
    rules.add(beginsWithAll ? "+@all" : "-@all");
    targets.forEach((target, isAllowed) -> rules.add((isAllowed ? "+" : "-") + target));
    return rules;
  }
}
