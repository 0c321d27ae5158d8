package heartwood.server.dispatch.blocking;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.BlockingRequest;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.EntryNames;
import heartwood.server.replication.ScheduledRetry;
import heartwood.server.replication.Ticket;

/**
 * A client in a blocking command that takes elements, such as BLPOP. Confined to the raft loop,
 * except where {@link ScheduledRetry} says otherwise.
 */
final class BlockedClient extends Waiter implements ScheduledRetry {
  /** The maximum number of bytes that a retry adds to the client's own command. */
  private static final int RETRY_HEAD_BYTES = 64;

  private final BlockedClients owner;
  private final Ticket ticket;

  /** Identifies the client within one entry. */
  int number;

  BlockedClient(BlockedClients owner, CommandBatch batch, BlockingRequest asked, Ticket ticket) {
    super(batch, asked);
    this.ticket = ticket;
    this.owner = owner;
  }

  @Override
  void serve() {
    owner.makeDue(this);
  }

  /** The maximum size of a retry in an entry. */
  int retryBytes() {
    // The command after a retry may have to repeat its sender.
    return RETRY_HEAD_BYTES + batch().maxLoggedBytes() + EntryNames.MAX_SENDER_BYTES;
  }

  @Override
  public byte[] logCommand(int keyIndex) {
    Arguments request =
        BlockedRetry.request(
            ticket.number(), number, spec(), args(), database(), isFirst, keyIndex);
    int user = batch().user(0);
    int bytes = CommandHeader.bytes(user) + (int) Arguments.encodedBytes(request);
    byte[] command = new byte[bytes];
    CommandBatch.encode(owner.retrySpec(), database(), user, request, command, 0);
    return command;
  }

  @Override
  public void tried(boolean isDone) {
    owner.tried(this, isDone);
  }

  @Override
  public void skipped() {
    owner.makeDue(this);
  }

  @Override
  public void failed(boolean isUnknown) {
    owner.failed(this, isUnknown);
  }
}
