package heartwood.engine.command.acl;

import heartwood.engine.command.Login;
import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A user: passwords and selectors. Immutable.
 *
 * <p>Both {@code requirepass} and {@code ACL SETUSER} set the default user's password, and the
 * later one counts. Nodes share {@code requirepass} outside the log, and number its changes. So the
 * default user stores the number of the change that its own passwords have replaced.
 */
public final class User {
  /** The user has never replaced {@code requirepass}. */
  static final long NO_CHANGE = -1;

  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final List<String> ALL_RIGHTS = List.of("on", "nopass", "~*", "&*", "+@all");

  /** The default user until it is changed. */
  static final User DEFAULT =
      new User(Login.DEFAULT_NUMBER, Login.DEFAULT_NAME, NO_CHANGE, ALL_RIGHTS);

  /** The user of {@code rescue-password}. It is in no table, and no rule can change it. */
  public static final User RESCUE = new User(-1, "rescue", NO_CHANGE, ALL_RIGHTS);

  private final int number;
  private final String name;
  private final long replacedChange;
  private final Set<String> hashes = new LinkedHashSet<>();

  /** The first one has the rules outside parentheses. */
  private final List<Selector> selectors = new ArrayList<>();

  private final boolean isUnrestricted;

  // Only the constructor changes these.
  private boolean isOn;
  private boolean needsNoPassword;

  /** Redis' flag about RESTORE, or empty. It has no effect, because every payload is checked. */
  private String payloadFlag = "";

  /**
   * @param rules as {@link Rules#prepare} returns them
   * @throws RuleException if a rule is invalid
   */
  User(int number, String name, long replacedChange, List<String> rules) {
    this.number = number;
    this.name = name;
    this.replacedChange = replacedChange;
    selectors.add(new Selector(name));
    for (String rule : rules) {
      try {
        apply(rule);
      } catch (RuleException e) {
        throw e.in(rule);
      }
    }
    isUnrestricted = selectors.stream().anyMatch(Selector::isUnrestricted);
  }

  /** A user that may do nothing. */
  static User empty(int number, String name) {
    return new User(number, name, NO_CHANGE, List.of());
  }

  /** A user that is in no table, with prepared rules. */
  public static User of(String name, List<String> rules) {
    return new User(Login.DEFAULT_NUMBER, name, NO_CHANGE, rules);
  }

  /** Throws {@link RuleException} if a new user cannot have this rule. */
  static void requireValid(String rule) {
    empty(0, "").apply(rule);
  }

  static String requireHash(String hash) {
    if (!HASH.matcher(hash).matches()) {
      throw new RuleException(
          "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
              + " characters");
    }
    return hash;
  }

  private void apply(String rule) {
    String word = rule.toLowerCase(Locale.ROOT);
    switch (word) {
      case "" -> {}
      case "on", "off" -> isOn = word.equals("on");
      case "nopass", "resetpass" -> {
        needsNoPassword = word.equals("nopass");
        hashes.clear();
      }
      case "sanitize-payload", "skip-sanitize-payload" -> payloadFlag = word;
      case "clearselectors" -> selectors.subList(1, selectors.size()).clear();
      case "reset" -> {
        List.of("resetpass", "off", "clearselectors").forEach(this::apply);
        selectors.set(0, new Selector(name));
        payloadFlag = "";
      }
      default -> applyByPrefix(rule);
    }
  }

  private void applyByPrefix(String rule) {
    if (rule.startsWith("#")) {
      hashes.add(requireHash(rule.substring(1)));
      needsNoPassword = false;
    } else if (rule.startsWith("!")) {
      if (!hashes.remove(rule.substring(1))) {
        throw new RuleException(
            "The password you are trying to remove from the user does not exist");
      }
    } else if (Rules.isSelector(rule)) {
      Selector selector = new Selector(name);
      Rules.inside(rule).forEach(selector::apply);
      selectors.add(selector);
    } else {
      selectors.get(0).apply(rule);
    }
  }

  /** This user with more rules. */
  User with(List<String> more) {
    return with(replacedChange, more);
  }

  private User with(long change, List<String> more) {
    List<String> all = rules();
    all.addAll(more);
    return new User(number, name, change, all);
  }

  /** Whether this is the default user, and {@code requirepass} has set its password last. */
  boolean follows(PasswordChange requirepass) {
    return number == Login.DEFAULT_NUMBER && replacedChange < requirepass.number();
  }

  /** This user with the password of {@code requirepass}, if it {@link #follows} that. */
  User under(PasswordChange requirepass) {
    if (!follows(requirepass)) {
      return this;
    }
    String value = requirepass.requirepass();
    return with(
        requirepass.number(),
        value.isEmpty()
            ? List.of("nopass")
            : List.of("resetpass", "#" + HexFormat.of().formatHex(PasswordHash.of(value))));
  }

  public int number() {
    return number;
  }

  public String name() {
    return name;
  }

  /** The number of the change of {@code requirepass} that this user's passwords replace, or -1. */
  public long replacedChange() {
    return replacedChange;
  }

  public boolean isOn() {
    return isOn;
  }

  public boolean needsNoPassword() {
    return needsNoPassword;
  }

  /** Whether the user may run every command on every key and channel. */
  public boolean isUnrestricted() {
    return isUnrestricted;
  }

  /** Whether the user may log in with a password. The time does not depend on its hash. */
  boolean accepts(String passwordHash) {
    boolean isRight = needsNoPassword;
    for (String hash : hashes) {
      isRight |= MessageDigest.isEqual(Rules.bytes(hash), Rules.bytes(passwordHash));
    }
    return isRight && isOn;
  }

  public List<Selector> selectors() {
    return Collections.unmodifiableList(selectors);
  }

  public boolean mayReadAnyKey() {
    return selectors.stream().anyMatch(Selector::mayReadAnyKey);
  }

  public List<String> flags() {
    List<String> flags = new ArrayList<>(List.of(isOn ? "on" : "off"));
    if (needsNoPassword) {
      flags.add("nopass");
    }
    if (!payloadFlag.isEmpty()) {
      flags.add(payloadFlag);
    }
    return flags;
  }

  public List<String> passwordHashes() {
    return List.copyOf(hashes);
  }

  /** The rules that make this user from an empty one. */
  public List<String> rules() {
    List<String> rules = flags();
    hashes.forEach(hash -> rules.add("#" + hash));
    rules.addAll(selectors.get(0).rules());
    for (Selector selector : selectors.subList(1, selectors.size())) {
      rules.add("(" + String.join(" ", selector.rules()) + ")");
    }
    return rules;
  }
}
