package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.engine.keyspace.OnceToken;
import heartwood.resp.RespVersion;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the commands of an entry. It starts before the first command, and its accessors
 * read the {@link CommandHeader} of the current one. Confined to one thread.
 */
public final class EntryCommands {
  private static final int UNKNOWN = -1;

  private final byte[] payload;
  private final Arguments arguments;
  private int remainingCount;
  private int offset;

  /** The offset after the current command, or UNKNOWN until its arguments are decoded. */
  private int end;

  /** Does not verify the payload's checksum. */
  public EntryCommands(byte[] payload) {
    this(payload, EntryFormat.commandsOffset(payload), new Arguments());
  }

  EntryCommands(byte[] payload, int firstOffset, Arguments arguments) {
    this.payload = payload;
    this.arguments = arguments;
    this.remainingCount = EntryFormat.commandCount(payload);
    this.end = firstOffset;
  }

  /** Moves to the next command. Returns false if there is none. */
  public boolean next() {
    if (remainingCount <= 0) {
      return false;
    }
    offset = end();
    end = UNKNOWN;
    remainingCount--;
    return true;
  }

  /** The offset after the current command; before {@link #next}, that of the first command. */
  public int end() {
    decodeArguments();
    return end;
  }

  /** Valid until the next call of {@link #next}. */
  public Arguments arguments() {
    decodeArguments();
    return arguments;
  }

  private void decodeArguments() {
    if (end == UNKNOWN) {
      end = CommandHeader.decodeArguments(payload, offset, arguments);
    }
  }

  /** A copy of the command's header and arguments. */
  public byte[] bytes() {
    return Arrays.copyOfRange(payload, offset, end());
  }

  public int id() {
    return CommandHeader.commandId(payload, offset);
  }

  public int database() {
    return CommandHeader.database(payload, offset);
  }

  public int user() {
    return CommandHeader.user(payload, offset);
  }

  /** The number of the {@link Ticket} of a forwarded write, or 0. */
  public long ticket() {
    return CommandHeader.origin(payload, offset);
  }

  /** The token of ONCE, or null. */
  public @Nullable OnceToken token() {
    return CommandHeader.token(payload, offset);
  }

  /** See {@link StepBudget#capSteps}. */
  public int cap() {
    return CommandHeader.cap(payload, offset);
  }

  public RespVersion protocol() {
    return CommandHeader.protocol(payload, offset);
  }
}
