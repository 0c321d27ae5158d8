package heartwood.engine.command.acl;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.TenantRequests;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A user limited to {@code ~app:*} can neither read nor change a key {@code b:…}, by any command of
 * the table, now or in history. Two nodes differ only in the values of those keys, so the user must
 * get the same replies from both. {@code -Disolation.requests=200} runs more for each command.
 */
class KeyIsolationTest {
  private static final int REQUESTS = Integer.getInteger("isolation.requests", TenantRequests.WAYS);
  private static final long SEED = Long.getLong("seed", 1);

  /** Changing users or the retention of history is for administrators, whatever their keys. */
  private static final String COMMANDS = " &* +@all +@history -acl -timeline|set";

  private final TenantRequests requests = new TenantRequests(SEED);

  private static final class Node {
    final DispatchRig rig = new DispatchRig().lead();
    final String oldValue;
    final String value;

    Node(String oldValue, String value, String rules) {
      this.oldValue = oldValue;
      this.value = value;
      asAdmin(List.of("ACL SETUSER alice on nopass " + rules));
    }

    /** Gives each key an old and a present value, and returns a moment between the two. */
    String fill() {
      asAdmin(List.of("IMPORT END", "FLUSHALL")); // A random request may have begun an import.
      asAdmin(TenantRequests.INDEXES);
      asAdmin(TenantRequests.writes("app:", "1"));
      asAdmin(TenantRequests.writes("b:", oldValue));
      String between = "@" + rig.state.applied().present().revision();
      asAdmin(TenantRequests.removals("b:", oldValue));
      asAdmin(TenantRequests.writes("app:", "10"));
      asAdmin(TenantRequests.writes("b:", value));
      return between;
    }

    /** Every change of a key, and every loss of its old versions, shows in its history. */
    List<String> historyOfSecrets() {
      return asAdmin(TenantRequests.forEachKey("b:", "HISTORY K COUNT 3"));
    }

    List<String> asAdmin(List<String> commands) {
      return run(rig.proxiedClient(), commands);
    }

    List<String> asAlice(List<String> commands) {
      return run(rig.proxiedClient().send("AUTH alice x"), commands);
    }

    private List<String> run(ScriptedClient client, List<String> commands) {
      client.run(commands.toArray(String[]::new));
      rig.engine.pause().end(); // A random request may have begun one.
      client.disconnect();
      rig.settle();
      return client.heard;
    }
  }

  @Test
  void limitedUserReachesNoOtherKey() {
    assertThat(commandsThatReachValues("~app:*")).isEmpty();
  }

  /** Shows that the requests are valid enough for the other test to mean something. */
  @Test
  @Tag("long")
  void userWithAllKeysReachesThemByMostCommands() {
    long withKeys = commands(new DispatchRig()).stream().filter(CommandSpec::hasKeys).count();

    List<String> reaching = commandsThatReachValues("~*");

    System.out.println(reaching.size() + " commands reach the keys; " + withKeys + " have keys");
    assertThat(reaching)
        .hasSizeGreaterThan((int) withKeys / 2)
        .anyMatch(found -> found.contains("ft.search"));
  }

  @Test
  @Tag("long")
  void readerWithoutHistoryLearnsNothingAboutOldValues() {
    String rules = "%R~* &* +@all -@admin -@history -@write +once -acl|genpass";
    Node one = new Node("7", "90", rules);
    Node other = new Node("81", "90", rules);

    assertThat(commandsThatReachSecrets(one, other)).isEmpty();
    assertThat(one.historyOfSecrets()).isNotEqualTo(other.historyOfSecrets());
  }

  @Test
  void changeFeedShowsNoOtherKey() {
    Node one = new Node("7", "70", "~app:* %W~b:*" + COMMANDS);
    Node other = new Node("81", "810", "~app:* %W~b:*" + COMMANDS);
    requests.aimAt(one.fill());
    other.fill();

    for (String feed : List.of("__changes__:*", "__changes__:b:*", "__changes__:*:1")) {
      for (String request :
          List.of("XREAD STREAMS F 0", "XREAD BLOCK 1 STREAMS F 0", "XRANGE F - +")) {
        for (int way = 0; way < TenantRequests.WAYS; way++) {
          List<String> sent =
              requests.wrapped(
                  request.replace(" F ", " " + feed + " "), way, "alice", one.rig.clockMillis);
          assertThat(one.asAlice(sent))
              .isEqualTo(other.asAlice(sent))
              .noneMatch(reply -> reply.contains(" b:"));
        }
      }
    }
    List<String> all = List.of("XRANGE __changes__:* - +");
    assertThat(one.asAlice(all).get(1)).contains(" app:1 ", " app:7 ");
    assertThat(one.asAdmin(all).get(0)).contains(" b:1 ");
  }

  private static List<CommandSpec> commands(DispatchRig rig) {
    return rig.engine.table().all().stream()
        .filter(command -> !command.isContainer() && !command.has(CommandTrait.LOGS_IN))
        .filter(command -> !command.name().equals("time")) // It fails in the rig.
        .toList();
  }

  private List<String> commandsThatReachValues(String keys) {
    return commandsThatReachSecrets(
        new Node("7", "70", keys + COMMANDS), new Node("81", "810", keys + COMMANDS));
  }

  private List<String> commandsThatReachSecrets(Node one, Node other) {
    List<String> reaching = new ArrayList<>();
    List<String> before = List.of();
    boolean isIntact = false;
    for (CommandSpec command : commands(one.rig)) {
      if (!isIntact) {
        requests.aimAt(one.fill());
        other.fill();
        before = one.historyOfSecrets();
        other.historyOfSecrets();
      }
      isIntact = command.isRead();
      String found = "";
      for (int i = 0; i < REQUESTS && found.isEmpty(); i++) {
        List<String> sent =
            requests.wrapped(requests.next(command), i, "alice", one.rig.clockMillis);
        if (!one.asAlice(sent).equals(other.asAlice(sent))) {
          found = "read by " + sent;
        }
      }
      other.historyOfSecrets(); // Both nodes must draw the same random numbers.
      if (!one.historyOfSecrets().equals(before)) {
        found += "changed by " + command;
        isIntact = false;
      }
      if (!found.isEmpty()) {
        reaching.add(found);
      }
    }
    return reaching;
  }
}
