package heartwood.engine.command.data.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.rewind.ListedKeys;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.UndoRules;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The options ONCONFLICT, ONEXPIRED, BY, CLIENT, KEY and REQUEUE, CHANGE and SCALE, the {@link
 * SelectorLists} and the {@link PartOptions}, which describe an {@link UndoScope}. Confined to one
 * command.
 */
final class UndoOptions {
  /** The limit for the values of BY and CLIENT, which a job stores again in each slice. */
  private static final int MAX_TEXT_BYTES = 1024;

  final UndoRules rules;
  private final SelectorLists lists;
  private final PartOptions parts;
  private final Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
  private boolean isOnlyDeleted;
  private boolean requeues;
  private UndoScope.@Nullable Policy policy;
  private @Nullable OnExpired onExpired;
  private @Nullable String user;
  private @Nullable String client;

  private final boolean takesCorrections;

  /** The values of CHANGE and SCALE. Only the planner reads them. */
  final List<byte[]> changes = new ArrayList<>();

  byte @Nullable [] scale;

  /** WITHPLAN, which only a page takes. */
  boolean asksForPlan;

  /** For a command that has neither CHANGE nor SCALE. */
  UndoOptions(Keyspace keyspace, CommandTable table) {
    this(keyspace, table, false);
  }

  UndoOptions(Keyspace keyspace, CommandTable table, boolean takesCorrections) {
    this.takesCorrections = takesCorrections && keyspace.has(Feature.PATCHES);
    rules = UndoRules.of(keyspace);
    lists = new SelectorLists(keyspace, table);
    parts = new PartOptions(keyspace);
  }

  /**
   * Whether an argument is one of these options that has a value, in the entry's cluster version.
   */
  boolean isOption(Arguments args, int argument) {
    return SlicedRewind.isDamageOption(args, argument)
        && (takesCorrections || !SlicedRewind.isCorrection(args, argument))
        && (rules.treatsExpiredValues() || !SlicedRewind.isOnExpired(args, argument))
        && (rules.selectsSenders() || !SlicedRewind.isListOption(args, argument))
        && (rules.selectsParts() || !SlicedRewind.isPartOption(args, argument));
  }

  /** Takes the next option with its value, if it is one of these. */
  boolean tryTake(OptionCursor words) {
    if (rules.selectsParts() && words.tryTake("requeue")) {
      requeues = true;
    } else if (rules.selectsParts() && words.tryTake("onlydeleted")) {
      isOnlyDeleted = true;
    } else if (words.remaining() > 1 && isOption(words.args(), words.position())) {
      take(words.args(), words.take(2));
    } else {
      return false;
    }
    return true;
  }

  /** Reads the option at a position. Its value is the next argument. */
  private void take(Arguments args, int argument) {
    if (args.is(argument, "key")) {
      takeKey(args.bytes(argument + 1));
    } else if (args.is(argument, "change")) {
      Errors.require(
          changes.size() < WriteSelector.MAX_VALUES,
          "ERR CHANGE may be given at most " + WriteSelector.MAX_VALUES + " times");
      changes.add(args.bytes(argument + 1));
    } else if (args.is(argument, "scale")) {
      Errors.require(scale == null, "ERR SCALE may be given only once");
      scale = args.bytes(argument + 1);
    } else if (SlicedRewind.isPartOption(args, argument)) {
      parts.take(args, argument);
    } else if (SlicedRewind.isOnExpired(args, argument)) {
      takeOnExpired(args, argument + 1);
    } else if (SlicedRewind.isListOption(args, argument)) {
      lists.take(args, argument);
    } else if (args.is(argument, "by") && user == null) {
      user = text(args, argument + 1);
    } else if (args.is(argument, "client") && client == null) {
      client = text(args, argument + 1);
    } else if (args.is(argument, "onconflict") && policy == null) {
      policy = policy(args, argument + 1);
    } else {
      throw new CommandException("ERR ONCONFLICT, BY and CLIENT may each be given only once");
    }
  }

  private void takeKey(byte[] key) {
    if (keys.add(key) && keys.size() > ListedKeys.MAX_KEYS) {
      throw new CommandException("ERR KEY may be given at most " + ListedKeys.MAX_KEYS + " times");
    }
  }

  private void takeOnExpired(Arguments args, int argument) {
    if (onExpired != null) {
      throw new CommandException("ERR ONEXPIRED may be given only once");
    }
    onExpired = args.constant(argument, OnExpired.values());
    Errors.require(onExpired != null, "ERR ONEXPIRED must be KEEP, DELETE or RENEW");
  }

  private static String text(Arguments args, int argument) {
    if (args.length(argument) > MAX_TEXT_BYTES) {
      throw new CommandException("ERR BY and CLIENT take at most " + MAX_TEXT_BYTES + " bytes");
    }
    return args.text(argument);
  }

