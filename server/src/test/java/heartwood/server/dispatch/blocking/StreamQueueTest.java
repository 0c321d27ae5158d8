package heartwood.server.dispatch.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.api.Test;

/** Clients that block in XREADGROUP CLAIM. */
class StreamQueueTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient worker = rig.client();
  private final ScriptedClient other = rig.client();

  @Test
  void blockedClientClaimsAnEntryOnceItIsIdle() {
    deliverOneToAnn();
    worker.run("XREADGROUP GROUP g bob BLOCK 0 CLAIM 200 STREAMS s >");
    long index = rig.log.lastIndex();

    pass(199);
    assertThat(worker.heard).isEmpty();
    assertThat(rig.log.lastIndex()).isEqualTo(index);

    pass(1);
    assertThat(worker.heard).singleElement().asString().endsWith("1-0 *2 $1 f $1 v :200 :1");
  }

  @Test
  void clientThatDoesNotClaimHoldsUpNoOther() {
    deliverOneToAnn();
    other.run("XREADGROUP GROUP g ann BLOCK 0 STREAMS s >");
    worker.run("XREADGROUP GROUP g bob BLOCK 0 CLAIM 200 STREAMS s >");

    pass(200);

    assertThat(worker.heard).hasSize(1);
  }

  @Test
  void releasedEntryGoesToABlockedClientAtOnce() {
    deliverOneToAnn();
    worker.run("XREADGROUP GROUP g bob BLOCK 0 CLAIM 60000 STREAMS s >");

    other.run("XNACK s g FAIL IDS 1 1");

    assertThat(worker.heard).singleElement().asString().contains("1-0");
  }

  @Test
  void searchForIdleEntriesContinuesAfterTheUpgradeToVersion8() {
    OldCluster old = new OldCluster(7);
    old.ask(
        "EVAL for\ti=1,2100\tdo\tredis.call('XADD','s',i,'f','v')end 0",
        "XGROUP CREATE s g 0",
        "XREADGROUP GROUP g ann STREAMS s >",
        "XTRIM s MAXLEN 1");
    String claim = "XREADGROUP GROUP g bob BLOCK 0 CLAIM 0 STREAMS s >";
    assertThat(old.retry(claim)).isEmpty();

    ScriptedClient bob = old.upgrade().client().run(claim);
    old.rig.elapse(1000);
    old.rig.tick();

    assertThat(bob.heard).singleElement().asString().contains("2100-0");
  }

  private void deliverOneToAnn() {
    other.run("XADD s 1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g ann STREAMS s >");
  }

  private void pass(long millis) {
    rig.clockMillis += millis;
    rig.tick();
  }
}
