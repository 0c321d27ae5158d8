package heartwood.tests.life;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.ReplacementSteps;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.life.Operator.Harm;
import heartwood.tests.life.Oracle.Value;
import heartwood.testsupport.Await;
import heartwood.testsupport.NodeLogs;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.Unchecked;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One node from its first start on. Each {@link Step} has a method here. */
final class Life implements AutoCloseable {
  /** The highest cluster version of the last release. tests/check asks that release for it. */
  private static final String LAST_RELEASES_VERSION = System.getProperty("life.releaseVersion", "");

  /**
   * A dump, a backup or a copy, and what it must hold.
   *
   * @param moments several if clients wrote while it was made
   */
  private record Saved(
      Path path,
      List<Map<String, Value>> moments,
      Set<String> logins,
      long revision,
      @Nullable String clusterId,
      boolean isLive,
      Set<Harm> harms) {}

  private final Random random;
  private final Volume volume;
  private final Service service;
  private final Oracle oracle = new Oracle();
  private final Operator operator;
  private final Consumer<String> diary;
  private final String lastRelease;
  private final List<ServerNode> peers = new ArrayList<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private @Nullable Saved dump;
  private @Nullable Saved backup;
  private @Nullable Saved copy;

  /** The moment before the last writes, for as long as its history must be there. */
  private @Nullable Saved beforeWrites;

  /**
   * @param lastRelease its command. If there is one, the life may also need root
   */
  Life(long seed, Path home, String lastRelease, Consumer<String> diary) {
    this.lastRelease = lastRelease;
    this.diary = diary;
    random = new Random(new SplittableRandom(seed).nextLong());
    volume = new Volume(home, hasSmallDisk(seed) && !lastRelease.isEmpty());
    service = new Service(volume);
    operator = new Operator(volume, service, oracle, random, diary);
    operator.restore = this::restoreAnything;
    operator.putCopyBack = () -> putCopyBack(1);
    service.settings.put("appendonly", random.nextBoolean() ? "yes" : "no");
    if (random.nextBoolean() && !volume.isOnSmallDisk) { // Otherwise the log is never compacted.
      service.settings.putAll(Map.of("log-max-bytes", "1mb", "overlay-max-bytes", "1mb"));
    } else if (volume.isOnSmallDisk) {
      service.settings.put("disk-min-free", "16mb");
    }
  }

  static boolean hasSmallDisk(long seed) {
    return seed % 10 == 0;
  }

  void live(List<Step> steps) {
    try {
      NodeLogs.copyTo(this::onLogLine, () -> run(steps));
    } finally {
      diary.accept(volume.sh("echo kilobytes: $(du -skL * 2>&1)"));
    }
    assertThat(errors).as("logged errors").isEmpty();
  }

  /** Called on the nodes' threads. */
  private void onLogLine(String line) {
    operator.noteReplacedLinks(line);
    if (line.contains(" ERROR ")) {
      operator.lastError = line;
      errors.addAll(operator.harms.isEmpty() ? List.of(line) : List.of());
    }
    if (!line.contains(" INFO ")) {
      diary.accept(line);
    }
  }

  private void run(List<Step> steps) {
    for (int i = 0; i < steps.size() && errors.isEmpty(); i++) {
      if (steps.lastIndexOf(Step.LAST_RELEASE) >= i) { // This keeps the way back open.
        service.settings.put("cluster-version-max", LAST_RELEASES_VERSION);
      } else {
        service.settings.remove("cluster-version-max");
      }
      diary.accept("step " + (i + 1) + ", " + steps.get(i));
      if (i == 0 && !List.of(Step.REDIS, Step.LAST_RELEASE).contains(steps.get(0))) {
        write();
      }
      steps.get(i).action.accept(this);
    }
    diary.accept("step " + (steps.size() + 1) + ", the last start");
    write();
    operator.down();
    operator.up();
  }

  void write() {
    RawConnection client = markForUndo();
    for (int i = random.nextInt(30); i >= 0; i--) {
      oracle.write(client, random, false);
    }
    oracle.checkRevision(client);
  }

  private RawConnection markForUndo() {
    RawConnection client = operator.up();
    oracle.checkRevision(client);
    beforeWrites = saved(volume.path, List.of(oracle.keys));
    return client;
  }

