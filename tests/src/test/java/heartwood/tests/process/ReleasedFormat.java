package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.docs.DocPages;
import heartwood.tests.rig.Dialogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;

/** The files that the tests have of one state format. {@link ReleasedDataTest} describes them. */
@NullMarked
record ReleasedFormat(int number) {
  /** The format of cluster version 0. */
  static final ReleasedFormat OLDEST = new ReleasedFormat(3);

  /** When the clock of a new archive begins. It is fixed, because tokens of ONCE contain a time. */
  static final long WRITE_MILLIS = 1_800_000_000_000L;

  /** Only the newest format may lack its archive, because that is made at its release. */
  static Stream<ReleasedFormat> all() {
    return IntStream.rangeClosed(0, ClusterVersion.LATEST)
        .mapToObj(version -> new ReleasedFormat(OLDEST.number + version))
        .filter(each -> each.version() <= ClusterVersion.FLOOR || Files.exists(each.file("zip")));
  }

  int version() {
    return number - OLDEST.number;
  }

  /** The cluster version after a raise. */
  int servedVersion() {
    return Math.max(version(), ClusterVersion.FLOOR);
  }

  Path file(String suffix) {
    return DocPages.root()
        .resolve("tests/src/test/resources/heartwood/tests/released/" + this + "." + suffix);
  }

  /** A clock that begins soon after the archive was made, or its history would have expired. */
  Clock clock() {
    return clockFrom(
        switch (number) {
          case 3 -> 1_798_230_951_000L;
          case 4 -> 1_797_954_400_000L;
          case 5 -> 1_798_155_985_000L;
          default -> WRITE_MILLIS + Duration.ofMinutes(5).toMillis();
        });
  }

  static Clock clockFrom(long startMillis) {
    Duration shift = Duration.ofMillis(startMillis - System.currentTimeMillis());
    return Clock.offset(Clock.systemUTC(), shift);
  }

  void unpack(Path directory) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file("zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        Files.createDirectories(path.getParent());
        Files.copy(zip, path);
      }
    }
  }

  /** A planned undo has some other verdicts, each of which stands below the older one. */
  void requireAnswers(SingleNode node, int clusterVersion) throws IOException {
    String expected =
        Files.readString(file("answers.txt"))
            .replaceAll("(?m)^(.*)\n# From version 13: (.*)$", clusterVersion < 13 ? "$1" : "$2");
    assertThat(Dialogue.with(node.port, expected)).isEqualTo(expected);
  }

  /** Commands that the oldest version lacks work, and the node reports a version that it serves. */
  static void requireServing(SingleNode node) throws IOException {
    String expected =
        """
        a> LPUSH served one
        1
        a> MULTI
        +OK
        a> LPUSH served two
        +QUEUED
        a> EXEC
        [2]
        a> EVAL return(redis.call('LPUSH',KEYS[1],'three')) 1 served
        3
        """;
    assertThat(Dialogue.with(node.port, expected)).isEqualTo(expected);
    try (RawConnection client = RawConnection.open(node.port)) {
      assertThat(Replied.fields(client.call("INFO", "raft")).get("raft_cluster_version"))
          .asInt()
          .isGreaterThanOrEqualTo(ClusterVersion.FLOOR);
    }
  }

  @Override
  public String toString() {
    return "format-" + number;
  }
}
