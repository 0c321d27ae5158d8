package heartwood.engine.command.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import heartwood.raft.message.LogEntry;
import heartwood.server.command.ConnectionFamilies;
import heartwood.server.dispatch.AccessCheck;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ACL users, from a client's command through the log to the checks. */
class UsersTest {
  private static final String NO_KEY = "-NOPERM No permissions to access a key";
  private static final String WRONG_PASSWORD = "-WRONGPASS";

  private final DispatchRig rig = new DispatchRig();
  private final ScriptedClient admin = rig.proxiedClient();
  private final Spread spread = new Spread();
  private PasswordChange requirepass =
      new PasswordChange(0, 0, 0, PasswordHash.hashed(ConnectionFamilies.PASSWORD));

  /** What the other nodes have reported. */
  private static final class Spread implements UserSpread {
    Standing standing = Standing.CURRENT;
    boolean isConfirmed = true;
    Map<String, List<String>> configured = Map.of();

    @Override
    public Standing standing() {
      return standing;
    }

    @Override
    public Map<String, List<String>> configuredUsers() {
      return configured;
    }

    @Override
    public boolean isConfirmed(long revision) {
      return isConfirmed;
    }
  }

  @BeforeEach
  void lead() {
    rig.engine
        .logins()
        .attachTo(new Logins.Sources(() -> requirepass, () -> "open-sesame", spread));
    rig.lead();
  }

  private void ok(String command) {
    assertThat(admin.ask(command)).as(command).isEqualTo("+OK");
  }

  private ScriptedClient alice(String rules) {
    ok("ACL SETUSER alice on >wonder " + rules);
    ScriptedClient alice = rig.proxiedClient();
    assertThat(alice.ask("AUTH alice wonder")).isEqualTo("+OK");
    return alice;
  }

  private String logIn(String nameAndPassword) {
    return rig.unknownClient().ask("AUTH " + nameAndPassword);
  }

  private void pass(long seconds) {
    rig.monotonicNanos += seconds * 1_000_000_000;
    rig.context.tick();
    rig.settle();
  }

  private String revision() {
    return "@" + rig.state.applied().present().revision();
  }

  @Test
  void userRunsOnlyItsCommandsOnItsKeys() {
    ScriptedClient alice = alice("~a:* +get +set +acl|whoami");

    assertThat(alice.ask("SET a:1 v")).isEqualTo("+OK");
    assertThat(alice.ask("GET b:1")).isEqualTo(NO_KEY);
    assertThat(alice.ask("DEL a:1"))
        .isEqualTo("-NOPERM User alice has no permissions to run the 'del' command");
    assertThat(alice.ask("ACL WHOAMI")).isEqualTo("$5 alice");
  }

  @Test
  void loginNeedsAnEnabledUserAndOneOfItsPasswords() {
    ok("ACL SETUSER alice on >one >two");
    ok("ACL SETUSER bob >one");
    ok("ACL SETUSER alice <one");

    assertThat(logIn("alice two")).isEqualTo("+OK");
    assertThat(logIn("alice one")).startsWith(WRONG_PASSWORD);
    assertThat(logIn("bob one")).startsWith(WRONG_PASSWORD);
    assertThat(logIn("carol one")).startsWith(WRONG_PASSWORD);
  }

  @Test
  void setUserAppliesAllRulesOrNone() {
    ok("ACL SETUSER alice on ~* +get");
    String before = admin.ask("ACL LIST");

    assertThat(admin.ask("ACL SETUSER alice off ~more")).contains("'~more': Adding a pattern");
    assertThat(admin.ask("ACL SETUSER alice off +nosuch")).contains("'+nosuch': Unknown command");
    assertThat(admin.ask("ACL SETUSER alice off <never")).contains("does not exist");
    assertThat(admin.ask("ACL SETUSER a~b on")).contains("can't contain '~'");
    assertThat(admin.ask("ACL DELUSER alice default")).contains("cannot be removed");

    assertThat(admin.ask("ACL LIST")).isEqualTo(before);
  }

