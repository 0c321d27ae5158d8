package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.net.connection.ForwardServer;
import heartwood.server.net.connection.ReplyLink;
import heartwood.server.net.forward.ForwardFormat;
import heartwood.server.net.forward.ReplyRecord;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.Ticket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Node 2's end of a forwarding link, for one client. It sends what the test says. Confined. */
final class PlayedFollower implements ReplyLink {
  private final DispatchRig rig;
  private final DispatchedClient settings;
  private final Consumer<byte[]> onReplies;
  private final ForwardServer server;
  private final DispatchedClient client;
  private boolean isOpen = true;

  /**
   * @param settings has the id, name, user and database with which commands are forwarded
   */
  PlayedFollower(DispatchRig rig, DispatchedClient settings, Consumer<byte[]> onReplies) {
    this.rig = rig;
    this.settings = settings;
    this.onReplies = onReplies;
    server = new ForwardServer(DispatchRig.PEER, this, rig.context, rig.engine.table());
    server.onCaller(
        settings.id(), settings.sender().connection(), settings.address(), settings.name());
    client = server.clients().iterator().next();
  }

  /** The client as the leader sees it. */
  DispatchedClient client() {
    return client;
  }

  void forward(List<Arguments> commands, int flags, Ticket ticket) {
    for (Arguments command : commands) {
      CommandSpec spec = requireNonNull(rig.engine.table().lookup(command));
      byte[] bytes = new byte[(int) CommandBatch.commandBytes(command)];
      int end =
          CommandBatch.encode(spec, settings.database(), settings.userNumber(), command, bytes, 0);
      server.onRecord(settings.id(), flags, ticket, Arrays.copyOf(bytes, end));
    }
  }

  void reportGone() {
    server.onRecord(settings.id(), ForwardFormat.GONE, Ticket.NONE, new byte[0]);
  }

  @Override
  public void send(ByteBuf records, @Nullable ByteBuf tail, Runnable onDone) {
    ByteBuffer frame = (tail == null ? records : Unpooled.copiedBuffer(records, tail)).nioBuffer();
    while (frame.hasRemaining()) {
      byte[] bytes = new byte[ReplyRecord.readLength(frame)];
      ReplyRecord head = ReplyRecord.readHead(frame);
      frame.get(bytes);
      for (int i = 0; i < head.count(); i++) {
        switch (head.kind()) {
          case NOT_EXECUTED -> onReplies.accept(NoResult.NOT_EXECUTED.reply());
          case UNCERTAIN -> onReplies.accept(NoResult.UNCERTAIN.reply());
          default -> onReplies.accept(i == 0 ? bytes : new byte[0]);
        }
      }
    }
    onDone.run();
  }

  @Override
  public String address() {
    return "host2:7102";
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public void close() {
    isOpen = false;
    rig.loop.addLast(server::onClosed);
  }
}
