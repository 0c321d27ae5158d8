package heartwood.server.command.data.history.merge;

import static heartwood.server.command.data.history.merge.KeyValue.EXPIRY;
import static heartwood.server.command.data.history.merge.KeyValue.WHOLE;
import static heartwood.server.command.data.history.merge.KeyValue.list;
import static heartwood.server.command.data.history.merge.KeyValue.number;
import static heartwood.server.command.data.history.merge.KeyValue.unquoted;
import static heartwood.server.command.data.history.merge.RandomWrites.KEYS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.Arguments;
import heartwood.server.command.CommandLine;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.DataServer;
import heartwood.server.command.SlicedRewind;
import heartwood.server.command.TreeSink;
import heartwood.server.command.data.history.merge.KeyValue.Unit;
import heartwood.server.command.data.history.merge.RandomWrites.Form;
import heartwood.server.command.data.history.merge.ThreeWayMerge.Conflict;
import heartwood.server.command.data.history.merge.ThreeWayMerge.Policy;
import heartwood.server.command.data.history.merge.ThreeWayMerge.Result;
import heartwood.server.command.data.history.merge.ThreeWayMerge.Undo;
import heartwood.server.command.data.history.merge.ThreeWayMerge.Writer;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.author.Author;
import heartwood.server.keyspace.job.JobLimits;
import heartwood.server.keyspace.job.Jobs;
import heartwood.server.types.stream.StreamId;
import heartwood.storage.Cursor;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * One seed of {@link MergeModelTest}: writes, damage, more writes, and an undo between whose slices
 * the writes go on. That is done a few times, so later undos meet earlier ones. Not thread-safe.
 */
final class MergeRun {
  private static final int ROUNDS = 3;
  private static final byte ELEMENTS = 3;

  /** After this many, a job may give up on the units of a key. */
  private static final int MAX_REPLACEMENTS = 3;

  private static final List<Policy> POLICIES = List.of(Policy.values());
  private static final Writer BAD = new Writer("billing", "billing-v2", false);
  private static final Writer REWINDER = new Writer("default", "", true);
  private static final List<Writer> WRITERS =
      List.of(
          BAD, BAD, new Writer("billing", "billing-v1", false), new Writer("shop", "web", false));
  private static final Set<String> REMOVALS =
      Set.of("DEL", "UNLINK", "FLUSHALL", "FLUSHDB", "SWAPDB", "RENAME");
  private static final Set<String> CHANGES = Set.of("restored", "deleted", "merged");

  /** What happened, for the message of a failure. */
  final List<String> script = new ArrayList<>();

  private final VersionedStore store =
      VersionedStore.openStepped(
          new MemoryTables(), Keyspace.rowKinds(), 1 << 20, () -> Long.MAX_VALUE);
  private final DataServer server = new DataServer(store);
  private final Map<String, ThreeWayMerge> models = new TreeMap<>();
  private final SplittableRandom random;
  private final RandomWrites writes;
  private final JobLimits limits;
  private final Set<String> seen;

  /** Writes during the current job that may have replaced the object of a key. */
  private int replacementCount;

  /**
   * @param seen collects the situations that have occurred
   */
  MergeRun(String type, long seed, Set<String> seen) {
    this.random = new SplittableRandom(seed);
    this.seen = seen;
    Form form = seed % 20 == 0 ? Form.LARGE : seed % 4 == 1 ? Form.PACKED : Form.ROWS;
    this.writes = new RandomWrites(random, type, form, seed % 3 == 0);
    this.limits = new JobLimits(form == Form.LARGE ? 30_000 : 300, 60_000);
    store.takeRules(4);
    KEYS.forEach(key -> models.put(key, new ThreeWayMerge()));
  }

  void run() {
    for (String key : KEYS) {
      writes.fill(key).forEach(this::call);
      observe(key, REWINDER, Set.of(), "");
    }
    server.endEntry();
    for (int round = 0; round < ROUNDS; round++) {
      write(random.nextInt(12), 0);
      long to = server.revision;
      write(1 + random.nextInt(16), random.nextBoolean() ? 4 : 16);
      long until = server.revision;
      write(random.nextInt(16), 16);
      Policy policy = random.nextBoolean() ? Policy.MERGE : POLICIES.get(random.nextInt(3));
      switch (random.nextInt(5)) {
        case 0 -> undo(new Undo(to, until, policy, w -> w.user().equals("billing")), " BY billing");
        case 1 -> undo(new Undo(to, until, policy, BAD::equals), " CLIENT *-v2");
        default -> undo(new Undo(to, until, policy, null), "");
      }
      if (random.nextInt(4) == 0) {
        write(random.nextInt(4), 0);
        undo(new Undo(until, server.revision, Policy.MERGE, Writer::isRewind), " ONLYREWOUND");
      }
    }
    requireNothingLeaked();
  }