  private UndoScope.Policy policy(Arguments args, int argument) {
    UndoScope.Policy named = args.constant(argument, UndoScope.Policy.values());
    if (named != null && (named != UndoScope.Policy.SUBTRACT || rules.findsCauses())) {
      return named;
    }
    throw new CommandException(
        "ERR ONCONFLICT must be KEEP, RESTORE"
            + (rules.findsCauses() ? ", MERGE or SUBTRACT" : " or MERGE"));
  }

  /** Whether it has CHANGE or SCALE, which only a planned undo can follow. */
  boolean hasCorrection() {
    return !changes.isEmpty() || scale != null;
  }

  /** False if it selects no earlier patch, whoever has sent that. */
  boolean mayTakePatches() {
    return !hasCorrection() && lists.isEmpty() && !isOnlyDeleted;
  }

  /** Whether CHANGE and SCALE let the undo take a flush back. */
  boolean mayTakeFlush() {
    return scale == null
        && (changes.isEmpty()
            || changes.stream()
                .anyMatch(each -> new String(each, ISO_8859_1).equalsIgnoreCase("deleted")));
  }

  boolean isEmpty() {
    return policy == null
        && onExpired == null
        && selector().isAll()
        && !hasOptionsOfVersion12()
        && !hasCorrection()
        && !asksForPlan;
  }

  private boolean hasOptionsOfVersion12() {
    return isOnlyDeleted || requeues || !keys.isEmpty() || !parts().isAll();
  }

  /** The keys after KEY, sorted and distinct. */
  List<byte[]> keys() {
    return List.copyOf(keys);
  }

  /** Whether a key is among the values of KEY. Without KEY, true for every key. */
  boolean hasKey(byte[] key) {
    return keys.isEmpty() || keys.contains(key);
  }

  Parts parts() {
    return parts.parts();
  }

  WriteSelector selector() {
    return lists.with(user, client, isOnlyDeleted);
  }

  /** The error for a command that lacks what these options need. */
  CommandException needsError(String needed) {
    if (hasCorrection()) {
      return new CommandException("ERR CHANGE and SCALE need " + needed);
    } else if (asksForPlan) {
      return new CommandException("ERR WITHPLAN needs " + needed);
    } else if (hasOptionsOfVersion12()) {
      return new CommandException("ERR FIELD, PATH, KEY, ONLYDELETED and REQUEUE need " + needed);
    }
    String options = onExpired == null ? "ONCONFLICT, BY and CLIENT need " : "ONEXPIRED needs ";
    return new CommandException(
        "ERR " + (lists.isEmpty() ? options : "ADDRESS, CONNECTION and COMMAND need ") + needed);
  }

  /**
   * The scope of an undo with these options, for the writes after {@code toRevision} and up to
   * {@code untilRevision}. Throws if the options conflict, or if {@code untilRevision} is {@link
   * RewindJob#NONE}.
   */
  UndoScope scope(long toRevision, long toStampMillis, long untilRevision, boolean isOnlyRewound) {
    if (untilRevision == RewindJob.NONE) {
      throw needsError("UNTIL: the end of the bad writes");
    } else if (isOnlyRewound && !lists.isEmpty()) {
      throw new CommandException("ERR ONLYREWOUND does not go with ADDRESS, CONNECTION or COMMAND");
    }
    requireCompatible(isOnlyRewound);
    WriteSelector selector = selector();
    UndoScope.Policy usual =
        selector.isAll() && parts().isAll() && !hasCorrection()
            ? UndoScope.Policy.KEEP
            : UndoScope.Policy.MERGE;
    return new UndoScope(
        toRevision,
        toStampMillis,
        untilRevision,
        policy == null ? usual : policy,
        onExpired == null ? OnExpired.KEEP : onExpired,
        selector,
        isOnlyRewound,
        rules,
        List.of(),
        ListedKeys.of(keys()),
        parts(),
        requeues);
  }

  private void requireCompatible(boolean isOnlyRewound) {
    boolean hasParts = !parts().isAll();
    if (hasParts && (policy == UndoScope.Policy.KEEP || policy == UndoScope.Policy.RESTORE)) {
      throw new CommandException("ERR with FIELD or PATH, ONCONFLICT must be MERGE or SUBTRACT");
    } else if (hasCorrection()
        && (policy == UndoScope.Policy.KEEP || policy == UndoScope.Policy.RESTORE)) {
      throw new CommandException("ERR with CHANGE or SCALE, ONCONFLICT must be MERGE or SUBTRACT");
    } else if (hasParts && (requeues || (onExpired != null && onExpired != OnExpired.KEEP))) {
      throw new CommandException("ERR FIELD and PATH do not go with ONEXPIRED or REQUEUE");
    } else if (requeues && policy == UndoScope.Policy.RESTORE) {
      throw new CommandException("ERR REQUEUE does not go with ONCONFLICT RESTORE");
    } else if (isOnlyRewound && isOnlyDeleted) {
      throw new CommandException("ERR ONLYREWOUND does not go with ONLYDELETED");
    }
  }
}
