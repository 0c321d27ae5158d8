package heartwood.tools.init;

import heartwood.engine.command.acl.Rules;
import heartwood.engine.users.PasswordHash;
import heartwood.server.config.Directives;
import heartwood.tools.client.ClusterDir;
import heartwood.tools.client.ConnectOptions;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces a password or the admin token in two steps, between which the old and the new one work.
 * Only hashes are sent. Confined to the main thread.
 *
 * <p>Invariant: the cluster accepts the secret in the folder's file. So a step that has failed can
 * be repeated.
 */
final class Rotation {
  private static final Pattern PASSWORD_FILE = Pattern.compile("([^/\\s]+)-password");
  private static final String TOKEN = Directives.ADMIN_TOKEN.name();
  private static final String EXTRA_TOKEN = Directives.ADMIN_TOKEN_EXTRA.name();

  private final ClusterDir folder;
  private final ConnectOptions login;
  private final String file;
  private final InitReport report;

  /**
   * @param file the name of the secret's file in the folder
   */
  Rotation(ClusterDir folder, ConnectOptions login, String file, InitReport report) {
    this.folder = folder;
    this.login = login;
    this.file = file;
    this.report = report;
  }

  void addNew() throws IOException {
    String secret = file.equals(InitCommand.TOKEN_FILE) ? addToken() : addPassword(user());
    try (Draft draft = new Draft(folder.path())) {
      draft.replaceSecret(file, secret);
    }
    report.rotated(file);
  }

  void dropOld() throws IOException {
    String secret = folder.secret(file, "");
    if (file.equals(InitCommand.TOKEN_FILE)) {
      dropOldToken(PasswordHash.hashed(secret));
      report.oldTokenDropped();
    } else {
      dropOldPasswords(user(), ruleOf(secret));
      report.oldPasswordsDropped(user());
    }
  }

  private String addPassword(String user) throws IOException {
    try (RunningCluster cluster = connect(folder.nodes())) {
      if (hasRule(cluster.userLine(user), "nopass")) {
        throw Failure.failed(user + " has no password. A first one would lock its clients out.");
      }
      String password = InitCommand.newSecret();
      changeUser(cluster, user, ruleOf(password));
      return password;
    }
  }

  private void dropOldPasswords(String user, String kept) throws IOException {
    try (RunningCluster cluster = connect(folder.nodes())) {
      requireAccepted(hasRule(cluster.userLine(user), kept), "the cluster");
      changeUser(cluster, user, "resetpass " + kept);
    }
  }

  private void changeUser(RunningCluster cluster, String user, String rules) throws IOException {
    cluster.setUser("user " + user + " " + rules);
    String line = cluster.userLine(user);
    for (Path node : folder.nodeFolders()) {
      NodeFolder.putUser(node, user, line);
    }
  }

  /** A node has only two tokens, so a second run keeps that of the first: it may be in use. */
  private String addToken() throws IOException {
    String current = folder.secret(file, "");
    boolean hasBegun =
        folder.nodes().stream()
            .map(node -> node.config().get(Directives.ADMIN_TOKEN_EXTRA))
            .anyMatch(extra -> isToken(extra, PasswordHash.hashed(current)));
    String token = hasBegun ? current : InitCommand.newSecret();
    warnOfMembersWithoutFolder();
    setEverywhere(EXTRA_TOKEN, PasswordHash.hashed(token));
    return token;
  }

  private void dropOldToken(String kept) throws IOException {
    for (ClusterDir.Node node : folder.nodes()) {
      try (RunningCluster one = connect(List.of(node))) {
        requireAccepted(
            isToken(one.setting(TOKEN), kept) || isToken(one.setting(EXTRA_TOKEN), kept),
            node.address().host());
      }
    }
    warnOfMembersWithoutFolder();
    setEverywhere(TOKEN, kept);
    setEverywhere(EXTRA_TOKEN, "");
  }

  private void setEverywhere(String directive, String value) throws IOException {
    for (ClusterDir.Node node : folder.nodes()) {
      try (RunningCluster one = connect(List.of(node))) {
        one.saveSetting(directive, value);
      }
      NodeFolder.setDirective(node.folder(), directive, value);
    }
  }

  private void warnOfMembersWithoutFolder() {
    List<String> known = folder.nodes().stream().map(node -> node.address().host()).toList();
    try (RunningCluster cluster = connect(folder.nodes())) {
      cluster.hosts().stream()
          .filter(host -> !known.contains(host))
          .forEach(host -> report.warning(host + " has no folder here, so it keeps its token."));
    }
  }

  /** An outdated copy of the folder must not bring an old secret back. */
  private void requireAccepted(boolean isAccepted, String where) {
    if (!isAccepted) {
      throw Failure.failed(
          "%s does not accept %s, so nothing was done. Run --rotate first."
              .formatted(where, folder.path().resolve(file)));
    }
  }

  private String user() {
    Matcher name = PASSWORD_FILE.matcher(file);
    if (!name.matches()) {
      throw Failure.usage("'" + file + "' (expected: admin-token or USER-password)");
    }
    return name.group(1);
  }

  private RunningCluster connect(List<ClusterDir.Node> nodes) {
    return new RunningCluster(nodes.stream().map(node -> folder.connection(node, login)).toList());
  }

  private static boolean isToken(String setting, String hash) {
    return !setting.isEmpty() && PasswordHash.hashed(setting).equals(hash);
  }

  private static boolean hasRule(String userLine, String rule) {
    return List.of(userLine.split(" ", -1)).contains(rule);
  }

  private static String ruleOf(String password) {
    return "#" + Rules.hashOf(Rules.bytes(password));
  }
}
