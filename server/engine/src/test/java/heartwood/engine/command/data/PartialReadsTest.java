package heartwood.engine.command.data;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.DataRig;
import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.StrictStore;
import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Proxies;
import java.nio.ByteBuffer;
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
    checkpoint(node, store);
    IntStream.range(0, 2).forEach(i -> node.ask(add + " warm" + i + " " + elements));
    lookups[0] = 0;

    assertThat(node.ask(add + " new " + elements).toString()).isIn("10", "20");

    assertThat(lookups[0]).isOne();
  }

  @Test
  void aChunkWithADamagedKeyIsNotReadAsZeros() {
    MemoryTables file = new MemoryTables();
    VersionedStore store = StrictStore.stepped(file, 1 << 20, VersionedStore.LAST_RULES);
    DataServer node = new DataServer(store);
    node.ask("SET k " + "v".repeat(10_000));
    checkpoint(node, store);
    node.ask("SET other v");
    checkpoint(node, store); // The rows of the last checkpoint stay in memory.
    Table current = file.open("current");
    try (TablesWriter writer = file.write()) {
      byte[] key;
      byte[] row;
      try (TableCursor rows = writer.cursor(current)) {
        rows.seekBefore(ByteBuffer.wrap(new byte[] {KeyLayout.EXPIRY}));
        key = KeyLayout.bytes(rows.key());
        row = KeyLayout.bytes(rows.value());
      }
      writer.delete(current, ByteBuffer.wrap(key));
      key[key.length - 1] ^= 1;
      writer.put(current, key, row);
      writer.commit();
    }
    store.requestRenewal();
    store.refresh();

    assertThatThrownBy(() -> node.ask("GET k")).isInstanceOf(StorageException.DamagedRow.class);
  }

  private static void checkpoint(DataServer node, VersionedStore store) {
    long index = store.applied().index() + 1;
    store.applied(
        new Applied(index, 1, node.revision, node.stampMillis, store.digest(), new byte[0]));
    store.checkpoint();
  }

  private static String numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).collect(joining(" "));
  }
}
