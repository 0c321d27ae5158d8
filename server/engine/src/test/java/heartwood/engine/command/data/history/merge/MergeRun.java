package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.data.history.merge.KeyValue.number;
import static heartwood.engine.command.data.history.merge.KeyValue.unquoted;
import static heartwood.engine.command.data.history.merge.RandomWrites.KEYS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.history.merge.RandomWrites.Form;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One seed of {@link SlicedMergeTest}. Two servers get the same writes. One undoes some of them in
 * tiny slices, between which the writes go on. The other does that afterwards, in one slice. Not
 * thread-safe.
 */
final class MergeRun {
  private static final int ONE_SLICE = Integer.MAX_VALUE;
  private static final List<String> OPTIONS =
      List.of(
          "BY bad", "BY bad", "ONCONFLICT MERGE", "ONCONFLICT KEEP", "ONCONFLICT RESTORE BY bad");

  /** What happened, for the message of a failure. */
  final List<String> script = new ArrayList<>();

  final MergeServer sliced;

  private final MergeServer whole;
  private final SplittableRandom random;
  private final RandomWrites writes;
  private final int sliceBytes;
  private final String options;
  private final long to;
  private final long until;
  private final boolean isPlanned;
  private final boolean hasMembers;

  /** Writes during the job that may have replaced an object. After three, a merge may give up. */
  private int replacementCount;

  /** Writes, does damage, and writes again. */
  MergeRun(String type, long seed, int clusterVersion) {
    sliced = new MergeServer(clusterVersion);
    whole = new MergeServer(clusterVersion);
    isPlanned = Feature.PATCHES.isIn(clusterVersion);
    hasMembers = List.of("hash", "set", "zset").contains(type);
    random = new SplittableRandom(seed);
    Form form = seed % 20 == 0 ? Form.LARGE : seed % 4 == 1 ? Form.PACKED : Form.ROWS;
    if (type.equals("stream") && clusterVersion >= 7 && form == Form.ROWS) {
      form = Form.TRIMMED;
      List.of(sliced, whole).forEach(each -> each.setStreamBlockSize(1));
    }
    writes = new RandomWrites(random, type, form, seed % 3 == 0);
    sliceBytes = form == Form.LARGE ? 30_000 : 300;
    String chosen = OPTIONS.get(random.nextInt(OPTIONS.size()));
    boolean subtracts = clusterVersion >= 6 && seed % 2 == 1;
    options =
        subtracts
            ? chosen.replace("MERGE", "SUBTRACT").replaceFirst("^BY", "ONCONFLICT SUBTRACT BY")
            : chosen;
    KEYS.forEach(key -> writes.fill(key).forEach(this::send));
    write(random.nextInt(12), 24);
    to = sliced.server.revision;
    write(1 + random.nextInt(16), random.nextBoolean() ? 4 : 16);
    until = sliced.server.revision;
    write(random.nextInt(16), 16);
  }

  void check() {
    Object preview = sliced.rewind(command() + " DRYRUN", sliceBytes, this::maybeReload);
    assertThat(preview).isEqualTo(whole.rewind(command() + " DRYRUN", ONE_SLICE, () -> {}));
    requireListedConflicts(preview, true);
    boolean hasKeptMove = keepsMove();

    Object results = undoUnderTraffic();
    hasKeptMove |= keepsMove();
    Object lastPreview = whole.rewind(command() + " DRYRUN", ONE_SLICE, () -> {});
    assertThat(whole.rewind(command(), ONE_SLICE, () -> {})).isEqualTo(lastPreview);
    // A member that a client sets after the plan counts as written after the patch, so it stays.
    boolean mayKeepMember = isPlanned && options.contains("RESTORE") && hasMembers;
    // A job decides early whether a move stays.
    if (replacementCount < 3 && !hasKeptMove && !mayKeepMember) {
      // RESTORE drops later writes only in damaged keys. A job may find a key undamaged early.
      KEYS.stream()
          .filter(
              key ->
                  !(options.contains("RESTORE")
                      && results.toString().contains('"' + key + "\", \"unchanged")))
          .forEach(
              key ->
                  assertThat(sliced.read(key).units()).as(key).isEqualTo(whole.read(key).units()));
    }
    if (!options.contains("RESTORE")) {
      requireListedConflicts(lastPreview, false);
    }

    List<KeyValue> values = KEYS.stream().map(whole::read).toList();
    whole.rewind(command(), ONE_SLICE, () -> {});
    assertThat(KEYS.stream().map(whole::read)).as("after a repeat").isEqualTo(values);
    sliced.requireNothingLeaked();
  }