  private Saved saved(Path path, List<Map<String, Value>> moments) {
    return new Saved(
        path,
        moments,
        oracle.logins,
        oracle.highestRevision,
        service.settings.get("cluster-id"),
        operator.isUp(),
        Set.copyOf(operator.harms));
  }

  void flush() {
    RawConnection client = markForUndo();
    boolean isAll = random.nextBoolean();
    Oracle.run(client, "SELECT", "0");
    Oracle.run(client, isAll ? "FLUSHALL" : "FLUSHDB");
    oracle.onDeleted(key -> isAll || Type.databaseOf(key) == 0);
  }

  /** Fills a small disk with history. On a large one, it makes the journal reuse its files. */
  void age() {
    RawConnection client = operator.up();
    int keyCount = volume.isOnSmallDisk ? 200 : 5;
    boolean isOld = oracle.keys.containsKey(Type.STRING.key(299));
    for (int i = 0; i < (volume.isOnSmallDisk && !isOld ? 2500 : 100); i++) {
      oracle.add(client, Type.STRING.key(100 + i % keyCount), Type.MAX_BYTES);
    }
    oracle.checkRevision(client);
    beforeWrites = volume.isOnSmallDisk ? null : beforeWrites;
  }

  void changeUsers() {
    oracle.setPassword(operator.up(), "app");
    if (random.nextInt(4) > 0) {
      oracle.setPassword(operator.up(), "default");
    }
  }

  void stop() {
    oracle.checkRevision(operator.up());
    operator.down();
  }

  void kill() {
    oracle.checkRevision(operator.up());
    operator.kill();
  }

  /** Faults in LMDB's own structures are left to LoneDamageTest. */
  void damage() {
    downWithData();
    operator.harms.add(Harm.DAMAGED);
    beforeWrites = null;
    switch (random.nextInt(6)) {
      case 0 -> volume.sh("rm -rf state/*");
      case 1 -> volume.sh("dd if=/dev/null of=log/data.mdb bs=8192 seek=1");
      case 2, 3 -> garble("state/.*data.mdb");
      default -> garble("log/(data.mdb|journal.*)");
    }
  }

