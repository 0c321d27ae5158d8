package heartwood.server.net.reply;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpareOutboxesTest {
  private static int keptOf(int count, int capacityBytes) {
    SpareOutboxes spares = new SpareOutboxes();
    ReplyMemory memory = new ReplyMemory(Runnable::run);
    for (int i = 0; i < count; i++) {
      spares.offer(new Outboxes.Outbox(memory, spares, capacityBytes, 1));
    }
    int kept = 0;
    while (spares.poll() != null) {
      kept++;
    }
    return kept;
  }

  @Test
  void keepsOutboxesUpToEightMegabytes() {
    assertThat(keptOf(200, 64 << 10)).isEqualTo(128);
    assertThat(keptOf(20, 512 << 10)).isEqualTo(16);
    assertThat(keptOf(5, SpareOutboxes.MAX_BYTES)).isEqualTo(4);
    assertThat(keptOf(1, SpareOutboxes.MAX_BYTES + 1)).isZero();
  }
}