  Object undoUnderTraffic() {
    replacementCount = 0;
    script.add(command());
    return sliced.rewind(
        command(),
        sliceBytes,
        () -> {
          maybeReload();
          // Patches change one key after another, so a later write would find other values.
          if (!isPlanned
              || KEYS.stream().allMatch(key -> sliced.read(key).equals(whole.read(key)))) {
            write(isPlanned ? random.nextInt(3) : random.nextInt(3) / 2, 24);
          }
        });
  }

  private boolean keepsMove() {
    return KEYS.stream().anyMatch(key -> conflictsOf(key).toString().contains("move"));
  }

  private String command() {
    return "REWIND " + String.join(" ", KEYS) + " TO @" + to + " UNTIL @" + until + " " + options;
  }

  /** After a merge the list may be shorter, because it may remove a whole branch. */
  private void requireListedConflicts(Object results, boolean isExact) {
    for (Object each : list(results)) {
      List<Object> listed = conflictsOf(unquoted(list(each).get(0)));
      if (listed.size() > 1 && unquoted(list(listed.get(0)).get(0)).equals("doubt")) {
        listed.remove(0); // It counts only if no unit does.
      }
      int count = (int) number(list(each).get(4));
      assertThat(listed)
          .as("conflicts of %s", each)
          .hasSizeBetween(isExact ? count : Math.min(1, count), count);
    }
  }

  List<Object> conflictsOf(String key) {
    String ask = "TIMELINE CONFLICTS " + key + " @" + to + " @" + until + " " + options;
    List<Object> listed = new ArrayList<>();
    String cursor = "0";
    do {
      List<?> page =
          list(whole.call(ask + " COUNT " + (3 + listed.size() / 2) + " CURSOR " + cursor));
      listed.addAll(list(page.get(1)));
      cursor = unquoted(page.get(0));
    } while (!cursor.equals("0"));
    return listed;
  }

  /** One write in {@code replacementOdds} replaces whole keys. */
  private void write(int count, int replacementOdds) {
    for (int i = 0; i < count; i++) {
      boolean replaces = random.nextInt(replacementOdds) == 0;
      Object keyCount = whole.call("DBSIZE");
      send(replaces ? writes.replacement() : writes.change(sliced.server.stampMillis));
      replacementCount += replaces || !keyCount.equals(whole.call("DBSIZE")) ? 1 : 0;
    }
  }

  private void send(String line) {
    Author author = new Author(random.nextBoolean() ? "bad" : "good", "");
    boolean sweeps = random.nextInt(12) == 0;
    script.add("@" + (sliced.server.revision + 1) + " " + author.user() + ": " + line);
    for (MergeServer each : List.of(sliced, whole)) {
      each.server.stampMillis++;
      each.server.author = author;
      each.call(line);
      if (sweeps) {
        each.server.author = null;
        each.server.sweepExpired(10);
      }
      each.server.endEntry();
    }
  }

  /** Now and then the state moves to the tables, or is loaded as after a start. */
  private void maybeReload() {
    switch (random.nextInt(24)) {
      case 0 -> sliced.store.checkpoint();
      case 1 -> sliced.store.maybeMerge();
      case 2 -> sliced.server.reload();
      default -> {}
    }
  }
}