  @Test
  void deletionOfRemovedUsersYieldsToAChangeThatIsLoggedFirst() {
    ok("ACL SETUSER alice on");
    String outdated = deletionOfAlice();
    ok("ACL SETUSER alice +get");

    assertThat(admin.ask(outdated)).isEqualTo(":0");
    assertThat(admin.ask(deletionOfAlice())).isEqualTo(":1");
  }

  private String deletionOfAlice() {
    Arguments request =
        UserWrites.deleteRequest(List.of("alice"), rig.engine.logins().users().table());
    return IntStream.range(0, request.count())
        .mapToObj(request::text)
        .collect(Collectors.joining(" "));
  }

  @Test
  void noPasswordIsLogged() {
    ok("ACL SETUSER alice on >wonderland");
    ok("ACL SETUSER alice <wonderland");
    assertThat(admin.ask("ACL SETUSER alice (>wonderland)")).doesNotContain("wonderland");
    assertThat(admin.ask("ACL SETUSER alice wonderland")).contains("Syntax error");

    StringBuilder logged = new StringBuilder();
    for (LogEntry entry : rig.log.read(1, rig.node.core().lastIndex(), Integer.MAX_VALUE)) {
      logged.append(new String(entry.payload(), ISO_8859_1));
    }
    assertThat(logged).contains("alice").doesNotContain("wonderland");
  }

  @Test
  void followerForwardsOnlyTheHash() {
    rig.follow();

    admin.run("ACL SETUSER alice on >wonderland");

    assertThat(rig.forwardedRequests()).singleElement().asString().contains("alice", "#");
    assertThat(rig.forwardedRequests().get(0)).doesNotContain("wonderland");
  }

  @Test
  void changeIsAnsweredWhenTheNodesConfirmItOrAfterTwoSeconds() {
    spread.isConfirmed = false;
    admin.run("ACL SETUSER alice on");
    pass(1);
    assertThat(admin.heard).isEmpty();
    spread.isConfirmed = true;
    pass(0);
    assertThat(admin.heard).containsExactly("+OK");

    spread.isConfirmed = false;
    admin.run("ACL DELUSER alice bob");
    pass(2);
    assertThat(admin.heard).containsExactly("+OK", ":1");
  }

  @Test
  void writeThatIsLoggedAfterARevocationIsRefused() {
    ScriptedClient alice = alice("~* +@all");

    admin.send("ACL SETUSER alice resetkeys");
    alice.run("SET k v");

    assertThat(alice.heard).containsExactly(NO_KEY);
    admin.heard.clear();
    assertThat(admin.ask("EXISTS k")).isEqualTo(":0");
  }

  @Test
  void newUserOfTheSameNameGivesNoRightsToOldConnections() {
    ScriptedClient old = alice("~* +@all");
    assertThat(admin.ask("ACL DELUSER alice")).isEqualTo(":1");
    alice("~* +@all");

    assertThat(old.ask("GET k")).startsWith("-NOPERM");
  }

  @Test
  void scriptHasTheRightsOfItsCaller() {
    ScriptedClient alice = alice("~a:* +@all -del");

    assertThat(alice.ask("EVAL return(redis.call('set','b:1','v')) 0"))
        .startsWith("-ERR ACL failure in script: No permissions to access a key");
    assertThat(alice.ask("EVAL_RO return(redis.call('get','b:1')) 0"))
        .startsWith("-ERR ACL failure in script");
    assertThat(alice.ask("EVAL return(redis.call('del','a:1')) 0")).contains("the 'del' command");
    assertThat(
            alice.ask(
                "EVAL return{redis.acl_check_cmd('get','a:1'),redis.acl_check_cmd('get','b:1')} 0"))
        .isEqualTo("*2 :1 $-1");
    assertThat(admin.ask("ACL LOG 1")).contains("command", "lua", "del", "alice");
  }

