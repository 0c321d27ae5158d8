package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/** Mutants of the reads that run on reader threads. Stateless. */
final class ReaderMutants {
  private static final String SERVER = "server/src/main/java/heartwood/server/";
  private static final String PREPARED = SERVER + "replication/read/PreparedReads.java";

  private ReaderMutants() {}

  static List<Mutant> all() {
    return List.of(
        reader(
            "a stale read",
            "storage-lmdb/src/main/java/heartwood/storage/version/VersionedStore.java",
            "long revision = committedRevision;",
            "long revision = onVisit == null ? committedRevision - 1 : committedRevision;"),
        reader(
            "a missed invalidation",
            SERVER + "dispatch/client/HeldPushes.java",
            "while (invalidations.isFirstDue() &&",
            "while (!invalidations.isEmpty() &&"),
        reader(
            "a client's reads go back in time",
            PREPARED,
            "lastReadIndex() > appliedIndex",
            "lastReadIndex() < 0"),
        reader(
            "a read overtakes one of its client that waits",
            SERVER + "replication/read/ReadScheduler.java",
            "queue.reads.addLast(read);",
            "queue.reads.addFirst(read);"));
  }

  private static Mutant reader(String name, String file, String snippet, String replacement) {
    return new Mutant("readers: " + name, file, snippet, replacement, Mode.NODE);
  }
}