  /**
   * @param replacementOdds one write in this many replaces whole keys; 0 for none
   */
  private void write(int count, int replacementOdds) {
    for (int i = 0; i < count; i++) {
      tick();
      Writer writer = WRITERS.get(random.nextInt(WRITERS.size()));
      server.author = new Author(writer.user(), writer.client());
      boolean replaces = replacementOdds > 0 && random.nextInt(replacementOdds) == 0;
      String line = replaces ? writes.replacement() : writes.change(server.stampMillis);
      Object reply = call(line);
      note(writer.client() + ": " + line, reply);
      List<String> words = List.of(line.split(" ", -1));
      for (String key : KEYS) {
        if (replaces || words.contains(key)) {
          boolean existed = model(key).now().exists();
          observe(key, writer, rewritten(words, reply.toString(), key), line);
          replacementCount += replaces || existed != model(key).now().exists() ? 1 : 0;
        }
      }
      endEntry();
    }
  }

  /** The units that a command writes even if they keep their values. */
  private Set<String> rewritten(List<String> words, String reply, String key) {
    Set<String> units = new HashSet<>();
    String command = reply.startsWith("-") ? "" : words.get(0);
    if (REMOVALS.contains(command) && model(key).now().exists() && !read(key).exists()) {
      return Set.of(ThreeWayMerge.EVERY_UNIT);
    }
    for (int i = 2; command.equals("HSET") && i < words.size(); i += 2) {
      units.add("field \"" + words.get(i) + "\"");
    }
    boolean isRewritten =
        switch (command) {
          case "SET" -> words.get(1).equals(key);
          case "SUNIONSTORE" -> words.get(1).equals(key) && !reply.equals("0");
          case "RENAME" -> words.get(2).equals(key);
          case "COPY" -> words.size() == 4 && words.get(2).equals(key) && reply.equals("1");
          case "XREADGROUP", "XCLAIM" -> true; // They note when the consumer was seen.
          case "JSON.SET", "JSON.MERGE" -> words.get(1).equals(key) && reply.equals("OK");
          case "SWAPDB" -> model(key).now().exists();
          default -> false;
        };
    return isRewritten ? Set.of(WHOLE) : units;
  }

  private void undo(Undo undo, String culprit) {
    String options = " ONCONFLICT " + undo.policy() + culprit;
    String interval = " TO @" + undo.to() + " UNTIL @" + undo.until() + options;
    boolean isPaged = culprit.equals(" ONLYREWOUND") || random.nextBoolean();
    if (random.nextInt(3) == 0) {
      rewind(undo, interval, isPaged, true);
    }
    KEYS.forEach(key -> requireConflicts(key, undo, options));
    rewind(undo, interval, isPaged, false);
    KEYS.forEach(key -> requireConflicts(key, undo, options));
    if (random.nextInt(3) == 0) {
      rewind(undo, interval, isPaged, false); // As a tool does after it has lost the reply.
    }
  }

  private void rewind(Undo undo, String interval, boolean isPaged, boolean isDryRun) {
    String end = isDryRun ? " DRYRUN" : "";
    Set<String> unlisted = new HashSet<>(KEYS);
    String cursor = "0";
    do {
      String line =
          isPaged
              ? "REWIND MATCH k*" + interval + " CURSOR " + cursor + " COUNT 2" + end
              : "REWIND " + String.join(" ", KEYS) + interval + end;
      long begin = server.revision + 1;
      List<?> reply = list(runJob(line, !isDryRun));
      boolean isQuiet = server.revision == begin || isDryRun;
      cursor = isPaged ? unquoted(reply.get(1)) : "0";
      Set<String> others = new HashSet<>(KEYS);
      for (Object each : isPaged ? list(reply.get(3)) : reply) {
        String key = unquoted(list(each).get(0));
        requireResult(key, list(each), undo, isDryRun, isQuiet);
        unlisted.remove(key);
        others.remove(key);
      }
      others.forEach(key -> assertThat(read(key)).as(key).isEqualTo(model(key).now()));
      endEntry();
    } while (!cursor.equals("0"));
    for (String key : unlisted) {
      Result expected = model(key).undo(undo, server.stampMillis);
      assertThat(model(key).now().units())
          .as("%s, on no page", key)
          .isEqualTo(expected.value().units());
      assertThat(expected.conflicts()).as("conflicts of %s, on no page", key).isEmpty();
    }
  }