  @Test
  void refusedCommandAbortsItsTransaction() {
    ScriptedClient alice = alice("~a:* +@all");

    alice.run("MULTI", "SET a:1 v", "SET b:1 v", "EXEC");

    assertThat(alice.heard.get(2)).isEqualTo(NO_KEY);
    assertThat(alice.heard.get(3)).startsWith("-EXECABORT");
  }

  @Test
  void queuedCommandsAreCheckedAgainAtExec() {
    ScriptedClient alice = alice("~a:* ~b:* +@all");
    alice.send("MULTI", "SET a:1 v", "SET b:1 v", "ECHO x");
    alice.heard.clear();

    ok("ACL SETUSER alice resetkeys ~a:* -echo");

    assertThat(alice.ask("EXEC")).startsWith("*3 +OK -NOPERM").contains("'echo' command");
    assertThat(admin.ask("EXISTS b:1")).isEqualTo(":0");
  }

  @Test
  void blockedClientGetsNoElementAfterARevocation() {
    ScriptedClient alice = alice("~jobs +@all");
    alice.run("BLPOP jobs 0");

    ok("ACL SETUSER alice resetkeys");
    admin.ask("LPUSH jobs secret");

    assertThat(alice.heard).containsExactly(NO_KEY);
    assertThat(admin.ask("LLEN jobs")).isEqualTo(":1");
  }

  @Test
  void readCategoryDoesNotRevealDeletedValues() {
    ScriptedClient alice = alice("~* +@read +@write +@connection");
    ok("SET k deleted");
    String then = revision();
    admin.ask("DEL k");

    assertThat(alice.ask("AT " + then + " GET k")).contains("NOPERM", "'at'");
    assertThat(alice.ask("HISTORY k")).contains("NOPERM", "'history'");
    assertThat(alice.ask("REWIND k TO " + then)).contains("NOPERM", "'rewind'");
    assertThat(alice.ask("CLIENT ASOF " + then)).contains("NOPERM", "'client|asof'");
    assertThat(alice.ask("AUTH alice~" + then + " wonder")).isEqualTo("+OK");
    assertThat(alice.ask("GET k")).contains("NOPERM", "'at'");

    ok("ACL SETUSER alice +@history");
    assertThat(alice.ask("GET k")).isEqualTo("$7 deleted");
  }

  @Test
  void scriptAndSortInHistoryReadOnlyKeysWhoseHistoryIsAllowed() {
    ScriptedClient alice = alice("~a:* +@all");
    ok("ACL SETUSER alice (%R~* +@read)");
    ok("SET b:1 deleted");
    admin.ask("RPUSH a:list 1");
    String at = "AT " + revision();
    admin.ask("DEL b:1");

    assertThat(alice.ask(at + " EVAL_RO return(redis.call('GET','b:1')) 0")).startsWith("-");
    assertThat(alice.ask(at + " SORT_RO a:list GET b:*")).startsWith("-");
    assertThat(alice.ask(at + " EVAL_RO return(redis.call('LLEN','a:list')) 0")).isEqualTo(":1");
  }

  @Test
  void historyCategoryAloneAllowsNoWriteAndNoOtherRead() {
    ScriptedClient alice = alice("~* +@history +get");
    ok("SET k v");

    assertThat(alice.ask("AT " + revision() + " GET k")).isEqualTo("$1 v");
    assertThat(alice.ask("AT " + revision() + " STRLEN k")).contains("NOPERM", "'strlen'");
    assertThat(alice.ask("REWIND k TO ~1")).contains("NOPERM", "'rewind'");
    assertThat(alice.ask("TIMELINE PURGE k")).contains("NOPERM");
    assertThat(alice.ask("TIMELINE SET history-retention 1s")).contains("NOPERM");
  }

