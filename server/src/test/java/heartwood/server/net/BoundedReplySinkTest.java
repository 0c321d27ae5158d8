package heartwood.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class BoundedReplySinkTest {
  private final BoundedReplySink sink = new BoundedReplySink(Unpooled.buffer(64), 100);

  @Test
  void anErrorAfterADroppedValueDoesNotHideTheGap() {
    sink.array(2);
    sink.bulk(new byte[200], 0, 200);
    long mark = sink.mark();
    sink.ok();
    sink.rollback(mark);
    sink.error("ERR refused");

    assertThat(sink.takeOverflow()).isTrue();
  }

  @Test
  void restartedReplyHasNoGap() {
    long mark = sink.mark();
    sink.bulk(new byte[200], 0, 200);
    sink.rollback(mark);

    assertThat(sink.takeOverflow()).isFalse();
  }
}
