package heartwood.tests.process;

import static heartwood.tests.process.PeerMachines.run;
import static heartwood.tests.process.PeerMachines.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Timeline;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.process.PeerMachines.Machine;
import heartwood.testsupport.Await;
import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.console.Stdio;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that were put aside are named with their last write, and no advice loses that write. */
@Tag("slow")
@NullMarked
@Tag("long")
class OldFoldersTest {
  private final PeerMachines machines;
  private final Machine first;
  private final Path backup;
  private final Path older;
  private final Path newer;

  OldFoldersTest(@TempDir Path directory) {
    machines = new PeerMachines(directory);
    first = machines.first;
    backup = directory.resolve("backup");
    older = first.data.resolve("before-load");
    newer = first.data.resolve("before-load-2");
  }

  @AfterEach
  void stopAll() {
    machines.close();
  }

  @Test
  void erasureNamesTheOnlyCopyOfWritesBeforeAndAfterItDeletesIt() {
    backUpSingleNode();
    String named = named(older, writeAndStop("since the backup"));
    restore(backup);
    first.start();
    first.call("SET", "user:9", "ada");

    assertThat(succeed("erase", "-p", first.port, "--delete", "user:9", "--dry-run"))
        .contains("WARNING: n1 deletes " + named);
    assertThat(declinedErasure()).contains(named + " on n1. This cannot be undone. Erase?");
    assertThat(older).exists();
    assertThat(succeed("erase", "-p", first.port, "--delete", "user:9", "--yes"))
        .contains("n1: deleted " + named);
    assertThat(older).doesNotExist();
  }

  @Test
  void returnToTheDataBeforeADrillPointsToTheLaterWrites() {
    backUpSingleNode();
    String beforeDrill = writeAndStop("before the drill");
    restore(backup);
    first.start();
    String afterDrill = writeAndStop("after the drill");
    assertThat(restore(backup))
        .contains(named(older, beforeDrill), newer + ". Delete", "Its last write: " + afterDrill);
    assertThat(succeed("verify", "--dir", first.data))
        .contains(named(older, beforeDrill), named(newer, afterDrill));

    String printed = restore(older);

    assertThat(printed)
        .contains(older + " again. ", "These files' last write: " + beforeDrill)
        .contains(named(newer, afterDrill) + " has later writes")
        .doesNotContain("an earlier restore");
    assertThat(run("restore", older, "--replace", "--dir", first.data).text())
        .contains("does not exist", named(newer, afterDrill));
    assertThat(succeed(command("instead, run: heartwood (.*)", printed)))
        .doesNotContain("has later writes");
    first.start();
    assertThat(first.call("GET", "k")).contains("after the drill");
  }

  @Test
  void waitingNodeAdvisesTheReturnToAWriteThatItsRunningPeerLacks() {
    Machine third = machines.third;
    machines.up(machines.three);
    third.stop();
    String lastWrite = writeAndStop("missed by the third");
    machines.second.stop();
    third.launch();
    String printed = succeed("restore", "--from-peers", "--replace", "--config", first.file());

    first.launch();

    String reason = Await.value("its wait", first::readiness, text -> text.contains("no leader"));
    assertThat(reason)
        .contains(named(older, lastWrite), "Do not run heartwood recover before that");
    assertThat(printed).contains("Its last write: " + lastWrite);
    first.interrupt();
    assertThat(succeed(command("heartwood (restore .* --dir \\S+)", reason)))
        .doesNotContain("return on every node");
    first.start();
    for (Machine machine : List.of(first, third)) {
      assertThat(machine.call("GET", "k")).contains("missed by the third");
    }
  }

  @Test
  void waitingNodeDoesNotAdviseAReturnToFilesWithoutALog() throws IOException {
    machines.up(machines.three);
    first.stop();
    machines.second.stop();
    succeed("restore", "--from-peers", "--replace", "--config", first.file());
    Files.move(older.resolve("log"), backup);

    first.launch();

    assertThat(Await.value("its wait", first::readiness, text -> text.contains("no leader")))
        .contains(older.toString(), "see heartwood recover")
        .doesNotContain("heartwood restore");
  }

  private void backUpSingleNode() {
    first.leave();
    first.start();
    first.call("SET", "k", "saved");
    succeed("backup", "-p", first.port, "--to", backup);
  }

  /** Returns the time of the write. */
  private String writeAndStop(String value) {
    first.call("SET", "k", value);
    long revision = numberIn(0, "TIMELINE", "REVISION", "k");
    long millis = numberIn(1, "TIMELINE", "RESOLVE", "@" + revision);
    first.stop();
    return Timeline.iso(millis);
  }

  private long numberIn(int position, String... command) {
    return Replied.number(Replied.elements(RawConnection.askAt(first.port, command)).get(position));
  }

  private static String named(Path folder, String lastWrite) {
    return folder + " (last write: " + lastWrite + ")";
  }

  private String restore(Path source) {
    return succeed("restore", source, "--replace", "--dir", first.data);
  }

  private String declinedErasure() {
    Printed printed = new Printed();
    Stdio.redirect(
        new ByteArrayInputStream(new byte[] {'n'}),
        printed,
        printed,
        () -> Main.execute("erase", "-p", "" + first.port, "--delete", "user:9"));
    return printed.toString();
  }

  private static Object[] command(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as(text).isTrue();
    return matcher.group(1).split(" ", -1);
  }
}
