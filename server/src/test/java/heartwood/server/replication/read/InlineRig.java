package heartwood.server.replication.read;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.storage.version.VersionedStore;
import java.util.List;
import java.util.stream.IntStream;

/** Shows where a read runs: on the raft loop, if it is answered beside a stuck apply thread. */
final class InlineRig {
  final DispatchRig rig = new DispatchRig().lead();
  final ScriptedClient client = rig.client();

  InlineRig() {
    rig.allowsCrossSlot = true;
  }

  void requireMoved(String read) {
    release();
    String expected = client.ask(read);

    assertThat(sendInline(read)).as(read).isEmpty();
    assertThat(release()).as(read).containsExactly(expected);
    assertThat(expected).as(read).doesNotStartWith("-");
  }

  /** Returns the replies that need no apply thread. */
  List<String> sendInline(String... commands) {
    client.heard.clear();
    rig.mayStandIn = true;
    rig.isApplyStuck = true;
    client.send(commands);
    rig.settle();
    return List.copyOf(client.heard);
  }

  /** Lets the apply thread run again, and returns all replies since the last commands. */
  List<String> release() {
    rig.mayStandIn = false;
    rig.isApplyStuck = false;
    rig.settle();
    List<String> replies = List.copyOf(client.heard);
    client.heard.clear();
    return replies;
  }

  /** Afterwards no overlay has the rows. This fails if a read has left a cursor open. */
  void checkpoint() {
    VersionedStore store = rig.state.store();
    for (int i = 0; i < 2; i++) {
      client.ask("SET k v");
      store.checkpoint();
    }
  }

  static String words(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(joining());
  }
}
