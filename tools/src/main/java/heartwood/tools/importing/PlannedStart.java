package heartwood.tools.importing;

import heartwood.engine.command.CommandTable;
import heartwood.server.auth.ConfiguredUsers;
import heartwood.server.config.CacheAdvice;
import heartwood.server.config.ConfigException;
import heartwood.server.config.Directives;
import heartwood.server.config.HeapShare;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.start.StartCheck;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
import heartwood.tools.importing.Obstacles.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a drop-in's first start that write nothing, with the start's own code: it reads
 * the configuration, chooses Redis' file, and checks that file. Confined to one thread.
 */
final class PlannedStart {
  private final Obstacles obstacles;
  private final Settings settings;
  private final long heapBytes;

  /** Redis' command line; null if there are no arguments, or if the start would refuse them. */
  private final @Nullable RedisCommandLine redis;

  /**
   * @param arguments those of {@code redis-server}; empty if the user has given none
   */
  PlannedStart(List<String> arguments, long heapBytes, Obstacles obstacles, Settings settings) {
    this.obstacles = obstacles;
    this.settings = settings;
    this.heapBytes = heapBytes;
    redis = arguments.isEmpty() ? null : read(arguments);
  }

  private @Nullable RedisCommandLine read(List<String> arguments) {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.remove(SourceUrl.PASSWORD_VARIABLE);
    environment.remove(SourceOptions.SENTINEL_VARIABLE);
    RedisCommandLine read;
    try {
      read =
          new RedisCommandLine(
              arguments, environment, remark -> settings.report("Note: %s.", remark));
    } catch (ConfigException e) {
      e.reason().lines().forEach(this::refuse);
      obstacles.addUnchecked("the users and Redis' files, until the settings are accepted");
      return null;
    }
    StartCheck.problemsOfSettings(read.config()).forEach(this::refuse);
    try {
      ConfiguredUsers.read(read.config(), CommandTable.ofDescriptions());
    } catch (ConfigException e) {
      refuse(e.reason());
    }
    return read;
  }

  private void refuse(String reason) {
    obstacles.addRefusal(Kind.SETTINGS, reason, null);
  }

  private ServerConfig config() {
    return redis == null ? ServerConfig.defaults() : redis.config();
  }

  boolean hasCache() {
    return CacheAdvice.isFollowedIn(config());
  }

  /** Prints the warning that the start would log, if the configuration asks for eviction. */
  void noteEviction() {
    String warning = redis == null ? null : redis.evictionWarning();
    if (warning != null) {
      settings.report("Note: %s.", warning);
    }
  }

  long budgetBytes() {
    return HeapShare.within(config(), heapBytes).get(Directives.COMMAND_BUDGET);
  }

  /** Whether a Redis with this configuration stops without writing a file. */
  boolean savesNothing() {
    return redis != null
        && !redis.dumpSettings().hasSavePoints()
        && !redis.dumpSettings().isAppendOnly();
  }

  /** A check with the limits of the planned node. */
  SourceCheck newCheck() {
    return SourceCheck.forNewNode(
        redis != null && redis.skipsUnsupported() ? settings.skippingUnsupported() : settings,
        budgetBytes(),
        obstacles);
  }

  /** Returns whether it has read the file that the start would import. */
  boolean checkFiles() {
    if (redis == null) {
      return false;
    }
    RedisVolume volume = new RedisVolume(redis);
    try {
      volume.files();
    } catch (Failure | IOException | UncheckedIOException e) { // The node may be another user.
      obstacles.addUnchecked("Redis' files (" + FileFault.describe(e) + ")");
      return false;
    }
    if (NodeFile.STATE.isIn(redis.directory())) {
      obstacles.addUnchecked("Redis' files, because a node has used " + redis.directory());
      return false;
    }
    try {
      volume.requireNoForeignLog();
      Path file = volume.firstSource();
      if (file == null) {
        onNoFile(redis.directory());
        return false;
      }
      checkFile(FileImport.ofDropIn(file, redis));
    } catch (Failure e) {
      obstacles.addRefusal(Kind.FILES, String.valueOf(e.getMessage()), null);
    } catch (IOException | UncheckedIOException e) { // A rewrite may have removed a file.
      obstacles.addUnchecked("Redis' files (" + FileFault.describe(e) + ")");
      return false;
    }
    return true;
  }

  private void onNoFile(Path directory) {
    if (savesNothing()) {
      settings.report("Note: %s has no file of Redis, so a node would start empty.", directory);
    } else {
      obstacles.addUnchecked("Redis' files, because " + directory + " has none");
      obstacles.advise("Run SAVE, and check again where Redis' files are.");
    }
  }

  private void checkFile(FileImport file) throws IOException {
    try (FileSource source =
        new FileSource(file.file(), file.loadsTruncated(), "check", settings)) {
      SourceCheck check = newCheck();
      check.blameFile(file.file());
      source.check(check);
      check.reportForNewNode();
    }
  }
}
