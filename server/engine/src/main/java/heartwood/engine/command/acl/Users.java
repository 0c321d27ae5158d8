package heartwood.engine.command.acl;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.ForbiddenKeyException;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.Feature;
import heartwood.resp.Request;
import heartwood.storage.ReadTxn;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The users that this node has applied, and the check of a request against them. The apply thread
 * loads them, and any thread may ask.
 *
 * <p>A request is checked when its node admits it, and again when it runs. The second check covers
 * the calls of scripts, and rights that were revoked in between.
 */
public final class Users {

  /** Is told of the requests and logins that this node refuses. Any thread. */
  public interface DenialListener {
    void onDenied(Denial denial, String user, Rights.Place place, Caller caller);
  }

  private final CommandTable commands;
  private final Map<Denial.Reason, Long> denialCounts = new ConcurrentHashMap<>();
  private volatile UserTable table = UserTable.UNCHANGED;
  private volatile DenialListener listener = (denial, user, place, caller) -> {};

  public Users(CommandTable commands) {
    this.commands = commands;
  }

  /**
   * Reads the users of a state. Returns whether they have changed. Apply thread.
   *
   * @param names the only users that may have changed since the last call; null if any may
   */
  public boolean load(ReadTxn txn, @Nullable Collection<String> names) {
    UserTable former = table;
    table = former.reloaded(txn, names);
    return table.revision() != former.revision();
  }

  public UserTable table() {
    return table;
  }

  public void onDenied(DenialListener newListener) {
    listener = newListener;
  }

  public void report(Denial denial, String user, Rights.Place place, Caller caller) {
    denialCounts.merge(denial.reason(), 1L, Long::sum);
    listener.onDenied(denial, user, place, caller);
  }

  public long denialCount(Denial.Reason reason) {
    return denialCounts.getOrDefault(reason, 0L);
  }

  public void resetDenialCounts() {
    denialCounts.clear();
  }

  /** Whether someone can log in as this user, and then grant any right. */
  public boolean isAdministrator(User user) {
    return user.isOn()
        && (user.needsNoPassword() || !user.passwordHashes().isEmpty())
        && check(user, Arguments.of("ACL", "SETUSER", user.name()), false) == null;
  }

  /** The user with a number. A user that does not exist may do nothing. */
  public User numbered(int number) {
    User user = table.numbered(number);
    return user == null ? User.empty(number, "(deleted)") : user;
  }

  /**
   * The rights for one command.
   *
   * @param caller null if this node only replicates the command; then refusals are not reported
   */
  public Rights rightsOf(int number, @Nullable Caller caller) {
    return rightsOf(number, caller, ClusterVersion.LATEST);
  }

  /** The rights for a logged command, by the rules of its entry's cluster version. */
  public Rights rightsOf(int number, @Nullable Caller caller, int version) {
    User user = numbered(number);
    return user.isUnrestricted()
        ? Rights.all(number)
        : new Restricted(user, caller, Scope.PRESENT, version);
  }

  /**
   * Checks a request by its words. An internal command whose first word is no command is allowed,
   * because the commands that it carries are checked when they run.
   *
   * @param isFrozen whether a read goes to the past, as if it began with AT
   * @return null if the user may run it
   */
  public @Nullable Denial check(User user, Request request, boolean isFrozen) {
    CommandSpec command = user.isUnrestricted() ? null : commands.called(request);
    Scope scope = isFrozen ? Scope.HISTORY : Scope.PRESENT;
    if (command != null && FeedName.isReadBy(command, request)) {
      scope = Scope.FEED; // A real key is checked when the command runs.
    }
    return check(user, request, scope, ClusterVersion.LATEST);
  }

  private @Nullable Denial check(User user, Request request, Scope scope, int version) {
    CommandSpec command = user.isUnrestricted() ? null : commands.called(request);
    if (command == null) {
      return null;
    }
    if (command == commands.at()) {
      return checkAt(user, request, version);
    }
    if (command.has(CommandTrait.TAKES_MOMENT) && namesThePast(request)) {
      return check(user, command, request, Scope.HISTORY, version);
    }
    CommandSpec run = commands.lookup(request);
    Denial denial =
        check(user, command, request, run != null && run.isRead() ? scope : Scope.PRESENT, version);
    // The cache can delete any key, and +@slow already allows CONFIG SET.
    if (denial == null
        && run != null
        && run != command
        && Feature.CACHE.isIn(version)
        && SharedSetting.setsCache(run, request)) {
      return check(user, run, request, Scope.PRESENT, version);
    }
    return denial;
  }

  private static boolean namesThePast(Request request) {
    return IntStream.range(2, request.count())
        .anyMatch(
            i -> AsciiWords.equal(request, i - 1, "at") && !AsciiWords.equal(request, i, "now"));
  }

