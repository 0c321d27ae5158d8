package heartwood.simulator;

import heartwood.raft.core.ConfigurationLog;
import heartwood.raft.core.CoreOptions;
import heartwood.raft.core.Effect;
import heartwood.raft.core.Input;
import heartwood.raft.core.RaftCore;
import heartwood.raft.core.RaftLog;
import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.Message.AppendEntries;
import heartwood.raft.message.Message.RequestVoteReply;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link RaftCore} and carries out its effects. The log and the data survive a stop. Disk
 * writes take no time, so a write is durable before anything else happens. Confined to its world.
 */
final class PlayNode {
  private static final CoreOptions OPTIONS = CoreOptions.DEFAULT.withTimes(10, 4);

  private final World world;
  private final int number;
  private final Configuration configuration;

  // Persistent state.

  private long currentTerm;
  private @Nullable NodeId votedFor;
  private long commitIndex;
  private long baseIndex;
  private long baseTerm;

  /** The entries after the base. */
  private final List<LogEntry> log = new ArrayList<>();

  private Map<String, String> data = new TreeMap<>();
  private long appliedIndex;

  // Volatile state.

  /** Null while the node is stopped. */
  private @Nullable RaftCore core;

  private final ArrayDeque<Input> inputs = new ArrayDeque<>();

  /** A bit mask of the nodes that granted this node a pre-vote or a vote. */
  private int votes;

  private final Map<Long, String> keysByReadId = new TreeMap<>();

  /** Writes that a client waits for: their terms and contents, by the index in the log. */
  private final Map<Long, Waiting> waitingByIndex = new TreeMap<>();

  private record Waiting(long term, Write write) {}

  /** The write that was proposed last. */
  private Write proposed = new Write("", "");

  PlayNode(World world, int number, Configuration configuration) {
    this.world = world;
    this.number = number;
    this.configuration = configuration;
  }

  boolean isUp() {
    return core != null;
  }

  boolean isLeader() {
    return core != null && core.isLeader();
  }

  long term() {
    return currentTerm;
  }

  // ---- Inputs ----

  void start() {
    core =
        new RaftCore(
            new NodeId(number),
            OPTIONS,
            world.nextLong(),
            currentTerm,
            votedFor,
            new RaftLog(baseIndex, baseTerm, lastIndex(), termsByFirstIndex(), 16),
            commitIndex,
            appliedIndex,
            new ConfigurationLog(configuration));
    run(new Input.Start());
  }

  void stop() {
    core = null;
    votes = 0;
    keysByReadId.clear();
    waitingByIndex.clear();
  }

  void receive(int from, Message message) {
    RaftCore mine = core;
    if (mine == null) {
      return;
    }
    if (message instanceof RequestVoteReply reply
        && reply.granted()
        && reply.preVote() == (mine.role() == Role.PRE_CANDIDATE)) {
      votes |= 1 << from;
    }
    run(new Input.Receive(new NodeId(from), message));
  }

  /** Processes inputs one at a time, because the effects of one input may produce another. */
  void run(Input first) {
    inputs.addLast(first);
    if (inputs.size() > 1) {
      return;
    }
    while (core != null && !inputs.isEmpty()) {
      List<Effect> effects = List.copyOf(core.step(inputs.getFirst()));
      for (Effect effect : effects) {
        if (effect instanceof Effect.Persist persist) {
          write(persist);
        }
      }
      effects.forEach(this::act);
      inputs.removeFirst();
    }
    inputs.clear();
  }

  // ---- Effects ----

  private void act(Effect effect) {
    if (effect instanceof Effect.Persist persist) {
      persist.messages().forEach(send -> world.send(number, send.to().number(), send.message()));
      inputs.addLast(new Input.Persisted(persist.sequence()));
    } else if (effect instanceof Effect.Send send) {
      world.send(number, send.to().number(), send.message());
    } else if (effect instanceof Effect.SendEntries send) {
      world.send(number, send.to().number(), entriesOf(send));
    } else if (effect instanceof Effect.Apply apply) {
      apply(apply.fromIndex(), apply.toIndex());
    } else if (effect instanceof Effect.RoleChanged changed) {
      onRoleChanged(changed);
    } else if (effect instanceof Effect.ProposalRejected rejected) {
      world.reply("rejected", number, rejected.reason().name());
    } else if (effect instanceof Effect.ReadReady ready) {
      onReadReady(ready.readId());
    } else if (effect instanceof Effect.ReadFailed failed) {
      keysByReadId.keySet().removeIf(id -> id <= failed.readId());
      world.reply("read failed", number, null);
    } else if (effect instanceof Effect.StageSnapshot) {
      inputs.addLast(new Input.SnapshotStaged(snapshot().id()));
    } else if (effect instanceof Effect.PullSnapshot pull) {
      world.pull(number, pull.snapshot());
    } else if (effect instanceof Effect.Proposed place) {
      waitingByIndex.put(place.index(), new Waiting(place.term(), proposed));
    }
    // ConfigurationChanged needs no action here.
  }

  private void write(Effect.Persist persist) {
    currentTerm = persist.currentTerm();
    votedFor = persist.votedFor();
    commitIndex = Math.max(commitIndex, persist.commitIndex());
    if (persist.entries().isEmpty()) {
      return;
    }
    long first = persist.entries().get(0).index();
    int dropped = 0;
    while (lastIndex() >= first) {
      log.remove(log.size() - 1);
      dropped++;
    }
    log.addAll(persist.entries());
    if (dropped > 0) {
      world.tell("dropped", number, currentTerm, String.valueOf(dropped), 0);
    }
  }

