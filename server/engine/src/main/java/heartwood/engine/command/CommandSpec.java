package heartwood.engine.command;

import heartwood.engine.command.CommandAction.Family;
import heartwood.engine.command.CommandAction.OnConnection;
import heartwood.engine.command.CommandAction.OnKeyspace;
import heartwood.engine.command.CommandAction.Once;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandAction.ReadPast;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A command of the {@link CommandTable}: its name, its arguments, its keys and the code that runs
 * it. Complete when the table is filled, then immutable and thread-safe.
 */
public final class CommandSpec {
  /**
   * Scripts need a large stack. A search may move a cursor, which a second run would find changed.
   * The others read rows that are seldom in memory.
   */
  private static final List<AclCategory> NOT_INLINE =
      List.of(AclCategory.SCRIPTING, AclCategory.HISTORY, AclCategory.SEARCH, AclCategory.ADMIN);

  private final CommandDescription facts;
  private final CommandAction action;
  private final int onlyKey;
  private final boolean isAudited;
  private final boolean isQuick;
  private final boolean mayReadInline;
  private final Predicate<Request> noOpCandidates;
  private final @Nullable CarriedCommands carried;
  private final TreeMap<String, CommandSpec> subcommands = new TreeMap<>();
  private final WordIndex subcommandIndex = new WordIndex();

  /** See {@link CommandTable#substitute}. */
  private @Nullable Function<Request, @Nullable CommandSpec> substitute;

  CommandSpec(CommandDescription facts, CommandAction action) {
    this(facts, action, null);
  }

  /**
   * @param carried the commands that an internal command carries
   */
  CommandSpec(CommandDescription facts, CommandAction action, @Nullable CarriedCommands carried) {
    boolean isWrite = isLogged(facts);
    if ((action instanceof Write || action instanceof Once) != isWrite
        && !(action instanceof Family)) {
      throw new IllegalStateException(
          facts.name()
              + " is registered as "
              + action.getClass().getSimpleName()
              + ", but its flags are "
              + facts.flags());
    }
    this.facts = facts;
    this.action =
        action instanceof Write write
            ? new Write(
                WriteKinds.recording(facts.name(), facts.id(), write.command()), write.blocking())
            : action;
    this.carried = carried;
    this.noOpCandidates = NoOpWrites.candidatesOf(facts.name());
    this.onlyKey = facts.keySpecs().size() == 1 ? facts.keySpecs().get(0).onlyKey() : -1;
    this.isQuick =
        action instanceof OnKeyspace && (isWrite ? has(CommandTrait.QUICK) : has(CommandFlag.FAST));
    this.mayReadInline =
        action instanceof Read
            && carried == null
            && (isQuick || NOT_INLINE.stream().noneMatch(this::isIn));
    this.isAudited =
        !has(CommandTrait.NOT_AUDITED)
            && (isAdministrative()
                || (action instanceof Write
                    && (isIn(AclCategory.HISTORY) || isIn(AclCategory.DANGEROUS))));
  }

  static boolean isLogged(CommandDescription facts) {
    return facts.flags().contains(CommandFlag.WRITE)
        || facts.traits().contains(CommandTrait.LOGGED);
  }

  /** The number of the command in the log: 1..64999. It never changes. */
  public int id() {
    return facts.id();
  }

  /** The name in lower case. A subcommand has the form {@code container|subcommand}. */
  public String name() {
    return facts.name();
  }

  public CommandAction action() {
    return action;
  }

  public boolean isWrite() {
    return action instanceof Write;
  }

  /** Whether it is PUBLISH or SPUBLISH. */
  public boolean publishes() {
    return action instanceof CommandAction.PubSub pubSub && !pubSub.isRepeatable();
  }

  /** Whether the command has side effects, so that it must not simply be sent again. */
  public boolean hasEffects() {
    return writesOrPublishes()
        || has(CommandTrait.NOT_REPEATABLE)
        || action instanceof CommandAction.ChangeMembers;
  }

