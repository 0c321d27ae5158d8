package heartwood.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.Main;
import heartwood.tools.console.Subcommand;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

class SubcommandsTest {
  @Test
  void thisModuleAddsItsSubcommandsAsServices() {
    assertThat(Main.commandLine(List.of()).getSubcommands())
        .doesNotContainKeys("simulate", "chaos");
    assertThat(Main.commandLine(ServiceLoader.load(Subcommand.class)).getSubcommands())
        .containsKeys("simulate", "chaos");
  }
}
