package heartwood.engine.command.data;

import static heartwood.engine.command.CommandLine.words;

import heartwood.engine.command.RealRedis;
import heartwood.engine.command.Replies;
import heartwood.engine.command.RespChannel;
import heartwood.engine.command.RespTree;
import heartwood.testsupport.Unchecked;
import heartwood.testsupport.commands.CommandFamily;
import heartwood.testsupport.commands.RandomCommands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The differential test at full size: all families of commands, in RESP2 and RESP3, through the
 * proxy ports of a running cluster. <b>It deletes all keys of that cluster.</b>
 *
 * <pre>
 *   DifferentialRun COMMANDS SEED PORT...      -Dredis.server=PATH names another real server
 * </pre>
 *
 * <p>A round begins with empty databases, and sends one family in pipelines to one port. It ends at
 * its first difference, which is printed. After each pass over the families, {@link PushComparison}
 * has a round. The exit code is 1 if there was any.
 */
final class DifferentialRun {
  private static final int ROUND_COMMANDS = 4_000;
  private static final int PUSH_ROUND_COMMANDS = 500;

  /** One pass in so many has mistakes in all families. */
  private static final int MISTAKES_EVERY = Integer.getInteger("mistakes.every", 3);

  private static final int PIPELINE_COMMANDS = 200;
  private static final int SHOWN_COMMANDS = 8;
  private static final int SHOWN_CHARS = 400;

  private static final List<CommandFamily> FAMILIES = List.of(CommandFamily.values());

  private final RealRedis theirs;

  /** A second real server, which shows whether a command is refused without running it there. */
  private final RealRedis probe;

  private final KnownDifferences known;
  private long comparedCount;
  private long errorCount;
  private long differenceCount;
  private long pushFrameCount;
  private boolean isOrdered;

  private DifferentialRun(RealRedis theirs, RealRedis probe) {
    this.probe = probe;
    this.theirs = theirs;
    this.known = new KnownDifferences(theirs);
  }

  public static void main(String[] args) throws IOException {
    long count = Long.parseLong(args[0]);
    long seed = Long.parseLong(args[1]);
    List<Integer> ports = Arrays.stream(args).skip(2).map(Integer::valueOf).toList();
    DifferentialRun run;
    try (RealRedis theirs = RealRedis.start();
        RealRedis probe = RealRedis.start()) {
      run = new DifferentialRun(theirs, probe);
      for (int round = 0; run.comparedCount < count; round++) {
        int pass = round / FAMILIES.size();
        int port = ports.get(pass / 2 % ports.size());
        CommandFamily family = FAMILIES.get(round % FAMILIES.size());
        boolean withMistakes =
            (pass + 1) % MISTAKES_EVERY == 0
                && family != CommandFamily.ORDERED
                && family != CommandFamily.QUEUES;
        run.round(family, seed + round, port, 2 + pass % 2, withMistakes);
        theirs.send("DISCARD"); // A round may end inside a transaction.
        if ((round + 1) % FAMILIES.size() == 0) {
          run.pushRound(seed + round, port, ports.get((pass / 2 + 1) % ports.size()), 2 + pass % 2);
        }
      }
    }
    System.out.printf(
        "compared=%d errorReplies=%d framesInPushRounds=%d differences=%d%n",
        run.comparedCount, run.errorCount, run.pushFrameCount, run.differenceCount);
    System.exit(run.differenceCount == 0 ? 0 : 1);
  }

  /** Some families make mistakes of their own. This adds some to the commands of any family. */
  private Supplier<byte[][]> withMistakes(RandomCommands random, Supplier<byte[][]> family) {
    return () -> {
      byte[][] right = family.get();
      if (words(right).stream().anyMatch(word -> word.startsWith("IFD") || word.contains("\0"))) {
        // Redis 8.8 sends two replies to a malformed digest with GET, and ends a quoted word at
        // NUL.
        return right;
      }
      String[] wrong = random.maybeMistaken(words(right).toArray(String[]::new));
      boolean isComparable =
          !KnownDifferences.needsCarefulArguments(wrong[0])
              || probe.send(wrong).matches("(?s)-ERR (?!no such key).*");
      return isComparable ? RandomCommands.bytes(wrong) : right;
    };
  }