  private @Nullable Denial checkAt(User user, Request request, int version) {
    HistoryRead read = null;
    try {
      read =
          commands.at().accepts(request.count())
              ? HistoryRead.parse(commands, commands.at(), request)
              : null;
    } catch (CommandException e) {
      // The request fails by itself, so only AT is checked.
    }
    CommandSpec inner = read != null && read.hasCommand() ? commands.called(read.request()) : null;
    return read == null || inner == null
        ? check(user, commands.at(), request, Scope.PRESENT, version)
        : check(user, inner, read.request(), Scope.HISTORY, version);
  }

  private @Nullable Denial check(
      User user, CommandSpec command, Request request, Scope scope, int version) {
    Denial furthest = null;
    for (Selector selector : user.selectors()) {
      Denial denial = check(selector, command, request, scope, version);
      if (denial == null) {
        return null;
      }
      if (furthest == null || denial.outranks(furthest)) {
        furthest = denial;
      }
    }
    return furthest;
  }

  private @Nullable Denial check(
      Selector selector, CommandSpec command, Request request, Scope scope, int version) {
    Denial denial =
        scope == Scope.PRESENT ? null : selector.checkCommand(commands.at(), request, version);
    if (denial != null) {
      return denial;
    }
    return scope == Scope.FEED
        ? selector.checkCommand(command, request, version)
        : selector.check(command, request, version);
  }

  /** What a request reads. For history and the feed, only the selectors count that allow AT. */
  private enum Scope {
    PRESENT,
    HISTORY,
    FEED
  }

  /**
   * The command whose right shows addresses. It comes from the descriptions, because a table that
   * only replays the log has no connection commands.
   */
  private static final class ClientList {
    static final CommandSpec COMMAND =
        Objects.requireNonNull(CommandTable.ofDescriptions().named("client|list"));

    private ClientList() {}
  }

  private final class Restricted implements Rights {
    private final User user;
    private final @Nullable Caller caller;
    private final Scope scope;
    private final int version;

    Restricted(User user, @Nullable Caller caller, Scope scope, int version) {
      this.user = user;
      this.caller = caller;
      this.scope = scope;
      this.version = version;
    }

    @Override
    public int user() {
      return user.number();
    }

    @Override
    public Rights inHistory() {
      return new Restricted(user, caller, Scope.HISTORY, version);
    }

    @Override
    public Rights inFeed() {
      return new Restricted(user, caller, Scope.FEED, version);
    }

    @Override
    public @Nullable String refusal(Request request, Place place) {
      Denial denial = check(user, request, scope, version);
      return denial == null ? null : refuse(denial, place);
    }

    @Override
    public boolean allows(Request request) {
      return check(user, request, scope, version) == null;
    }

    @Override
    public boolean mayReadAnyKey(Request request) {
      return selectorsAllowing(request).anyMatch(Selector::mayReadAnyKey);
    }

    @Override
    public boolean mayRead(Request request, byte[] key) {
      return selectorsAllowing(request)
          .anyMatch(selector -> selector.allowsKey(key, Patterns.READ, version));
    }

    @Override
    public boolean mayUsePrefixes(Request request, List<byte[]> prefixes, boolean writes) {
      int access = writes ? Patterns.READ_WRITE : Patterns.READ;
      return selectorsAllowing(request)
          .anyMatch(
              selector ->
                  prefixes.stream().allMatch(each -> selector.allowsPrefix(each, access, version)));
    }

    @Override
    public boolean maySeeAddresses() {
      return addressDenial() == null;
    }

    @Override
    public @Nullable String addressRefusal() {
      Denial denial = addressDenial();
      return denial == null ? null : refuse(denial, Place.TOPLEVEL);
    }

    private @Nullable Denial addressDenial() {
      Request request = Arguments.of("CLIENT", "LIST");
      boolean isAllowed =
          user.selectors().stream()
              .anyMatch(each -> each.checkCommand(ClientList.COMMAND, request, version) == null);
      return isAllowed ? null : new Denial(Denial.Reason.COMMAND, ClientList.COMMAND.name(), 0);
    }

    private Stream<Selector> selectorsAllowing(Request request) {
      CommandSpec command = commands.called(request);
      return user.selectors().stream()
          .filter(
              selector ->
                  command != null && check(selector, command, request, scope, version) == null);
    }

    @Override
    public void requireAccess(byte[] key) {
      for (Selector selector : user.selectors()) {
        if (selector.allowsKey(key, 0, version)) {
          return;
        }
      }
      throw new ForbiddenKeyException(refuseKey(key));
    }

    @Override
    public String refuseKey(byte[] name) {
      return refuse(new Denial(Denial.Reason.KEY, Selector.shown(name), 0), Place.TOPLEVEL);
    }

    private String refuse(Denial denial, Place place) {
      if (caller != null) {
        report(denial, user.name(), place, caller);
      }
      return denial.error(user.name(), place);
    }
  }
}
