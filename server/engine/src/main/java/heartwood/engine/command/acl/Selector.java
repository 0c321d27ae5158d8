package heartwood.engine.command.acl;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.acl.Denial.Reason;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyFlags;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.command.spec.KeySpec;
import heartwood.engine.version.Feature;
import heartwood.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Commands, and the keys and channels that they may use. A request is allowed if one selector of
 * its user allows all of it. Filled by one thread before it is shared, then thread-safe.
 */
public final class Selector {
  /** The most bytes of a key or channel that a denial keeps. */
  private static final int MAX_SHOWN_BYTES = 256;

  private final CommandRules commands = new CommandRules();
  private final Patterns keys = new Patterns("keys");
  private final Patterns channels = new Patterns("channels");

  /** The name of its user. */
  private final String owner;

  Selector(String owner) {
    this.owner = owner;
  }

  /** Applies a rule about commands, keys or channels. */
  void apply(String rule) {
    switch (rule.toLowerCase(Locale.ROOT)) {
      case "allkeys", "~*" -> keys.allowAll();
      case "resetkeys" -> keys.clear();
      case "allchannels", "&*" -> channels.allowAll();
      case "resetchannels" -> channels.clear();
      case "allcommands" -> commands.add("+@all");
      case "nocommands" -> commands.add("-@all");
      default -> applyByPrefix(rule);
    }
  }

  private void applyByPrefix(String rule) {
    switch (rule.charAt(0)) {
      case '~' -> keys.add(rule.substring(1), Patterns.READ_WRITE);
      case '%' -> addKeysWithAccess(rule);
      case '&' -> channels.add(rule.substring(1), Patterns.READ_WRITE);
      case '+', '-' -> commands.add(rule);
      default -> throw new RuleException(RuleException.SYNTAX);
    }
  }

  /** {@code %R~pattern}, {@code %W~pattern} or {@code %RW~pattern}. */
  private void addKeysWithAccess(String rule) {
    int tilde = rule.indexOf('~');
    String letters = (tilde < 0 ? "" : rule.substring(1, tilde)).toUpperCase(Locale.ROOT);
    if (!letters.matches("[RW]+")) {
      throw new RuleException(RuleException.SYNTAX);
    }
    int access =
        (letters.contains("R") ? Patterns.READ : 0) | (letters.contains("W") ? Patterns.WRITE : 0);
    keys.add(rule.substring(tilde + 1), access);
  }

  boolean isUnrestricted() {
    return allowsAllCommandsAndKeys() && channels.isAll();
  }

  boolean allowsAllCommandsAndKeys() {
    return commands.allowsAll() && keys.isAll();
  }

  // ---- Verdicts ----

  /**
   * Checks a request. If it does not fit the arity, only its command is checked.
   *
   * @param version the cluster version whose rules decide
   * @return null if it is allowed
   */
  @Nullable Denial check(CommandSpec command, Request request, int version) {
    Denial denial = checkCommand(command, request, version);
    if (denial != null || !command.accepts(request.count())) {
      return denial;
    }
    denial = keys.isAll() ? null : checkKeys(command, request, version);
    return denial != null || channels.isAll() ? denial : checkChannels(command, request);
  }

  @Nullable Denial checkCommand(CommandSpec command, Request request, int version) {
    return command.has(CommandFlag.NO_AUTH) || commands.allows(command, request, version)
        ? null
        : new Denial(Reason.COMMAND, command.name(), 0);
  }

