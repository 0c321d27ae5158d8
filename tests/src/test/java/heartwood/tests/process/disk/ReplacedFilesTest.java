package heartwood.tests.process.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.ReplacementSteps;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.storage.Directories;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.testsupport.Printed;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.Unchecked;
import heartwood.tools.Main;
import heartwood.tools.console.Stdio;
import heartwood.tools.node.Jvm;
import heartwood.tools.node.RedisServerCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each real replacement, copies the folder after each of its steps as a kill would leave it,
 * and starts a node on each copy. Run as root, the folder belongs to another user.
 */
@Tag("slow")
@Tag("disk")
class ReplacedFilesTest {
  private static final int OTHER_USER = 12345;
  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

  /** The command of the last release, which tests/check gives. */
  private static final String LAST_RELEASE = System.getProperty("replaced.release", "");

  private final Path root;
  private Path directory;
  private @Nullable ReplacementSteps steps;

  enum Kind {
    RECOVER,
    RESTORE,
    IMPORT,
    LOAD,
    REBUILD,
    SALVAGE,
    REPLACE_BY_BACKUP,
    REPLACE_BY_DUMP,
    RETURN;

    String restoredValue() {
      return this == IMPORT || this == LOAD || this == REPLACE_BY_DUMP ? "saved" : "last";
    }
  }

  ReplacedFilesTest(@TempDir Path root) {
    this.root = root;
    directory = root.resolve("data");
  }

  @AfterEach
  void stopWatchingSteps() {
    if (steps != null) {
      steps.close();
    }
  }

  static Stream<Kind> killedKinds() {
    return Stream.of(Kind.RECOVER, Kind.RESTORE, Kind.IMPORT, Kind.LOAD, Kind.REBUILD, Kind.SALVAGE)
        .limit(Sizes.of("replacement.kinds", 1, 6));
  }

