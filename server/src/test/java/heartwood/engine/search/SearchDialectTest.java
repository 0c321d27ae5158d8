package heartwood.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.api.Test;

class SearchDialectTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @Test
  void settingAppliesToQueriesWithoutADialect() {

    rig.ask(client, "FT.CREATE i SCHEMA t TAG");

    assertThat(rig.ask(client, "CONFIG SET search-default-dialect 5")).startsWith("-ERR");
    assertThat(rig.ask(client, "CONFIG SET search-default-dialect 2")).isEqualTo("+OK");

    assertThat(rig.ask(client, "FT.SEARCH i @u:{a}")).startsWith("-Unknown field");
    assertThat(rig.ask(client, "FT.SEARCH i @u:{a} DIALECT 1")).isEqualTo("*1 :0");
  }
}