  public boolean writesOrPublishes() {
    return isWrite() || publishes();
  }

  /** Reads what a request of a blocking command waits for; null for all other commands. */
  public BlockingRequest.@Nullable Reader blocking() {
    if (action instanceof Write write) {
      return write.blocking();
    }
    return action instanceof Read read ? read.blocking() : null;
  }

  /**
   * Whether a request may wait for elements. Also true for a blocking command with invalid
   * arguments.
   */
  public boolean mayWait(Request request) {
    BlockingRequest.Reader reader = blocking();
    try {
      return reader != null && reader.read(Arguments.from(request)) != null;
    } catch (CommandException e) {
      return true;
    }
  }

  /** Whether {@link NoOpWrites} can find out that this request of a write changes nothing. */
  public boolean mayBeNoOp(Request request) {
    return noOpCandidates.test(request) && !mayWait(request);
  }

  public boolean isRead() {
    return action instanceof Read;
  }

  public boolean has(CommandFlag flag) {
    return facts.flags().contains(flag);
  }

  public boolean has(CommandTrait trait) {
    return facts.traits().contains(trait);
  }

  /** Whether the reply to a request may be as large as a value. */
  public boolean returnsData(Request request) {
    if (!isWrite()
        || has(CommandTrait.RUNS_SCRIPT)
        || carried != null
        || has(CommandTrait.RETURNS_DATA)) {
      return true; // Transactions and scripts may read, too.
    }
    String option = facts.dataOption();
    for (int i = Math.abs(facts.arity()); option != null && i < request.count(); i++) {
      if (AsciiWords.equal(request, i, option)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the command may add data, so it is refused while there is no room for more. */
  public boolean mayAddData() {
    return has(CommandFlag.DENYOOM) || has(CommandTrait.ADDS_DATA);
  }

  /** What an internal command carries; null for the commands of clients. */
  public @Nullable CarriedCommands carried() {
    return carried;
  }

  /** Whether this internal command stands only for the command that it carries. */
  public boolean isOnlyCarrier() {
    return carried != null && name().isEmpty();
  }

  /** Whether the audit log records the command. */
  public boolean isAudited() {
    return isAudited;
  }

  /** Whether the command manages the node or the cluster. */
  public boolean isAdministrative() {
    return has(CommandTrait.ADMINISTRATIVE)
        || (has(CommandFlag.ADMIN) && !has(CommandFlag.READONLY));
  }

  public boolean isIn(AclCategory category) {
    return facts.categories().contains(category);
  }

  /**
   * Whether only {@code @admin}, {@code @all} or its name allows the command. Its other categories
   * can only forbid it.
   */
  public boolean isOnlyForAdmins() {
    return has(CommandFlag.ADMIN) && facts.isOwn();
  }

  /** Whether the number of arguments, including the name, fits the arity. */
  public boolean accepts(int argumentCount) {
    int arity = facts.arity();
    return arity >= 0 ? argumentCount == arity : argumentCount >= -arity;
  }

  /** The error for a request that {@link #accepts} refuses. */
  public String wrongArgumentCount() {
    return "ERR wrong number of arguments for '" + name() + "' command";
  }

  /**
   * Whether a short request takes little time, whatever its keys hold. The raft loop may apply the
   * entry of such a write. For reads it goes by {@link #mayReadInline} instead.
   */
  public boolean isQuick() {
    return isQuick;
  }

  /** Whether this is a read that the raft loop may run, for as long as the read stays small. */
  public boolean mayReadInline() {
    return mayReadInline;
  }

  /** Whether requests of this command can have keys. */
  public boolean hasKeys() {
    return !facts.keySpecs().isEmpty();
  }

  /** The position of the key if every request has exactly one key at the same position, else -1. */
  public int onlyKey() {
    return onlyKey;
  }

  /**
   * Replaces the content of {@code keys} by the positions of a request's keys. The request must fit
   * the arity.
   *
   * @return false if the arguments are inconsistent, for example if the number of keys is too high.
   *     The command then replies with its own error
   */
  public boolean findKeys(Request request, KeyPositions keys) {
    keys.clear();
    if (action instanceof ReadPast past) {
      return HistoryRead.findKeys(past.commands(), request, keys);
    }
    if (action instanceof Once once) {
      return OnceRequest.findKeys(once.commands(), request, keys);
    }
    if (id() == SlicedRewind.REWIND && RewindAsForm.matches(request)) {
      RewindAsForm.addKeys(keys);
      return true;
    }
    boolean valid = true;
    for (int i = 0; i < facts.keySpecs().size(); i++) {
      valid &= facts.keySpecs().get(i).findKeys(request, keys);
    }
    return valid;
  }

  /** Whether AT and frozen connections can run this command on the past. */
  public boolean hasPast() {
    return isRead() && facts.hasPast();
  }

  /** The argument that is a cursor, for a command that replies in pages; 0 if there is none. */
  public int cursorArgument() {
    return facts.cursorArgument();
  }

  /** The code of a command that works on the keyspace. */
  public KeyspaceCommand keyspaceCommand() {
    if (action instanceof OnKeyspace onKeyspace) {
      return onKeyspace.command();
    }
    throw new IllegalStateException(name() + " does not work on the keyspace");
  }

  /**
   * Runs a command about the connection, in order with the connection's other commands. The caller
   * has admitted it.
   */
  public void run(Arguments args, Connection connection, ReplySink reply) {
    if (!(action instanceof OnConnection onConnection)) {
      throw new IllegalStateException(name() + " is not about the connection");
    }
    long mark = reply.mark();
    try {
      onConnection.command().run(args, connection, reply);
    } catch (CommandException e) {
      reply.rollback(mark);
      reply.error(e.reply());
    }
  }

  public CommandDescription facts() {
    return facts;
  }

  /**
   * Whether the first argument is always a subcommand. For AT it is not: AT HELP exists, but the
   * argument is normally a time.
   */
  public boolean isContainer() {
    return !subcommands.isEmpty() && !hasOnlyHelp();
  }

  /** Whether it has a HELP subcommand although it is no container, as AT and REWIND do. */
  public boolean hasOnlyHelp() {
    return action instanceof ReadPast || has(CommandTrait.SLICED);
  }

  /** The subcommands, sorted by name. */
  public Collection<CommandSpec> subcommands() {
    return Collections.unmodifiableCollection(subcommands.values());
  }

  void setSubstitute(@Nullable Function<Request, @Nullable CommandSpec> newSubstitute) {
    substitute = newSubstitute;
  }

  /** The command that runs for a request: usually this one. */
  CommandSpec forRequest(Request request) {
    CommandSpec other =
        substitute == null || !accepts(request.count()) ? null : substitute.apply(request);
    return other == null ? this : other;
  }

  /** Whether it changes the value that a key has, as INCR and EXPIRE do, and SET does not. */
  public boolean amendsKeys() {
    return hasKeys()
        && !has(CommandTrait.OVERWRITES)
        && facts.keySpecs().stream().noneMatch(keys -> keys.flags().contains("OW"));
  }

  /** Whether a request may name a key that it overwrites. */
  boolean mayOverwrite(Request request) {
    KeyPositions keys = new KeyPositions();
    boolean isOverwritten = !findKeys(request, keys);
    for (int i = 0; i < keys.count(); i++) {
      isOverwritten |= keys.spec(i).flags().contains("OW");
    }
    return isOverwritten;
  }

  void add(CommandSpec subcommand) {
    String word = subcommand.facts.ownName();
    if (subcommands.putIfAbsent(word, subcommand) != null) {
      throw new IllegalStateException(subcommand.name() + ": registered twice");
    }
    subcommandIndex.put(word, subcommand);
  }

  @Nullable CommandSpec subcommand(Request request) {
    return subcommandIndex.find(request, 1);
  }

  @Override
  public String toString() {
    return name();
  }
}
