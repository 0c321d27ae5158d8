package heartwood.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SearchCursorTest {
  private static final String OPEN = "FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 1 MAXIDLE 500";
  private static final String LOST = "-Cursor not found";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  @BeforeEach
  void fill() {
    rig.ask(client, "FT.CREATE i SCHEMA n NUMERIC", "HSET a n 7", "HSET b n 8", "HSET c n 9");
    rig.ask(client, "ACL SETUSER app on nopass ~* +@all");
  }

  /** Returns the command that reads the next page. */
  private String open(ScriptedClient owner) {
    String reply = rig.ask(owner, OPEN);
    assertThat(reply).startsWith("*2 *2 :3 *2 $1 n $1 7 :");
    return "FT.CURSOR READ i " + reply.substring(reply.lastIndexOf(':') + 1);
  }

  @Test
  void otherConnectionReadsTheRowsAsTheyWere() {
    String read = open(client);
    rig.ask(client, "DEL b");

    assertThat(rig.ask(rig.client(), read + " COUNT 5"))
        .isEqualTo("*2 *3 :3 *2 $1 n $1 8 *2 $1 n $1 9 :0");
    assertThat(rig.ask(client, read)).startsWith(LOST);
  }

  @Test
  void purgeEndsTheOpenCursors() {
    String read = open(client);

    rig.ask(client, "DEL b");
    assertThat(rig.ask(client, "TIMELINE PURGE b")).doesNotStartWith("-");

    assertThat(rig.ask(client, read)).startsWith(LOST);
  }

  @Test
  void wordThatLaterNamesAFieldKeepsItsPastAnswer() {
    rig.ask(client, "FT.CREATE o SCHEMA title TEXT", "HSET o:1 title price price none");
    String search = "AT @" + rig.state.revision() + " FT.SEARCH o price RETURN 1 price";

    rig.ask(client, "FT.ALTER o SCHEMA ADD price NUMERIC");

    assertThat(rig.ask(client, search)).contains("o:1");
  }

  @Test
  void cursorNeedsItsUserAndThatUsersCurrentRights() {
    ScriptedClient app = rig.loggedIn("app");
    String read = open(app);

    assertThat(rig.ask(client, read)).startsWith(LOST);
    assertThat(rig.ask(app, read)).contains("$1 8");
    rig.ask(client, "FT.CREATE own PREFIX 1 x SCHEMA n TAG", "ACL SETUSER app resetkeys ~x*");
    assertThat(rig.ask(app, read)).startsWith("-NOPERM");
    assertThat(rig.ask(app, read.replace(" i ", " own "))).startsWith(LOST);
  }

  @Test
  void cursorsOfAUserAreLimitedUntilTheyExpireOrAreDeleted() {
    String first = open(client);
    IntStream.range(1, 128).forEach(i -> open(client));
    assertThat(rig.ask(client, OPEN)).contains("too many cursors");
    open(rig.loggedIn("app"));

    assertThat(rig.ask(client, first.replace("READ", "DEL"))).isEqualTo("+OK");
    String last = open(client);
    rig.clockMillis += 501;
    rig.monotonicNanos += 501_000_000;

    assertThat(rig.ask(client, last)).startsWith(LOST);
    open(client);
  }

  @Test
  void scriptsTransactionsAndThePastRefuseCursors() {
    String read = open(client);

    assertThat(rig.ask(client, "EVAL return(redis.call(unpack(ARGV))) 0 " + OPEN))
        .contains("cursor cannot");
    assertThat(rig.ask(client, "MULTI", "DEL x", read, "EXEC")).contains("cursor cannot");
    assertThat(rig.ask(client, "AT now " + OPEN)).contains("cursor cannot");
  }

  @Test
  void followerThatReadsByItselfStillForwardsCursors() {
    String read = open(client);
    rig.readsAtFollower = true;
    rig.followCommitOf(rig.node.core().lastIndex() + 1);

    rig.proxiedClient().send(OPEN);
    rig.proxiedClient().run(read);

    assertThat(rig.forwarded()).hasSize(2);
  }
}
