package heartwood.server.auth;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Login;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.RuleException;
import heartwood.engine.command.acl.Rules;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.acl.UserLines;
import heartwood.engine.users.PasswordHash;
import heartwood.server.command.AclFile;
import heartwood.server.config.ConfigException;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users of the directives {@code user} and {@code aclfile}. They initialize a cluster whose
 * users were never changed. Later only edits count, or each restart would undo the changes since:
 * see {@link LastConfiguration} and {@link ListedUsers}. Stateless.
 */
public final class ConfiguredUsers {
  private static final Logger logger = LoggerFactory.getLogger(ConfiguredUsers.class);

  private ConfiguredUsers() {}

  /** Warns if the cluster has other users than the configured ones. */
  public static void warnOfDifferences(
      ServerConfig config, Map<String, List<String>> users, Logins logins) {
    if (logins.users().table().revision() == 0) {
      return;
    }
    List<String> differing = differing(users, logins);
    if (!differing.isEmpty()) {
      logger.warn(
          "configured users differ from the cluster's and are ignored users=\"{}\"",
          String.join(" ", differing));
    }
    List<String> unlisted = unlisted(config, users, logins);
    if (!unlisted.isEmpty()) {
      logger.info(
          "users without a line in the configuration exist users=\"{}\"",
          String.join(" ", unlisted));
    }
  }

  /** The configured users that the cluster lacks, or has with other rules. */
  public static List<String> differing(Map<String, List<String>> users, Logins logins) {
    return users.keySet().stream()
        .filter(
            name -> {
              User user = logins.users().table().named(name);
              return user == null
                  || !(user.rules().equals(users.get(name))
                      || logins.resolve(user).rules().equals(users.get(name)));
            })
        .toList();
  }

  /** The cluster's users that the configuration lacks, if it has a list of users. */
  public static List<String> unlisted(
      ServerConfig config, Map<String, List<String>> users, Logins logins) {
    boolean hasList = !users.isEmpty() || !config.get(Directives.ACLFILE).isEmpty();
    return logins.users().table().all().stream()
        .map(User::name)
        .filter(name -> hasList && !users.containsKey(name) && !name.equals(Login.DEFAULT_NAME))
        .toList();
  }

  /** The prepared rules of each user. Blocks. */
  public static Map<String, List<String>> read(ServerConfig config, CommandTable commands)
      throws ConfigException {
    Map<String, List<String>> users = ofLinesOrFile(config, commands);
    for (Map.Entry<String, List<String>> user : users.entrySet()) {
      if (config.container().hasMissedProgram()
          && user.getValue().contains("#" + Rules.hashOf(new byte[0]))) {
        throw new ConfigException(
            "user "
                + user.getKey()
                + ": its password is empty, and the start script has run a program that was not found");
      }
    }
    return users;
  }

  private static Map<String, List<String>> ofLinesOrFile(ServerConfig config, CommandTable commands)
      throws ConfigException {
    Map<String, List<String>> lines = ofLines(config, commands);
    if (changesNothing(lines, config.get(Directives.REQUIREPASS))) {
      lines = Map.of();
    }
    String file = config.get(Directives.ACLFILE);
    if (file.isEmpty()) {
      return lines;
    }
    if (!lines.isEmpty()) {
      throw new ConfigException("user and aclfile: give the users in only one of the two");
    }
    try {
      return AclFile.read(Path.of(file), commands);
    } catch (RuleException e) {
      throw new ConfigException("aclfile: " + withRemedy(e));
    } catch (IOException e) {
      throw new ConfigException("aclfile: " + FileFault.describe(e) + ". Give the node that file");
    }
  }

  private static String withRemedy(RuleException mistake) {
    return mistake.reason().replaceFirst("\\.$", "") + ". Correct that user's line";
  }

  /** The {@code user} lines as they are written. */
  public static Map<String, List<String>> lines(ServerConfig config, CommandTable commands)
      throws ConfigException {
    try {
      return UserLines.parse(config.get(Directives.USER), commands);
    } catch (RuleException e) {
      throw new ConfigException("user: " + withRemedy(e));
    }
  }

  /** The users of those lines. */
  public static Map<String, List<String>> ofLines(ServerConfig config, CommandTable commands)
      throws ConfigException {
    Map<String, List<String>> users = lines(config, commands);
    List<String> ofDefault = users.get(Login.DEFAULT_NAME);
    if (users.size() > 1 || ofDefault == null) {
      return users;
    }
    List<String> rules = new ArrayList<>(ofDefault);
    rules.removeAll(List.of("sanitize-payload", "skip-sanitize-payload"));
    String requirepass = config.get(Directives.REQUIREPASS);

    boolean hasPassword = rules.contains("nopass") || rules.get(1).startsWith("#");
    if (!hasPassword && !requirepass.isEmpty()) {
      rules.add(
          1, ruleOf(requirepass)); // A lone line without a password does not lock everyone out.
    }
    return Map.of(Login.DEFAULT_NAME, rules);
  }

  /** Whether the only line is one that Redis' CONFIG REWRITE writes by itself. */
  private static boolean changesNothing(Map<String, List<String>> users, String requirepass) {
    return users.equals(defaultWithAllRights("nopass"))
        || (!requirepass.isEmpty() && users.equals(defaultWithAllRights(ruleOf(requirepass))));
  }

  /** The rule that gives a user this password. */
  public static String ruleOf(String requirepass) {
    return "#" + HexFormat.of().formatHex(PasswordHash.of(requirepass));
  }

  private static Map<String, List<String>> defaultWithAllRights(String password) {
    return Map.of(Login.DEFAULT_NAME, List.of("on", password, "~*", "&*", "+@all"));
  }
}
