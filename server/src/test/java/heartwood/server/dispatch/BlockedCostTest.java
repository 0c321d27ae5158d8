package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts and transactions wake only the blocked clients of the keys that they write. */
class BlockedCostTest {
  private static final String PUSH = "redis.call('RPUSH','q','a','b')";

  private final DispatchRig rig = new DispatchRig().lead().upgrade();
  private final ScriptedClient writer = rig.client();

  private ScriptedClient send(ScriptedClient client, String... commands) {
    client.send(commands);
    rig.settle();
    return client;
  }

  private long rowReadsOf(String commands) {
    long before = rig.rowReadCount;
    send(writer, commands.split(";", -1));
    return rig.rowReadCount - before;
  }

  @ParameterizedTest
  @ValueSource(strings = {"EVAL redis.call('SET','x',1) 0", "MULTI;INCR x;EXEC", "MOVE x 1"})
  void anUnrelatedWriteReadsNoKeyOfABlockedClient(String commands) {
    long alone = rowReadsOf(commands);
    for (int i = 0; i < 50; i++) {
      send(rig.client(), "BLPOP q" + i + " 0");
      send(rig.client(), "XREAD BLOCK 0 STREAMS s" + i + " $");
    }

    assertThat(rowReadsOf(commands)).isLessThanOrEqualTo(alone);
    assertThat(writer.heard).noneMatch(reply -> reply.startsWith("-"));
    assertThat(rig.engine.waitingCount()).isEqualTo(100);
  }

  @Test
  void keysThatAScriptDoesNotDeclareWakeTheirClients() {
    ScriptedClient first = send(rig.client(), "BLPOP q 0");
    ScriptedClient second = send(rig.client(), "BLPOP q 0");
    ScriptedClient reader = send(rig.client(), "SELECT 3", "XREAD BLOCK 0 STREAMS s $");

    send(writer, "EVAL " + PUSH + " 0");
    send(writer, "EVAL redis.call('SELECT',3)redis.call('XADD','s',1,'f','v') 0");

    assertThat(first.heard).containsExactly("*2 $1 q $1 a");
    assertThat(second.heard).containsExactly("*2 $1 q $1 b");
    assertThat(reader.heard).endsWith("*1 *2 $1 s *1 *2 $3 1-0 *2 $1 f $1 v");
  }

  @Test
  void aScriptThatWritesMoreKeysThanAreRecordedWakesClientsToo() {
    ScriptedClient worker = send(rig.client(), "BLPOP q 0");

    send(writer, "EVAL for\ti=0,10000\tdo\tredis.call('SET',i,i)end;" + PUSH + " 0");

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
  }
}
