package heartwood.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RespConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * Runs the applications of {@code image/training/commands.txt} against a node, each client on its
 * own thread. That file explains its format. Immutable.
 *
 * @param limit after this time no client begins another round, so a slow machine trains less
 */
record TrainingLoad(Path folder, Duration limit) {
  private static final int NUMBERS = 5000;
  private static final int MAX_VALUE_BYTES = 600;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /**
   * @throws IOException also if a reply is an error
   */
  void run(int port) throws IOException {
    ClientOptions node = ClientOptions.of("127.0.0.1", port).withTimeout(TIMEOUT);
    String text = Files.readString(folder.resolve("commands.txt")).replaceAll("(?m)^#.*\n", "");
    List<Callable<Integer>> clients = new ArrayList<>();
    for (String paragraph : text.strip().split("\n\n", -1)) {
      List<String> lines = paragraph.lines().toList();
      String[] counts = lines.get(0).split(" ", 2);
      for (int i = Integer.parseInt(counts[0]); i > 0; i--) {
        clients.add(
            () -> runClient(node, lines.subList(1, lines.size()), Integer.parseInt(counts[1])));
      }
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<Integer> client : threads.invokeAll(clients)) {
        client.get();
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the number of rounds that it has run. */
  private int runClient(ClientOptions node, List<String> lines, int maxRounds) throws IOException {
    long startNanos = System.nanoTime();
    int rounds = 0;
    try (RespConnection connection = RespConnection.open(node)) {
      do {
        String number = Integer.toString(ThreadLocalRandom.current().nextInt(NUMBERS));
        for (String line : lines) {
          if (rounds == 0 || !line.startsWith("once ")) {
            runPipeline(connection, line.replace("once ", "").replace("%", number));
          }
        }
      } while (++rounds < maxRounds && System.nanoTime() - startNanos < limit.toNanos());
    }
    return rounds;
  }

  private void runPipeline(RespConnection connection, String line) throws IOException {
    String[] commands = line.split(" ; ", -1);
    List<List<byte[]>> requests = new ArrayList<>();
    for (String command : commands) {
      List<byte[]> request = new ArrayList<>();
      for (String word : command.split(" ", -1)) {
        request.add(expand(word).getBytes(UTF_8));
      }
      requests.add(request);
    }
    connection.sendAll(requests);
    for (String command : commands) {
      Reply reply = connection.read();
      while (reply instanceof Reply.Push && !command.startsWith("SUBSCRIBE")) {
        reply = connection.read();
      }
      if (reply instanceof Reply.SimpleError error) {
        throw new IOException(command + ": " + error.message());
      }
    }
  }

  private String expand(String word) throws IOException {
    if (word.equals("VALUE")) {
      return "v".repeat(1 + ThreadLocalRandom.current().nextInt(MAX_VALUE_BYTES));
    }
    if (word.endsWith(".sha")) {
      return DigestUtils.sha1Hex(expand(word.replace(".sha", ".lua")));
    }
    return word.endsWith(".lua") ? Files.readString(folder.resolve(word)) : word;
  }
}
