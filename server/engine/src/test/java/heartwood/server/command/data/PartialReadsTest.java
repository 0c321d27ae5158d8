package heartwood.server.command.data;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.DataRig;
import heartwood.server.command.DataServer;
import heartwood.server.keyspace.StrictStore;
import heartwood.storage.Applied;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Proxies;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that use a small part of a value read only that part. */
class PartialReadsTest extends DataRig.OfTexts {
  @Test
  void aKnownElementReadsOnlyTheHeaderAndItsRegister() {
    run("PFADD dense " + numbers(4000));
    long before = server.store.reads();

    assertThat(call("PFADD dense 7")).isEqualTo("0");

    assertThat(server.store.reads() - before).isLessThanOrEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource({"SADD, SRANDMEMBER", "HSET, HRANDFIELD", "ZADD, ZRANDMEMBER"})
  void aReadSkipsToTheMembersThatAWriteWouldDraw(String add, String draw) {
    run(add + " k " + numbers(600));
    for (int count : new int[] {1, 9, -1, -9}) {
      String script = " return(redis.call('" + draw + "','k'," + count + ")) 0";
      String logged = call("EVAL" + script);
      long before = server.store.reads();

      assertThat(call("EVAL_RO" + script)).isEqualTo(logged).startsWith("[");

      assertThat(server.store.reads() - before).isLessThan(5);
    }
  }

  @ParameterizedTest
  @CsvSource({"HSET", "SADD", "ZADD"})
  void aNewValueLooksUpOnlyItsKeyInTheFile(String add) {
    int[] lookups = {0};
    MemoryTables file = new MemoryTables();
    Supplier<TablesReader> counting =
        () -> Proxies.before(TablesReader.class, file.read(), "get", () -> lookups[0]++);
    Tables tables = Proxies.answering(Tables.class, file, "read", counting);
    VersionedStore store = StrictStore.stepped(tables, 1 << 20, VersionedStore.LAST_RULES);
    DataServer node = new DataServer(store);
    String elements = numbers(10).replaceAll("\\d", "$0 $0" + "v".repeat(99));
    node.ask(add + " stored " + elements);
    store.applied(new Applied(1, 1, node.revision, node.stampMillis, store.digest(), new byte[0]));
    store.checkpoint();
    IntStream.range(0, 2).forEach(i -> node.ask(add + " warm" + i + " " + elements));
    lookups[0] = 0;

    assertThat(node.ask(add + " new " + elements).toString()).isIn("10", "20");

    assertThat(lookups[0]).isOne();
  }

  private static String numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).collect(joining(" "));
  }
}
