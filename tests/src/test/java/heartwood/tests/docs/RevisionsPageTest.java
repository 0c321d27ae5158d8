package heartwood.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.process.Await;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.LocalCluster;
import heartwood.tests.rig.Replied;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the recipes of docs/revisions.md as they stand there, each block on a new connection. */
@Tag("slow")
class RevisionsPageTest {
  private static final Pattern BLOCK = Pattern.compile("(?m)(^    .*\n)+");
  private static final Pattern LATER = Pattern.compile("# (\\d+) seconds later");
  private static final Pattern REVISION = Pattern.compile("48\\d{3}");

  /** The real revision for each one of the page. */
  private final Map<String, Long> revisions = new TreeMap<>();

  @Test
  void recipesGetTheRepliesThatThePageShows() throws IOException {
    String page = Files.readString(DocPages.directory().resolve("revisions.md"));
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      for (MatchResult block : BLOCK.matcher(page).results().toList()) {
        try (RawConnection client = cluster.connect(1)) {
          for (String line : block.group().lines().map(String::strip).toList()) {
            Matcher later = LATER.matcher(line);
            if (later.matches()) {
              pass(cluster, Long.parseLong(later.group(1)));
            } else {
              run(client, line);
            }
          }
        }
      }
    }

    assertThat(List.copyOf(revisions.values())).hasSize(5).isSorted().doesNotHaveDuplicates();
  }

  /** Each pause of the page lets one key expire. */
  private static void pass(LocalCluster cluster, long seconds) {
    String before = cluster.info(1, "stats").get("expired_keys");
    cluster.clock(1).advance(Duration.ofSeconds(seconds));
    Await.until(
        "the key is removed",
        Duration.ofMinutes(1),
        () -> !cluster.info(1, "stats").getOrDefault("expired_keys", "").equals(before));
  }

  private void run(RawConnection client, String line) throws IOException {
    String[] sides = line.split(" +→ ", -1);
    String command = REVISION.matcher(sides[0]).replaceAll(at -> "" + revisions.get(at.group()));
    String reply = text(client.call(command.split(" ", -1)));

    Matcher shown = REVISION.matcher(sides[1]);
    String name = shown.find() ? shown.group() : null;
    String expected = shown.replaceAll("(\\\\d+)").replace("[", "\\[").replace("…", ".*");
    Matcher actual = Pattern.compile(expected).matcher(reply);
    assertThat(actual.matches()).as("%s, but it is %s", line, reply).isTrue();
    if (name != null) {
      long revision = Long.parseLong(actual.group(1));
      assertThat(revisions.computeIfAbsent(name, first -> revision)).as(line).isEqualTo(revision);
    }
  }

  private static String text(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements().stream().map(RevisionsPageTest::text).toList().toString();
    }
    if (reply instanceof Reply.IntegerReply) {
      return "" + Replied.number(reply);
    }
    if (reply instanceof Reply.SimpleString status) {
      return status.text();
    }
    return reply instanceof Reply.Null ? "nil" : Replied.text(reply);
  }
}
