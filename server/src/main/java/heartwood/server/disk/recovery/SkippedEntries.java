package heartwood.server.disk.recovery;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Timeline;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.EntryCommands;
import heartwood.server.replication.EntryFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Leaves entries out of a log, and records what they held. Confined to one thread.
 *
 * <p>A skipped entry keeps its index, its timestamp and its cluster version. Each of its commands
 * becomes one that does nothing but still takes a revision, because later commands may name
 * revisions.
 */
final class SkippedEntries {
  private static final int MAX_NAMED_KEYS = 10;

  private final CommandTable table = ReplayCommands.table();
  private final Set<Long> indexes;

  /** The description of each entry that was skipped so far, by index. */
  private final Map<Long, List<String>> skipped = new TreeMap<>();

  SkippedEntries(Set<Long> indexes) {
    this.indexes = new TreeSet<>(indexes);
  }

  /** The entry itself, or its replacement if it is to be skipped. */
  LogEntry filter(LogEntry entry) {
    if (!indexes.contains(entry.index())) {
      return entry;
    }
    if (entry.kind() != EntryKind.COMMANDS) {
      throw new UnusableDirectoryException(
          "entry " + entry.index() + " cannot be skipped: it has no commands");
    }
    List<String> lines = new ArrayList<>();
    skipped.put(entry.index(), lines);
    byte[] payload = entry.payload();
    try {
      EntryFormat.requireIntact(payload);
    } catch (MalformedException e) {
      lines.add("Entry " + entry.index() + " is left out. It cannot be read: " + e.getMessage());
      return new LogEntry(entry.index(), entry.term(), EntryKind.NOOP, new byte[0]);
    }
    List<String> commands = describeCommands(payload);
    lines.add(
        String.format(
            "Entry %d of %s is left out. Its commands: %d",
            entry.index(),
            Timeline.iso(EntryFormat.stampMillis(payload)),
            EntryFormat.commandCount(payload)));
    commands.forEach(command -> lines.add("  " + command));
    byte[] idle = EntryFormat.replaceCommands(payload, idleCommand(), commands.size());
    return new LogEntry(entry.index(), entry.term(), EntryKind.COMMANDS, idle);
  }

  /**
   * A command that does nothing but take a revision: the fence of blocking commands, without a
   * ticket.
   */
  private byte[] idleCommand() {
    Arguments fence = BlockedRetry.fence(0);
    byte[] command = new byte[CommandHeader.MIN_BYTES + (int) Arguments.encodedBytes(fence)];
    Arguments.encode(fence, command, CommandHeader.put(command, 0, BlockedRetry.of(table).id(), 0));
    return command;
  }

  private List<String> describeCommands(byte[] payload) {
    List<String> commands = new ArrayList<>();
    try {
      EntryCommands command = new EntryCommands(payload);
      while (command.next()) {
        Arguments arguments = command.arguments();
        CommandSpec spec = table.byId(command.id());
        commands.add(
            spec == null
                ? "unknown command " + command.id()
                : describe(spec, arguments, command.database()));
      }
    } catch (RuntimeException e) { // This may be the fault that has stopped the nodes.
      commands.add("the rest cannot be read");
    }
    return commands;
  }

  /** The name and the keys of a command, without values. */
  private static String describe(CommandSpec spec, Arguments arguments, int database) {
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      StringJoiner all = new StringJoiner("; ", spec.name() + ": ", "");
      carried.forEach(
          arguments, (inner, args, selected) -> all.add(describe(inner, args, selected)));
      return all.toString();
    }
    KeyPositions keys = new KeyPositions();
    spec.findKeys(arguments, keys);
    StringJoiner words = new StringJoiner(" ").add(spec.name());
    for (int i = 0; i < Math.min(keys.count(), MAX_NAMED_KEYS); i++) {
      words.add(KeyList.quoted(arguments.bytes(keys.position(i))));
    }
    if (keys.count() > MAX_NAMED_KEYS) {
      words.add("and " + (keys.count() - MAX_NAMED_KEYS) + " more keys");
    }
    return words + " in database " + database;
  }

  /** Throws if an index to skip was not among the entries that follow the state. */
  void requireAllFound(long stateIndex, long lastIndex) {
    for (long index : indexes) {
      if (!skipped.containsKey(index)) {
        throw new UnusableDirectoryException(
            "entry "
                + index
                + " cannot be skipped: "
                + (index <= stateIndex
                    ? "the state already includes the entries up to " + stateIndex
                    : "the last entry is " + lastIndex));
      }
    }
  }

  boolean hasSkipped() {
    return !skipped.isEmpty();
  }

  /** What was left out, in lines for the user. */
  List<String> lines() {
    return skipped.values().stream().flatMap(List::stream).toList();
  }

  /** The end of a line in recoveries.txt; empty if there are no indexes. */
  static String note(Set<Long> indexes) {
    return indexes.isEmpty() ? "" : ", without the entries " + new TreeSet<>(indexes);
  }

  String note() {
    return note(indexes);
  }
}