  /** Flips one bit or eight bytes in each copy of one current element. */
  private void garble(String files) {
    List<String> tokens = oracle.keys.values().stream().flatMap(v -> v.tokens().stream()).toList();
    String token = tokens.isEmpty() ? "default" : pick(tokens);
    String garbled = random.nextBoolean() ? "" + (char) (token.charAt(0) ^ 1) : "garbled!";
    diary.accept(token + " gets " + garbled + " in " + files);
    for (String name : volume.files().stream().filter(file -> file.matches(files)).toList()) {
      Path path = volume.path.resolve(name);
      Unchecked.run(
          () -> {
            String bytes = Files.readString(path, ISO_8859_1);
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
              for (int at = bytes.indexOf(token); at >= 0; at = bytes.indexOf(token, at + 1)) {
                file.seek(at);
                file.writeBytes(garbled);
              }
            }
          });
    }
  }

  /** The tools have nothing to work on until a node has imported Redis' files. */
  private void downWithData() {
    if (!Files.exists(volume.path.resolve("log"))) {
      operator.up();
    }
    operator.down();
  }

  private void downWithSoundData() {
    if (!operator.harms.isEmpty()
        || volume.sh("ls").matches("(?s).*(LOAD|ready|partial|recovered).*")) {
      operator.up();
    }
    downWithData();
  }

  void verify() {
    downWithData();
    ProcessRun run = service.run("verify CONFIG");
    diary.accept("heartwood verify\n" + run.output());
    volume.checkOwnerHasAccess();
    assertThat(run.exitCode() == 0 || !operator.harms.isEmpty()).as(run.output()).isTrue();
    if (run.exitCode() != 0 && operator.harms.equals(Set.of(Harm.COPIED_LIVE))) {
      int refusalCount = operator.refusalCount;
      operator.up();
      assertThat(operator.refusalCount).as("a damaged copy starts").isGreaterThan(refusalCount);
    }
  }

  void move() {
    operator.down();
    volume.replace(
        pick(List.of("cp -aL . $new", "cp -RL . $new", "tar -chf - . | tar -xf - -C $new")));
  }

  /** Of a running node, it copies some files before a few writes, and the others after them. */
  void copy() {
    Path folder = volume.newFolder("copy");
    List<Map<String, Value>> moments = new ArrayList<>(oracle.otherMoments);
    moments.add(oracle.keys);
    if (!operator.isUp() && !Files.exists(volume.path.resolve("LOAD"))) {
      volume.sh("cp -aL . " + folder);
    } else {
      RawConnection client = operator.up();
      moments.add(oracle.keys);
      List<String> files = new ArrayList<>(volume.files());
      Collections.shuffle(files, random);
      boolean isMarkLate = random.nextBoolean(); // Then the copy knows that it lacks writes.
      List<String> late =
          files.stream()
              .filter(
                  file ->
                      (isMarkLate && file.contains("/"))
                          ? file.contains("SYNCED")
                          : random.nextBoolean())
              .toList();
      files.removeAll(late);
      volume.copyTo(folder, files);
      String mark = volume.sh("cksum log/SYNCED-*");
      for (int i = 0; i < 4; i++) {
        oracle.write(client, random, false);
        moments.add(oracle.keys);
      }
      if (random.nextBoolean()) { // As a save point would.
        Oracle.run(client, "SAVE");
      }
      Await.until(
          "a sync mark", () -> !isMarkLate || !volume.sh("cksum log/SYNCED-*").equals(mark));
      volume.copyTo(folder, late);
    }
    copy = saved(folder, moments);
  }

  void putCopyBack() {
    putCopyBack(random.nextInt(3));
  }

  /**
   * @param way 0: into a new folder; 1: into the emptied one; 2: over the old files
   */
  private void putCopyBack(int way) {
    Saved source = requireNonNull(copy);
    diary.accept("puts the copy back, way " + way + ", live " + source.isLive);
    operator.down();
    if (way == 0) {
      volume.replace("cp -a " + source.path + "/. $new");
    } else if (way == 1) {
      volume.empty();
      volume.sh("cp -a " + source.path + "/. .");
    } else {
      volume.overwriteWith(source.path);
    }
    volume.giveToOwner();
    expect(source);
    service.settings.compute("cluster-id", (name, old) -> source.clusterId);
    operator.harms.clear();
    operator.harms.addAll(source.harms);
    operator.harms.addAll(source.isLive ? Set.of(Harm.COPIED_LIVE) : Set.of());
    operator.harms.addAll(way == 2 ? Set.of(Harm.PUT_OVER_OTHERS) : Set.of());
    boolean mustBeRecognized = way == 0 && source.isLive;
    operator.mayHaveStrayDump = !mustBeRecognized || volume.sh("ls").contains(".put-back");
    if (!mustBeRecognized && random.nextBoolean()) {
      oracle.highestRevision = 0;
    } else if (!mustBeRecognized) { // The manual's command for fencing tokens.
      operator.tool("recover --copy --dir DIR");
    }
  }

  private void expect(Saved source) {
    oracle.expect(source.moments.get(0));
    oracle.otherMoments.addAll(source.moments);
    oracle.logins = source.logins;
    beforeWrites = null;
  }

  void chown() {
    operator.down();
    volume.chown();
  }

  void link() {
    operator.down();
    volume.moveOut(pick(List.of("log", "state")), false);
  }

  void mount() {
    operator.down();
    volume.moveOut(pick(List.of("log", "state")), true);
  }

  void save() {
    awaitPeers();
    Oracle.run(operator.up(), "SAVE");
    dump = saved(volume.home.resolve("saved.rdb"), List.of(oracle.keys));
    volume.sh("cp dump.rdb " + dump.path);
  }

  void load() {
    operator.down();
    volume.sh("rm -rf LOAD; cp " + requireNonNull(dump).path + " LOAD");
    volume.giveToOwner();
    oracle.expect(dump.moments.get(0));
    beforeWrites = null;
  }

  void backUp() {
    Path file = volume.home.resolve("saved.backup");
    online("backup --force --rate 0 --to " + file);
    backup = saved(file, List.of(oracle.keys));
  }

  private void online(String command) {
    awaitPeers();
    String password = oracle.password().isEmpty() ? "" : " -a " + oracle.password();
    operator.tool(command + " -h 127.0.0.1 -p " + service.port(0) + password);
  }

  void restore() {
    operator.down();
    if (random.nextBoolean()) {
      volume.replace("true");
    }
    operator.harms.clear();
    expect(requireNonNull(backup));
    operator.tool("restore " + backup.path + " --config CONFIG");
  }

  /**
   * Restores a backup or a dump in place. Sometimes it writes, and then returns to the old files.
   */
  void replace() {
    boolean returns = random.nextInt(3) == 0;
    if (returns) {
      operator.up();
    }
    Saved before = saved(volume.path, List.of(oracle.keys));
    boolean hasLinks = !volume.links.isEmpty(); // The operator deletes their old files.
    replaceBy(dump == null || (backup != null && random.nextBoolean()));
    if (returns && !hasLinks && !volume.isOnSmallDisk) {
      String wayBack = operator.wayBack;
      write();
      operator.down();
      expect(before);
      service.settings.compute("cluster-id", (name, old) -> before.clusterId);
      operator.tool(wayBack);
    }
  }

  private void replaceBy(boolean isBackup) {
    operator.down();
    Saved source = requireNonNull(isBackup ? backup : dump);
    Set<String> logins = oracle.logins;
    expect(source);
    oracle.logins = isBackup ? oracle.logins : logins;
    operator.tool("restore " + source.path + " --replace --config CONFIG");
    operator.harms.clear();
  }

  private void restoreAnything() {
    if (backup != null) {
      restore();
    } else if (dump != null) {
      load();
    } else {
      operator.loadOwnDump();
    }
  }

  void recover() {
    downWithData();
    operator.recover(operator.newName());
  }

  void salvage() {
    downWithData();
    operator.tool("recover --salvage --yes CONFIG");
  }

  /** Kills a replacement after one of its steps. What the tool then cleans up is put back. */
  void killTool() {
    List<Runnable> tools = new ArrayList<>(List.of(this::recover, this::salvage));
    tools.addAll(backup == null ? List.of() : List.of(this::restore));
    boolean isInPlace = backup != null && random.nextInt(4) == 0;
    tools.addAll(
        dump == null
            ? List.of()
            : List.of(
                () -> {
                  load();
                  operator.up();
                }));
    Path left = volume.newFolder("killed");
    AtomicInteger stepsLeft = new AtomicInteger(1 + random.nextInt(isInPlace ? 24 : 8));
    ReplacementSteps steps =
        new ReplacementSteps(
            () -> {
              if (stepsLeft.decrementAndGet() == 0) {
                diary.accept("killed at " + volume.sh("cp -a . " + left + "; echo * */new/*"));
                throw new Service.Kill();
              }
            });
    try (steps) {
      if (isInPlace) {
        replaceBy(true);
      } else {
        pick(tools).run();
      }
    } catch (Service.Kill kill) {
      operator.wasToolKilled = true;
      volume.sh("cp -an %1$s/. . ; rm -r %1$s".formatted(left));
      if (isInPlace && !Replacement.Kind.REPLACE.isCommittedIn(volume.path)) {
        replaceBy(true); // As the manual says. Otherwise the next start finishes it.
      }
    }
  }

  void erase() {
    operator.up();
    String key =
        pick(oracle.keys.isEmpty() ? List.of("hash:0") : List.copyOf(oracle.keys.keySet()));
    // The key may be unknown, or erased already.
    online("erase --yes --allow-missing --delete --db " + Type.databaseOf(key) + " " + key);
    oracle.onDeleted(key::equals);
    beforeWrites = null;
    String search = "find -L . -type f -exec grep -lF '%s' {} + 2>/dev/null; true";
    assertThat(volume.sh(search.formatted(Type.markOf(key))).lines())
        .as("files with values of " + key)
        .allMatch(
            Pattern.compile("^./([^/]*\\.(rdb|aof)|appendonlydir|before-load)").asPredicate());
  }

  void defrag() {
    online("defrag");
    oracle.checkKeys(operator.up());
  }

  /** Undoes the last writes, which may be several steps ago. */
  void undo() {
    operator.up();
    if (beforeWrites == null) {
      write();
    }
    Saved target = requireNonNull(beforeWrites);
    online("rewind --yes --all --to @" + target.revision);
    oracle.expect(target.moments.get(0));
    oracle.checkKeys(operator.up());
  }

  /** The next step is an upgrade. */
  void runLastRelease() {
    if (!volume.files().isEmpty()) {
      downWithSoundData(); // The advice of the last release is not under test.
    }
    service.settings.remove("cluster-version-max");
    String config = service.config(0, volume.path).toString();
    visit(false, random.nextBoolean(), lastRelease, "redis-server", config);
    operator.mayHaveStrayDump = true;
  }

  /** The way back of the manual, or the first server of a new volume. Then Heartwood again. */
  void runRedis() {
    boolean isNew = volume.files().isEmpty();
    if (!isNew) {
      RawConnection client = operator.up();
      oracle.keys.keySet().stream()
          .filter(key -> Type.of(key) == Type.JSON)
          .forEach(key -> oracle.delete(client, key));
      operator.down();
    }
    Map<String, Value> before = oracle.keys;
    String flags =
        " --bind 127.0.0.1 --dir %s --port %d --appendonly %s"
            .formatted(volume.path, service.port(0), service.settings.get("appendonly"));
    visit(true, false, (RealServer.REDIS_7_0.program() + flags).split(" "));
    if (!isNew) {
      operator.keysOfRedis = oracle.keys;
      oracle.expect(before);
      beforeWrites = null;
      operator.up();
    }
  }

  /** Runs another server on the volume. It must have all keys, and gets some more. */
  private void visit(boolean isRedis, boolean isKilled, String... command) {
    Path log = volume.home.resolve("visitor.txt");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().putAll(Map.of("HEARTWOOD_OPTS", "-XX:TieredStopAtLevel=1"));
    Process process = Unchecked.get(builder::start);
    try {
      Await.until(
          "its port",
          () -> !process.isAlive() || volume.sh("cat " + log).contains("eady to accept"));
      assertThat(process.isAlive()).as(command[0] + " has started").isTrue();
      try (RawConnection client = Unchecked.get(() -> RawConnection.open(service.port(0)))) {
        if (!isRedis && !oracle.password().isEmpty()) {
          Oracle.run(client, "AUTH", oracle.password());
        }
        oracle.checkKeys(client);
        for (int i = 0; i < 20; i++) {
          oracle.write(client, random, isRedis);
        }
        if (!isRedis) {
          oracle.checkRevision(client);
        }
      }
      (isKilled ? process.destroyForcibly() : process).destroy();
      Await.until("its end", () -> !process.isAlive());
    } finally {
      process.destroyForcibly().onExit().join();
      diary.accept(volume.sh("tail " + log));
    }
    volume.giveToOwner();
  }

  void grow() {
    downWithSoundData(); // The manual begins with a service that works.
    String name = operator.newName();
    service.settings.put("cluster-id", name);
    service.setCluster(true);
    operator.tool("recover CONFIG --if-needed --yes --new-cluster-id " + name);
    operator.up();
    for (int node = 1; node <= 2; node++) {
      peers.add(service.start(node, volume.newFolder("peer")));
    }
    awaitPeers();
  }

  /** Starts the node. In a cluster, waits until there are three voters, and it has all writes. */
  private void awaitPeers() {
    RawConnection client = operator.up();
    if (service.isCluster()) {
      Await.value(
          "three voters",
          () -> Replied.plain(client.ask("RAFT", "MEMBERS")),
          members -> members.split("voter", -1).length == 4 && !members.contains("learner"));
      long index = appliedIndex(Oracle.run(client, "RAFT", "APPLIED"));
      Await.until(
          "all writes",
          () -> appliedIndex(Oracle.run(client, "RAFT", "APPLIED", "STALE")) >= index);
    }
  }

  private static long appliedIndex(Reply reply) {
    return Replied.number(Replied.elements(reply).get(1));
  }

  /** Removes the peers, or loses them and recovers. */
  void shrink() {
    awaitPeers();
    boolean areLost = random.nextBoolean();
    for (ServerNode peer : areLost ? List.<ServerNode>of() : peers) {
      Oracle.run(operator.up(), "RAFT", "REMOVE", peer.name().substring(1));
    }
    killPeers();
    if (areLost) {
      operator.kill();
      recover();
    }
    operator.down();
    service.setCluster(false);
  }

  private void killPeers() {
    peers.forEach(peer -> new NodeControl(peer).halt());
    peers.clear();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public void close() {
    killPeers();
    operator.kill();
    volume.close();
  }
}
