package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.memory.MemoryTables;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the reads of a batch are announced to the tables, over a disk that the test plays. */
class ColdPagesTest {
  private static final String[] READS = {"c GET a", "c GET b", "c HLEN h", "c GET missing"};

  private final List<ByteBuffer> hinted = new ArrayList<>();
  private final List<ByteBuffer> lookedUp = new ArrayList<>();
  private boolean isCold;
  private long diskReads;
  private int samples;
  private final Replica replica = replica();

  @BeforeEach
  void fill() {
    replica.write(1000, "c SET a 1", "c SET b 2", "c HSET h f 3");
    replica.store.checkpoint();
    replica.write(1000, "c SET other 4");
    replica.store.checkpoint(); // Now no overlay has the first keys.
    replica.takeAnswers();
  }

  @Test
  void warmReadsGetNoHintsAndAreRarelyCounted() {
    for (int i = 0; i < 500; i++) {
      read(READS);
    }

    assertThat(hinted).isEmpty();
    assertThat(samples).isEqualTo(4); // Before and after two batches.
  }

  @Test
  void afterAColdBatchTheNextOneAnnouncesItsRows() {
    isCold = true;
    List<String> replies = read(READS);
    assertThat(hinted).isEmpty();

    assertThat(read(READS)).isEqualTo(replies);

    assertThat(hinted).hasSize(READS.length).isEqualTo(lookedUp);
  }

  @Test
  void rowsInAnOverlayAndCommandsWithoutOneKeyAreLeftOut() {
    isCold = true;
    read(READS);
    replica.write(1000, "c SET a new");

    read("c GET a", "c GET other", "c DBSIZE", "c =+PONG", "c MGET a other", "c GET b");

    assertThat(hinted).hasSize(1);
  }

  @Test
  void hintsEndWhenThePagesAreWarmAndReturnWhenTheyAreColdAgain() {
    isCold = true;
    read(READS);
    isCold = false;
    read(READS);
    hinted.clear();

    read(READS);
    assertThat(hinted).isEmpty();

    isCold = true;
    for (int i = 0; i < 300; i++) {
      read(READS);
    }
    assertThat(hinted).isNotEmpty();
  }

  private List<String> read(String... operations) {
    lookedUp.clear();
    replica.state.executeReads(replica.batch(operations));
    return replica.takeAnswers();
  }

  private Replica replica() {
    MemoryTables memory = new MemoryTables();
    Tables decorated =
        proxy(
            Tables.class,
            (self, method, arguments) ->
                method.getName().equals("read")
                    ? onDisk(memory.read())
                    : method.invoke(memory, arguments));
    return new Replica(memory, decorated, Replica.DATA);
  }

  private TablesReader onDisk(TablesReader reader) {
    return proxy(
        TablesReader.class,
        (self, method, arguments) -> {
          switch (method.getName()) {
            case "diskReads" -> {
              samples++;
              return diskReads;
            }
            case "readAhead" ->
                ((List<?>) arguments[1]).forEach(key -> hinted.add(ByteBuffer.wrap((byte[]) key)));
            case "get" -> onGet((Table) arguments[0], (ByteBuffer) arguments[1]);
            default -> {}
          }
          return method.invoke(reader, arguments);
        });
  }

  private void onGet(Table table, ByteBuffer key) {
    if (table.name().equals("current")) {
      lookedUp.add(key.duplicate());
      diskReads += isCold ? 1 : 0;
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
