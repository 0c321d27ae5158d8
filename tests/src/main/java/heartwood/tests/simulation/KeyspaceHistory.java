package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.Arguments;
import heartwood.raft.message.LogEntry;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.simulation.SimNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records the one sequence of entries that all nodes must apply, the state after each entry, and
 * the entry of each value that a client wrote. Confined to the simulation.
 */
final class KeyspaceHistory {
  /**
   * The state after an entry.
   *
   * @param payloadHash the hash of the entry's payload
   */
  private record After(long term, int payloadHash, long digest, long revision, long stampMillis) {}

  private static final Pattern VALUE_AT_THE_END = Pattern.compile("v\\d+\\.$");

  private static final After BEGINNING = new After(0, 0, 0, 0, 0);

  private final SharedHistory shared;
  private final List<After> applied = new ArrayList<>();
  private final Map<String, Long> indexByValue = new HashMap<>();
  private final Set<String> notExecuted = new HashSet<>();

  /** The values that no further entry may write, each with the reason. */
  private final Map<String, String> forbidden = new HashMap<>();

  /** The last entry that any node has begun to apply. */
  private long lastBegun;

  /** How many commands of that entry any node has executed. */
  private int executedCount;

  KeyspaceHistory(SharedHistory shared) {
    this.shared = shared;
  }

  long lastIndex() {
    return applied.size();
  }

  /**
   * A node has executed the first commands of an entry, so the entry is committed. Clients may get
   * replies to its first commands before the last is executed, and the node may die in between.
   */
  void onExecuted(LogEntry entry, int count) {
    if (entry.index() > lastBegun) {
      lastBegun = entry.index();
      executedCount = 0;
    }
    if (entry.index() == lastBegun && count > executedCount) {
      readValues(entry, executedCount, count);
      executedCount = count;
    }
  }

  /** State machine safety (Raft figure 3): the first node to apply an index decides for all. */
  void onApplied(SimNode node, LogEntry entry, ReplicatedKeyspace state) {
    int position = (int) entry.index() - 1;
    After here = after(entry, state);
    if (position < applied.size()) {
      After there = applied.get(position);
      require(
          there.equals(here),
          () -> node.id() + " is after " + entry + " " + here + ", others " + there);
      return;
    }
    require(position == applied.size(), () -> node.id() + " leaves no gap before " + entry);
    After before = position == 0 ? BEGINNING : applied.get(position - 1);
    require(
        here.stampMillis() >= before.stampMillis(),
        () -> node.id() + " goes back in time from " + before + " to " + here);
    require(here.revision() >= before.revision(), () -> node.id() + "'s revision grows: " + here);
    applied.add(here);
    shared.onStamp(here.stampMillis());
  }

  private static After after(LogEntry entry, ReplicatedKeyspace state) {
    return new After(
        entry.term(),
        Arrays.hashCode(entry.payload()),
        state.digest(),
        state.revision(),
        state.stampMillis());
  }

  /**
   * Records the values that an entry writes. Each value is written by only one command, as its last
   * argument. In a transaction, every command ends with the value.
   */
  private void readValues(LogEntry entry, int from, int to) {
    byte[] payload = entry.payload();
    shared.onStamp(EntryFormat.stampMillis(payload));
    EntryCommands commands = new EntryCommands(payload);
    for (int command = 0; command < to && commands.next(); command++) {
      if (command < from) {
        continue;
      }
      Arguments arguments = commands.arguments();
      shared.onExecuted(arguments, entry.index());
      Set<String> values = new TreeSet<>();
      for (int i = 2; i < arguments.count(); i++) {
        String text = arguments.text(i);
        Matcher value = VALUE_AT_THE_END.matcher(text);
        if (value.find()) {
          values.add(value.group());
        }
      }
      values.forEach(value -> onWritten(value, entry));
    }
  }

  private void onWritten(String value, LogEntry entry) {
    require(
        !notExecuted.contains(value),
        () -> value + " was reported as not executed and is written by " + entry);
    require(
        !forbidden.containsKey(value),
        () -> forbidden.get(value) + ", but " + value + " is written by " + entry);
    Long earlier = indexByValue.put(value, entry.index());
    require(earlier == null, () -> value + " is written at " + earlier + " and by " + entry);
  }

  /** A client got the acknowledgement of a write. */
  void onAcknowledged(String value) {
    require(
        indexByValue.containsKey(value),
        () -> value + " is acknowledged and in no entry that was applied");
  }

  /** A client was told that a write was not executed. */
  void onNotExecuted(String value) {
    Long index = indexByValue.get(value);
    require(index == null, () -> value + " is at " + index + " and is reported as not executed");
    notExecuted.add(value);
  }

  /** No entry may write a value from now on. */
  void forbid(String value, String reason) {
    forbidden.put(value, reason);
  }

  /** The same, and no entry may have written it. */
  void requireNever(String value, String reason) {
    Long index = indexByValue.get(value);
    require(index == null, () -> reason + ", but " + value + " is written at " + index);
    forbid(value, reason);
  }

  /** Checks that a node's state is the right one for its applied index. */
  void requireAgrees(SimNode node, ReplicatedKeyspace state) {
    long index = state.appliedIndex();
    if (index <= 0) {
      return;
    }
    After there = applied.get((int) index - 1);
    require(
        state.digest() == there.digest() && state.revision() == there.revision(),
        () -> node.id() + " has its own state after " + index + ", others " + there);
  }
}