  private AppendEntries entriesOf(Effect.SendEntries send) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = send.fromIndex(); index <= send.toIndex(); index++) {
      entries.add(entry(index));
    }
    return new AppendEntries(
        send.term(), send.prevLogIndex(), send.prevLogTerm(), send.leaderCommit(), entries);
  }

  private void apply(long fromIndex, long toIndex) {
    for (long index = fromIndex; index <= toIndex; index++) {
      LogEntry entry = entry(index);
      appliedIndex = index;
      answer(index, entry.term());
      if (entry.kind() == EntryKind.COMMANDS) {
        Write write = Write.decode(entry.payload());
        data.put(write.key(), write.value());
        if (isLeader()) {
          world.tell(
              "committed", number, entry.term(), write.describe(), world.holdersOf(index, entry));
        }
      }
    }
  }

  private void answer(long index, long term) {
    Waiting waiting = waitingByIndex.remove(index);
    if (waiting != null) {
      world.reply(waiting.term() == term ? "written" : "lost", number, waiting.write().describe());
    }
  }

  private void onRoleChanged(Effect.RoleChanged changed) {
    NodeId leader = changed.leader();
    String detail = leader == null ? null : leader.toString();
    world.tell(changed.role().name(), number, changed.term(), detail, votes);
    if (changed.role() == Role.PRE_CANDIDATE || changed.role() == Role.CANDIDATE) {
      votes = 1 << number; // The previous votes were just reported; start a new count.
    }
  }

  // ---- Clients ----

  void put(Write write) {
    proposed = write;
    run(new Input.Propose(EntryKind.COMMANDS, write.encode()));
  }

  void get(long readId, String key) {
    keysByReadId.put(readId, key);
    run(new Input.ReadIndex(readId));
  }

  private void onReadReady(long readId) {
    for (Map.Entry<Long, String> read : new TreeMap<>(keysByReadId).entrySet()) {
      if (read.getKey() <= readId) {
        keysByReadId.remove(read.getKey());
        String key = read.getValue();
        world.reply("read", number, new Write(key, data.getOrDefault(key, "nothing")).describe());
      }
    }
  }

  // ---- Snapshots: Raft §7 ----

  PlaySnapshot snapshot() {
    SnapshotId id =
        new SnapshotId(
            new NodeId(number), appliedIndex, termAt(appliedIndex), data.size(), data.hashCode());
    return new PlaySnapshot(id, new TreeMap<>(data));
  }

  void install(PlaySnapshot snapshot) {
    SnapshotId id = snapshot.id();
    if (core == null || id.lastIncludedIndex() <= appliedIndex) {
      return;
    }
    data = new TreeMap<>(snapshot.data());
    appliedIndex = id.lastIncludedIndex();
    commitIndex = Math.max(commitIndex, appliedIndex);
    boolean isKept = appliedIndex <= lastIndex() && termAt(appliedIndex) == id.lastIncludedTerm();
    if (isKept) {
      forget(appliedIndex);
    } else {
      log.clear();
      baseIndex = appliedIndex;
      baseTerm = id.lastIncludedTerm();
    }
    world.tell("installed", number, currentTerm, id.node().toString(), 0);
    run(new Input.SnapshotInstalled(id, configuration));
  }

  /** Deletes the log entries that are already applied. */
  void compact() {
    if (core != null && appliedIndex > baseIndex) {
      forget(appliedIndex);
      run(new Input.Compacted(baseIndex));
    }
  }

  private void forget(long index) {
    long term = termAt(index);
    log.subList(0, (int) (index - baseIndex)).clear();
    baseIndex = index;
    baseTerm = term;
  }

  // ---- The log ----

  private long lastIndex() {
    return baseIndex + log.size();
  }

  private LogEntry entry(long index) {
    return log.get((int) (index - baseIndex - 1));
  }

  private long termAt(long index) {
    return index == baseIndex ? baseTerm : entry(index).term();
  }

  boolean holds(long index, long term) {
    return index <= baseIndex || (index <= lastIndex() && termAt(index) == term);
  }

  private Map<Long, Long> termsByFirstIndex() {
    Map<Long, Long> terms = new TreeMap<>();
    long before = -1;
    for (LogEntry entry : log) {
      if (entry.term() != before) {
        terms.put(entry.index(), entry.term());
        before = entry.term();
      }
    }
    return terms;
  }

  // ---- What the page sees ----

  /** Writes this node's state, with the times of the election timer in milliseconds. */
  void write(Json json, int millisSinceTick) {
    RaftCore mine = core;
    json.open(null, '{').put("id", "n" + number).put("up", mine != null);
    json.put("role", mine == null ? "stopped" : mine.role().name()).put("term", currentTerm);
    json.put("vote", votedFor == null ? 0 : votedFor.number()).put("votes", votes);
    int left = mine == null ? 0 : mine.electionTicksLeft() * World.TICK_MILLIS - millisSinceTick;
    json.put("left", Math.max(0, left));
    json.put("span", mine == null ? 1 : mine.electionTimerTicks() * World.TICK_MILLIS);
    json.put("commit", Math.max(appliedIndex, mine == null ? commitIndex : mine.commitIndex()))
        .put("base", baseIndex);
    json.open("log", '[');
    for (LogEntry entry : log) {
      json.open(null, '{').put("term", entry.term());
      if (entry.kind() == EntryKind.COMMANDS) {
        Write write = Write.decode(entry.payload());
        json.put("write", write.key() + "=" + write.value());
      }
      json.close('}');
    }
    json.close(']').open("data", '{');
    data.forEach(json::put);
    json.close('}').close('}');
  }
}
