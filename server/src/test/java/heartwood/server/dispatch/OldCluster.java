package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Login;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.TransactionRequest;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.core.SplitMix64;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.ConfigEntry;
import heartwood.server.replication.Deadlines;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.StepBudget;
import heartwood.server.replication.TestClient;
import heartwood.server.replication.apply.CapturedReplies;
import heartwood.server.replication.apply.FeedReader;
import heartwood.server.replication.read.Reads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster whose leader runs an old release, at a version at which no node of this build serves.
 * It logs a test's commands as that release did, and the node of a {@link DispatchRig} follows it.
 * The replies are those that this follower computes. Confined to one thread.
 *
 * <pre>
 *   OldCluster old = new OldCluster(3);
 *   old.ask("SET k old");
 *   DispatchRig rig = old.upgrade();
 * </pre>
 */
public final class OldCluster {
  // The versions from which a leader logged these things.
  private static final int BUDGET_SINCE = 3;
  private static final int SLICES_SINCE = 3;
  private static final int NAMES_SINCE = 4;
  private static final int STEP_BUDGET_SINCE = 5;

  /** The follower. It serves clients only after {@link #upgrade}. */
  public final DispatchRig rig;

  private final int version;
  private final CommandTable table;
  private final CapturedReplies replies;
  private final SplitMix64 seeds = new SplitMix64(1);

  public OldCluster(int version) {
    this(version, Map.of());
  }

  /** The follower has these values in its configuration. */
  public OldCluster(int version, Map<SharedSetting, String> firstValues) {
    this.version = version;
    rig = DispatchRig.atVersion(version, firstValues).follow();
    table = rig.engine.table();
    replies = new CapturedReplies(rig.state);
    if (version < BUDGET_SINCE) {
      append(new EntryProposal(List.of(), 0, version, rig.clockMillis, nextSeed(), fate -> {}));
    } else {
      setBudget(rig.budgetBytes);
    }
  }

  public void setBudget(long bytes) {
    ConfigEntry entry = ConfigEntry.withBudget(Login.DEFAULT_NUMBER, bytes);
    rig.followNext(entry.seal(version, rig.clockMillis, nextSeed(), isCommitted -> {}).payload());
  }

  /** All members get this release. The rig's node becomes their leader, and raises the version. */
  public DispatchRig upgrade() {
    rig.upgrade().lead().report();
    assertThat(rig.state.applied().clusterVersion()).isEqualTo(ClusterVersion.LATEST);
    return rig;
  }

  /** Like {@link #run}, and returns the last reply. */
  public String ask(String... commands) {
    return run(commands).get(commands.length - 1);
  }

  /**
   * Sends commands on a new connection. Each write is an entry of its own. A read is logged only
   * inside a transaction.
   */
  public List<String> run(String... commands) {
    Session session = new Session();
    return Stream.of(commands).map(command -> session.call(wordsOf(command))).toList();
  }

  /** Logs writes in one entry, and returns their replies. */
  public List<String> runInOneEntry(List<String> commands) {
    CommandBatch batch = new CommandBatch();
    TestClient client = new TestClient("");
    for (String command : commands) {
      batch.addWrite(client, specOf(wordsOf(command)), wordsOf(command));
    }
    return log(batch);
  }

  /** Logs the first attempt of a blocking command. It has no reply if the client must wait. */
  public List<String> retry(String command) {
    Arguments words = wordsOf(command);
    Arguments request =
        BlockedRetry.request(0, 0, specOf(words), words, 0, true, BlockedRetry.ANY_KEY);
    CommandBatch batch = new CommandBatch();
    batch.addWrite(new TestClient(""), BlockedRetry.of(table), request);
    return log(batch);
  }

  /** Logs a sweep of what has expired by the rig's clock. */
  public void sweep() {
    append(
        new EntryProposal(
            List.of(), EntryFormat.SWEEP, version, rig.clockMillis, nextSeed(), fate -> {}));
  }

  private List<String> log(CommandBatch batch) {
    int flags = version < STEP_BUDGET_SINCE ? 0 : EntryFormat.flagsOf(StepBudget.DEFAULT);
    flags |= rig.state.isCut() ? EntryFormat.RESUME : 0;
    append(
        new EntryProposal(List.of(batch), flags, version, rig.clockMillis, nextSeed(), fate -> {}));
    return replies.take();
  }

  private void append(EntryProposal entry) {
    rig.followNext(entry.payload());
  }

