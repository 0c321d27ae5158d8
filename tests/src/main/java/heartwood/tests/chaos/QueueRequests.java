package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.tests.history.Operation;
import heartwood.tests.history.QueueCall;
import heartwood.tests.history.StreamQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Requests for two queues at a time, and for a third one that elements are moved to. A sorted set
 * and a stream are queues too. Stateless.
 *
 * <p>Some clients wait for an element without a timeout, and disconnect if no reply arrives for a
 * while.
 */
final class QueueRequests {
  private static final int QUEUES = 2;
  private static final String SORTED = "sorted:";
  private static final String STREAM = "stream:";

  /** Timeouts in seconds. 0 means no timeout. */
  private static final List<String> TIMEOUTS = List.of("0", "0.001", "0.033", "0.2", "1");

  private QueueRequests() {}

  /**
   * @param number the element's sequence number; later elements have higher numbers
   */
  static Request any(long epoch, String element, int number, Random random) {
    if (random.nextInt(4) == 0) {
      return anySorted("{" + SORTED + epoch + "}", element, number, random);
    }
    if (random.nextInt(4) == 0) {
      return anyOfStream("{" + STREAM + epoch + "}", element, random);
    }
    String queue = name(epoch, random.nextInt(QUEUES));
    String other = name(epoch, random.nextInt(QUEUES + 1));
    String movedTo = name(epoch, QUEUES);
    String timeout = TIMEOUTS.get(random.nextInt(TIMEOUTS.size()));
    return switch (random.nextInt(10)) {
      case 0, 1, 2, 3 -> push(queue, element, List.of("RPUSH", queue, element));
      case 4 -> pop(List.of(other), 1, List.of("LPOP", other));
      case 5, 6 ->
          other.equals(queue)
              ? pop(List.of(queue), 1, List.of("BLPOP", queue, timeout))
              : pop(List.of(queue, other), 1, List.of("BLPOP", queue, other, timeout));
      case 7 ->
          pop(List.of(other), 3, List.of("BLMPOP", timeout, "1", other, "LEFT", "COUNT", "3"));
      case 8 ->
          request(
              QueueCall.move(queue, movedTo),
              null,
              List.of("BLMOVE", queue, movedTo, "LEFT", "RIGHT", timeout));
      default -> list(queue);
    };
  }

  /** The score of an element is its number, so a sorted set is a queue too. */
  private static Request anySorted(String queue, String element, int number, Random random) {
    String timeout = TIMEOUTS.get(random.nextInt(TIMEOUTS.size()));
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          push(queue, element, List.of("ZADD", queue, Integer.toString(number), element));
      case 3 -> pop(List.of(queue), 1, List.of("ZPOPMIN", queue));
      case 4, 5 -> pop(List.of(queue), 1, List.of("BZPOPMIN", queue, timeout));
      case 6 -> pop(List.of(queue), 3, List.of("BZMPOP", timeout, "1", queue, "MIN", "COUNT", "3"));
      default -> list(queue);
    };
  }

  private static Request anyOfStream(String queue, String element, Random random) {
    String timeout = TIMEOUTS.get(random.nextInt(TIMEOUTS.size()));
    return switch (random.nextInt(8)) {
      case 0, 1, 2, 3 ->
          push(queue, element, StreamQueue.push(queue, element, random.nextBoolean()));
      case 4, 5, 6 -> pop(List.of(queue), 1, StreamQueue.pop(queue, timeout));
      default -> list(queue);
    };
  }

  /**
   * The key of a queue. Queues of one epoch share a hash tag, because redirect ports need all keys
   * of a command in one slot.
   */
  private static String name(long epoch, int number) {
    return "{queue:" + epoch + "}:" + number;
  }

  /** Reads all elements that are left. */
  static Request list(String queue) {
    if (queue.contains(STREAM)) {
      return request(QueueCall.list(queue), null, StreamQueue.list(queue));
    }
    String command = queue.contains(SORTED) ? "ZRANGE" : "LRANGE";
    return request(QueueCall.list(queue), null, List.of(command, queue, "0", "-1"));
  }

  private static Request push(String queue, String element, List<String> words) {
    return request(QueueCall.push(queue, List.of(LongText.shorten(element))), element, words);
  }

  private static Request pop(List<String> queues, int count, List<String> words) {
    return request(QueueCall.pop(queues, count), null, words);
  }

  private static Request request(QueueCall call, @Nullable String element, List<String> words) {
    return new Request(call.queues().get(0), call.kind(), element, words, call);
  }

  /** Converts a successful reply to history operations. */
  static List<Operation> operations(
      QueueCall call, int client, Reply reply, long invokeNanos, long completeNanos) {
    List<String> texts = new ArrayList<>();
    addTexts(reply, texts);
    String queue = texts.stream().filter(call.queues()::contains).findFirst().orElse(null);
    List<String> elements = texts.stream().filter(Workload::isValue).toList(); // Without scores.
    return call.done(client, queue, elements, invokeNanos, completeNanos);
  }

  private static void addTexts(Reply reply, List<String> texts) {
    if (reply instanceof Reply.BulkString bulk) {
      texts.add(LongText.shorten(bulk.value().utf8()));
    } else if (reply instanceof Reply.Array array) {
      array.elements().forEach(element -> addTexts(element, texts));
    }
  }
}
