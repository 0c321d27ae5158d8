package heartwood.engine.command;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.BlockingRequest.Readiness;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.WrongTypeException;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.limit.ForbiddenKeyException;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;

/**
 * The internal command that retries a waiting client's blocking command. The leader puts it into
 * the log after commands that may have added elements. It does not reply if there are none, or if
 * the client was served by an earlier attempt in the same entry. Confined to the apply thread.
 *
 * <pre>
 *   argument 0   "blocked"
 *   argument 1   ticket(8) client(4) first(1) id(2) database(2) arguments       big endian
 *   argument 2   key index(4); optional
 * </pre>
 *
 * {@code client} is the client's number within the entry. {@code first} is 1 if the client has just
 * sent the command, see {@link BlockingRequest.KeySupply}. {@code ticket} lets the node that
 * forwarded the command recognize its attempt; it is 0 if the command was not forwarded. A ticket
 * alone is a fence: it does nothing, and no command with that ticket or an earlier one of the same
 * event loop follows it.
 */
public final class BlockedRetry {
  /** In place of a key index. */
  public static final int ANY_KEY = -1;

  private static final int HEAD_BYTES = 17;
  private static final byte[] NAME = "blocked".getBytes(StandardCharsets.US_ASCII);

  private final CommandTable table;

  /** The clients that were served since the current entry began. */
  private final BitSet served = new BitSet();

  private boolean isDone;

  public BlockedRetry(CommandTable table) {
    this.table = table;
  }

  public static void register(CommandTable table) {
    KeyspaceCommand alone =
        (args, keyspace, reply) -> new BlockedRetry(table).run(args, keyspace, reply);
    table.register(InternalCommand.BLOCKED_RETRY, new Write(alone));
  }

  /** Looks up this internal command in a table. */
  public static CommandSpec of(CommandTable table) {
    return table.get(InternalCommand.BLOCKED_RETRY);
  }

  public static boolean is(CommandSpec spec) {
    return spec.id() == InternalCommand.BLOCKED_RETRY.id();
  }

  /**
   * Builds the request that retries a command.
   *
   * @param keyIndex the command runs only if this one of its keys has elements, or {@link
   *     #ANY_KEY}. At its other keys, older clients may not have had their turn yet
   */
  public static Arguments request(
      long ticket,
      int client,
      CommandSpec spec,
      Arguments args,
      int database,
      boolean isFirst,
      int keyIndex) {
    byte[] target = new byte[HEAD_BYTES + (int) Arguments.encodedBytes(args)];
    ByteBuffer.wrap(target)
        .putLong(ticket)
        .putInt(client)
        .put((byte) (isFirst ? 1 : 0))
        .putShort((short) spec.id())
        .putShort((short) database);
    Arguments.encode(args, target, HEAD_BYTES);
    return keyIndex == ANY_KEY
        ? Arguments.of(NAME, target)
        : Arguments.of(NAME, target, ByteBuffer.allocate(Integer.BYTES).putInt(keyIndex).array());
  }

  /**
   * Builds a fence request. No command with this ticket, or an earlier one of its event loop,
   * follows the fence in the log.
   */
  public static Arguments fence(long ticket) {
    return Arguments.of(NAME, ByteBuffer.allocate(Long.BYTES).putLong(ticket).array());
  }

  public static boolean isFence(Arguments request) {
    return request.length(1) == Long.BYTES;
  }

  /** The ticket of an attempt or a fence. */
  public static long ticket(Arguments request) {
    return request.slice(1).getLong();
  }

  /** Finds the command in a request that is no fence. */
  public static CarriedCommands carried(CommandTable table) {
    return (request, visitor) -> {
      ByteBuffer head = request.slice(1).slice().position(HEAD_BYTES - 2 * Short.BYTES);
      Arguments args = Arguments.at(request.array(), request.offset(1) + HEAD_BYTES);
      visitor.command(table.requireId(head.getChar()), args, head.getChar());
    };
  }

  /** Called at the start of each log entry. */
  public void beginEntry() {
    served.clear();
  }

  /**
   * Attempts the command. The attempt produces a reply only if {@link #isDone} is true afterwards.
   */
  public void run(Arguments request, Keyspace keyspace, ReplySink reply) {
    if (isFence(request)) {
      isDone = false;
      reply.simpleString("OK");
      return;
    }
    ByteBuffer head = request.slice(1);
    head.position(head.position() + Long.BYTES);
    int client = head.getInt();
    boolean isFirst = head.get() == 1;
    CommandSpec spec = table.requireId(Short.toUnsignedInt(head.getShort()));
    int database = Short.toUnsignedInt(head.getShort());
    Arguments args = Arguments.at(request.array(), request.offset(1) + HEAD_BYTES);
    int keyIndex = request.count() > 2 ? request.slice(2).getInt() : ANY_KEY;
    Readiness found =
        served.get(client)
            ? Readiness.EMPTY
            : readiness(spec, args, database, keyspace, isFirst, keyIndex);
    isDone = found != Readiness.EMPTY;
    if (isDone) {
      served.set(client); // If the search fails, its error is the client's reply.
      if (found == Readiness.READY || !keyspace.rights().allows(args)) {
        CommandCall.inner(spec, args, database, keyspace, reply);
        return;
      }
      keyspace.writer().recorder().beginWrite(spec.id(), WriteKind.READS_KEY);
      requestOf(spec, args).supply().continueSearch(args, keyspace);
      served.clear(client);
      isDone = false;
    }
    if (isFirst && !served.get(client)) {
      maybeRecordArrival(spec, args, keyspace);
    }
  }

  private static void maybeRecordArrival(CommandSpec spec, Arguments args, Keyspace keyspace) {
    BlockingRequest.Arrival arrival = requestOf(spec, args).arrival();
    if (arrival != null && arrival.isDue(args, keyspace) && keyspace.rights().allows(args)) {
      keyspace.writer().recorder().beginWrite(spec.id(), WriteKind.READS_KEY);
      arrival.record(args, keyspace);
    }
  }

  /** Whether the last attempt answered its client, with an element or an error. */
  public boolean isDone() {
    return isDone;
  }

  /** Whether a blocking command would do something now, or reply with an error. */
  public static boolean isReady(
      CommandSpec spec, Arguments args, int database, Keyspace keyspace, boolean isFirst) {
    return readiness(spec, args, database, keyspace, isFirst, ANY_KEY) == Readiness.READY;
  }

  private static Readiness readiness(
      CommandSpec spec,
      Arguments args,
      int database,
      Keyspace keyspace,
      boolean isFirst,
      int keyIndex) {
    keyspace.databases().select(database);
    try {
      BlockingRequest asked = requestOf(spec, args);
      return keyIndex == ANY_KEY
          ? asked.readiness(args, keyspace, isFirst)
          : Readiness.of(asked.supply().count(args, keyIndex, keyspace, isFirst));
    } catch (CommandException | WrongTypeException | ForbiddenKeyException e) {
      return Readiness.READY;
    }
  }

  private static BlockingRequest requestOf(CommandSpec spec, Arguments args) {
    return requireNonNull(requireNonNull(spec.blocking()).read(args));
  }
}
