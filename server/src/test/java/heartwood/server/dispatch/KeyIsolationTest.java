package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.CommandSpec;
import heartwood.server.command.RandomRequests;
import heartwood.server.command.spec.ArgumentDoc;
import heartwood.server.command.spec.CommandTrait;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A user limited to {@code ~a:*} can neither read nor change a key {@code b:…}, by any command of
 * the table, now or in history. Two nodes differ only in the values of those keys, so the user must
 * get the same replies from both. {@code -Disolation.requests=200} runs more for each command.
 */
class KeyIsolationTest {
  private static final int REQUESTS = Integer.getInteger("isolation.requests", 6);
  private static final long SEED = Long.getLong("seed", 1);

  /** Changing users or the retention of history is for administrators, whatever their keys. */
  private static final String COMMANDS = "&* +@all -acl -timeline|set";

  /** The key with number n holds the n-th kind of value. V stands for the node's value. */
  private static final List<String> VALUES =
      List.of(
          "SET K V",
          "HSET K 1 V V 1",
          "RPUSH K V 1 V",
          "SADD K V 1",
          "ZADD K V V V 1",
          "XADD K 1-V 1 V",
          "PFADD K V 1V");

  private static final List<String> GROUPS =
      List.of("string bitmap", "hash", "list", "set", "sorted-set geo", "stream", "hyperloglog");

  private final Random random = new Random(SEED);
  private final RandomRequests requests = new RandomRequests(random, this::valueOf);

  /** The number of the keys that suit the present command, and a moment when all keys existed. */
  private int keyNumber;

  private String moment = "";
  private int tokenCount;

  private static final class Node {
    final DispatchRig rig = new DispatchRig().lead().upgrade();
    final String value;

    Node(String value, String keys) {
      this.value = value;
      asAdmin("ACL SETUSER alice on nopass " + keys + " " + COMMANDS);
    }

    /** Gives each key an old and a present value, and returns a moment between the two. */
    String fill() {
      asAdmin("FLUSHALL");
      write(value);
      String between = "@" + rig.state.applied().present().revision();
      write(value + "0");
      return between;
    }

    private void write(String secret) {
      List<String> commands = new ArrayList<>();
      for (int i = 0; i < VALUES.size(); i++) {
        String number = secret.endsWith("0") ? "10" : "1";
        commands.add(command(i, "a:", number));
        commands.add(command(i, "b:", secret));
      }
      commands.add("XGROUP CREATE b:6 1 0");
      asAdmin(commands.toArray(String[]::new));
    }

    private static String command(int index, String prefix, String value) {
      return VALUES.get(index).replace(" K ", " " + prefix + (index + 1) + " ").replace("V", value);
    }

    /** Every change of a key, and every loss of its old versions, shows in its history. */
    List<String> historyOfSecrets() {
      List<String> commands = new ArrayList<>();
      for (int i = 1; i <= VALUES.size(); i++) {
        commands.add("HISTORY b:" + i + " COUNT 2");
      }
      return asAdmin(commands.toArray(String[]::new));
    }

    List<String> asAdmin(String... commands) {
      return run(rig.proxiedClient(), commands);
    }

    List<String> asAlice(String... commands) {
      return run(rig.proxiedClient().send("AUTH alice x"), commands);
    }

    private List<String> run(ScriptedClient client, String... commands) {
      client.send(commands);
      rig.settle();
      client.isGone = true;
      client.onLeft();
      return client.heard;
    }
  }

  @Test
  void limitedUserReachesNoOtherKey() {
    assertThat(commandsThatReachSecrets("~a:*")).isEmpty();
  }

  /** Shows that the requests are valid enough for the other test to mean something. */
  @Test
  void userWithAllKeysReachesThemByMostCommands() {
    long withKeys = commands(new DispatchRig()).stream().filter(CommandSpec::hasKeys).count();

    List<String> reaching = commandsThatReachSecrets("~*");

    System.out.println(reaching.size() + " commands reach the keys; " + withKeys + " have keys");
    assertThat(reaching).hasSizeGreaterThan((int) withKeys / 2);
  }

