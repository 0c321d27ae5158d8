package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import heartwood.engine.keyspace.event.BusiestKeys;
import heartwood.testsupport.commands.RandomCommands;
import org.junit.jupiter.api.Test;

class BusiestKeysTest extends DataRig.OfTexts {
  private final BusiestKeys keys = new BusiestKeys();

  @Test
  void hotKeysAreFoundAmongManyColdOnes() {
    server.keyspace.writer().countIn(keys);
    String value = "v".repeat(1000);
    call("SELECT 3");
    for (int i = 0; i < 3000; i++) {
      call("SET once" + i + " " + value);
      call("HSET busiest a " + value + " b " + value);
      call("SET busy " + value);
    }

    assertThat(keys.top()).extracting(BusiestKeys.Key::name).startsWith("busiest", "busy");
    assertThat(keys.topPrefixes())
        .anyMatch(each -> each.name().equals("once") && each.writtenBytes() > 2_400_000);
    assertThat(keys.top().get(0).database()).isEqualTo(3);
    assertThat(keys.top().get(0).writtenBytes()).isBetween(5_000_000L, 7_500_000L);
  }

  @Test
  void keysWithoutHistoryAreNotBlamedAlsoForTheirEarlierWrites() {
    server.keyspace.writer().countIn(keys);
    String value = " " + "v".repeat(300_000);
    run("SET cache:1" + value, "SET order:1" + value);
    run("TIMELINE SET history-exclude-pattern cache:*", "SET cache:2" + value);

    assertThat(keys.top()).extracting(BusiestKeys.Key::name).containsExactly("order:1");
    assertThat(keys.topPrefixes()).extracting(BusiestKeys.Key::name).containsExactly("order:");
  }

  @Test
  void topTenKeysAreListedWithoutLineBreaks() {
    server.keyspace.writer().countIn(keys);
    for (int i = 0; i < 12; i++) {
      server.call(RandomCommands.bytes(new String[] {"SET", "a:,=\n" + i, "v".repeat(200_000)}));
    }

    assertThat(keys.top()).hasSize(10).allMatch(key -> key.name().startsWith("a:\\x2c\\x3d\\x0a"));
  }
}