  /** Logs the steps that a leader would log for a REWIND. Returns the reply of the last one. */
  private Object runJob(String line, boolean hasWriters) {
    replacementCount = 0;
    if (hasWriters) {
      tick();
    }
    long job = server.revision + 1;
    Arguments rewind = Arguments.of(CommandLine.parse(line));
    Object reply = step(SlicedRewind.BEGIN, SlicedRewind.begin(rewind, limits));
    note(line, reply);
    for (int slices = 0; reply.equals("UNFINISHED"); slices++) {
      assertThat(slices).as("slices").isLessThan(2000);
      endEntry();
      if (hasWriters && random.nextInt(3) == 0) {
        seen.add("write during a job");
        write(1, 24);
      }
      reply = step(SlicedRewind.SLICE, SlicedRewind.slice(job));
      if (!reply.equals("UNFINISHED")) {
        note("last slice", reply);
      }
    }
    return reply;
  }

  private Object step(int id, Arguments args) {
    CommandSpec spec = requireNonNull(DataServer.TABLE.byId(id));
    TreeSink sink = new TreeSink();
    server.author = new Author(REWINDER.user(), REWINDER.client());
    var txn = store.write(++server.revision, id);
    server.executor.write(spec.keyspaceCommand(), args, 0, txn, server.context(), sink);
    return sink.take();
  }

  /**
   * @param reported name, result, origin, type, conflicts, loss, recreated
   * @param isQuiet whether nothing was written during the job. Only then its counts are exact
   */
  private void requireResult(
      String key, List<?> reported, Undo undo, boolean isDryRun, boolean isQuiet) {
    KeyValue old = model(key).now();
    KeyValue found = read(key);
    Result expected = model(key).undo(undo, server.stampMillis);
    String result = unquoted(reported.get(1));
    seen.add(result);
    if (replacementCount >= MAX_REPLACEMENTS && result.equals("skipped") && found.equals(old)) {
      return;
    }
    assertThat(found.withoutRest())
        .as(key)
        .isEqualTo((isDryRun ? old : expected.value()).withoutRest());
    if (result.equals("merged") && found.type().equals("stream") && old.exists()) {
      assertThat(idOf(found)).as("last id of " + key).isGreaterThanOrEqualTo(idOf(old));
    }
    // A key that was not written since may be restored whole, even if only its rest differs.
    boolean isWhole = undo.policy() != Policy.MERGE || !model(key).isWrittenSince(undo);
    boolean isChanged =
        !expected.value().withoutRest().equals(old.withoutRest())
            || (isWhole && result.equals("restored"));
    model(key).onWritten(server.revision, REWINDER, found, Set.of(), "");
    if (isQuiet) {
      assertThat(CHANGES.contains(result)).as("%s is %s", key, result).isEqualTo(isChanged);
      assertThat(number(reported.get(4))).as("conflicts of " + key).isEqualTo(size(expected));
      assertThat(number(reported.get(5)) > 0)
          .as("whether %s has a loss", key)
          .isEqualTo(size(expected) > 0 && undo.policy() != Policy.RESTORE);
      assertThat(reported.get(6).equals("1"))
          .as("whether %s is recreated", key)
          .isEqualTo(expected.isRecreated());
    }
  }

  private static StreamId idOf(KeyValue stream) {
    String[] parts = unquoted(stream.rest()).split("-", -1);
    return new StreamId(number(parts[0]), number(parts[1]));
  }

  private static int size(Result result) {
    return result.conflicts().size();
  }

