package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.PastDigest;
import heartwood.tests.rig.PastJudge;
import heartwood.tests.rig.PastNotes;
import heartwood.tests.rig.PastNotes.Note;
import heartwood.tests.rig.PastWriter;
import heartwood.testsupport.Await;
import heartwood.testsupport.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * All nodes tell the same past, whatever happened to them meanwhile. {@code -Dpast.writes=100000
 * -Dpast.kills=20 -Dpast.moments=500} for a long run, {@code -Dseed=…} for the same commands and
 * faults again.
 */
@Tag("slow")
@Tag("long")
class HistoryAgreementTest {
  private static final int WRITERS = 3;
  private static final int WRITES = Integer.getInteger("past.writes", 3000);
  private static final int KILLS = Integer.getInteger("past.kills", 2);
  private static final int MOMENTS = Integer.getInteger("past.moments", 8);
  private static final long SEED = Seeds.of("seed");
  private static final String REPLAY =
      "-Dtest=HistoryAgreementTest -Dseed=" + SEED + " -Dpast.writes=" + WRITES;
  private static final Duration BOUND = Duration.ofSeconds(Math.max(120, WRITES / 100));

  @AutoClose
  private final LocalCluster cluster =
      ClusterLayout.of(3, "--overlay-max-bytes", "1mb", "--log-max-bytes", "1mb")
          .withOwnElections()
          .start();

  private final Random random = new Random(SEED);
  private final PastNotes notes = new PastNotes();

  @Test
  void allNodesHaveTheSameHistoryAfterLeaderKills() throws IOException {
    try {
      writeWhileLeadersAreKilled();
      cluster.awaitEqualStates();
      judge(1);
      int restarted = 1 + random.nextInt(cluster.size());
      cluster.stop(restarted); // What it read from memory it now reads from its files.
      cluster.launch(restarted);
      requireAlikeBeyondTheHorizon();
    } catch (AssertionError | IOException | RuntimeException e) {
      throw new AssertionError(e.getMessage() + "\nreplay: " + REPLAY, e);
    }
  }

  private void writeWhileLeadersAreKilled() {
    List<PastWriter> writers = new ArrayList<>();
    try {
      for (int i = 0; i < WRITERS; i++) {
        writers.add(PastWriter.start(cluster, notes, random.nextLong()));
      }
      for (int kill = 1; kill <= KILLS; kill++) {
        awaitWrites(writers, (long) WRITES * kill / (KILLS + 1));
        int leader = cluster.awaitLeader();
        long term = cluster.term(leader);
        cluster.kill(leader);
        cluster.awaitLeaderAfter(term);
        awaitWrites(writers, notes.acknowledged() + 200);
        cluster.start(leader);
      }
      awaitWrites(writers, WRITES);
    } finally {
      writers.forEach(PastWriter::close);
    }
  }

  private void awaitWrites(List<PastWriter> writers, long count) {
    // The margin keeps writes in flight at a kill. Each further write makes the checks longer.
    writers.forEach(writer -> writer.slowDownAfter(count + 200));
    Await.until(
        () -> notes.acknowledged() + " of " + count + " writes",
        BOUND,
        () -> {
          writers.forEach(PastWriter::requireNoFailure);
          return notes.acknowledged() >= count;
        });
  }

  private void judge(long lowest) throws IOException {
    long begin = System.nanoTime();
    try (PastJudge judge = new PastJudge(cluster)) {
      List<Note> all = new ArrayList<>(notes.all());
      Collections.shuffle(all, random);
      List<Note> chosen = all.subList(0, Math.min(all.size(), MOMENTS * 20));
      judge.requireStillTrue(chosen);
      for (int database = 0; database < PastWriter.DATABASES; database++) {
        judgeDatabase(judge, database, lowest, all);
      }
      Map<String, String> history = cluster.tryInfo(1, "history");
      System.out.println(
          "seed "
              + SEED
              + ": "
              + notes.acknowledged()
              + " writes, "
              + judge.lastRevision()
              + " revisions, "
              + chosen.size()
              + " notes, "
              + judge.asked()
              + " questions to each node in "
              + (System.nanoTime() - begin) / 1_000_000
              + " ms, runs "
              + history.get("history_runs")
              + ", versions "
              + history.get("history_versions")
              + ", merged bytes "
              + history.get("history_merged_bytes"));
    }
  }

