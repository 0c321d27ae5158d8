package heartwood.server.replication;

import static heartwood.testsupport.Proxies.proxy;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.Moment;
import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.command.transaction.TransactionRequest;
import heartwood.server.replication.read.Readers;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.memory.MemoryTables;
import heartwood.testsupport.Proxies;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the rows of commands are announced to the tables, over a disk that the test plays. */
class ColdPagesTest {
  private static final String[] READS = {"c GET a", "c GET b", "c HLEN h", "c GET missing"};

  private final List<ByteBuffer> hinted = new ArrayList<>();
  private final List<ByteBuffer> lookedUp = new ArrayList<>();
  private boolean isCold;
  private boolean isBroken;
  private long diskReads;
  private int samples;
  private final Replica replica = replica();

  @BeforeEach
  void fill() {
    replica.store.stopCachingRows(); // The tests read the same few keys again and again.
    fill(replica);
  }

  private static void fill(Replica replica) {
    replica.write(1000, "c SET a 1", "c SET b 2", "c HSET h f 3");
    replica.store.checkpoint();
    replica.write(1000, "c SET other 4");
    replica.store.checkpoint(); // Now no overlay has the first keys.
    replica.takeAnswers();
  }

  @Test
  void warmCommandsGetNoHintsAndAreRarelyCounted() {
    for (int i = 0; i < 5000; i++) {
      read(READS);
    }

    assertThat(hinted).isEmpty();
    assertThat(samples).isLessThan(1000);
  }

  @Test
  void aColdBatchAnnouncesItsRows() {
    List<String> replies = read(READS);
    turnCold();

    assertThat(read(READS)).isEqualTo(replies);

    assertThat(hinted).hasSize(READS.length).isEqualTo(lookedUp);
  }

  @Test
  void oneCommandAnnouncesAllItsKeys() {
    turnCold();

    read("c MGET a b missing");

    assertThat(hinted).hasSize(3).isEqualTo(lookedUp);
  }

  @Test
  void aLeaderAnnouncesTheWritesOfAnEntryAndTheReadsBetweenThem() {
    turnCold();

    replica.write(1000, "c SET a 5", "c GET b", "c MSET x 1 y 2", "c HSET h g 4");

    assertThat(hinted).hasSize(5).doesNotHaveDuplicates().isSubsetOf(lookedUp);
    assertThat(replica.takeAnswers()).hasSize(4);
  }

  @Test
  void aFollowerThatOnlyAppliesWritesNoticesColdPagesAndAnnouncesItsRows() {
    isCold = true;
    for (int i = 0; i < 100; i++) {
      hinted.clear();
      lookedUp.clear();
      replica.follow(Replica.entry(1000, replica.batch("c INCR x" + i, "c DEL y" + i + " b")));
    }

    assertThat(hinted).hasSize(2).isSubsetOf(lookedUp);
  }

  @Test
  void aTransactionAnnouncesTheKeysOfItsCommands() {
    CommandQueue queued = new CommandQueue();
    queue(queued, "SET", "a", "5");
    queue(queued, "GET", "b");
    CommandBatch batch = new CommandBatch();
    batch.addWrite(
        replica.client("c"),
        TransactionCommands.of(replica.table).run(),
        TransactionRequest.of(ByteBuffer.allocate(0), queued));
    turnCold();

    replica.lead(Replica.entry(1000, batch));

    assertThat(hinted).hasSize(2).isSubsetOf(lookedUp);
  }

  private void queue(CommandQueue queued, String... words) {
    Arguments command = Arguments.of(words);
    queued.add(requireNonNull(replica.table.lookup(command)), command);
  }

  @Test
  void aReadOfThePastAnnouncesTheCurrentRow() {
    Arguments get = Arguments.of("MGET", "a", "b");
    Moment moment = new Moment.Revision(replica.state.revision());
    CommandBatch batch = new CommandBatch();
    batch.addPastRead(
        replica.client("c"),
        HistoryRead.of(moment, requireNonNull(replica.table.lookup(get)), get),
        moment);
    turnCold();

    replica.read(batch);

    assertThat(hinted).hasSize(2).isSubsetOf(lookedUp);
  }