  private @Nullable Denial checkKeys(CommandSpec command, Request request, int version) {
    KeyPositions found = new KeyPositions();
    command.findKeys(request, found); // A request with inconsistent keys fails by itself.
    for (int i = 0; i < found.count(); i++) {
      KeySpec spec = found.spec(i);
      int position = found.position(i);
      if (!spec.flags().contains("not_key")
          && !allowsKey(
              Arguments.bytesOf(request, position),
              accessOf(KeyFlags.of(request, spec)),
              version)) {
        return new Denial(Reason.KEY, shown(request, position), position);
      }
    }
    int ofAnyKey = found.count() == 0 ? accessToAllKeys(command) : 0;
    for (KeySpec spec : command.facts().keySpecs()) {
      ofAnyKey |= spec.isAmbiguous(request) ? accessOf(spec.flags()) : 0;
    }
    return ofAnyKey == 0 || keys.allowsAny(ofAnyKey) ? null : new Denial(Reason.KEY, "*", 0);
  }

  private static int accessOf(List<String> flags) {
    boolean writes =
        flags.contains("insert") || flags.contains("update") || flags.contains("delete");
    return (flags.contains("access") ? Patterns.READ : 0) | (writes ? Patterns.WRITE : 0);
  }

  private static int accessToAllKeys(CommandSpec command) {
    return (command.has(CommandTrait.READS_ALL_KEYS) ? Patterns.READ : 0)
        | (command.has(CommandTrait.WRITES_ALL_KEYS) ? Patterns.WRITE : 0);
  }

  private @Nullable Denial checkChannels(CommandSpec command, Request request) {
    boolean isPattern = command.name().equals("psubscribe");
    int last =
        switch (command.name()) {
          case "publish", "spublish" -> 1;
          case "subscribe", "ssubscribe", "psubscribe" -> request.count() - 1;
          default -> 0;
        };
    for (int position = 1; position <= last; position++) {
      if (!allowsChannel(Arguments.bytesOf(request, position), isPattern)) {
        return new Denial(Reason.CHANNEL, shown(request, position), position);
      }
    }
    return null;
  }

  private boolean allowsChannel(byte[] name, boolean isPattern) {
    return isPattern
        ? channels.contains(Rules.text(name))
        : channels.allows(name, Patterns.READ_WRITE);
  }

  /**
   * @param access 0 for any access
   */
  boolean allowsKey(byte[] key, int access, int version) {
    boolean isForeign =
        Feature.OWNED_COPY_KEYS.isIn(version) && CopyKeys.belongsToOther(key, owner);
    return isForeign ? keys.allowsAny(access) : keys.allows(key, access);
  }

  boolean allowsPrefix(byte[] prefix, int access, int version) {
    boolean isShared = Feature.OWNED_COPY_KEYS.isIn(version) && CopyKeys.mayBeginWith(prefix);
    return isShared ? keys.allowsAny(access) : keys.allowsPrefix(prefix, access);
  }

  boolean mayReadAnyKey() {
    return keys.allowsAny(Patterns.READ);
  }

  private static String shown(Request request, int argument) {
    return shown(Arguments.bytesOf(request, argument));
  }

  static String shown(byte[] name) {
    return new String(name, 0, Math.min(name.length, MAX_SHOWN_BYTES), StandardCharsets.UTF_8);
  }

  // ---- As rules ----

  public List<String> commandRules() {
    return commands.rules();
  }

  public List<String> keyRules() {
    List<String> rules = new ArrayList<>();
    keys.all().forEach((pattern, access) -> rules.add(keyRule(pattern, access)));
    return rules;
  }

  private String keyRule(String pattern, int access) {
    if (access != Patterns.READ_WRITE) {
      return (access == Patterns.READ ? "%R~" : "%W~") + pattern;
    }
    // Read back, ~* would be allkeys, which refuses the patterns after it.
    return (pattern.equals("*") && !keys.isAll() ? "%RW~" : "~") + pattern;
  }

  public List<String> channelRules() {
    return channels.all().keySet().stream().map(pattern -> "&" + pattern).toList();
  }

  /** The rules that make this selector from an empty one. */
  List<String> rules() {
    List<String> rules = new ArrayList<>(keyRules());
    if (!channels.isAll()) {
      rules.add("resetchannels");
    }
    rules.addAll(channelRules());
    rules.addAll(commandRules());
    return rules;
  }
}