  private record Exchange(byte[][] command, String theirReply) {}

  private void round(CommandFamily family, long seed, int port, int protocol, boolean withMistakes)
      throws IOException {
    RandomCommands random = new RandomCommands(seed);
    Supplier<byte[][]> right = family.commands(random, seed, theirs::has);
    Supplier<byte[][]> commands = withMistakes ? withMistakes(random, right) : right;
    isOrdered = family == CommandFamily.ORDERED;
    try (SocketChannel channel =
        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      RespChannel ours = new RespChannel(channel);
      for (String line : List.of("HELLO " + protocol, "SELECT 0", "FLUSHALL")) {
        theirs.send(line.split(" ", -1));
        ours.write(List.of(line.split(" ", -1)));
        ours.receive();
      }
      for (int i = 0; i < ROUND_COMMANDS; i += PIPELINE_COMMANDS) {
        String difference = firstDifference(askTheirs(commands), ours);
        if (difference != null) {
          report(seed, port, protocol, difference);
          return;
        }
      }
    }
  }

  private void pushRound(long seed, int port, int otherPort, int protocol) throws IOException {
    try (PushComparison pushes = new PushComparison(theirs, port, otherPort, seed)) {
      String difference = pushes.run(PUSH_ROUND_COMMANDS, protocol);
      pushFrameCount += pushes.frameCount();
      if (difference != null) {
        report(seed, port, protocol, difference);
      }
    }
  }

  private void report(long seed, int port, int protocol, String difference) {
    differenceCount++;
    System.out.printf("seed=%d port=%d RESP%d%n%s%n%n", seed, port, protocol, difference);
  }

  private List<Exchange> askTheirs(Supplier<byte[][]> commands) {
    List<Exchange> exchanges = new ArrayList<>();
    while (exchanges.size() < PIPELINE_COMMANDS) {
      byte[][] command = commands.get();
      String reply = theirs.send(words(command).toArray(String[]::new));
      if (!known.isRefusedOnlyThere(reply)) {
        exchanges.add(new Exchange(command, reply));
      }
    }
    return exchanges;
  }

  private @Nullable String firstDifference(List<Exchange> exchanges, RespChannel ours)
      throws IOException {
    // Another thread writes, because a node stops reading from a client that does not read.
    CompletableFuture<Void> written = CompletableFuture.runAsync(() -> write(exchanges, ours));
    List<String> replies = new ArrayList<>();
    while (replies.size() < exchanges.size()) {
      replies.add(ours.receive());
    }
    written.join();
    for (int i = 0; i < exchanges.size(); i++) {
      Exchange each = exchanges.get(i);
      String expected = comparable(each.command, each.theirReply);
      String actual = comparable(each.command, replies.get(i));
      comparedCount++;
      errorCount += each.theirReply.startsWith("-") ? 1 : 0;
      if (!actual.equals(expected)) {
        return describe(
            exchanges.subList(Math.max(0, i + 1 - SHOWN_COMMANDS), i + 1), expected, actual);
      }
    }
    return null;
  }

  private static void write(List<Exchange> exchanges, RespChannel ours) {
    exchanges.forEach(each -> Unchecked.run(() -> ours.write(words(each.command))));
  }

  private String comparable(byte[][] command, String reply) {
    Object tree = RespTree.parse(reply);
    return (isOrdered ? tree : known.comparable(command, tree)) + " types " + RespTree.types(reply);
  }

  private static String describe(List<Exchange> last, String expected, String actual) {
    StringBuilder text = new StringBuilder();
    last.forEach(each -> text.append("  ").append(Replies.shown(each.command)).append('\n'));
    int from =
        Math.max(
            0, Arrays.mismatch(expected.toCharArray(), actual.toCharArray()) - SHOWN_CHARS / 2);
    return text + "theirs: " + excerpt(expected, from) + "\nours:   " + excerpt(actual, from);
  }

  private static String excerpt(String text, int from) {
    return text.substring(from, Math.min(text.length(), from + SHOWN_CHARS));
  }
}
