package heartwood.server.replication;

import static heartwood.server.replication.Replica.entry;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.replication.read.Reads;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The log's time, which decides what has expired. */
class EntryTimeTest {
  private static final long NOON = 1_700_000_000_000L;

  private final Replica replica = new Replica();

  EntryTimeTest() {
    replica.clockMillis = NOON;
  }

  @Test
  void timeNeverGoesBack() {
    replica.write(NOON, "a SET k 1");
    replica.write(NOON - 60_000, "a SET l 1 EX 10");

    assertThat(replica.state.stampMillis()).isEqualTo(NOON);
    replica.read(replica.batch("b PEXPIRETIME l"));
    assertThat(replica.takeAnswers()).endsWith("b :" + (NOON + 10_000));
  }

  @Test
  void emptyEntryAdvancesLogTime() {
    replica.write(NOON, "a SET k 1 PX 100");
    replica.lead(entry(NOON + 100));

    assertThat(replica.state.stampMillis()).isEqualTo(NOON + 100);
    replica.read(replica.batch("b GET k"));
    assertThat(replica.takeAnswers()).endsWith("b $-1");
    assertThat(replica.timeRequests).isZero();
  }

  @Test
  void readOfAKeyExpiredOnlyByTheClockWaitsForLogTimeAsDoLaterReadsOfItsClient() {
    replica.write(NOON, "a SET k 1 PX 100", "a SET l 1");
    replica.takeAnswers();
    replica.clockMillis = NOON + 100;

    replica.read(replica.batch("b GET l", "b EXISTS none", "b GET k", "c GET l"));
    replica.read(replica.batch("b EXISTS l", "d GET l"));
    assertThat(replica.takeAnswers()).containsExactly("b $1 1", "b :0", "c $1 1", "d $1 1");
    assertThat(replica.timeRequests).isEqualTo(1);
    assertThat(replica.state.reads().isTimeWanted()).isTrue();

    replica.lead(entry(NOON + 100));
    assertThat(replica.takeAnswers()).containsExactly("b $-1", "b :1");
    assertThat(replica.state.reads().isTimeWanted()).isFalse();
  }

  @Test
  void onlyTheWaitingClientsUnansweredReadsFail() {
    replica.write(NOON, "a SET k 1 PX 100");
    replica.clockMillis = NOON + 100;
    replica.read(replica.batch("b GET l", "b EXISTS none", "b GET k"));
    replica.read(replica.batch("d GET l", "b GET l"));
    List<Integer> failed = new ArrayList<>();

    replica.state.reads().failAwaitingTime((batch, operation) -> failed.add(operation));

    assertThat(failed).containsExactly(2, 1);
  }

  @Test
  void readOfAFieldExpiredOnlyByTheClockWaitsForLogTime() {
    replica.write(NOON, "a HSET h f 1 g 2", "a HPEXPIRE h 100 FIELDS 1 f");
    replica.takeAnswers();
    replica.clockMillis = NOON + 100;

    replica.read(replica.batch("b HGET h g", "b EXISTS h", "b HLEN h"));
    assertThat(replica.takeAnswers()).containsExactly("b $1 2", "b :1");
    assertThat(replica.timeRequests).isEqualTo(1);

    replica.lead(entry(NOON + 100));
    assertThat(replica.takeAnswers()).containsExactly("b :1");
  }

  @Test
  void entryWithTooEarlyATimestampDoesNotEndTheWait() {
    replica.write(NOON, "a SET k 1 PX 100");
    replica.takeAnswers();
    replica.clockMillis = NOON + 100;
    replica.read(replica.batch("b GET k"));

    replica.lead(entry(NOON + 99));
    assertThat(replica.takeAnswers()).isEmpty();
    assertThat(replica.timeRequests).isEqualTo(1);
    replica.lead(entry(NOON + 100));

    assertThat(replica.takeAnswers()).containsExactly("b $-1");
  }

  /** Else a read that takes long would meet something newly expired each time, and never end. */
  @Test
  void expiryDuringTheWaitCausesNoSecondWait() {
    replica.write(NOON, "a SET k 1 PX 100", "a SET l 1 PX 200");
    replica.takeAnswers();
    replica.clockMillis = NOON + 100;
    replica.read(replica.batch("b GET k", "b GET l"));

    replica.clockMillis = NOON + 300;
    replica.lead(entry(NOON + 100));

    assertThat(replica.takeAnswers()).containsExactly("b $-1", "b $1 1");
    assertThat(replica.timeRequests).isEqualTo(1);
  }

  @Test
  void staleReadsWaitForNothing() {
    replica.write(NOON, "a SET k 1 PX 100");
    replica.takeAnswers();
    replica.clockMillis = NOON + 100;

    replica.state.reads().execute(replica.batch("b GET k", "b EXISTS none"), Reads.Mode.STALE);

    assertThat(replica.answers).containsExactly("b $1 1", "b :0");
    assertThat(replica.timeRequests).isZero();
  }
}