  /** The low bits are the microsecond, which is 0 here. */
  private long nextSeed() {
    return seeds.nextLong() << 10;
  }

  private static Arguments wordsOf(String command) {
    return Arguments.of(command.split(" "));
  }

  private CommandSpec specOf(Arguments command) {
    CommandSpec spec = requireNonNull(table.lookup(command), command.text(0));
    assertThat(spec.facts().clusterVersion())
        .as("the version of %s", spec)
        .isLessThanOrEqualTo(version);
    return spec;
  }

  /** A connection to the old leader. It uses RESP2, and has no sender, as in all old entries. */
  private final class Session {
    private String name = "";
    private int database;
    private int user = Login.DEFAULT_NUMBER;
    private @Nullable CommandQueue queued;

    String call(Arguments command) {
      CommandQueue queue = queued;
      if (queue != null && command.is(0, "exec")) {
        queued = null;
        queue.forEach(each -> each.database(database));
        return write(
            table.get(InternalCommand.EXEC_ADDING),
            Arguments.from(TransactionRequest.of(ByteBuffer.allocate(0), queue)));
      } else if (queue != null) {
        queue.add(specOf(command), command);
        return "+QUEUED";
      } else if (command.is(0, "multi")) {
        queued = new CommandQueue();
      } else if (command.is(0, "select")) {
        database = Integer.parseInt(command.text(1));
      } else if (command.is(0, "client") && command.is(1, "setname")) {
        name = version < NAMES_SINCE ? "" : command.text(2);
      } else if (command.is(0, "auth")) {
        user = requireNonNull(rig.state.users().table().named(command.text(1))).number();
      } else {
        return callOnState(command);
      }
      return "+OK";
    }

    private String callOnState(Arguments command) {
      CommandSpec spec = specOf(command);
      if (spec.name().equals("acl|setuser")) {
        List<String> words = new ArrayList<>(List.of("acl", "setuser", command.text(2), ""));
        for (int i = 3; i < command.count(); i++) {
          words.add(command.text(i));
        }
        return write(
            table.get(InternalCommand.SET_USER), Arguments.of(words.toArray(String[]::new)));
      } else if (spec.name().equals("timeline|watch")) { // It checks the moment, and keeps nothing.
        String marks = read(table.get(InternalCommand.WATCH_VERSIONS_SINCE), command);
        return marks.startsWith("-") ? marks : "+OK";
      } else if (spec.id() == SlicedRewind.REWIND && version >= SLICES_SINCE) {
        return rewind(command);
      }
      return spec.isWrite() ? write(spec, command) : read(spec, command);
    }

    private String rewind(Arguments command) {
      long job = rig.state.revision() + 1;
      String reply =
          write(
              table.get(InternalCommand.REWIND_BEGIN),
              SlicedRewind.begin(command, JobLimits.DEFAULT));
      while (!reply.startsWith("-")
          && Jobs.isRunning(rig.state.store().read(), job, rig.state.stampMillis())) {
        reply = write(table.get(InternalCommand.REWIND_SLICE), SlicedRewind.slice(job));
      }
      return reply;
    }

    private String write(CommandSpec spec, Arguments command) {
      CommandBatch batch = new CommandBatch();
      batch.addWrite(client(name, new ArrayList<>()), spec, command);
      return log(batch).get(0);
    }

    /** Reads the follower's state machine directly, because its node would refuse a client. */
    private String read(CommandSpec spec, Arguments command) {
      List<String> answers = new ArrayList<>();
      TestClient client = client("", answers);
      CommandBatch batch = new CommandBatch();
      if (spec.action() instanceof CommandAction.ReadPast) {
        HistoryRead past = HistoryRead.parse(table, spec, command);
        batch.addPastRead(client, past, past.moment());
      } else {
        batch.addRead(client, spec, command);
      }
      if (FeedName.isReadBy(spec, command)) {
        FeedReader reader = new FeedReader(batch, false, Deadlines.NEVER, () -> {}, () -> {});
        rig.state.feeds().add(reader);
        rig.state.feeds().start(reader);
      } else {
        rig.state.reads().execute(batch, Reads.Mode.STALE);
      }
      rig.settle();
      assertThat(answers).as("the replies to %s", spec).hasSize(1);
      return answers.get(0).substring(1); // After the empty name.
    }

    private TestClient client(String clientName, List<String> answers) {
      TestClient client =
          new TestClient(clientName, rig.context.loop(), rig.replies.replyMemory(), answers);
      client.database = database;
      client.user = user;
      return client;
    }
  }
}
