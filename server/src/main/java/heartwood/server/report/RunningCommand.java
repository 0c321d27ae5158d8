package heartwood.server.report;

import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One run of a command that may take long. Its thread writes it, and any thread may read it. */
final class RunningCommand {
  /** A script by its SHA-1, or a function by its name. Immutable. */
  static final class Code {
    private final byte @Nullable [] sha1;
    private final @Nullable String function;

    Code(byte @Nullable [] sha1, @Nullable String function) {
      this.sha1 = sha1;
      this.function = function;
    }

    @Nullable String script() {
      return sha1 == null ? null : HexFormat.of().formatHex(sha1);
    }

    @Nullable String function() {
      return function == null ? null : Incidents.shown(function);
    }

    /** The whole name of a function; empty for a script. */
    String functionName() {
      return function == null ? "" : function;
    }

    /** The words that follow a command's name. */
    String describe() {
      return sha1 != null
          ? " in script " + script()
          : function != null ? " in function " + function() : "";
    }
  }

  static final Code NO_CODE = new Code(null, null);

  /** Null if this node only replicates or replays the command. */
  final @Nullable Caller caller;

  /** The client's command, as soon as a carrier has begun it. */
  volatile CommandSpec command;

  /** The last script or function that has begun. A transaction may have many. */
  volatile Code code = NO_CODE;

  volatile boolean isInCode;

  /** The shortened request of the last function that has begun. */
  volatile List<byte[]> fcall = List.of();

  /** Whether this run is in the log, and no trial is likely to follow it. */
  volatile boolean isFinal;

  volatile boolean isTrial;
  final long beginNanos = System.nanoTime();

  RunningCommand(CommandSpec command, @Nullable Caller caller) {
    this.command = command;
    this.caller = caller;
  }

  long ageMillis() {
    return (System.nanoTime() - beginNanos) / 1_000_000;
  }

  /** The command, its script and its client. */
  String describe() {
    return AuditLog.nameOf(command)
        + code.describe()
        + (caller == null ? "" : " (" + Incidents.describe(caller) + ")");
  }
}