  @Test
  void oneColdPageAmongManyKeysEndsTheHints() {
    String manyKeys = "c MGET a" + " other".repeat(100);
    turnCold();
    read(manyKeys);
    hinted.clear();

    read(READS);

    assertThat(hinted).isEmpty();
  }

  @Test
  void hintsChangeNeitherRepliesNorTheState() {
    Replica warm = new Replica();
    fill(warm);
    turnCold();
    String[] commands = {
      "c SINTERSTORE out a b",
      "c ZUNIONSTORE out 9 a",
      "c LMPOP x a LEFT",
      "c FLUSHDB",
      "c SET b 7",
      "c MSET a 1 b",
      "c SORT b STORE"
    };

    replica.write(1000, commands);
    warm.write(1000, commands);

    assertThat(hinted).isNotEmpty();
    assertThat(replica.takeAnswers()).isEqualTo(warm.takeAnswers());
    assertThat(replica.state.digest()).isEqualTo(warm.state.digest());
  }

  @Test
  void rowsInAnOverlayAndCommandsWithoutKeysAreLeftOut() {
    replica.write(1000, "c SET a new");
    turnCold();

    read("c GET a", "c GET other", "c DBSIZE", "c GET b");

    assertThat(hinted).hasSize(1);
  }

  @Test
  void hintsEndWhenThePagesAreWarmAndReturnWhenTheyAreColdAgain() {
    turnCold();
    isCold = false;
    for (int i = 0; i < 50; i++) {
      read(READS);
    }
    hinted.clear();

    read(READS);
    assertThat(hinted).isEmpty();

    turnCold();
  }

  @Test
  void readsGoToReadersWhileTheyWaitForTheDisk() {
    replica.policy = Readers.Policy.COLD;
    read("c GET a");
    assertThat(replica.readers).isEmpty();
    isCold = true;
    for (int i = 0; i < 10_000 && replica.readers.isEmpty(); i++) {
      read("c GET a");
    }
    assertThat(replica.readers).hasSize(1);
    assertThat(lookedUp).isEmpty();

    isCold = false;
    int handedOver = 0;
    for (; !replica.readers.isEmpty() && handedOver < 10_000; handedOver++) {
      replica.readers.remove(0).run();
      replica.write(1000, "c SET other 5");
      read("c GET a");
    }
    assertThat(handedOver).isEqualTo(Readers.WARM_LOOKUPS);
  }

  @Test
  void aColdReaderAnnouncesItsRows() {
    replica.policy = Readers.Policy.ALWAYS;
    isCold = true;
    for (int i = 0; i < 2; i++) {
      read(READS);
      replica.readers.remove(0).run();
    }

    assertThat(hinted).hasSize(READS.length).isEqualTo(lookedUp);
  }

  @Test
  void aReaderThatFailsStopsTheNodeAndClosesItsSnapshot() {
    replica.policy = Readers.Policy.ALWAYS;
    read("c GET a");
    isBroken = true;

    replica.readers.remove(0).run();

    assertThat(replica.failures).singleElement().isInstanceOf(StorageException.class);
    assertThat(replica.takeAnswers()).isEmpty();
    replica.state.reads().stopReaders();
    replica.store.close(); // Throws if a reader is open.
  }

  /** Reads cold pages until the hints begin. */
  private void turnCold() {
    isCold = true;
    for (int i = 0; i < 10_000 && hinted.isEmpty(); i++) {
      read(READS);
    }
    assertThat(hinted).isNotEmpty();
    hinted.clear();
    lookedUp.clear();
  }

  private List<String> read(String... operations) {
    lookedUp.clear();
    replica.read(replica.batch(operations));
    return replica.takeAnswers();
  }

  private Replica replica() {
    MemoryTables memory = new MemoryTables();
    Tables decorated = Proxies.answering(Tables.class, memory, "read", () -> onDisk(memory.read()));
    return new Replica(memory, decorated, DataServer.newTable());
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
      if (isBroken) {
        throw new StorageException("as planned");
      }
      lookedUp.add(key.duplicate());
      diskReads += isCold ? 1 : 0;
    }
  }
}
