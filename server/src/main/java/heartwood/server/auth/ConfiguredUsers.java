package heartwood.server.auth;

import heartwood.server.command.CommandTable;
import heartwood.server.command.acl.Logins;
import heartwood.server.command.acl.RuleException;
import heartwood.server.command.acl.User;
import heartwood.server.command.acl.UserLines;
import heartwood.server.command.acl.UserTable;
import heartwood.server.command.node.AclFile;
import heartwood.server.config.AccessDirectives;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ServerConfig;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users of the directives {@code user} and {@code aclfile}. They only initialize a cluster
 * whose users were never changed. Otherwise each restart would undo the changes since. Stateless.
 */
public final class ConfiguredUsers {
  private static final Logger logger = LoggerFactory.getLogger(ConfiguredUsers.class);

  private ConfiguredUsers() {}

  /** The prepared rules of each user. Warns if the cluster has other users already. Blocks. */
  public static Map<String, List<String>> read(
      ServerConfig config, CommandTable commands, Logins logins) throws ConfigException {
    Map<String, List<String>> users = read(config, commands);
    UserTable table = logins.users().table();
    List<String> differing =
        users.keySet().stream()
            .filter(
                name -> {
                  User user = table.named(name);
                  return user == null || !logins.resolve(user).rules().equals(users.get(name));
                })
            .toList();
    if (table.revision() > 0 && !differing.isEmpty()) {
      logger.warn(
          "configured users differ from the cluster's and are ignored users=\"{}\"",
          String.join(" ", differing));
    }
    return users;
  }

  private static Map<String, List<String>> read(ServerConfig config, CommandTable commands)
      throws ConfigException {
    List<List<String>> lines = AccessDirectives.userLines(config);
    String file = config.get(AccessDirectives.ACLFILE);
    if (!file.isEmpty() && !lines.isEmpty()) {
      throw new ConfigException("user and aclfile: give the users in only one of the two");
    }
    String directive = file.isEmpty() ? "user: " : "aclfile: ";
    try {
      return file.isEmpty()
          ? UserLines.parse(lines, commands)
          : AclFile.read(Path.of(file), commands);
    } catch (RuleException e) {
      throw new ConfigException(directive + e.reason());
    } catch (IOException e) {
      throw new ConfigException(directive + FileFault.told(e));
    }
  }
}
