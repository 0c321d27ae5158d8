package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An undo names the consumer groups that have passed the entries which it restores. */
@Tag("slow")
@NullMarked
class StreamGroupAdviceTest extends UndoRig {
  @AutoClose private static final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @BeforeEach
  void addFiveEntriesAndReadTwo() {
    IntStream.rangeClosed(1, 5).forEach(i -> heartwood.run("XADD events " + i + " n " + i));
    heartwood.run("XGROUP CREATE events workers 0");
    read("workers", 2);
  }

  @Test
  @Tag("long")
  void printedCommandDeliversTheEntriesThatAGroupHasPassed() {
    heartwood.run("XGROUP CREATE events idle 0");
    String undo = "--command xtrim" + damage("XTRIM events MAXLEN 0");
    heartwood.run("XADD events 6 n 6", "XGROUP CREATE events late $");
    read("workers", 1);

    String output = "";
    for (String mode : List.of(" --dry-run", " --yes", " --yes --list")) {
      output = rewind(undo + mode).expect(4);
      assertThat(output)
          .contains("group, 1 key: \"events\"", "XGROUP SETID events workers 2-0")
          .contains("gets 3 that it has missed, and 1 a second time")
          .doesNotContain("idle", "late ");
    }
    assertThat(output).containsPattern("0 \\w+ \"events\" possibly wrong:.* group");
    run(commandAfter("group, 1 key", output)).expect(0);

    assertThat(read("workers", 9)).containsExactly("3-0", "4-0", "5-0", "6-0");
    assertThat(rewind(undo + " --yes").expectVerdict()).doesNotContain("SETID");
  }

  @Test
  void groupThatHasNotReadSinceIsRight() {
    String undo = "--command xtrim" + damage("XTRIM events MAXLEN 0");
    heartwood.run("XADD events 6 n 6");

    rewind(undo + " --yes").expect(0);

    assertThat(read("workers", 9)).containsExactly("3-0", "4-0", "5-0", "6-0");
    assertThat(rewind(undo + " --yes").expectVerdict()).doesNotContain("SETID");
  }

  @Test
  void groupThatAWorkerCreatedAgainIsNamed() {
    String undo = "--command del" + damage("DEL events");
    heartwood.run("XGROUP CREATE events workers $ MKSTREAM", "XADD events 6 n 6");
    read("workers", 1);

    run(commandAfter("group, 1 key", rewind(undo + " --yes").expect(4))).expect(0);

    assertThat(read("workers", 9)).containsExactly("3-0", "4-0", "5-0", "6-0");
  }

  @Test
  void entriesThatWereReadBetweenTwoDeletionsAreNotMissed() {
    String before = now();
    heartwood.run("XDEL events 1");
    read("workers", 1);
    heartwood.run("XDEL events 3 4");
    read("workers", 1);

    assertThat(rewind("--command xdel --yes --to " + before).expect(4))
        .contains("SETID events workers 3-0", "gets 1 that it has missed, and 1 a second time");
  }

  private List<String> read(String group, int count) {
    String line = "XREADGROUP GROUP %s one COUNT %d STREAMS events >".formatted(group, count);
    Reply stream = Replied.elements(heartwood.call(line.split(" ", -1))).get(0);
    return Replied.elements(Replied.elements(stream).get(1)).stream()
        .map(entry -> Replied.text(Replied.elements(entry).get(0)))
        .toList();
  }
}