  @ParameterizedTest
  @MethodSource("killedKinds")
  void aKillAfterAnyStepLeavesTheOldDataOrTheNew(Kind kind) throws Exception {
    prepare(kind);
    if (IS_ROOT) {
      program("chown", "-R", OTHER_USER + ":" + OTHER_USER, directory);
    }
    List<Path> copies = new ArrayList<>();
    steps =
        new ReplacementSteps(
            () -> {
              Path copy = root.resolve("killed-" + copies.size());
              program("cp", "-a", directory, copy);
              copies.add(copy);
              assertNoFileHasMovedWhileOpen();
              if (!LAST_RELEASE.isEmpty()) {
                assertThatTheLastReleaseIsLockedOut();
              }
            });

    replace(kind, directory);

    stopWatchingSteps();
    assertThat(copies).hasSizeGreaterThan(4);
    for (Path copy : copies) {
      boolean isCommitted = copies.indexOf(copy) > 1;
      if (kind != Kind.IMPORT) { // Only the node itself imports.
        assertOwnedByTheOtherUser(copy);
      }
      if (isCommitted && !LAST_RELEASE.isEmpty()) {
        assertThatTheLastReleaseFinishes(kind, copy);
      }
      if (!isCommitted) {
        if (kind == Kind.RESTORE) {
          assertThatThrownBy(() -> new LoneNode(copy)).hasMessageContaining("restore again");
        }
        replace(kind, copy);
      }
      try (LoneNode node = new LoneNode(copy)) {
        if (kind != Kind.IMPORT) {
          node.logIn();
        }
        assertThat(Replied.text(node.run("GET k"))).as("%s", copy).isEqualTo(kind.restoredValue());
      }
      assertThat(Directories.list(copy)).allMatch(file -> NodeFile.of(file) != null);
      assertThat(copy).isDirectoryNotContaining("glob:**.{partial,ready,recovered}");
      assertThat(NodeFile.LOAD.in(copy)).doesNotExist();
      assertOldFilesAreKept(kind, copy);
    }
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"REPLACE_BY_BACKUP", "REPLACE_BY_DUMP", "RETURN"})
  void aKillOfARestoreInPlaceLeavesTheOldDataOrTheNew(Kind kind) throws Exception {
    aKillAfterAnyStepLeavesTheOldDataOrTheNew(kind);
  }

  /** FUSE cannot delete a folder in which a deleted file is still open. */
  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void worksOnFuse(Kind kind) throws Exception {
    Installed.require("bindfs");
    Path mount = Files.createDirectory(root.resolve("fuse"));
    prepare(kind);
    Path disk = Files.createDirectory(root.resolve("disk"));
    Files.move(directory, disk.resolve("data"));
    program("bindfs", "--no-allow-other", disk, mount);
    directory = mount.resolve("data");
    assumeTrue(Files.exists(directory), "needs the right to mount with FUSE");
    try {
      replace(kind, directory);

      try (LoneNode node = new LoneNode(directory)) {
        assertThat(Replied.text(node.run("AUTH rescue " + LoneNode.PASSWORD, "GET k")))
            .isEqualTo(kind.restoredValue());
      }
      assertThat(directory).isDirectoryNotContaining("glob:**.{partial,ready,recovered}");
    } finally {
      program("fusermount", "-uz", mount);
    }
  }

  /** Windows cannot rename a folder with an open file. Linux shows where such a file has gone. */
  private void assertNoFileHasMovedWhileOpen() {
    Path descriptors = Path.of("/proc/self/fd");
    for (Path each : Files.exists(descriptors) ? Directories.list(descriptors) : List.<Path>of()) {
      try {
        Path file = Files.readSymbolicLink(each);
        if (file.startsWith(directory)) {
          assertThat(directory.relativize(file).toString())
              .doesNotMatch(".*(before-|[.]ready/.*/|/packed/|deleted).*");
        }
      } catch (IOException closed) {
        // Other tests run in this process.
      }
    }
  }

  private static void assertOldFilesAreKept(Kind kind, Path copy) {
    if (kind == Kind.LOAD || kind.compareTo(Kind.SALVAGE) > 0) {
      Path kept = copy.resolve(kind == Kind.RETURN ? "before-load-2" : "before-load");
      assertThat(kept.toFile().list()).contains("log", "state");
    }
  }

  private void assertThatTheLastReleaseIsLockedOut() {
    Process tool = startLastRelease("verify", "--dir", directory.toString());
    assertThat(tool.onExit().join().exitValue()).isOne();
    assertThat(outputOfLastRelease())
        .containsPattern(NodeFile.LOG.isIn(directory) ? "in use" : "in use|no ");
  }

  private void assertThatTheLastReleaseFinishes(Kind kind, Path killed) throws IOException {
    Path copy = Path.of(killed + "-released");
    program("cp", "-a", killed, copy);
    int port = LoopbackPorts.reserve();
    Process node =
        startLastRelease(
            "redis-server", "--dir", "" + copy, "--port", "" + port, "--bind", "127.0.0.1");
    try {
      Await.until(
          "its start",
          LoneNode.BOUND,
          () -> !node.isAlive() || outputOfLastRelease().contains("eady to accept"));
      assertThat(node.isAlive()).as(outputOfLastRelease()).isTrue();
      try (RawConnection client = RawConnection.open(port, LoneNode.BOUND)) {
        if (kind != Kind.IMPORT) {
          assertThat(RawConnection.errorOf(client.ask("GET", "k"))).startsWith("NOAUTH");
          client.ask("AUTH", "secret");
        }
        assertThat(Replied.text(client.ask("GET", "k"))).isEqualTo(kind.restoredValue());
      }
      assertOldFilesAreKept(kind, copy);
    } finally {
      node.destroyForcibly().onExit().join();
    }
    Directories.delete(copy);
  }

  private Process startLastRelease(String... words) {
    ProcessBuilder builder = new ProcessBuilder(LAST_RELEASE).redirectErrorStream(true);
    Collections.addAll(builder.command(), words);
    builder.environment().put("HEARTWOOD_OPTS", "-XX:TieredStopAtLevel=1");
    return Unchecked.get(builder.redirectOutput(root.resolve("release.txt").toFile())::start);
  }

  private String outputOfLastRelease() {
    return Unchecked.get(() -> Files.readString(root.resolve("release.txt")));
  }

  @Test
  void aFileThatCannotMoveTakesTheReplacementBack() throws Exception {
    prepare(Kind.LOAD);
    Path ready = directory.resolve("loaded.ready");
    AtomicBoolean hasFailed = new AtomicBoolean();
    steps =
        new ReplacementSteps(
            () -> {
              if (NodeFile.LOG.isIn(ready) && !hasFailed.getAndSet(true)) {
                throw new UncheckedIOException(new IOException("Device or resource busy"));
              }
            });

    assertThatThrownBy(() -> startDropIn(directory)).hasMessageContaining("files are unchanged");

    Files.delete(directory.resolve("LOAD"));
    try (LoneNode node = new LoneNode(directory).logIn()) {
      assertThat(Replied.text(node.run("GET k"))).isEqualTo("last");
    }
  }

  /** 0.8.0 leaves these files if LOAD is a mount point. */
  @Test
  @Tag("long")
  void aCommittedLoadWhoseDumpWasRemovedIsDiscarded() throws Exception {
    prepare(Kind.LOAD);
    Path killed = root.resolve("killed");
    steps =
        new ReplacementSteps(
            () -> {
              if (Replacement.Kind.LOAD.isCommittedIn(directory) && Files.notExists(killed)) {
                program("cp", "-a", directory, killed);
              }
            });
    startDropIn(directory);

    Files.delete(killed.resolve("LOAD"));

    try (LoneNode node = new LoneNode(killed).logIn()) {
      assertThat(Replied.text(node.run("GET k"))).isEqualTo("last");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RECOVER", "LOAD"})
  @Tag("long")
  void aLinkedLogBecomesAFolderAndAnErasureNamesItsOldFiles(Kind kind) throws Exception {
    prepare(kind);
    Path log = directory.resolve("log");
    Path target = Files.move(log, root.resolve("other-disk"));
    Files.createSymbolicLink(log, directory.relativize(target));

    replace(kind, directory);

    assertThat(Files.isDirectory(log, NOFOLLOW_LINKS)).isTrue();
    try (LoneNode node = new LoneNode(directory)) {
      Object[] erase = {
        "erase", "--delete", "k", "--yes", "--allow-missing", "-p", node.node.port(), "-a", "secret"
      };
      assertThatThrownBy(() -> heartwood(erase)).hasMessageContaining("other-disk");
      Directories.delete(target);
      heartwood(erase);
    }
  }

  @Test
  @Tag("long")
  void aSalvageRefusesALinkedLog() throws Exception {
    Kind kind = Kind.SALVAGE;
    prepare(kind);
    Path log = directory.resolve("log");
    Files.createSymbolicLink(log, Files.move(log, root.resolve("other-disk")));

    assertThatThrownBy(() -> replace(kind, directory))
        .hasMessageMatching("(?s).*link or a mount point.*cp -aL.*");

    assertThat(log).isSymbolicLink();
    program("cp", "-aL", directory, root.resolve("copy"));
    replace(kind, root.resolve("copy"));
  }

  @Test
  @Tag("long")
  void aLockThatRootCreatesInALinkedFolderGetsItsOwner() throws Exception {
    assumeTrue(IS_ROOT);
    prepare(Kind.REBUILD);
    Path target = Files.createDirectory(root.resolve("other-disk"));
    Files.createSymbolicLink(directory.resolve("state"), target);
    program("chown", "-R", OTHER_USER, directory, target);

    assertThatThrownBy(() -> heartwood("verify", "--dir", directory))
        .hasMessageContaining("contains no state");

    assertOwnedByTheOtherUser(target);
  }

  @Test
  @Tag("long")
  void anErasureFollowsNoLinkOfALoad() throws Exception {
    prepare(Kind.RECOVER);
    Path backup =
        Files.writeString(Files.createDirectory(root.resolve("backups")).resolve("part"), "");
    Files.createSymbolicLink(
        Files.createDirectory(directory.resolve("before-load")).resolve("LOAD"),
        backup.getParent());

    try (LoneNode node = new LoneNode(directory)) {
      heartwood("erase", "--delete", "k", "--yes", "-p", node.node.port(), "-a", "secret");
    }

    assertThat(directory.resolve("before-load")).doesNotExist();
    assertThat(backup).exists();
  }

  @Test
  void noNodeStartsDuringAReplacement() throws Exception {
    prepare(Kind.RECOVER);

    Replacement running = Replacement.begin(directory, Replacement.Kind.SALVAGE);

    try (running) {
      assertThatThrownBy(() -> new LoneNode(directory))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("in use");
    }
  }

  @Test
  @Tag("long")
  void aLoadNeedsNoSoundLogAndKeepsUsersAndSettings() throws Exception {
    long revision;
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SET k saved", "SAVE", "ACL SETUSER default >secret", "SET k last");
      node.run("CONFIG SET history-exclude-pattern cache:*");
      revision = revisionOf(node, "k");
    }
    Path killed = root.resolve("killed"); // Only its log has the setting.
    program("cp", "-a", directory, killed);
    new LoneNode(directory).node.close();
    Files.write(directory.resolve("log/data.mdb"), new byte[0]);

    for (Path each : List.of(directory, killed)) {
      Files.move(each.resolve("dump.rdb"), each.resolve("LOAD"));
      replace(Kind.LOAD, each);

      try (LoneNode node = new LoneNode(each).logIn()) {
        assertThat(node.run("CONFIG GET history-exclude-pattern").toString()).contains("cache:*");
        assertThat(revisionOf(node, "k")).isGreaterThan(revision);
        node.run("SET cache:1 first");
        long first = revisionOf(node, "cache:1");
        node.run("SET cache:1 second");
        assertThat(node.client.ask("AT", "@" + first, "GET", "cache:1").toString())
            .contains("exclude");
      }
    }
  }

  @Test
  @Tag("long")
  void aLoadDoesNotOpenANodeWhoseUsersAreLost() throws Exception {
    prepare(Kind.LOAD);
    LoneNode.compactLog(directory);
    Directories.delete(directory.resolve("state"));

    assertThatThrownBy(() -> replace(Kind.LOAD, directory))
        .hasMessageContaining("move log and state away");

    Files.move(directory.resolve("log"), root.resolve("away"));
    replace(Kind.LOAD, directory);
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SET k new");
      assertThat(revisionOf(node, "k")).isGreaterThan(1_000_000);
    }
  }

  @Test
  @Tag("long")
  void aLoadWithoutOldFilesRepeatsNoRevisionAndTakesTheConfiguredSettings() throws Exception {
    prepare(Kind.IMPORT);
    Files.move(directory.resolve("dump.rdb"), directory.resolve("LOAD"));

    startDropIn(directory, "--history-exclude-pattern", "cache:*");

    try (LoneNode node = new LoneNode(directory)) {
      assertThat(node.run("CONFIG GET history-exclude-pattern").toString()).contains("cache:*");
      assertThat(revisionOf(node, "k")).isGreaterThan(1_000_000);
    }
  }

  @Test
  @Tag("long")
  void aLoadBlamesTheDiskOnlyIfItIsFull() throws Exception {
    prepare(Kind.LOAD);
    Path other = Files.createDirectory(root.resolve("MISCONF"));
    Files.writeString(other.resolve("LOAD"), "REDIS0010");

    assertThatThrownBy(() -> startDropIn(directory, "--disk-min-free", "1000000gb"))
        .hasMessageContaining("does not fit");
    assertThatThrownBy(() -> startDropIn(other))
        .hasMessageContaining("cannot load")
        .hasMessageNotContaining("does not fit");
  }

  @Test
  @Tag("long")
  void aDumpThatWasExportedDuringALiveCopyDoesNotCountAsPutBack() throws Exception {
    Path copy = root.resolve("copy");
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SET k first", "SAVE");
      program("cp", "-a", directory, copy);
      node.run("SET k second", "SAVE");
      program("cp", "-a", directory.resolve("dump.rdb"), copy);
    }

    startDropIn(copy);

    assertThat(copy).isDirectoryNotContaining("glob:**.put-back");
  }

  @Test
  void aRestoredCopyRepeatsNoRevision() throws Exception {
    Path backup = root.resolve("backup");
    long revision;
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SET k old");
      program("cp", "-a", directory, backup);
      node.run("SET k 1", "SET k 2", "SET k 3", "SET k 4", "SET k 5");
      revision = revisionOf(node, "k");
    }

    for (boolean isDeclared : List.of(false, true)) {
      Directories.list(directory).forEach(Directories::delete);
      program("cp", "-a", backup + "/.", directory);
      if (isDeclared) { // As in a snapshot of the volume, nothing shows the copy.
        Files.delete(directory.resolve("ORIGIN"));
        heartwood("recover", "--copy", "--dir", directory);
      }
      try (LoneNode node = new LoneNode(directory)) {
        assertThat(Replied.text(node.run("SET k new GET"))).isEqualTo("old");
        assertThat(revisionOf(node, "k")).isGreaterThan(revision);
        revision = revisionOf(node, "k");
      }
    }
    try (LoneNode node = new LoneNode(directory)) { // The next start is an ordinary one.
      node.run("SET k newer");
      assertThat(revisionOf(node, "k")).isBetween(revision + 1, revision + 100);
    }
  }

  private static long revisionOf(LoneNode node, String key) {
    return Replied.number(Replied.elements(node.run("TIMELINE REVISION " + key)).get(0));
  }

  private void prepare(Kind kind) throws Exception {
    Path dump = root.resolve("saved.rdb");
    try (LoneNode node = new LoneNode(directory)) {
      node.run("SET k saved", "SAVE", "SET k last");
      Files.copy(directory.resolve("dump.rdb"), dump);
      node.run("ACL SETUSER default >secret");
      if (kind == Kind.RESTORE || kind == Kind.REPLACE_BY_BACKUP) {
        heartwood("backup", "--to", root.resolve("backup"), "-p", node.node.port(), "-a", "secret");
        node.run("SET k later");
      }
      node.node.close();
    }
    if (kind == Kind.RESTORE || kind == Kind.IMPORT) {
      Directories.list(directory).forEach(Directories::delete);
    }
    if (kind == Kind.IMPORT || kind == Kind.LOAD) {
      Files.copy(dump, directory.resolve(kind == Kind.LOAD ? "LOAD" : "dump.rdb"));
    } else if (kind == Kind.REBUILD) {
      Directories.delete(directory.resolve("state"));
    } else if (kind == Kind.SALVAGE) {
      Files.delete(directory.resolve("log/data.mdb"));
    } else if (kind == Kind.RETURN) {
      replace(Kind.REPLACE_BY_DUMP, directory);
    }
  }

  private void replace(Kind kind, Path target) throws Exception {
    switch (kind) {
      case RECOVER ->
          heartwood(
              "recover",
              Files.writeString(root.resolve("node.conf"), "dir " + target),
              "--new-cluster-id",
              "new",
              "--yes");
      case RESTORE -> heartwood("restore", root.resolve("backup"), "--dir", target);
      case REPLACE_BY_BACKUP ->
          heartwood("restore", root.resolve("backup"), "--replace", "--dir", target);
      case REPLACE_BY_DUMP ->
          heartwood("restore", root.resolve("saved.rdb"), "--replace", "--dir", target);
      case RETURN ->
          heartwood("restore", target.resolve("before-load"), "--replace", "--dir", target);
      case IMPORT, LOAD -> startDropIn(target);
      case REBUILD -> ServerNode.start(LoneNode.config(target), null).close();
      case SALVAGE -> heartwood("recover", "--salvage", "--dir", target, "--yes");
    }
  }

  private static void startDropIn(Path target, String... more) throws IOException {
    List<String> flags = new ArrayList<>(List.of(more));
    Collections.addAll(
        flags, "--dir", "" + target, "--port", "" + LoopbackPorts.reserve(), "--bind", "127.0.0.1");
    new RedisServerCommand(Jvm.SHARED, flags).startInThisJvm().close();
  }

  private static void assertOwnedByTheOtherUser(Path copy) throws IOException {
    try (Stream<Path> files = IS_ROOT ? Files.walk(copy) : Stream.empty()) {
      for (Path file :
          files.filter(each -> !each.endsWith("new") || !Files.isSymbolicLink(each)).toList()) {
        assertThat(Files.getAttribute(file, "unix:uid", NOFOLLOW_LINKS))
            .as("%s", file)
            .isEqualTo(OTHER_USER);
      }
    }
  }

  private static void heartwood(Object... words) {
    String[] arguments = Stream.of(words).map(String::valueOf).toArray(String[]::new);
    Printed output = new Printed();
    int exitCode = Stdio.redirect(output, () -> Main.execute(arguments));
    assertThat(exitCode).as("%s", output).isZero();
  }

  /** Another process copies, because closing a lock's file in this one would release the lock. */
  private static void program(Object... words) {
    try {
      Process process = new ProcessBuilder(Stream.of(words).map(String::valueOf).toList()).start();
      process.onExit().join(); // cp fails if a running node has deleted a draft meanwhile.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