  @Test
  void changeFeedShowsNoOtherKey() {
    Node one = new Node("7", "~a:* %W~b:*");
    Node other = new Node("81", "~a:* %W~b:*");
    moment = one.fill();
    other.fill();

    for (String feed : List.of("__changes__:*", "__changes__:b:*", "__changes__:?:1")) {
      for (String request :
          List.of("XREAD STREAMS F 0", "XREAD BLOCK 1 STREAMS F 0", "XRANGE F - +")) {
        for (int turn = 0; turn < 6; turn++) {
          String[] sent =
              wrapped(request.replace(" F ", " " + feed + " "), turn, one.rig.clockMillis);
          assertThat(one.asAlice(sent))
              .isEqualTo(other.asAlice(sent))
              .noneMatch(reply -> reply.contains(" b:"));
        }
      }
    }
    assertThat(one.asAlice("XRANGE __changes__:* - +").get(1)).contains(" a:1 ", " a:7 ");
    assertThat(one.asAdmin("XRANGE __changes__:* - +").get(0)).contains(" b:1 ");
  }

  private static List<CommandSpec> commands(DispatchRig rig) {
    return rig.engine.table().all().stream()
        .filter(command -> !command.isContainer() && !command.has(CommandTrait.LOGS_IN))
        .filter(command -> !command.name().equals("time")) // It fails in the rig.
        .toList();
  }

  private List<String> commandsThatReachSecrets(String keys) {
    Node one = new Node("7", keys);
    Node other = new Node("81", keys);
    List<String> reaching = new ArrayList<>();
    for (CommandSpec command : commands(one.rig)) {
      moment = one.fill();
      other.fill();
      List<String> before = one.historyOfSecrets();
      other.historyOfSecrets();
      String found = "";
      for (int i = 0; i < REQUESTS && found.isEmpty(); i++) {
        String[] sent = wrapped(next(command), i, one.rig.clockMillis);
        if (!one.asAlice(sent).equals(other.asAlice(sent))) {
          found = "read by " + List.of(sent);
        }
      }
      other.historyOfSecrets(); // Both nodes must draw the same random numbers.
      if (!one.historyOfSecrets().equals(before)) {
        found += "changed by " + command;
      }
      if (!found.isEmpty()) {
        reaching.add(found);
      }
    }
    return reaching;
  }

  private String next(CommandSpec command) {
    keyNumber = 1 + random.nextInt(VALUES.size());
    for (int i = 0; i < GROUPS.size(); i++) {
      if (List.of(GROUPS.get(i).split(" ", -1)).contains(command.facts().group())) {
        keyNumber = i + 1;
      }
    }
    return String.join(" ", requests.next(command));
  }

  /** A request alone, or inside one of the commands that run another. */
  private String[] wrapped(String request, int turn, long nowMillis) {
    return switch (turn % 6) {
      case 0 -> new String[] {request};
      case 1 -> new String[] {"AT " + moment + " " + request};
      case 2 -> new String[] {"EVAL return(redis.call(unpack(ARGV))) 0 " + request};
      case 3 -> new String[] {"MULTI", request, "EXEC"};
      case 4 -> new String[] {"CLIENT ASOF " + moment, request};
      default -> new String[] {"ONCE " + nowMillis + "-" + ++tokenCount + " " + request};
    };
  }

  private String valueOf(ArgumentDoc argument) {
    String key = (random.nextInt(4) == 0 ? "a:" : "b:") + keyNumber;
    if (argument.type() != ArgumentDoc.Type.STRING) {
      return argument.type() == ArgumentDoc.Type.PATTERN && random.nextBoolean() ? "b:*" : key;
    }
    return switch (argument.name()) {
      case "time", "from", "to" -> moment;
      case "script" -> "return(redis.call('dump','" + key + "'))";
      case "start", "min" -> random.nextBoolean() ? "0" : "-";
      case "end", "stop", "max" -> random.nextBoolean() ? "99" : "+";
      default -> random.nextInt(6) == 0 ? key : "1";
    };
  }
}
