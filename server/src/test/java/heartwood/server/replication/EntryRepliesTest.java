package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.RespVersion;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The replies of the commands in one entry. */
class EntryRepliesTest {
  private static final long NOON = 1_700_000_000_000L;

  private final Replica replica = new Replica();

  EntryRepliesTest() {
    replica.clockMillis = NOON;
  }

  @Test
  void repliesComeInTheOrderOfTheOperations() {
    replica.write(NOON, "a SET n 1", "b GET n", "a INCR n", "b EXISTS none", "a GET n", "b INCR n");

    assertThat(replica.answers)
        .containsExactly("a +OK", "b $1 1", "a :2", "b :0", "a $1 2", "b :3");
  }

  @Test
  void readSeesOnlyEarlierWritesOfItsEntry() {
    replica.write(NOON, "a GET k", "a SET k first", "a GET k", "a SET k second", "a GET k");

    assertThat(replica.answers)
        .containsExactly("a $-1", "a +OK", "a $5 first", "a +OK", "a $6 second");
  }

  @Test
  void eachClientIsAnsweredInItsOwnProtocolAndDatabase() {
    replica.client("b").version = RespVersion.RESP3;
    replica.client("b").database = 1;

    replica.write(NOON, "a SET k 1", "b GET k", "a GET k", "a HSET h f v", "b SET k 2", "b GET k");

    assertThat(replica.answers)
        .containsExactly("a +OK", "b _", "a $1 1", "a :1", "b +OK", "b $1 2");
  }

  @Test
  void commandsWithoutRepliesAreExecutedAndCounted() {
    replica.client("a").isSilent = true;

    replica.write(NOON, "a SET k 1", "a GET k", "b GET k");

    assertThat(replica.answers).containsExactly("a ", "a ", "b $1 1");
  }

  @Test
  void readsBeforeTheFirstEntryAreRefused() {
    replica.read(replica.batch("a GET k"));

    assertThat(replica.answers)
        .containsExactly("a -LOADING Redis is loading the dataset in memory");
  }

  @Test
  void theRepliesOfManyReadsLeaveInPartsAndInOrder() {
    replica.write(1000, "a SET k 1");
    replica.takeAnswers();
    List<String> clients = IntStream.range(0, 800).mapToObj(i -> "c" + i).toList();

    replica.read(
        replica.batch(clients.stream().map(each -> each + " GET k").toArray(String[]::new)));

    assertThat(replica.takeAnswers())
        .isEqualTo(clients.stream().map(each -> each + " $1 1").toList());
    assertThat(replica.largestFlush).isLessThan(clients.size() / 2);
  }
}
