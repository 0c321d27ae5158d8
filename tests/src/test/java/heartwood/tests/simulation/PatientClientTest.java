package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PatientClientTest {
  @Test
  void nodeMayDieAfterItsClientHasEnded() { // Limping seed 15.
    assertThatCode(() -> crashNodeOfClient(true)).doesNotThrowAnyException();
  }

  @Test
  void nodeMustKeepAnActiveClient() {
    assertThatThrownBy(() -> crashNodeOfClient(false))
        .hasMessageStartingWith("n1 keeps its clients");
  }

  private static void crashNodeOfClient(boolean hasClientEnded) {
    Zones.run(
        3,
        0,
        zones -> {
          KeyspaceWorkload workload = (KeyspaceWorkload) zones.simulation.workload();
          PatientClient client = new PatientClient(zones.simulation, workload, zones.node(1));
          client.begin();
          zones.simulation.runFor(200_000);
          if (hasClientEnded) {
            client.end();
          }
          zones.simulation.nodes().get(0).crash();
        });
  }
}
