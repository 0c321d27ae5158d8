package heartwood.tests.life;

import static heartwood.tests.life.Operator.Effect.HELPS;
import static heartwood.tests.life.Operator.Effect.REPLACES;
import static heartwood.tests.life.Operator.Effect.SOLVES;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.disk.directory.OldFolder;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.life.Oracle.Value;
import heartwood.testsupport.Await;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.Unchecked;
import heartwood.tools.console.Failure;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Starts the node and runs tools. After a refusal or a warning, it does what the message says, and
 * picks at random if that offers a choice. It has no larger disk, and nothing else to delete.
 */
final class Operator {
  private static final int MAX_TRIES = 6;

  /** These need no action, or depend on the machine's speed. */
  private static final String HARMLESS_WARNINGS =
      "NoPassword|NoBackup|OldClusterVersion|RescuePassword|Damage|History.*|Disk.*|SlowDisk";

  private static final String OLD_FILES = "before-* log-before-* *.kept* *.before-heartwood*";

  private static final Pattern REPLACED_LINK =
      Pattern.compile("link replaced by a folder.* link=(\\S+)");

  enum Effect {
    /** It names the very case, so the operator takes no other advice, and then tries again. */
    SOLVES,
    /** The operator then tries again. */
    HELPS,
    /** It takes the place of the refused tool. */
    REPLACES
  }

  private record Advice(Effect effect, String pattern, Consumer<MatchResult> action) {}

  /** What was done to the files since the node last served. */
  enum Harm {
    DAMAGED,
    COPIED_LIVE,
    PUT_OVER_OTHERS
  }

  final Set<Harm> harms = ConcurrentHashMap.newKeySet();

  /** What Redis has written into the volume, until the node has said what to do about it. */
  @Nullable Map<String, Value> keysOfRedis;

  /** Whether the volume may have a dump that the node does not know as its own. */
  boolean mayHaveStrayDump;

  /** What the operator does if told to: restore a backup, and put the last copy back. */
  Runnable restore = () -> {};

  Runnable putCopyBack = () -> {};

  /** The links that the product says it has replaced by folders. A killed tool could not say so. */
  private final Set<Path> replacedLinks = ConcurrentHashMap.newKeySet();

  /** The last printed command that returns to old files. */
  String wayBack = "";

  boolean wasToolKilled;
  int refusalCount;
  volatile String lastError = "";

  private final Volume volume;
  private final Service service;
  private final Oracle oracle;
  private final Random random;
  private final Consumer<String> diary;
  private @Nullable ServerNode node;
  private @Nullable RawConnection client;
  private final Map<String, String> lastCommands = new HashMap<>();
  private String usersAdvice = "";

  Operator(Volume volume, Service service, Oracle oracle, Random random, Consumer<String> diary) {
    this.volume = volume;
    this.service = service;
    this.oracle = oracle;
    this.random = random;
    this.diary = diary;
  }

