package heartwood.server.report;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.event.CallListener;
import heartwood.resp.Request;
import heartwood.server.report.CommandObserver.CallSource;
import heartwood.server.report.RunningCommand.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the commands that run inside one command of a client, and passes all of them to the
 * {@link CommandObserver} when that command has ended. Only then is their outcome known: a read may
 * be cancelled and run again, and a revision may be discarded. Confined to one thread.
 *
 * <p>A script may call any number of commands, so a full recorder passes them on early.
 */
public final class CallRecorder implements CallListener {
  private static final int MAX_HELD_BYTES = 4 << 20;

  /** The approximate size of a call without its arguments. */
  private static final int CALL_BYTES = 256;

  private final CommandObserver observer;
  private final CommandTable table;

  /** Calls that are not observed yet. A script comes before its calls, and EXEC after them. */
  private final List<Call> held = new ArrayList<>();

  private long heldBytes;

  /** The client of the current command; null while this node only replicates. */
  private @Nullable Caller caller;

  /** The current command, unless it is quick. Other threads read it. */
  private final AtomicReference<@Nullable RunningCommand> unfinished = new AtomicReference<>();

  /** The innermost call that has not returned. */
  private @Nullable Call running;

  /** The error of the last call, unless another has begun since. */
  private @Nullable String lastError;

  /** The revision of the current command. */
  private long revision;

  private CallSource source = CallSource.CLIENT;
  private boolean isInScript;
  private boolean isDiscarded;
  private boolean isInBackground;

  private static final class Call {
    final CommandSpec spec;
    final Arguments args;
    final int database;
    final @Nullable Call parent;
    final long beginNanos = System.nanoTime();
    boolean hasReturned;
    long nanos;
    @Nullable String error;

    Call(CommandSpec spec, Arguments args, int database, @Nullable Call parent) {
      this.spec = spec;
      this.args = args;
      this.database = database;
      this.parent = parent;
    }
  }

  /** The held calls that have caused an error. One that is passed on to a caller counts once. */
  private final List<Call> failed = new ArrayList<>();

  /** How often the current command has called each of the {@link MissingNames}. */
  private final Map<String, Long> missing = new HashMap<>();

  public CallRecorder(CommandObserver observer, CommandTable table) {
    this.observer = observer;
    this.table = table;
  }

  /** Makes this the recorder whose commands are reported as stalls while they still run. */
  public void watchForStalls() {
    observer.incidents().blockage().watch(unfinished::get);
    observer.incidents().scripts().watch(unfinished::get);
  }

  /** A client's command begins. {@link #end} or {@link #cancel} must follow. */
  public void begin(CommandSpec spec, Caller client) {
    isInScript = spec.has(CommandTrait.RUNS_SCRIPT);
    caller = client;
    if (!spec.isQuick()) {
      unfinished.setRelease(new RunningCommand(spec, client));
    }
    revision = CommandObserver.NO_REVISION;
  }

  /** A command from the log begins, which has no client on this node unless one has begun it. */
  public void beginLogged(CommandSpec spec) {
    if (caller == null && !spec.isQuick()) {
      unfinished.setRelease(new RunningCommand(spec, null));
    }
  }

  /** The current command is logged without a cap, or has passed its trial. */
  public void onFinalRun() {
    RunningCommand command = unfinished.getPlain();
    if (command != null) {
      command.isFinal = true;
    }
  }

  /** A trial begins. Its calls are never observed. */
  public void beginTrial(CommandSpec spec, Caller client) {
    RunningCommand trial = new RunningCommand(spec, client);
    trial.isTrial = true;
    unfinished.setRelease(trial);
  }

  /** The current command has run only as this trial, whose script its reports then name. */
  public void onFailedTrial(CallRecorder trial) {
    onBackground();
    unfinished.setRelease(trial.unfinished.get());
  }

  /** Lets SCRIPT KILL reach the current command, until the returned action runs. */
  public Runnable listAsKillable(BooleanSupplier tryKill) {
    RunningCommand command = unfinished.getPlain();
    return command == null ? () -> {} : observer.incidents().scripts().add(command, tryKill);
  }

  /** The current command, which must not be quick, with its script and its client. */
  public String describe() {
    return requireNonNull(unfinished.getPlain()).describe();
  }

  public void endLogged() {
    if (caller == null) {
      unfinished.setRelease(null);
    }
  }

  /** The current command has read the past. To be called just before {@link #end}. */
  public void onHistoryRead(Supplier<HistoryRead> asked, Caller client, int database) {
    HistoryRead read = observer.monitors().isAny() ? asked.get() : null;
    if (read != null && read.hasCommand()) {
      source = CallSource.HISTORY;
      Arguments shown = Arguments.from(read.asRequest(read.moment()));
      observer.monitors().show(table.at(), shown, database, client.address());
    }
  }

  /** The current command is the last of a batch of reads, which began so long ago. */
  public void onLastRead(long batchNanos, int readCount) {
    observer.reads().record(batchNanos, readCount);
  }

  /** The current command runs on a reader thread or in slices, so it is no stall. */
  public void onBackground() {
    isInBackground = true;
  }

  /** The current command is a write with this revision. */
  public void onRevision(long ofWrite) {
    revision = ofWrite;
  }

  /** The client of the current command; null while this node only replicates. */
  public @Nullable Caller caller() {
    return caller;
  }

