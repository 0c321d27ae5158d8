package heartwood.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.HeldException;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.RuleException;
import heartwood.engine.command.acl.UserLines;
import heartwood.engine.unicode.Lookalikes;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.TextFile;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the {@code aclfile} on a thread of its own, because an event loop must not wait
 * for the disk. A connection has one request at a time. Thread-safe.
 */
public final class AclFile {
  private static final Logger logger = LoggerFactory.getLogger(AclFile.class);

  private final LiveConfig config;
  private final CommandTable table;
  private final Logins logins;
  private final Executor worker = Daemons.worker("acl-file", 0);

  AclFile(LiveConfig config, CommandTable table, Logins logins) {
    this.logins = logins;
    this.config = config;
    this.table = table;
  }

  /**
   * The prepared rules of each user in a file. Blocks.
   *
   * @throws RuleException if a line is invalid
   */
  public static Map<String, List<String>> read(Path file, CommandTable table) throws IOException {
    List<String> lines = TextFile.raw(Files.readAllBytes(file)).lines().toList();
    Map<String, List<String>> users = UserLines.parse(file.toString(), lines, table);
    // Redis accepts them in a name, a password or a pattern, where they swallow the next rule.
    for (int i = 0; i < lines.size(); i++) {
      String line = new String(lines.get(i).getBytes(ISO_8859_1), StandardCharsets.UTF_8);
      String hint = line.trim().startsWith("#") ? null : Lookalikes.hint(line);
      if (hint != null) {
        logger.warn(
            "doubtful line in the ACL file file={} line={} reason=\"{}\"", file, i + 1, hint);
      }
    }
    return users;
  }

  /**
   * @throws HeldException until the file is read
   */
  Map<String, List<String>> load(Connection connection) {
    Path file = file();
    return await(
        connection,
        () -> {
          Map<String, List<String>> users = read(file, table);
          logins.spread().onFileRead(users);
          return logins.spread().granted(users);
        });
  }

  /**
   * @param lines with one character for each byte
   * @throws HeldException until the file is durable
   */
  void save(Connection connection, Supplier<List<String>> lines) {
    Path file = file();
    await(
        connection,
        () -> {
          List<String> saved = lines.get();
          ConfigFile.replace(file, saved, ISO_8859_1);
          logins.spread().onFileSaved(UserLines.parse(file.toString(), saved, table));
          return file;
        });
  }

  private Path file() {
    String name = config.get(Directives.ACLFILE);
    if (name.isEmpty()) {
      throw new CommandException(
          "ERR This Redis instance is not configured to use an ACL file. ACL SETUSER needs none:"
              + " the cluster stores its users");
    }
    return Path.of(name);
  }

  private <T> T await(Connection connection, Callable<T> work) {
    return connection
        .heldWork()
        .await(() -> CompletableFuture.supplyAsync(() -> run(work), worker));
  }

  private static <T> T run(Callable<T> work) {
    try {
      return work.call();
    } catch (RuleException e) {
      throw new CommandException("ERR " + e.reason() + ". No user was changed");
    } catch (Exception e) {
      throw new CommandException("ERR ACL file: " + FileFault.describe(e));
    }
  }
}