  private List<Advice> knownAdvice() {
    List<Advice> all = new ArrayList<>();
    if (harms.contains(Harm.PUT_OVER_OTHERS)) {
      all.add(new Advice(SOLVES, "empty the folder and restore again", m -> putCopyBack.run()));
    }
    if (harms.contains(Harm.COPIED_LIVE)) {
      all.add(new Advice(SOLVES, "running node, run: heartwood (.*?) \\.", m -> tool(m.group(1))));
    }
    if (hasOldFiles()) {
      all.add(new Advice(SOLVES, "Free (disk )?space", m -> remove(OLD_FILES)));
    }
    Collections.addAll(
        all,
        new Advice(REPLACES, "(?:kept, run:|less of it, run) heartwood (.*)", this::runAdvised),
        new Advice(REPLACES, "(Add|With) --salvage", m -> tool(last("recover") + " --salvage")),
        new Advice(
            REPLACES, "Use heartwood recover CONFIG --new-cluster-id", m -> recover(newName())),
        new Advice(REPLACES, "[Rr]estore a backup", m -> lose(restore)),
        new Advice(HELPS, "[Rr]un heartwood (\\w+) again", m -> tool(last(m.group(1)))),
        new Advice(HELPS, "recover with --new-cluster-id (\\w+)", m -> recover(m.group(1))),
        new Advice(HELPS, "choose another$", m -> service.settings.put("cluster-id", newName())),
        new Advice(HELPS, "repeat this command", m -> {}),
        new Advice(HELPS, "stop this node, run heartwood (.*) and start", m -> tool(m.group(1))),
        new Advice(HELPS, "Copy the data folder with cp -aL", m -> volume.replace("cp -aL . $new")),
        new Advice(HELPS, "[Mm]ove the contents (of the directory )?away", m -> volume.empty()),
        new Advice(HELPS, "rename this copy's RDB dump to LOAD", m -> lose(this::loadOwnDump)),
        new Advice(HELPS, "[Mm]ove log and state away", m -> lose(this::loseUsers)),
        new Advice(HELPS, "(/\\S+) has changed since the import", m -> loadOfRedis(m.group(1))),
        new Advice(HELPS, "move Redis' files away", m -> removeDumps("dump.rdb appendonly*")));
    return all;
  }

  private boolean hasOldFiles() {
    return !volume.sh("ls -d " + OLD_FILES + " 2>/dev/null; true").isEmpty();
  }

  private String last(String subcommand) {
    return requireNonNull(lastCommands.get(subcommand), "it has never run");
  }

  void recover(String name) {
    tool("recover CONFIG --yes --new-cluster-id " + name);
  }

  String newName() {
    return "shop" + random.nextInt(1_000_000);
  }

  private void remove(String names) {
    volume.sh("rm -rf " + names);
  }

  /** Fails if the message has no advice, or comes a second time. */
  private Effect follow(String message, Set<String> seen) {
    diary.accept("refused: " + message);
    refusalCount++;
    assertThat(seen.add(message) && seen.size() < MAX_TRIES).as("the advice works").isTrue();
    List<Advice> choices = new ArrayList<>(knownAdvice());
    choices.removeIf(advice -> !Pattern.compile(advice.pattern).matcher(message).find());
    assertThat(choices).as("the advice in " + message).isNotEmpty();
    Advice advice =
        choices.get(choices.get(0).effect == SOLVES ? 0 : random.nextInt(choices.size()));
    MatchResult match = first(advice.pattern, message);
    diary.accept("follows: " + match.group());
    advice.action.accept(match);
    if (message.contains("delete the old files that this leaves")) {
      remove(OLD_FILES);
    }
    return advice.effect;
  }

  /** Only then may the product announce a loss. */
  boolean hasCauseForLoss() {
    return harms.contains(Harm.DAMAGED) || harms.contains(Harm.COPIED_LIVE);
  }

  private void lose(Runnable remedy) {
    assertThat(hasCauseForLoss()).as("a cause for giving data up").isTrue();
    remedy.run();
  }

  private void runAdvised(MatchResult match) {
    String command =
        match
            .group(1)
            .replace(volume.path.toString(), "DIR")
            .replace("--askpass", "-a " + oracle.password());
    if (command.startsWith("recover")
        && service.settings.containsKey("cluster-id")
        && service.run(command).output().contains("give its CONFIG instead of --dir")) {
      command = command.replace("--dir DIR", "CONFIG");
    }
    tool(command.startsWith("recover") ? command + " --yes" : command);
  }

  private void loseUsers() {
    remove("log state");
    volume.links.clear();
    oracle.logins = Set.of(Oracle.ANYONE);
  }

  private void removeDumps(String names) {
    remove(names);
    keysOfRedis = null;
  }

  /** The dump is of some earlier moment. Without one, the operator begins again. */
  void loadOwnDump() {
    if (Files.exists(volume.path.resolve("dump.rdb"))) {
      volume.sh("mv dump.rdb LOAD");
      oracle.excuse("Keys have their earlier values.");
    } else {
      volume.empty();
      oracle.expect(Map.of());
      oracle.logins = Set.of(Oracle.ANYONE);
      oracle.highestRevision = 0;
    }
  }