  @Test
  void keysOfACopyBelongToItsUser() {
    ScriptedClient alice = alice("~heartwood:* +@all");
    String foreign = CopyKeys.prefixOf("bob") + "run";
    String own = CopyKeys.prefixOf("alice") + "run";
    ok("SET " + foreign + " secret");

    assertThat(alice.ask("SET " + own + " v")).isEqualTo("+OK");
    for (String request :
        List.of(
            "GET KEY",
            "DEL KEY",
            "RENAME KEY " + own,
            "AT now GET KEY",
            "EVAL return(redis.call('GET','KEY')) 0",
            "FT.CREATE all PREFIX 1 heartwood: SCHEMA f TAG",
            "FT.CREATE all PREFIX 1 heartwood:copy: SCHEMA f TAG")) {
      assertThat(alice.ask(request.replace("KEY", foreign))).as(request).matches("-.*ermission.*");
    }
    ok("ACL SETUSER alice %R~*");
    assertThat(alice.ask("GET " + foreign)).isEqualTo("$6 secret");
    assertThat(alice.ask("DEL " + foreign)).isEqualTo(NO_KEY);
  }

  @Test
  void diffOmitsUnreadableKeys() {
    ScriptedClient alice = alice("~a:* %W~w:* +@all");
    String before = revision();
    ok("MSET a:1 v b:1 v w:1 v");

    assertThat(alice.ask("TIMELINE DIFF " + before + " " + revision()))
        .contains("a:1")
        .doesNotContain("b:1", "w:1");
  }

  @Test
  void rewindNeedsReadAndWriteAccess() {
    ScriptedClient alice = alice("~a:* %R~r:* %W~w:* +@all");
    ok("MSET a:1 old r:1 old w:1 old");
    String then = revision();
    ok("MSET a:1 new r:1 new w:1 new");

    assertThat(alice.ask("REWIND a:1 TO " + then)).contains("restored");
    assertThat(alice.ask("REWIND r:1 TO " + then)).isEqualTo(NO_KEY);
    assertThat(alice.ask("REWIND w:1 TO " + then)).isEqualTo(NO_KEY);
    assertThat(alice.ask("REWIND MATCH a:* TO " + then)).isEqualTo(NO_KEY);
  }

  @Test
  void repeatedKeywordDoesNotHideAKey() {
    ScriptedClient alice = alice("~a:* %R~r:* +@all");
    admin.ask("GEOADD a:geo 13 38 here");

    assertThat(alice.ask("GEORADIUS a:geo 13 38 1 km STORE a:1")).isEqualTo(":1");
    assertThat(alice.ask("GEORADIUS a:geo 13 38 1 km STORE a:1 STORE r:1")).isEqualTo(NO_KEY);
  }

  @Test
  void rulesReferToTheCommandThatTheClientNamed() {
    ScriptedClient alice = alice("~a:* +sort_ro +timeline|set");

    assertThat(alice.ask("SORT a:1")).contains("NOPERM", "'sort'");
    assertThat(alice.ask("SORT_RO a:1")).isEqualTo("*0");
  }

  @Test
  void laterOfRequirepassAndSetUserDecidesTheDefaultPassword() {
    ok("ACL SETUSER default >second");
    assertThat(logIn("secret")).isEqualTo("+OK");
    assertThat(logIn("second")).isEqualTo("+OK");

    requirepass = new PasswordChange(1, 0, 0, PasswordHash.hashed("third"));
    assertThat(logIn("second")).startsWith(WRONG_PASSWORD);
    assertThat(logIn("third")).isEqualTo("+OK");

    ok("ACL SETUSER default <third >fourth");
    assertThat(logIn("second")).startsWith(WRONG_PASSWORD);
    assertThat(logIn("third")).startsWith(WRONG_PASSWORD);
    assertThat(logIn("fourth")).isEqualTo("+OK");
  }

