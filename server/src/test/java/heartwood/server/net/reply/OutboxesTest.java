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
  private final Loop loop = new SteppedLoop(Runnable::run, () -> 0);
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
  void longRepliesLeaveBeforeTheirBatchEnds() {
    for (int i = 0; i < 50; i++) {
      outboxes.begin(first, RespVersion.RESP2).bulk("x".repeat(10_000));
      outboxes.end();
    }
    assertThat(answers).hasSizeGreaterThan(40);

    outboxes.flush();
    assertThat(answers).hasSize(50);
  }
}
