package heartwood.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchRightsTest {
  private final DispatchRig rig = new DispatchRig().lead();

  @ParameterizedTest
  @CsvSource({
    "+@all -@dangerous, -NOPERM, +OK",
    "+@all -@dangerous +ft.dropindex, +OK, +OK",
    "+@write, +OK, +OK",
    "+@dangerous, -NOPERM, -NOPERM"
  })
  void onlyADropWithDocumentsIsDangerous(String rules, String withDocuments, String plain) {
    rig.ask(rig.client(), "FT.CREATE a SCHEMA t TAG", "FT.CREATE b SCHEMA t TAG");
    rig.ask(rig.client(), "ACL SETUSER app on nopass ~* " + rules);
    ScriptedClient app = rig.loggedIn("app");

    assertThat(rig.ask(app, "FT.DROPINDEX a")).startsWith(plain);
    assertThat(rig.ask(app, "FT.DROPINDEX b dd")).startsWith(withDocuments);
  }
}
