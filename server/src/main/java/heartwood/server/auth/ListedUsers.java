package heartwood.server.auth;

import static heartwood.server.auth.LastConfiguration.USER;

import heartwood.engine.command.Login;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserTable;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.disk.directory.NodeFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code LISTED}: the users that have had a line in this node's configuration, each as it
 * was stored when it last matched that line. So the node can tell a user whose line was removed
 * from one that no file had, and from one that a command has changed. Not thread-safe.
 *
 * <pre>
 *   number "/" fingerprint "user" name    the number is 0 until a stored user has matched the line
 *   "set aclfile"                         the lines were those of an ACL file
 *   "set configuration"                   the node had users and a configuration file
 *   fingerprint                           of all lines above, as in {@link LastConfiguration}
 * </pre>
 */
public final class ListedUsers {
  private static final Logger logger = LoggerFactory.getLogger(ListedUsers.class);

  private static final String ACLFILE = "aclfile";
  private static final String CONFIGURATION = "configuration";

  /** No user but the default one has this number. */
  private static final String ANY_NUMBER = Login.DEFAULT_NUMBER + "/";

  private final LastConfiguration file;
  private final Map<String, String> marks;
  private final boolean hasLostFile;
  private final boolean hasLostConfiguration;

  /** The names of the users that have lost their lines after a change. Not persistent. */
  private final Set<String> changed = new TreeSet<>();

  /** The names that have a mark, but none of the last lines. */
  private final Set<String> unlisted = new TreeSet<>();

  private record Noted(Map<String, List<String>> lines, UserTable table) {}

  /** What the last update has seen; null before the first. */
  private @Nullable Noted noted;

  /** Whether the file has the present marks, or is about to get them. */
  private boolean isWritten;

  /** Blocks. */
  public ListedUsers(Path directory, LiveConfig config) {
    file = new LastConfiguration(directory, NodeFile.LISTED);
    Map<String, String> written = Objects.requireNonNullElse(file.read(), Map.of());
    marks = new TreeMap<>(written);
    boolean hasAclFile = !config.get(Directives.ACLFILE).isEmpty();
    boolean hasUsers = hasAclFile || !config.get(Directives.USER).isEmpty();
    hasLostConfiguration = !hasUsers && marks.containsKey(CONFIGURATION) && config.file() == null;
    hasLostFile = hasLostConfiguration || (!hasUsers && marks.containsKey(ACLFILE));
    if (hasLostConfiguration) {
      logger.info("the configuration file is no longer given, so no removed line is noticed");
    } else if (hasLostFile) {
      logger.info("aclfile is no longer set, so no removed line is noticed");
    } else {
      setMark(ACLFILE, hasAclFile);
      setMark(CONFIGURATION, hasUsers && config.file() != null);
    }
    isWritten = marks.equals(written);
  }

  private void setMark(String key, boolean isSet) {
    if (isSet) {
      marks.put(key, "set");
    } else {
      marks.remove(key);
    }
  }

  /**
   * Whether the node has had an ACL file or a configuration file with users, and starts without
   * that file and without any users now. That may be a slip, so it counts as no edit.
   */
  public boolean hasLostFile() {
    return hasLostFile;
  }

  /** Whether the lost file is the configuration itself. */
  public boolean hasLostConfiguration() {
    return hasLostConfiguration;
  }

  /** Changes with any change of a user, and if the user is deleted and created again. */
  public static long fingerprint(User user) {
    String hash = LastConfiguration.fingerprint(List.of(markOf(user)));
    return Long.parseUnsignedLong(hash.substring(0, 2 * Long.BYTES), 16);
  }

  private static String markOf(User user) {
    return user.number() + "/" + LastConfiguration.fingerprint(user.rules());
  }

  /**
   * Notes the present lines, and returns the unchanged users whose lines were removed.
   *
   * @param isCurrent whether the table is known to be up to date. Otherwise nothing is forgotten
   * @param disk writes the file, in order
   */
  public List<User> update(
      Map<String, List<String>> lines, UserTable table, boolean isCurrent, Executor disk) {
    if (hasLostFile) {
      return List.of();
    }
    noteLines(lines, table);
    changed.removeIf(name -> table.named(name) == null || lines.containsKey(name));
    List<User> removed = new ArrayList<>();
    for (String name : List.copyOf(unlisted)) {
      User user = table.named(name);
      String mark = marks.getOrDefault(USER + name, "");
      boolean isSameUser =
          user != null && (mark.startsWith(user.number() + "/") || mark.startsWith(ANY_NUMBER));
      if (user != null
          && isSameUser
          && mark.endsWith(LastConfiguration.fingerprint(user.rules()))) {
        removed.add(user);
      } else if (isCurrent) {
        marks.remove(USER + name);
        unlisted.remove(name);
        isWritten = false;
        if (user != null && isSameUser) {
          changed.add(user.name());
        }
      }
    }
    if (!isWritten) {
      Map<String, String> copy = new TreeMap<>(marks);
      isWritten = true;
      disk.execute(() -> file.write(copy));
    }
    return removed;
  }

  /** While the lines stay the same, only those of changed users are compared again. */
  private void noteLines(Map<String, List<String>> lines, UserTable table) {
    Noted former = noted;
    noted = new Noted(lines, table);
    if (former != null && former.lines().equals(lines)) {
      for (String name : table.namesChangedSince(former.table())) {
        List<String> rules = lines.get(name);
        if (rules != null) {
          noteLine(name, rules, table);
        }
      }
      return;
    }
    lines.forEach((name, rules) -> noteLine(name, rules, table));
    unlisted.clear();
    for (String key : marks.keySet()) {
      if (key.startsWith(USER) && !lines.containsKey(key.substring(USER.length()))) {
        unlisted.add(key.substring(USER.length()));
      }
    }
  }

  /** An edit that the cluster has not loaded leaves the earlier mark. */
  private void noteLine(String name, List<String> rules, UserTable table) {
    User stored = table.named(name);
    if (name.equals(Login.DEFAULT_NAME)) {
      return;
    } else if (stored != null && stored.rules().equals(rules)) {
      putMark(name, markOf(stored));
    } else if (!marks.containsKey(USER + name)) {
      putMark(name, ANY_NUMBER + LastConfiguration.fingerprint(rules));
    }
  }

  private void putMark(String name, String mark) {
    isWritten &= mark.equals(marks.put(USER + name, mark));
  }

  /** The users that stay although their lines were removed, because they differ from those. */
  public Set<String> changed() {
    return changed;
  }
}