  private void loadOfRedis(String file) {
    volume.sh("mv " + file + " LOAD");
    oracle.expect(requireNonNull(keysOfRedis, "nothing was put back"));
    keysOfRedis = null;
  }

  /** Runs a subcommand until it succeeds. */
  void tool(String command) {
    for (Set<String> seen = new HashSet<>(); ; ) {
      if (!command.startsWith("recover --")) {
        lastCommands.put(command.split(" ", 2)[0], command);
      }
      ProcessRun run = service.run(command);
      diary.accept("heartwood " + command + "\n" + run.output());
      if (run.exitCode() == 0 || run.exitCode() == Service.KILLED) {
        heedOutput(run.output());
      }
      if (run.exitCode() == Service.KILLED) {
        throw new Service.Kill();
      } else if (node == null) {
        volume.checkOwnerHasAccess();
      }
      if (run.exitCode() == 0 || follow(run.output(), seen) == REPLACES) {
        return;
      }
    }
  }

  /** Any thread. */
  void noteReplacedLinks(String text) {
    REPLACED_LINK.matcher(text).results().forEach(m -> replacedLinks.add(Path.of(m.group(1))));
  }

  private void heedOutput(String output) {
    noteReplacedLinks(output);
    if (hasCauseForLoss() && output.contains(" kept. The last entry")) {
      usersAdvice += output;
      oracle.excuse(output + volume.sh("cat $(ls -t */REPORT.txt | head -1) </dev/null"));
    }
    if (output.contains("To return to them")) {
      wayBack = first("stop the node and run: heartwood (.*)", output).group(1);
      requireNamedWithLastWrite(output);
    }
    if (output.contains("run: rm -r ")) {
      volume.sh(first("run: (rm -r .*)", output).group(1));
    }
    if (output.contains("--rescue-password SECRET")) {
      lose(() -> service.settings.put("rescue-password", "SECRET"));
    }
    if (output.contains("set cluster-id to")) {
      service.settings.put("cluster-id", first("set cluster-id to (\\w+)", output).group(1));
    }
  }

  /** The operator needs the dates to choose a folder. Only damage can destroy one. */
  private void requireNamedWithLastWrite(String output) {
    for (Path folder : OldFolder.returnableIn(volume.path)) {
      assertThat(output)
          .containsPattern(
              Pattern.quote(folder.toString()) + "[. ].*last write: (\\d{4}-|unknown)");
    }
  }

  boolean isUp() {
    return node != null;
  }

  /** Starts the node unless it runs, checks all that it has, and returns a connection. */
  RawConnection up() {
    for (Set<String> seen = new HashSet<>(); node == null; ) {
      if (hasCauseForLoss()) {
        service.settings.put("scrub-interval", "1");
      }
      try {
        diary.accept("starts");
        node = service.start(0, volume.path);
      } catch (StartException | Failure refusal) {
        volume.giveToOwner();
        follow(String.valueOf(refusal.getMessage()), seen);
        continue;
      } finally {
        service.settings.remove("scrub-interval");
      }
      ServerNode started = node;
      try {
        check();
      } catch (UncheckedIOException | AssertionError e) {
        if (!started.hasFailed() || !hasCauseForLoss()) {
          throw e;
        }
        end(control -> {});
        if (!seen.add("a failure")) { // A supervisor has restarted it in vain.
          follow(lastError.strip().replaceFirst("\"$", ""), seen);
        }
      }
    }
    return requireNonNull(client);
  }

