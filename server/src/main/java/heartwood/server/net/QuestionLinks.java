package heartwood.server.net;

import heartwood.server.pubsub.Exchange;
import heartwood.server.pubsub.Question;
import heartwood.server.pubsub.Tally;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Asks all other nodes, and adds up their answers. The apply thread asks; the rest is confined to
 * the raft loop.
 */
final class QuestionLinks implements Exchange.OtherNodes {
  private final EventLoop raftLoop;
  private final Executor apply;
  private volatile List<QuestionLink> links = List.of();
  private long lastId;

  QuestionLinks(EventLoop raftLoop, Executor apply) {
    this.raftLoop = raftLoop;
    this.apply = apply;
  }

  /** Sets the links to the current members. */
  void follow(Collection<QuestionLink> present) {
    links = List.copyOf(present);
  }

  @Override
  public void ask(Question question, Consumer<Tally> onAnswers) {
    raftLoop.execute(() -> askAll(question, onAnswers));
  }

  private void askAll(Question question, Consumer<Tally> onAnswers) {
    List<QuestionLink> asked = links;
    long id = ++lastId;
    ByteBuffer body = QuestionFormat.encode(id, question);
    Sum sum = new Sum(asked.size() + 1, onAnswers);
    asked.forEach(link -> link.ask(id, body.duplicate(), sum));
    sum.answered(new Tally()); // Completes the sum even if there are no peers to ask.
  }

  void tick() {
    long now = System.nanoTime();
    links.forEach(link -> link.tick(now));
  }

  private final class Sum implements QuestionLink.Waiting {
    private final Consumer<Tally> onAnswers;
    private final Tally total = new Tally();
    private int missing;

    Sum(int missing, Consumer<Tally> onAnswers) {
      this.missing = missing;
      this.onAnswers = onAnswers;
    }

    @Override
    public void answered(Tally answer) {
      total.addAll(answer);
      if (--missing == 0) {
        apply.execute(() -> onAnswers.accept(total));
      }
    }
  }
}
