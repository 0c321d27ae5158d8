package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.Twins;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A logged call has the same result and steps with full caches as with empty ones. */
class ScriptCachesTest {
  private static final String LIBRARY =
      "#!lua name=a\nlocal n = %d redis.register_function('f', function() n = n + 1 return n end)";

  private final Twins twins = new Twins();

  @Test
  void twinThatRestartsBeforeEachEntryAgreesOnAReplacedLibrary() {
    for (int first : List.of(10, 20)) {
      send("FUNCTION", "LOAD", "REPLACE", LIBRARY.formatted(first));
      for (int i = 0; i < 3; i++) {
        assertThat(send("FCALL", "f", "0")).startsWith(":");
      }
    }

    twins.requireEqual(
        twin -> {
          twin.store.checkpoint();
          twin.restart();
        });
  }

  private String send(String... words) {
    return twins.send(List.of(List.of(words))).get(0);
  }
}
