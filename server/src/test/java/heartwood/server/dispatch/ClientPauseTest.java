package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.ClientPause;
import heartwood.engine.command.ClientPause.Mode;
import heartwood.server.dispatch.client.ErrorReplies;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which commands CLIENT PAUSE holds, and when they go on. */
class ClientPauseTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private final DispatchRig rig = new DispatchRig().lead();
  private final ClientPause pause = rig.engine.pause();

  private void look() {
    rig.settle();
    rig.context.tick();
    rig.settle();
  }

  @Test
  void writePauseHoldsAWriteAndWhatFollowsItButNoOtherRead() {
    pause.begin(Mode.WRITE, HOUR_MILLIS);

    ScriptedClient writer = rig.client().send("SET k v", "EXISTS k");
    ScriptedClient reader = rig.client().send("EXISTS k");
    look();
    assertThat(writer.heard).isEmpty();
    assertThat(reader.heard).containsExactly(":0");

    pause.end();
    look();
    assertThat(writer.heard).containsExactly("+OK", ":1");
  }

  @Test
  void writePauseHoldsExecOnlyIfTheTransactionWrites() {
    ScriptedClient writer = rig.client().send("MULTI", "SET k v");
    ScriptedClient reader = rig.client().send("MULTI", "EXISTS k");
    pause.begin(Mode.WRITE, HOUR_MILLIS);

    writer.send("EXEC");
    reader.send("EXEC");
    look();

    assertThat(writer.heard).containsExactly("+OK", "+QUEUED");
    assertThat(reader.heard).containsExactly("+OK", "+QUEUED", "*1 :0");
  }

  @Test
  void pauseOfAllHoldsReadsButAnswersAWrongRequest() {
    pause.begin(Mode.ALL, HOUR_MILLIS);

    ScriptedClient client = rig.client().send("GET", "EXISTS k");
    look();

    assertThat(client.heard).singleElement().asString().startsWith("-ERR wrong number");
    assertThat(client.isHeld()).isTrue();
  }

  @Test
  void forwardedWriteWaitsAtTheLeaderAndReturnsWhenLeadershipIsLost() {
    pause.begin(Mode.WRITE, HOUR_MILLIS);
    ScriptedClient forwarded = rig.client();
    forwarded.viaFollower();
    forwarded.send("SET k v");
    look();
    assertThat(forwarded.heard).isEmpty();

    rig.follow();

    assertThat(forwarded.heard).containsExactly("-" + ErrorReplies.NOT_EXECUTED);
  }

  @Test
  void writeOfAClientThatLeavesJustBeforeThePauseEndsDoesNotRun() {
    pause.begin(Mode.WRITE, HOUR_MILLIS);
    ScriptedClient forwarded = rig.client();
    forwarded.viaFollower();
    forwarded.send("INCR n");

    forwarded.disconnect();
    pause.end();
    look();

    ScriptedClient next = rig.client().send("INCR n");
    look();
    assertThat(next.heard).containsExactly(":1");
  }

  @Test
  void secondPauseNeitherShortensNorWeakensTheFirst() {
    AtomicLong millis = new AtomicLong(-50);
    ClientPause timed = new ClientPause(() -> millis.get() * 1_000_000);
    timed.begin(Mode.ALL, 100);

    timed.begin(Mode.WRITE, 10);

    millis.addAndGet(99);
    assertThat(timed.mode()).isEqualTo(Mode.ALL);
    millis.addAndGet(1);
    timed.begin(Mode.WRITE, 10);
    assertThat(timed.mode()).isEqualTo(Mode.WRITE);
    millis.addAndGet(10);
    assertThat(timed.mode()).isEqualTo(Mode.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "SCRIPT LOAD return, false",
    "SCRIPT FLUSH, false",
    "MULTI;FCALL reads 0;GET k;FCALL reads 0;EXEC, false",
    "MULTI;SCRIPT LOAD return;EXEC, false",
    "MULTI;FCALL reads 0;FCALL writes 0;EXEC, true",
    "MULTI;FCALL reads 0;SET k v;EXEC, true",
    "MULTI;PUBLISH c m;EXEC, true",
    "FUNCTION FLUSH, true"
  })
  void writePauseHoldsWhatRedisHolds(String line, boolean isHeld) {
    String library =
        """
        #!lua name=all
        redis.register_function('writes', function() end)
        redis.register_function{function_name='reads', callback=function() end, flags={'no-writes'}}
        """;
    rig.client().sendWords("FUNCTION", "LOAD", library);
    String[] commands = line.split(";", -1);
    ScriptedClient client = rig.client().send(Arrays.copyOf(commands, commands.length - 1));
    look();

    pause.begin(Mode.WRITE, HOUR_MILLIS);
    client.send(commands[commands.length - 1]);
    look();

    assertThat(client.heard).hasSize(commands.length - (isHeld ? 1 : 0));
  }
}
