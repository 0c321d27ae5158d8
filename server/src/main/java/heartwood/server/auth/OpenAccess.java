package heartwood.server.auth;

import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;

import heartwood.engine.command.acl.Logins;
import heartwood.engine.users.PasswordChange;
import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.Container;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.report.Refusal;
import heartwood.server.report.Refusals;
import heartwood.server.report.StandingWarnings;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches whether clients need a password. It warns while they do not, and it gives a drop-in the
 * full protected mode once its volume has had a password. So a password that gets lost opens
 * nothing. The file {@code PASSWORD.used} records that, and outlives the node's data. Thread-safe.
 */
public final class OpenAccess {
  private static final Logger logger = LoggerFactory.getLogger(OpenAccess.class);

  private static final String WARNING_NAME = "NoPassword";

  private final LiveConfig config;
  private final Logins logins;
  private final StandingWarnings warnings;
  private final Refusals refusals;
  private final Path mark;
  private final AtomicBoolean hadPassword;

  /** Must be created before clients connect. Blocks. */
  public OpenAccess(LiveConfig config, Logins logins, NodeData data, Refusals refusals) {
    this.config = config;
    this.logins = logins;
    this.refusals = refusals;
    warnings = data.warnings();
    mark = data.directory().resolve("PASSWORD.used");
    hadPassword = new AtomicBoolean(!Files.notExists(mark));
    maybeProtect(Runnable::run);
  }

  /**
   * @param disk writes the file
   */
  public void check(Executor disk) {
    maybeProtect(disk);
    ServerConfig current = config.current();
    List<String> unused = current.container().passwordSources();
    if ((unused.isEmpty() && !current.container().isRedisTag()) || !logins.isOpen()) {
      warnings.remove(WARNING_NAME);
      return;
    }
    String cause = "";
    String remedy = "Set one with --requirepass or HEARTWOOD_REQUIREPASS.";
    if (hadPassword.get() && logins.requirepass().number() > 0) {
      cause = ", although this volume has had one. A restart does not undo CONFIG SET";
      remedy = "Set one with CONFIG SET requirepass.";
    } else if (!unused.isEmpty()) {
      cause = ", despite " + String.join(" and ", unused);
    } else if (hadPassword.get()) {
      cause = ", although this volume has had one";
    } else if (Container.hasEmptyPassword(current)) {
      cause =
          ", because an empty password was given, perhaps by an unset variable or a failed command";
    }
    String text =
        "No password is in effect%s. The node accepts %s.".formatted(cause, clientsOf(current));
    String refused = refusals.firstAddress(Refusal.PROTECTED_MODE);
    if (refused != null && current.get(Directives.PROTECTED_MODE)) {
      text += " It has refused " + refused.substring(0, refused.lastIndexOf(':')) + ".";
      remedy += " On a trusted network, set protected-mode or HEARTWOOD_PROTECTED_MODE to no.";
    }
    warnings.put(WARNING_NAME, WARNING, text, remedy);
  }

  private static String clientsOf(ServerConfig config) {
    if (NetworkRules.acceptsPrivateAddresses(config)) {
      return "every client with a private address, which a proxy or NAT can give to anyone";
    }
    return config.get(Directives.PROTECTED_MODE) ? "only clients on loopback" : "every client";
  }

  private void maybeProtect(Executor disk) {
    // Releases without the file show an earlier password only in its last change.
    PasswordChange last = logins.requirepass();
    if (config.current().isDropIn()
        && (!logins.isOpen()
            || last.number() > 0
            || last.millis() > 0
            || !last.requirepass().isEmpty())
        && !hadPassword.getAndSet(true)) {
      disk.execute(this::writeMark);
    }
    synchronized (config) {
      if (hadPassword.get() && NetworkRules.acceptsPrivateAddresses(config.current())) {
        try {
          config.set(Map.of(Directives.PROTECTED_MODE.name(), "yes"));
        } catch (ConfigChangeException e) {
          throw new IllegalStateException(e);
        }
      }
    }
  }

  private void writeMark() {
    try {
      ConfigFile.replace(mark, List.of());
    } catch (IOException e) {
      logger.warn("cannot record the use of a password error=\"{}\"", FileFault.describe(e));
    }
  }
}