  private void judgeDatabase(PastJudge judge, int database, long lowest, List<Note> all)
      throws IOException {
    int moments = Math.max(2, database == 0 ? MOMENTS : MOMENTS / 4);
    TreeSet<Long> revisions = new TreeSet<>();
    revisions.add(judge.lastRevision());
    for (int i = 0; i < moments; i++) {
      revisions.add(
          i % 2 == 0
              ? all.get(random.nextInt(all.size())).revision()
              : lowest + random.nextInt((int) (judge.lastRevision() - lowest)));
    }
    List<PastDigest> digests = new ArrayList<>();
    for (long revision : revisions) {
      digests.add(judge.digest(database, revision));
    }
    TreeSet<String> names = new TreeSet<>();
    digests.forEach(digest -> names.addAll(digest.keys().keySet()));
    for (int i = 0; i < Math.max(1, moments / 8); i++) {
      judge.requireHistoriesFit(digests.get(random.nextInt(digests.size())), names);
    }
    for (int i = 0; i < moments; i++) {
      int first = random.nextInt(digests.size());
      int second = first + random.nextInt(digests.size() - first);
      judge.requireDiffFits(digests.get(first), digests.get(second), 1 + random.nextInt(300));
    }
  }

  /** A pin in the middle holds the horizon; later it goes on. */
  private void requireAlikeBeyondTheHorizon() throws IOException {
    long pinned;
    try (PastJudge judge = new PastJudge(cluster);
        RawConnection leader = cluster.connectRedirect(cluster.awaitLeader())) {
      pinned = judge.lastRevision() / 2 + random.nextInt(WRITES / 3);
      PastDigest before = judge.digest(0, pinned);
      PastDigest later = judge.digest(0, judge.lastRevision());
      String moment = "@" + pinned;
      assertThat(RawConnection.errorOf(leader.call("TIMELINE", "PIN", "here", moment))).isNull();
      leader.call("TIMELINE", "SET", "history-retention", "1s");
      judge.awaitForgotten(pinned / 2);
      assertThat(judge.digest(0, pinned).keys()).isEqualTo(before.keys());
      judge.requireDiffFits(before, later, 50);
      for (int i = 0; i < 20; i++) {
        Reply reply = judge.ask("AT", "@" + random.nextInt((int) pinned / 2), "KEYS", "*");
        assertThat(RawConnection.errorOf(reply)).startsWith("COMPACTED @");
      }
    }
    judgeYoungerThan(pinned);
    try (PastJudge judge = new PastJudge(cluster);
        RawConnection leader = cluster.connectRedirect(cluster.awaitLeader())) {
      PastDigest now = judge.digest(0, judge.lastRevision());
      leader.call("TIMELINE", "UNPIN", "here");
      judge.awaitForgotten(judge.lastRevision() - 100);
      leader.call("TIMELINE", "SET", "history-retention", "1h"); // What is left stays.
      try (PastJudge after = new PastJudge(cluster)) {
        PastDigest later = after.digest(0, after.lastRevision());
        assertThat(later.keys().keySet()).isSubsetOf(now.keys().keySet());
        after.requireHistoriesFit(later, later.keys().keySet());
      }
    }
  }

  private void judgeYoungerThan(long revision) throws IOException {
    PastNotes kept = new PastNotes();
    notes.all().stream().filter(note -> note.revision() > revision).forEach(kept::add);
    try (PastJudge judge = new PastJudge(cluster)) {
      judge.requireStillTrue(kept.all());
      judgeDatabase(judge, 0, revision, kept.all());
    }
  }
}