  private void requireConflicts(String key, Undo undo, String options) {
    String line = "TIMELINE CONFLICTS " + key + " @" + undo.to() + " @" + undo.until() + options;
    Map<String, List<?>> reported = new TreeMap<>();
    String cursor = "\"0\"";
    do {
      List<?> page = list(call(line + " CURSOR " + cursor + " COUNT " + (1 << random.nextInt(8))));
      cursor = page.get(0).toString();
      for (Object each : list(page.get(1))) {
        List<?> conflict = list(each);
        String unit = unquoted(conflict.get(0)) + " " + conflict.get(1);
        assertThat(reported.put(unit, conflict)).as("%s: %s twice", line, unit).isNull();
        seen.add("conflict: " + unquoted(conflict.get(0)));
      }
    } while (!cursor.equals("\"0\""));
    Map<String, Conflict> expected = model(key).undo(undo, server.stampMillis).conflicts();
    assertThat(reported.keySet()).as(line).isEqualTo(expected.keySet());
    expected.forEach(
        (unit, conflict) -> {
          List<?> values = requireNonNull(reported.get(unit));
          String what = line + ": " + values;
          requireShown(what, key, unit, values.get(2), conflict.before());
          requireShown(what, key, unit, values.get(3), conflict.after());
          requireShown(what, key, unit, values.get(4), conflict.now());
        });
  }

  /**
   * @param shown nil, or type, size, expiry, revision and content
   */
  private void requireShown(String what, String key, String name, Object shown, KeyValue value) {
    boolean isWhole = name.equals(WHOLE);
    Unit unit = value.get(name);
    if (shown.equals("nil")) {
      boolean isOver = unit != null && unit.isOver(server.stampMillis) && !name.equals(EXPIRY);
      assertThat(isWhole ? !value.exists() : unit == null || isOver).as(what).isTrue();
      return;
    }
    List<?> parts = list(shown);
    assertThat(unquoted(parts.get(0))).as(what).isEqualTo(value.type());
    long expiry = isWhole || unit == null ? value.expiry() : unit.expiry();
    assertThat(number(parts.get(2))).as(what).isEqualTo(expiry);
    assertThat(model(key).at(number(parts.get(3))).get(name)).as(what).isEqualTo(unit);
    boolean showsMore =
        value.type().equals(KeyValue.JSON) && unit != null && unit.content().isEmpty();
    if (unit != null && !showsMore && !(isWhole && unit.content().toString().length() > 400)) {
      assertThat(parts.get(4)).as(what).isEqualTo(unit.content());
    }
  }

  /** When all keys and their history are gone, no row of a copy or a job may be left. */
  private void requireNothingLeaked() {
    long keyCount = KEYS.stream().filter(key -> model(key).now().exists()).count();
    server.sweepExpired(10_000);
    call("DEL other");
    assertThat(number(call("DBSIZE"))).isEqualTo(keyCount);
    call("FLUSHALL");
    try (WriteTxn txn = store.write(++server.revision)) {
      Jobs.sweep(txn, server.stampMillis);
      txn.commit();
    }
    server.sweepRows = 100_000;
    for (int i = 0; i < 6; i++) {
      server.endEntry();
      store.raiseHorizon(server.revision);
    }
    for (byte table : new byte[] {ELEMENTS, KeyLayout.JOB}) {
      try (Cursor rows = store.read().scan(new byte[] {table}, new byte[] {(byte) (table + 1)})) {
        assertThat(rows.next()).as("whether table %x has rows", table).isFalse();
      }
    }
    assertThat(server.executor.internalErrors()).isZero();
  }

  private void tick() {
    server.stampMillis++;
    models.values().forEach(model -> model.onTime(server.revision + 1, server.stampMillis));
  }

  /** Now and then the state also moves to the tables, is swept, or is loaded as after a start. */
  private void endEntry() {
    server.endEntry();
    switch (random.nextInt(24)) {
      case 0 -> store.checkpoint();
      case 1 -> store.maybeMerge();
      case 2 -> server.reload();
      case 3, 4 -> {
        server.author = null;
        server.sweepExpired(10);
        server.endEntry();
      }
      default -> {}
    }
  }

  private void observe(String key, Writer writer, Set<String> rewritten, String line) {
    model(key).onWritten(server.revision, writer, read(key), rewritten, line);
  }

  private KeyValue read(String key) {
    return KeyValue.read(key, this::call);
  }

  private Object call(String line) {
    return server.call(CommandLine.parse(line));
  }

  private ThreeWayMerge model(String key) {
    return requireNonNull(models.get(key));
  }

  private void note(String line, Object reply) {
    script.add("@" + server.revision + " " + server.stampMillis + " " + line + " -> " + reply);
  }
}
