package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.resp.Reply;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.ServerError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Sends common commands to a temporary cluster. The numbers of clients and the lengths of pipelines
 * vary, because small and large batches run different code. Confined to one thread.
 */
final class WarmUpLoad {
  /**
   * A {@code #} stands for a random number, and {@code value} for a value. Strings are the most
   * common.
   */
  private static final List<List<String>> COMMANDS =
      Stream.of(
              "SET key:# value",
              "SET key:# value",
              "SET key:# value",
              "SET key:# value",
              "GET key:#",
              "GET key:#",
              "SET session:# value EX 600",
              "INCR counter:#",
              "DEL key:#",
              "HSET hash:# field value",
              "HGET hash:# field")
          .map(command -> List.of(command.split(" ")))
          .toList();

  private static final int CLIENTS = 32;
  private static final int KEYS = 20_000;
  private static final int MAX_VALUE_BYTES = 200;
  private static final int PIPELINE = 16;

  /** One turn in this many uses many clients, and one in this many uses pipelines. */
  private static final int SELDOM = 8;

  /** Clients connect again after this many turns, so they follow a new leader. */
  private static final int TURNS = 200;

  private final WarmUpCluster cluster;
  private final LongPredicate isEnough;
  private final SplittableRandom random = new SplittableRandom();
  private long successes;

  /**
   * @param isEnough gets the number of commands that have succeeded, after each turn
   */
  WarmUpLoad(WarmUpCluster cluster, LongPredicate isEnough) {
    this.cluster = cluster;
    this.isEnough = isEnough;
  }

  /**
   * Sends commands until it is enough, and returns how many succeeded.
   *
   * @throws IOException when a connection fails, or a command fails for another reason than an
   *     election
   */
  long run() throws IOException {
    do {
      runWithNewClients();
    } while (!isEnough.test(successes));
    return successes;
  }

  private void runWithNewClients() throws IOException {
    List<RespConnection> clients = new ArrayList<>();
    try {
      for (int i = 1; i <= CLIENTS; i++) {
        clients.add(cluster.connect(i < CLIENTS)); // The last one makes a follower forward.
      }
      int turns = 0;
      do {
        int count = isSeldom() ? CLIENTS : 1 + random.nextInt(2);
        turn(clients.subList(0, count), isSeldom() ? PIPELINE : 1);
      } while (++turns < TURNS && !isEnough.test(successes));
    } finally {
      clients.forEach(RespConnection::close);
    }
  }

  private boolean isSeldom() {
    return random.nextInt(SELDOM) == 0;
  }

  /** Each client sends a pipeline of one kind of command. Then all read their replies. */
  private void turn(List<RespConnection> clients, int pipeline) throws IOException {
    List<String> command = COMMANDS.get(random.nextInt(COMMANDS.size()));
    for (RespConnection client : clients) {
      List<List<byte[]>> requests = new ArrayList<>();
      for (int i = 0; i < pipeline; i++) {
        requests.add(request(command));
      }
      client.sendAll(requests);
    }
    for (RespConnection client : clients) {
      for (int i = 0; i < pipeline; i++) {
        count(client.read());
      }
    }
  }

  private void count(Reply reply) throws IOException {
    if (!(reply instanceof Reply.SimpleError error)) {
      successes++;
    } else if (!ServerError.of(reply).isFromFailover()) {
      throw new IOException(error.message());
    }
  }

  private List<byte[]> request(List<String> command) {
    List<byte[]> words = new ArrayList<>();
    String number = Integer.toString(random.nextInt(KEYS));
    for (String word : command) {
      words.add(
          word.equals("value")
              ? new byte[random.nextInt(MAX_VALUE_BYTES)]
              : word.replace("#", number).getBytes(US_ASCII));
    }
    return words;
  }
}