  /** Forgets the current command, because it will run again. */
  public void cancel() {
    caller = null;
    unfinished.setRelease(null);
    source = CallSource.CLIENT;
    isDiscarded = false;
    isInBackground = false;
    if (!missing.isEmpty()) {
      missing.clear();
    }
    if (running != null || heldBytes > 0 || lastError != null) {
      held.clear();
      failed.clear();
      heldBytes = 0;
      running = null;
      lastError = null;
    }
  }

  /**
   * Observes the client's command, and the commands inside it. Those of a discarded revision count
   * as failed.
   */
  public void end(
      CommandSpec spec,
      Arguments args,
      Caller client,
      int database,
      long nanos,
      @Nullable String error,
      int replyBytes) {
    boolean isAborted = isDiscarded || running != null;
    while (running != null) {
      onReturn(null);
    }
    boolean isScript = spec.has(CommandTrait.RUNS_SCRIPT);
    if (isScript) {
      observer.observe(
          spec, args, client, database, nanos, error, replyBytes, revision, source, isInBackground);
    }
    if (!held.isEmpty()) {
      passOn(client, isAborted ? error : null);
    }
    if (!isScript && !spec.isOnlyCarrier()) {
      observer.observe(
          spec, args, client, database, nanos, error, replyBytes, revision, source, isInBackground);
    }
    if (error != null && !error.equals(lastError)) {
      observer.failed(spec, client, error);
    }
    if (!missing.isEmpty()) {
      missing.forEach((name, count) -> observer.incidents().missing.add(name, count, client));
    }
    cancel();
  }

  @Override
  public void onCall(int commandId, Request request, int database) {
    RunningCommand outermost = unfinished.getPlain();
    if (outermost != null && outermost.command.isOnlyCarrier()) {
      outermost.command = table.requireId(commandId);
    }
    Caller client = caller;
    if (client == null) {
      return;
    }
    if (heldBytes > MAX_HELD_BYTES) {
      passOnEarly(client);
    }
    Call call = new Call(table.requireId(commandId), Arguments.from(request), database, running);
    running = call;
    lastError = null;
    if (call.spec.has(CommandTrait.RUNS_SCRIPT)) {
      held.add(call);
    }
  }

  @Override
  public void onReturn(@Nullable String error) {
    Call call = running;
    if (call == null) {
      return;
    }
    running = call.parent;
    call.hasReturned = true;
    call.nanos = System.nanoTime() - call.beginNanos;
    call.error = error == null ? null : ErrorCounts.wordOf(error);
    if (call.error != null && !call.error.equals(lastError)) {
      failed.add(call);
    }
    lastError = call.error;
    heldBytes += bytesOf(call);
    if (!call.spec.has(CommandTrait.RUNS_SCRIPT)) {
      held.add(call);
    }
  }

  @Override
  public void onUnknown(Request request) {
    String name = caller == null ? null : MissingNames.of(request);
    if (name != null) {
      missing.merge(name, 1L, Long::sum);
    }
  }

  @Override
  public void onScript(byte[] sha1) {
    onCode(new Code(sha1, null));
  }

  @Override
  public void onFunction(String name, Request fcall) {
    RunningCommand outermost = unfinished.getPlain();
    if (outermost != null) {
      outermost.fcall = SlowLog.shortened(outermost.command, Arguments.from(fcall));
    }
    onCode(new Code(null, name));
  }

  private void onCode(Code code) {
    RunningCommand outermost = unfinished.getPlain();
    if (outermost != null) {
      outermost.code = code;
      outermost.isInCode = true;
    }
  }

  @Override
  public void onScriptEnd() {
    RunningCommand outermost = unfinished.getPlain();
    if (outermost != null) {
      outermost.isInCode = false;
    }
  }

  @Override
  public void onDiscard() {
    isDiscarded = caller != null;
  }

  /** Holds back as many audited calls as fit, because their run may still be discarded. */
  private void passOnEarly(Caller client) {
    Set<Call> audited = new LinkedHashSet<>();
    long bytes = 0;
    for (Call call : held) {
      if (call.hasReturned && call.spec.isAudited() && bytes + bytesOf(call) < MAX_HELD_BYTES / 2) {
        audited.add(call);
        bytes += bytesOf(call);
      }
    }
    held.removeIf(call -> call.spec.isAudited() && audited.contains(call));
    passOn(client, null);
    held.addAll(audited);
    heldBytes = bytes;
  }

  private static long bytesOf(Call call) {
    return CALL_BYTES + Arguments.encodedBytes(call.args);
  }

  /**
   * @param abort the error that has undone the calls; null if they count as they are
   */
  private void passOn(Caller client, @Nullable String abort) {
    for (Call call : held) {
      if (call.hasReturned) {
        observer.observe(
            call.spec,
            call.args,
            client,
            call.database,
            call.nanos,
            abort == null ? call.error : abort,
            0,
            revision,
            sourceOf(call),
            isInBackground);
      }
    }
    held.removeIf(call -> call.hasReturned);
    failed.forEach(call -> observer.failed(call.spec, client, requireNonNull(call.error)));
    failed.clear();
    heldBytes = 0;
  }

  private CallSource sourceOf(Call call) {
    boolean isOfScript =
        call.parent == null ? isInScript : call.parent.spec.has(CommandTrait.RUNS_SCRIPT);
    return isOfScript ? CallSource.SCRIPT : CallSource.TRANSACTION;
  }
}
