package heartwood.server.net.reply;

import static heartwood.testsupport.Texts.latin1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.server.dispatch.client.ErrorReplies;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoundedReplySinkTest {
  private static final int MB = 1 << 20;

  /** All replies together may have 8 MB, with the margin. */
  private final ReplyMemory memory = new ReplyMemory(Runnable::run, MB, MB, 3 * MB);

  private final BoundedReplySink sink = begin(100);

  private BoundedReplySink begin(long limitBytes) {
    BoundedReplySink begun = new BoundedReplySink(Unpooled.buffer(64).writeZero(10), memory);
    begun.begin(limitBytes);
    return begun;
  }

  private static String end(BoundedReplySink sink) {
    sink.finish();
    return new String(sink.takeCopy(), StandardCharsets.UTF_8);
  }

  @Test
  void anErrorAfterADroppedValueDoesNotHideTheGap() {
    sink.array(2);
    sink.bulk(new byte[200], 0, 200);
    long mark = sink.mark();
    sink.ok();
    sink.rollback(mark);
    sink.error("ERR refused");

    assertThat(sink.isDropped()).isTrue();
  }

  @Test
  void restartedReplyHasNoGap() {
    long mark = sink.mark();
    sink.bulk(new byte[200], 0, 200);
    sink.rollback(mark);

    assertThat(sink.isDropped()).isFalse();
  }

  @Test
  void nullsCountTowardsTheLimit() {
    for (int i = 0; i < 100; i++) {
      sink.nullBulk();
    }

    assertThat(end(sink)).contains(BoundedReplySink.TOO_LARGE);
  }

  /** The longest reply grows on the heap, and then moves to direct memory. */
  @ParameterizedTest
  @ValueSource(ints = {1, 5, 60})
  void shortStringsOfEveryLengthAreEncodedAlikeInAllWays(int rounds) {
    BoundedReplySink reply = begin(6 * MB);
    StringBuilder expected = new StringBuilder();

    for (int i = 0; i < rounds * 128; i++) {
      int length = i % 128;
      String text = Character.toString('a' + i % 26).repeat(length);
      String stored = (char) length + text;
      ByteBuffer buffer = ByteBuffer.wrap(latin1(stored), 1, length);
      reply.bulk(latin1(stored), 1, length);
      reply.bulk(buffer);
      reply.shortBulks(latin1(stored + "\0" + stored));

      assertThat(buffer.position()).isEqualTo(1);
      String bulk = "$" + length + "\r\n" + text + "\r\n";
      expected.append(bulk.repeat(3)).append("$0\r\n\r\n").append(bulk);
    }

    assertThat(reply.isLarge()).isEqualTo(expected.length() > MB);
    assertThat(end(reply)).isEqualTo(expected.toString());
  }

  @Test
  void framesOfEmptyStringsInARunCountTowardsTheLimit() {
    BoundedReplySink reply = new BoundedReplySink(Unpooled.buffer(4096), memory);
    reply.begin(100);

    reply.shortBulks(new byte[17]);

    assertThat(end(reply)).contains(BoundedReplySink.TOO_LARGE);
  }

  @Test
  void unfinishedRepliesShareOneLimit() {
    BoundedReplySink first = begin(6 * MB);
    BoundedReplySink second = begin(6 * MB);

    first.bulk(new byte[5 * MB]);
    second.bulk(new byte[5 * MB]);

    assertThat(end(second)).startsWith("-" + ErrorReplies.NO_REPLY_MEMORY);
    assertThat(end(first).length()).isGreaterThan(5 * MB);
    assertThat(memory.fits(8 * MB)).as("all memory is free again").isTrue();
  }

  @Test
  void largeHeapReservationsShareOneLimit() {
    HeapReservation first = memory.newHeapReservation();
    HeapReservation second = memory.newHeapReservation();
    assertThat(first.tryAdd(MemoryBounds.MAX_REPLY_BYTES)).isTrue();

    assertThat(second.tryAdd(MemoryBounds.MAX_REPLY_BYTES)).isFalse();
    first.release();

    assertThat(second.tryAdd(MemoryBounds.MAX_REPLY_BYTES)).isTrue();
  }

  @Test
  void smallReplyIsNeverDropped() {
    memory.onArrived(100 * MB);
    BoundedReplySink small = begin(MB);

    small.bulk(new byte[60_000]);

    assertThat(small.isDropped()).isFalse();
  }

  @Test
  void markSurvivesTheMoveToDirectMemory() {
    BoundedReplySink large = begin(6 * MB);
    large.array(1);
    long mark = large.mark();
    large.bulk(new byte[2 * MB]);

    large.rollback(mark);
    large.error("ERR late");

    assertThat(large.errorAt(mark)).isEqualTo("ERR late");
    assertThat(end(large)).isEqualTo("*1\r\n-ERR late\r\n");
  }
}
