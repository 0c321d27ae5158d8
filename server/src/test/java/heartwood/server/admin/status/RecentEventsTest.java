package heartwood.server.admin.status;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.event.DestructiveWrites.Kind;
import heartwood.engine.keyspace.event.DestructiveWrites.Total;
import heartwood.engine.keyspace.event.DestructiveWrites.Undo;
import heartwood.raft.message.NodeId;
import heartwood.server.command.FakeNode;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.NodeReport.Event;
import heartwood.server.report.OpenFlush;
import heartwood.server.report.SlowLog;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What node 1 says about the others. */
class RecentEventsTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Set<NodeId> BOTH = Set.of(SELF, OTHER);

  private static final Caller CALLER =
      new Caller() {
        @Override
        public String address() {
          return "127.0.0.1:1234";
        }

        @Override
        public String name() {
          return "";
        }
      };

  private final Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
  private final LiveConfig config = new LiveConfig(ServerConfig.defaults(), null);
  private final SlowLog slowLog = new SlowLog(config, clock);
  private final RecentEvents events =
      new RecentEvents(SELF, slowLog, clock, List.of(), event -> {});

  @Test
  void slowCommandsAndFlushesDoNotPushOutAnElection() throws Exception {
    CommandObserver observer = new CommandObserver(slowLog);
    CommandSpec keys = requireNonNull(new FakeNode().table.named("keys"));
    events.onLeader("n2", 1, 0);

    for (int i = 1; i <= 100; i++) {
      observer.ran(keys, Arguments.of("KEYS", "*"), CALLER, 0, 1_000_000_000, null, 0);
      events.add("stall", "KEYS took 1 s");
      events.refresh(BOTH, Set.of(), BOTH, 0);
      events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(0), 1), "ada", i, 0);
    }

    assertThat(events.events()).extracting(Event::kind).contains("elected", "slow", "flush");
  }

  @Test
  void rewindsOfOneUserAreOneEventUntilAPauseOrAFlush() {
    for (int i = 0; i < 3000; i++) {
      events.onDestructiveWrite(new Total(Kind.REWIND, List.of(i % 3), 2), "ada", 10 + i, i * 100L);
    }
    events.onDestructiveWrite(new Total(Kind.REWIND, List.of(0), 1), "bob", 4000, 300_000);
    events.onDestructiveWrite(new Total(Kind.REWIND, List.of(0), 1), "bob", 4001, 400_000);
    events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(0), 1), "bob", 4002, 400_000);
    events.onDestructiveWrite(new Total(Kind.REWIND, List.of(0), 1), "bob", 4003, 400_000);

    assertThat(events.events())
        .extracting(Event::text)
        .containsExactly(
            "n1 started",
            "User ada rewound 6,000 keys in databases 0, 1 and 2 (revisions @10 to @3009)",
            "User bob rewound 1 key in database 0 (revision @4000)",
            "User bob rewound 1 key in database 0 (revision @4001)",
            "User bob flushed 1 key in database 0 (revision @4002)",
            "User bob rewound 1 key in database 0 (revision @4003)");
  }

  @Test
  void flushIsUndoneWhenAllItsDatabasesWereRewoundPastIt() {
    events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(0, 3), 2), "ada", 10, 0);

    events.onUndo(new Undo(0, 9, 10));
    events.onUndo(new Undo(3, 10, 20));
    events.onUndo(new Undo(3, 5, 9));
    events.onUndo(new Undo(4, 9, 10));
    assertThat(requireNonNull(events.events().get(1).change()).isUndone()).isFalse();

    events.onUndo(new Undo(3, 5, 20));
    assertThat(requireNonNull(events.events().get(1).change()).isUndone()).isTrue();
  }

  @Test
  void routineFlushesDoNotPushOutThatOfAnotherDatabase() {
    events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(0), 2), "ada", 10, 0);

    for (int revision = 11; revision <= 100; revision++) {
      events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(1), 1), "cache", revision, 0);
    }

    assertThat(OpenFlush.among(events.events(), 0))
        .extracting(OpenFlush::revision)
        .hasSize(20)
        .startsWith(100L)
        .endsWith(82L, 10L);
  }

  @Test
  void flushesAreDescribedAgainOnlyAfterAChange() {
    events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(3), 2), "ada", 10, 0);
    assertThat(events.dataEvents()).hasSize(1).isSameAs(events.dataEvents());

    events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(4), 2), "ada", 11, 0);
    assertThat(OpenFlush.among(events.dataEvents(), 0)).hasSize(2);

    events.onUndo(new Undo(3, 5, 20));
    assertThat(OpenFlush.among(events.dataEvents(), 0)).hasSize(1);
  }

  @Test
  void rewindsDoNotPushOutAFlush() {
    events.onDestructiveWrite(new Total(Kind.FLUSH, List.of(0), 2), "ada", 10, 0);

    for (int i = 0; i < 30; i++) {
      events.onDestructiveWrite(new Total(Kind.REWIND, List.of(1), 1), "user" + i, 11 + i, 0);
    }

    assertThat(events.events()).extracting(Event::kind).hasSize(21).contains("flush");
  }

  @Test
  void nodeThatNeverAnsweredIsNotReportedAsLost() {
    events.refresh(BOTH, Set.of(OTHER), BOTH, 0);
    events.refresh(BOTH, Set.of(), BOTH, 0);
    assertThat(events.events()).extracting(Event::text).containsExactly("n1 started");

    events.refresh(BOTH, Set.of(OTHER), BOTH, 0);
    events.refresh(BOTH, Set.of(), BOTH, 0);
    assertThat(events.events())
        .extracting(Event::text)
        .containsExactly("n1 started", "n2 stopped answering n1", "n2 answers n1 again");
  }

  @Test
  void removedNodeIsNotReportedAsBack() {
    events.refresh(BOTH, Set.of(), BOTH, 0);
    events.refresh(BOTH, Set.of(OTHER), BOTH, 0);

    events.refresh(Set.of(SELF), Set.of(), Set.of(SELF), 0);

    assertThat(events.events())
        .extracting(Event::text)
        .containsExactly("n1 started", "n2 stopped answering n1", "The voters are now [n1]");
  }

  @Test
  void eventNamesTheNodeThatLostItsLeader() {
    events.onLeader("n2", 1, 0);
    events.onLeader(null, 1, 0);
    events.onLeader("n1", 2, 0);
    events.onLeader(null, 2, 0);

    assertThat(events.events())
        .extracting(Event::text)
        .contains("n1 lost its leader n2", "n1 no longer leads");
  }
}
