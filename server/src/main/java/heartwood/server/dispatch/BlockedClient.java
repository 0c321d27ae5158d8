package heartwood.server.dispatch;

import heartwood.server.command.Arguments;
import heartwood.server.command.BlockedRetry;
import heartwood.server.command.BlockingRequest;
import heartwood.server.command.CommandSpec;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.ScheduledRetry;
import heartwood.server.replication.WaitTicket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client in a blocking command that takes elements, such as BLPOP. Confined to the raft loop,
 * except where {@link ScheduledRetry} says otherwise.
 */
final class BlockedClient implements ScheduledRetry {
  /** How a wait ends without an element. */
  enum Ending {
    TIMEOUT,
    ERROR
  }

  static final long FOR_EVER = Long.MAX_VALUE;

  /** The maximum number of bytes that a retry adds to the client's own command. */
  private static final int TRY_HEAD_BYTES = 64;

  private final BlockedClients owner;
  private final CommandBatch batch;
  private final Arguments args = new Arguments();
  private final int database;
  private final long untilNanos;
  private final ByteBuffer group;
  private final WaitTicket ticket;
  private final List<WaitedKey> keys = new ArrayList<>();

  /** Whether the command was never tried. Such a client gets errors about keys of other types. */
  boolean isFirst = true;

  boolean isInEntry;

  /** Identifies the client within one entry. */
  int number;

  /** How the wait must end if the pending check or retry gives the client no element. */
  @Nullable Ending ending;

  /**
   * @param batch has only the client's command
   * @param untilNanos when the wait ends, by the monotonic clock, or {@link #FOR_EVER}
   */
  BlockedClient(
      BlockedClients owner,
      CommandBatch batch,
      BlockingRequest asked,
      WaitTicket ticket,
      long untilNanos) {
    this.ticket = ticket;
    this.owner = owner;
    this.batch = batch;
    this.untilNanos = untilNanos;
    this.group = asked.group();
    int offset = batch.sideOffset(0);
    database = EntryFormat.database(batch.writeBytes(), offset);
    args.decode(batch.writeBytes(), offset + EntryFormat.COMMAND_HEADER_BYTES);
    for (int i = 0; i < asked.keyCount(); i++) {
      keys.add(new WaitedKey(database, args.slice(asked.firstKey() + i)));
    }
  }

  DispatchedClient client() {
    return (DispatchedClient) batch.client(0);
  }

  CommandSpec spec() {
    return batch.spec(0);
  }

  Arguments args() {
    return args;
  }

  int database() {
    return database;
  }

  /** The keys from which the client may take elements. */
  List<WaitedKey> keys() {
    return keys;
  }

  /** The client's consumer group, or {@link BlockingRequest#EVERYONE}. */
  ByteBuffer group() {
    return group;
  }

  boolean isOfGroup() {
    return !group.equals(BlockingRequest.EVERYONE);
  }

  boolean isOver(long nowNanos) {
    return untilNanos != FOR_EVER && nowNanos - untilNanos >= 0;
  }

  /** The maximum size of a retry in an entry. */
  int tryBytes() {
    return TRY_HEAD_BYTES + batch.writeLength();
  }

  RaftLoopRequest ask() {
    return new RaftLoopRequest(client(), batch.version(0), batch.isSilent(0));
  }

  @Override
  public CommandBatch batch() {
    return batch;
  }

  @Override
  public byte[] logCommand() {
    Arguments request =
        BlockedRetry.request(ticket.number(), number, spec(), args, database, isFirst);
    int bytes = EntryFormat.COMMAND_HEADER_BYTES + (int) Arguments.encodedBytes(request);
    byte[] command = new byte[bytes];
    CommandBatch.encode(owner.retrySpec(), database, request, command, 0);
    return command;
  }

  @Override
  public void tried(boolean isDone) {
    owner.tried(this, isDone);
  }

  @Override
  public void failed(boolean isUnknown) {
    owner.failed(this, isUnknown);
  }
}
