package heartwood.server.replication;

import heartwood.server.net.MemoryReplies;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Replies as text on one line: {@code $1 x} for a bulk string. Confined. */
public final class RecordedReplies extends MemoryReplies {
  /** What one operation of a client was answered; no text when the client wants none. */
  public record Answer(Client client, String text) {
    @Override
    public String toString() {
      return client + " " + text;
    }
  }

  /** The most answers that one flush has carried. */
  int largestFlush;

  private final Consumer<Answer> onAnswer;
  private final Set<Client> full = new HashSet<>();
  private Runnable onRoom = () -> {};
  private int answerCount;

  /**
   * @param onAnswer hears of every answer when it is flushed
   */
  public RecordedReplies(Consumer<Answer> onAnswer) {
    this.onAnswer = onAnswer;
  }

  /**
   * @param client that has not taken its replies, or takes them now
   */
  public void full(Client client, boolean isNow) {
    if (isNow) {
      full.add(client);
    } else {
      full.remove(client);
      onRoom.run();
    }
  }

  @Override
  public boolean hasRoom(Client client) {
    return !full.contains(client);
  }

  @Override
  public void onRoom(Runnable listener) {
    onRoom = listener;
  }

  @Override
  protected void deliver(Client client, byte[] reply) {
    answerCount++;
    onAnswer.accept(new Answer(client, text(reply, 0, reply.length)));
  }

  @Override
  public void flush() {
    int before = answerCount;
    super.flush();
    largestFlush = Math.max(largestFlush, answerCount - before);
  }
}
