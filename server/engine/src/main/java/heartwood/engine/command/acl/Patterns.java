package heartwood.engine.command.acl;

import heartwood.engine.keyspace.name.GlobPattern;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The key patterns or the channel patterns of a selector, each with the access that it grants.
 * Filled by one thread before it is shared, then immutable.
 */
final class Patterns {
  static final int READ = 1;
  static final int WRITE = 2;
  static final int READ_WRITE = READ | WRITE;

  /** Matching takes the product of both lengths at worst, and keys may be long. */
  private static final int MAX_PATTERN_BYTES = 1024;

  private static final String ANY = "*";

  private record Grant(GlobPattern pattern, int access) {}

  /** "keys" or "channels". */
  private final String kind;

  private final Map<String, Grant> grants = new LinkedHashMap<>();

  /** Whether {@code allkeys} or {@code allchannels} is in effect. */
  private boolean isAll;

  Patterns(String kind) {
    this.kind = kind;
  }

  void clear() {
    grants.clear();
    isAll = false;
  }

  void allowAll() {
    clear();
    add(ANY, READ_WRITE);
    isAll = true;
  }

  void add(String pattern, int access) {
    if (isAll) {
      throw new RuleException(
          "Adding a pattern after the * pattern (or the 'all"
              + kind
              + "' flag) is not valid and does not have any effect. Try 'reset"
              + kind
              + "' to start with an empty list of "
              + (kind.equals("keys") ? "patterns" : kind));
    }
    if (Rules.hasSpace(pattern)) {
      throw new RuleException(RuleException.SYNTAX);
    }
    if (pattern.length() > MAX_PATTERN_BYTES) {
      throw new RuleException("A pattern can have at most " + MAX_PATTERN_BYTES + " bytes");
    }
    Grant former = grants.get(pattern);
    int merged = former == null ? access : former.access() | access;
    grants.put(pattern, new Grant(new GlobPattern(Rules.bytes(pattern)), merged));
  }

  boolean isAll() {
    return isAll;
  }

  /** Whether one pattern matches the name and grants all of the access, as in Redis. */
  boolean allows(byte[] name, int access) {
    for (Grant grant : grants.values()) {
      if ((grant.access() & access) == access && grant.pattern().matches(name)) {
        return true;
      }
    }
    return false;
  }

  /** Whether one pattern matches every name with this prefix, and grants all of the access. */
  boolean allowsPrefix(byte[] prefix, int access) {
    return grants.values().stream()
        .anyMatch(
            grant -> (grant.access() & access) == access && grant.pattern().matchesAllWith(prefix));
  }

  boolean allowsAny(int access) {
    Grant any = grants.get(ANY);
    return any != null && (any.access() & access) == access;
  }

  /** Whether a client may subscribe to a pattern: it must be one of these, letter for letter. */
  boolean contains(String pattern) {
    return isAll || grants.containsKey(pattern);
  }

  /** The access of each pattern, in the order of the rules. */
  Map<String, Integer> all() {
    Map<String, Integer> all = new LinkedHashMap<>();
    grants.forEach((pattern, grant) -> all.put(pattern, grant.access()));
    return all;
  }
}