  @Test
  void clientOfAnOpenNodeWithoutALeaderIsLoggedOutByTheClustersPassword() {
    requirepass = new PasswordChange(0, 0, 0, "");
    spread.standing = UserSpread.Standing.UNKNOWN;
    ScriptedClient early = rig.unknownClient();
    rig.engine.logins().greet(early.state());

    requirepass = new PasswordChange(1, 0, 0, PasswordHash.hashed("set meanwhile"));
    spread.standing = UserSpread.Standing.CURRENT;

    assertThat(early.ask("GET k")).startsWith("-NOAUTH");
  }

  /** Protected mode refuses the clients of other machines while the node is open. */
  @Test
  void nodeIsNotOpenWhileItsConfiguredPasswordWaitsForTheLog() {
    requirepass = new PasswordChange(0, 0, 0, "");
    spread.configured = Map.of("app", List.of("on"));
    assertThat(rig.engine.logins().isOpen()).isTrue();

    spread.configured = Map.of("default", List.of("on", "#" + "a".repeat(64)));
    assertThat(rig.engine.logins().isOpen()).isFalse();
  }

  @Test
  void loginWithoutALeaderEndsIfTheNodeLearnsOfAnotherPassword() {
    ScriptedClient confirmed = alice("~* +@all");
    spread.standing = UserSpread.Standing.UNKNOWN;
    ScriptedClient unconfirmed = rig.unknownClient();
    assertThat(unconfirmed.ask("AUTH alice wonder")).isEqualTo("+OK");

    ok("ACL SETUSER alice resetpass >other");
    spread.standing = UserSpread.Standing.CURRENT;

    assertThat(unconfirmed.ask("GET k")).startsWith("-NOAUTH");
    assertThat(confirmed.ask("GET k")).isEqualTo("$-1");
  }

  @Test
  void nodeWithOutdatedUsersHoldsALoginAndThenServesNoData() {
    alice("~* +@all");
    spread.standing = UserSpread.Standing.BEHIND;
    rig.leaderWaitMillis = 5000;
    ScriptedClient client = rig.unknownClient().send("AUTH alice wonder", "PING", "GET k");
    pass(4);
    assertThat(client.heard).isEmpty();

    pass(1);
    pass(5);

    assertThat(client.heard).containsExactly("+OK", "+PONG", "-" + Logins.LOADING);
  }

  @Test
  void rescueUserRepairsALockedCluster() {
    ok("ACL SETUSER default off -@all");
    ScriptedClient rescuer = rig.unknownClient();

    assertThat(rescuer.ask("AUTH rescue guess")).startsWith(WRONG_PASSWORD);
    assertThat(rescuer.ask("AUTH rescue open-sesame")).isEqualTo("+OK");
    assertThat(rescuer.ask("ACL SETUSER default on +@all")).isEqualTo("+OK");
    assertThat(logIn("secret")).isEqualTo("+OK");
  }

  @Test
  void aclLogGroupsEqualDenials() {
    ScriptedClient alice = alice("~a:* +get");
    alice.ask("GET b:1");
    logIn("alice guess");
    alice.ask("GET b:1");

    assertThat(admin.ask("ACL LOG"))
        .startsWith("*2 ")
        .containsSubsequence("count :2", "key", "toplevel", "b:1", "count :1", "auth", "AUTH")
        .doesNotContain("guess");
    ok("ACL LOG RESET");
    assertThat(admin.ask("ACL LOG")).isEqualTo("*0");
  }

  @ParameterizedTest
  @CsvSource({"SUBSCRIBE, -@all", "PSUBSCRIBE, -psubscribe", "SSUBSCRIBE, -@pubsub"})
  void subscriberThatLosesItsCommandIsDisconnected(String command, String rule) {
    ScriptedClient alice = alice("&* +@all");
    alice.ask(command + " news");

    for (String change : List.of("-publish", rule)) {
      assertThat(alice.socket.isOpen()).isTrue();
      ok("ACL SETUSER alice " + change);
      AccessCheck.maybeDisconnect(alice.atNode(), rig.engine.logins());
      rig.settle();
    }

    assertThat(alice.socket.isOpen()).isFalse();
  }
}
