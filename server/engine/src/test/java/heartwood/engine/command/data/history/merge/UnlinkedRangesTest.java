package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.data.history.RandomTrims.KEYS;
import static heartwood.engine.command.data.history.merge.KeyValue.unquoted;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.data.history.RandomTrims;
import heartwood.engine.keyspace.author.Author;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Unlinking must answer like cluster version 6, which deletes each row of such short streams. Two
 * nodes that unlink must also agree in their bytes, although only one of them checkpoints.
 */
class UnlinkedRangesTest {
  private static final int STEPS = 120;

  private final MergeServer deleting = new MergeServer(6);
  private final MergeServer unlinking = new MergeServer(12);
  private final MergeServer checkpointing = new MergeServer(12);
  private final List<MergeServer> nodes = List.of(deleting, unlinking, checkpointing);

  /** The ends of the entries that all nodes can still read. */
  private final List<Long> moments = new ArrayList<>();

  private final List<String> script = new ArrayList<>();

  /** Version 6 has other rules for an undo across an earlier one, so none begins before this. */
  private long rewoundRevision;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Sizes.of("unlink.seeds", 1, 10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noAnswerShowsWhetherRowsWereDeletedOrUnlinked(long seed) {
    Random random = new Random(seed);
    RandomTrims writes = new RandomTrims(random);
    nodes.forEach(each -> each.setStreamBlockSize(1 + (int) seed % 2));
    moments.add(deleting.server.revision);
    for (int i = 0; i < STEPS; i++) {
      write(writes.line(), random.nextInt(3) == 0 ? "bad" : "good");
      same("the diff", node -> changesOf(node, node.server.revision - 1));
      int from = random.nextInt(moments.size());
      long moment = moments.get(from);
      long until = moments.get(Math.min(moments.size() - 1, from + 1 + random.nextInt(6)));
      for (String key : KEYS) {
        same("DUMP " + key);
        same("XINFO GROUPS " + key);
        same("XINFO STREAM " + key + " FULL COUNT 1");
      }
      switch (random.nextInt(20)) {
        case 0, 1 -> checkpointing.store.checkpoint();
        case 2 -> checkpointing.store.maybeMerge();
        case 3 -> forgetBefore(from);
        case 4, 5, 6, 7 -> read(moment);
        case 8, 9, 10 -> undo(moment, until, random.nextBoolean() ? "BY bad" : "ONCONFLICT MERGE");
        case 11 -> rewind("REWIND k0 k1 TO @" + moment);
        default -> {}
      }
      assertThat(checkpointing.store.digest()).isEqualTo(unlinking.store.digest());
    }

    if (seed % 4 < 2) {
      forgetBefore(moments.size() - 1);
    } else {
      KEYS.forEach(key -> write("TIMELINE PURGE " + key, "good"));
    }
    same("rows after the sweep", MergeServer::sweptRowCount);
    nodes.forEach(MergeServer::requireNothingLeaked);
  }

  /** The streams are long enough for their {@code StreamGaps} to merge sections. */
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void aTrimRemovesTheSameEntriesWhereverTheGapsAre(long seed) {
    Random random = new Random(seed);
    nodes.forEach(each -> each.setStreamBlockSize(1 + (int) seed % 3));
    int last = 0;
    for (int i = 0; i < 60; i++) {
      int size = Integer.parseInt(deleting.call("XLEN k0").toString());
      String loop = "EVAL \"for i=%d,%d,%d do redis.call(%s) end\" 0";
      if (size < 800) {
        same(loop.formatted(last + 1, last += random.nextInt(900), 1, "'XADD', 'k0', i, 'f', i"));
      }
      int from = Math.max(1, last - random.nextInt(random.nextBoolean() ? 9 : size + 1));
      same(loop.formatted(from, from + random.nextInt(60), 1 + i % 7, "'XDEL', 'k0', i"));
      int kept = size * (50 + random.nextInt(50)) / 100;
      String threshold = random.nextBoolean() ? "MAXLEN%s " + kept : "MINID%s " + (last - kept);
      boolean isExact = random.nextBoolean();
      String limit = isExact ? "" : " LIMIT " + random.nextInt(400);
      same("XTRIM k0 " + threshold.formatted(isExact ? "" : " ~") + limit);
      same("XINFO STREAM k0");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theTotalsOfALargeGroupFollowItsConsumers(long seed) {
    List<String> templates =
        List.of(
            "XADD k0 * f v",
            "XREADGROUP GROUP g c# COUNT 2 STREAMS k0 k0 > >",
            "XREADGROUP GROUP g c# CLAIM 0 COUNT 2 STREAMS k0 >",
            "XCLAIM k0 g c# 0 # # FORCE",
            "XAUTOCLAIM k0 g c# 0 # COUNT 2",
            "XACK k0 g # #",
            "XNACK k0 g FAIL IDS 2 # # FORCE",
            "XACKDEL k0 g DELREF IDS 2 # #",
            "XACKDEL k0 g ACKED IDS 1 #",
            "XDELEX k0 DELREF IDS 1 #",
            "XDEL k0 #",
            "XTRIM k0 MAXLEN 75 DELREF",
            "XGROUP DELCONSUMER k0 g c#",
            "XGROUP CREATECONSUMER k0 g c#",
            "XGROUP SETID k0 g #");
    same("XGROUP CREATE k0 g 0 MKSTREAM");
    for (int i = 1; i < 90; i++) {
      same("XADD k0 " + i + " f v");
      same("XREADGROUP GROUP g c" + i + " STREAMS k0 >");
    }
    Random random = new Random(seed);
    for (int i = 0; i < STEPS; i++) {
      String template = templates.get(random.nextInt(templates.size()));
      same(Pattern.compile("#").matcher(template).replaceAll(each -> "" + random.nextInt(100)));
      same("XINFO GROUPS k0");
    }
  }

  /** The trim comes after the merge has copied the entries, and no journal names them. */
  @Test
  void aMergeCatchesUpWithATrim() {
    nodes.forEach(each -> each.setStreamBlockSize(1));
    write("EVAL \"for i=1,60 do redis.call('XADD', KEYS[1], i, 'f', i) end\" 1 k0", "good");
    long to = deleting.server.revision;
    write("XDEL k0 5 50", "bad");
    write("XADD k0 61 f v", "good");
    String undo = "REWIND k0 TO @" + to + " UNTIL @" + (to + 1) + " BY bad";

    same(
        undo,
        node -> {
          Iterator<String> traffic = List.of("XDEL k0 7", "XTRIM k0 MINID 30").iterator();
          return node.rewind(
              undo,
              2000,
              () -> {
                if (node.sweptRowCount() > 100) {
                  traffic.forEachRemaining(node::call);
                }
              });
        });

    same("XRANGE k0 - +");
    assertThat(unlinking.call("XLEN k0")).isEqualTo("33");
  }

  private void write(String line, String user) {
    script.add("@" + (deleting.server.revision + 1) + " " + user + ": " + line);
    same(
        line,
        node -> {
          node.server.stampMillis++;
          node.server.author = new Author(user, "");
          Object reply = node.call(line);
          node.server.endEntry();
          return reply;
        });
    moments.add(deleting.server.revision);
  }

  private void forgetBefore(int moment) {
    moments.subList(0, moment).clear();
    nodes.forEach(each -> each.store.raiseHorizon(moments.get(0)));
  }

  private void read(long moment) {
    for (String key : KEYS) {
      same("HISTORY " + key + " COUNT 5");
      same(
          "DUMP at " + moment,
          node -> node.server.callAt(moment, CommandLine.parse("DUMP " + key)));
    }
  }

  private void undo(long wantedTo, long wantedUntil, String options) {
    long to = Math.max(wantedTo, rewoundRevision);
    long until = Math.min(deleting.server.revision, to + wantedUntil - wantedTo);
    same("TIMELINE CONFLICTS k0 @" + to + " @" + until + " " + options + " COUNT 1000");
    rewind("REWIND k0 k1 TO @" + to + " UNTIL @" + until + " " + options);
  }

  private void rewind(String line) {
    script.add("@" + (deleting.server.revision + 1) + " " + line);
    same(line, node -> node.rewind(line, Integer.MAX_VALUE, () -> {}));
    rewoundRevision = deleting.server.revision;
    moments.add(rewoundRevision);
  }

  private static List<Object> changesOf(MergeServer node, long revision) {
    List<Object> changes = new ArrayList<>();
    String cursor = "0";
    do {
      List<?> page = list(node.call("TIMELINE SHOW @" + revision + " CURSOR " + cursor));
      for (Object key : list(valueOf(page, "keys"))) {
        changes.addAll(list(valueOf(list(key), "changes")));
      }
      cursor = unquoted(valueOf(page, "cursor"));
    } while (!cursor.equals("0"));
    return changes;
  }

  private static Object valueOf(List<?> map, String name) {
    return map.get(map.indexOf('"' + name + '"') + 1);
  }

  private void same(String line) {
    same(line, node -> node.call(line));
  }

  private void same(String what, Function<MergeServer, Object> question) {
    Object expected = question.apply(deleting);
    for (MergeServer each : List.of(unlinking, checkpointing)) {
      assertThat(question.apply(each))
          .as(() -> String.join("\n", script) + "\n" + what)
          .isEqualTo(expected);
    }
  }
}