  private void check() {
    NodeControl control = new NodeControl(requireNonNull(node));
    await("the cluster version", () -> control.hasVersion() && control.knownLeader() != 0);
    RawConnection connection = logIn();
    if (hasCauseForLoss()) {
      await("a scrub", () -> !info("everything").getOrDefault("scrub_passes", "0").equals("0"));
      Oracle.run(connection, "CONFIG", "SET", "scrub-interval", "86400");
    }
    oracle.checkKeys(connection);
    volume.deleteUnlinked(link -> replacedLinks.remove(link) || wasToolKilled);
    wasToolKilled = false;
    assertThat(volume.links.keySet()).allMatch(Files::isSymbolicLink, "is still a link");
    harms.clear();
    heedWarnings();
  }

  private RawConnection logIn() {
    Set<String> found = oracle.findLogins(service.port(0));
    boolean mayLackUsers = usersAdvice.matches("(?s).*(turned OFF|Users may be missing).*");
    assertThat(found).as("who can log in").isSubsetOf(oracle.logins);
    assertThat(mayLackUsers ? oracle.logins : found).as("who can log in").isEqualTo(oracle.logins);
    oracle.logins = found;
    usersAdvice = "";
    RawConnection connection = Unchecked.get(() -> RawConnection.open(service.port(0)));
    client = connection;
    if (service.settings.remove("rescue-password") != null) {
      Oracle.run(connection, "AUTH", "rescue", "SECRET");
      oracle.setPassword(connection, "default");
    }
    if (!oracle.password().isEmpty()) {
      Oracle.run(connection, "AUTH", oracle.password());
    }
    return connection;
  }

  private Map<String, String> info(String section) {
    return Replied.fields(requireNonNull(client).ask("INFO", section));
  }

  private void await(String what, BooleanSupplier condition) {
    ServerNode running = requireNonNull(node);
    Await.until(what, Service.BOUND, () -> running.hasFailed() || condition.getAsBoolean());
    assertThat(running.hasFailed()).as("the node has failed").isFalse();
  }

  private void heedWarnings() {
    if (volume.isOnSmallDisk && hasOldFiles()) { // The log has said when each of them may go.
      remove(OLD_FILES);
      Map<String, String> saves = info("persistence");
      if (saves.containsValue("err") || "1".equals(saves.get("rdb_bgsave_in_progress"))) {
        Oracle.run(requireNonNull(client), "SAVE"); // As DumpFailed advises once they are gone.
      }
    }
    Map<String, String> warnings = info("server");
    warnings.keySet().removeIf(name -> !name.matches("warning_(?!" + HARMLESS_WARNINGS + ").*"));
    String salvaged = warnings.remove("warning_Salvaged");
    if (salvaged != null && random.nextBoolean()) {
      remove(first("/\\S+/before-[\\w-]+", salvaged).group());
    }
    String notLoaded = warnings.remove("warning_DumpNotLoaded");
    assertThat(warnings).as("warnings without a cause").isEmpty();
    if (notLoaded == null) {
      assertThat(keysOfRedis).as("Redis' writes are ignored without a warning").isNull();
      boolean isPutBack = volume.sh("ls").contains(".put-back"); // Its warning comes later.
      assertThat(isPutBack && !mayHaveStrayDump).as("its own dump counts as put back").isFalse();
      mayHaveStrayDump = isPutBack;
    } else if (keysOfRedis != null && random.nextInt(4) > 0) {
      loadOfRedis(first("/\\S+\\w", notLoaded).group());
      mayHaveStrayDump = true;
      down();
    } else {
      assertThat(keysOfRedis != null || mayHaveStrayDump).as("false: " + notLoaded).isTrue();
      removeDumps("*.put-back*");
      mayHaveStrayDump = true; // The warning takes some seconds to end.
    }
  }

  private static MatchResult first(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow();
  }

  /** Stops the node in order, if it runs. */
  void down() {
    end(control -> control.node().close());
  }

  void kill() {
    end(NodeControl::halt);
  }

  private void end(Consumer<NodeControl> how) {
    if (client != null) {
      client.close();
    }
    if (node != null) {
      how.accept(new NodeControl(node));
      try {
        node.awaitEnd();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
      volume.giveToOwner();
    }
    node = null;
    client = null;
  }
}
