package heartwood.engine.cache;

import static heartwood.testsupport.Texts.latin1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RowSize;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.types.string.StringValue;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cache counts and evicts the chunks of a string without a scan, if it was written whole. */
class CachedStringsTest {
  private static final CacheSettings PAGES =
      CacheSettings.NONE.withPatterns(List.of("page:*")).withMaxBytes(1 << 30);

  private final CachedServer node = new CachedServer(new Cache(), PAGES);

  @ParameterizedTest
  @ValueSource(ints = {1025, 4031, 4032, 4033, 8064, 100_000})
  void chunksAreCountedExactlyAndGoWithoutASweep(int length) {
    set("page:1", length);
    assertThat(node.count().bytes())
        .isEqualTo(rows(KeyLayout.DIRECTORY).getSum() + chunks().getSum());

    evict("page:1");

    assertThat(chunks().getCount()).isZero();
    assertThat(rows(KeyLayout.DEAD).getCount()).isZero();
    node.endEntry();
    assertThat(node.count().bytes()).isZero();
  }

  @Test
  void sweepGetsWhatIsTooMuchForOneEviction() {
    set("page:1", 3000 * 4032);
    set("page:2", 2000 * 4032);
    set("page:3", 5000);

    evict("page:1", "page:2", "page:3");

    assertThat(chunks().getCount()).isEqualTo(2000);
    node.server.sweepRows = Integer.MAX_VALUE;
    node.endEntry();
    assertThat(chunks().getCount()).isZero();
  }

  @Test
  void valueThatHistoryShowsUnderAnotherNameKeepsItsChunks() {
    set("order:1", 5000);
    long before = node.server.revision;
    node.run("RENAME order:1 page:1");

    evict("page:1");

    requireValueAt(before, "order:1");
  }

  @Test
  void valueThatIsOlderThanTheSettingKeepsItsChunks() {
    set("view:1", 5000);
    long before = node.server.revision;
    node.change(PAGES.withPatterns(List.of("page:*", "view:*")));

    evict("view:1");

    requireValueAt(before, "view:1");
  }

  @Test
  void stringThatIsEditedAndDeletedInOneSaveStopsCounting() {
    set("page:1", 5000);

    write(
        keyspace -> {
          StringValue string = StringValue.open(keyspace, latin1("page:1"));
          string.append(new byte[9000], 0, 9000);
          keyspace.writer().remove(string.entry());
        });

    node.endEntry();
    assertThat(node.cache.miscounts()).isZero();
    assertThat(node.count().bytes()).isZero();
  }

  private void set(String key, int length) {
    write(keyspace -> StringValue.open(keyspace, latin1(key)).set(latin1("v".repeat(length))));
    node.endEntry();
  }

  /** Leaves its entry open, so that nothing is swept yet. */
  private void evict(String... keys) {
    write(
        keyspace -> {
          Eviction eviction = new Eviction(keyspace);
          eviction.run(
              ByteBuffer.wrap(
                  Eviction.encode(
                      Stream.of(keys).map(key -> keyspace.rowKey(0, latin1(key))).toList())));
          assertThat(eviction.evictedCount()).isEqualTo(keys.length);
        });
  }

  private void write(Consumer<Keyspace> change) {
    node.server.lifecycle.begin(node.store.write(++node.server.revision), node.server.context());
    change.accept(node.server.keyspace);
    node.server.lifecycle.commit();
  }

  private void requireValueAt(long revision, String key) {
    node.endEntry();
    node.store.checkpoint();
    assertThat(chunks().getCount()).isEqualTo(2);
    assertThat(node.server.callAt(revision, CommandLine.parse("GET " + key)))
        .asString()
        .contains("v".repeat(5000));
  }

  private LongSummaryStatistics chunks() {
    return rows(KeyLayout.objectPosition(0)[0]);
  }

  /** The stored sizes of a table's rows. */
  private LongSummaryStatistics rows(byte table) {
    LongSummaryStatistics sizes = new LongSummaryStatistics();
    try (Cursor rows =
        node.store.read().scan(new byte[] {table}, new byte[] {(byte) (table + 1)})) {
      while (rows.next()) {
        sizes.accept(RowSize.storedBytes(rows.key().remaining(), rows.value().remaining()));
      }
    }
    return sizes;
  }
}
