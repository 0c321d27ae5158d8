package heartwood.server.net.reply;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.RespVersion;
import heartwood.server.net.connection.SteppedLoop;
import heartwood.server.replication.TestClient;
import heartwood.server.threads.Loop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxesTest {
  private int sentOutboxes;
  private final Loop loop = new SteppedLoop(this::runOnLoop, () -> 0);
  private final Outboxes outboxes = new Outboxes(Runnable::run);
  private final List<String> answers = new ArrayList<>();
  private final TestClient first = new TestClient("first", loop, outboxes.replyMemory(), answers);
  private final TestClient second = new TestClient("second", loop, outboxes.replyMemory(), answers);

  /** A read may fail after the head of its array. No other reply may begin with that head. */
  @Test
  void unfinishedReplyIsDiscarded() {
    outboxes.begin(first, RespVersion.RESP2).integer(1);
    outboxes.end();
    outboxes.begin(first, RespVersion.RESP2).array(20); // And then its read failed.

    outboxes.begin(second, RespVersion.RESP2).error("UNCERTAIN");
    outboxes.end();
    outboxes.begin(first, RespVersion.RESP2).array(20); // Another one.
    outboxes.flush();

    assertThat(answers).containsExactly("first :1", "second -UNCERTAIN");
  }

  /** Otherwise each spare outbox would grow to the largest batch, and few could be kept. */
  @Test
  void longRepliesFillSeveralOutboxesInOrder() {
    addLongReplies(50);
    outboxes.flush();

    assertThat(sentOutboxes).isEqualTo(10);
    assertThat(answers).hasSize(50).isSorted();
  }

  /** An entry's replies follow its statistics, so that INFO shows a client its own writes. */
  @Test
  void repliesWaitForTheEndOfTheirBatchUpToAMegabyte() {
    addLongReplies(100);
    assertThat(answers).isEmpty();

    addLongReplies(10);
    assertThat(answers).hasSizeGreaterThan(100);
  }

  private void addLongReplies(int count) {
    for (int i = 0; i < count; i++) {
      outboxes.begin(first, RespVersion.RESP2).bulk("%010000d".formatted(i));
      outboxes.end();
    }
  }

  private void runOnLoop(Runnable task) {
    sentOutboxes++;
    task.run();
  }
}
