package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.OnceToken;
import heartwood.raft.message.Member;
import heartwood.server.net.forward.ForwardFormat;
import heartwood.server.net.forward.ForwardTransport;
import heartwood.server.net.forward.ReplyRecord;
import heartwood.server.net.forward.ReplyRecord.Kind;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.TestClient;
import heartwood.server.replication.Ticket;
import heartwood.server.trace.Span;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leader's end of a forwarding link. It logs and answers what the test says. Confined. */
public final class PlayedLeader implements ForwardTransport, ForwardTransport.Link {
  private record Received(
      long client, Ticket ticket, CommandSpec spec, Arguments arguments, byte[] command) {}

  private final DispatchRig rig;
  private final List<Received> received = new ArrayList<>();
  private final List<String> lone = new ArrayList<>();
  private @Nullable Listener listener;
  private boolean isConnected;
  public int openedLinks;

  /** All records in their order: the name of a command, or {@code flags of 1} for client 1. */
  public final List<String> records = new ArrayList<>();

  PlayedLeader(DispatchRig rig) {
    this.rig = rig;
  }

  /** The names of all commands that have arrived. */
  public List<String> received() {
    return received.stream().map(each -> each.spec().name()).toList();
  }

  /** The names of those that were marked as lone writes. */
  public List<String> lone() {
    return lone;
  }

  /** Each command that has arrived, as {@code client 1 set}. */
  public List<String> senders() {
    return received.stream().map(each -> "client " + each.client() + " " + each.spec()).toList();
  }

  /** The words of each command that has arrived, after its token in brackets if it has one. */
  public List<String> requests() {
    return received.stream().map(PlayedLeader::textOf).toList();
  }

  private static String textOf(Received each) {
    List<String> words = new ArrayList<>();
    OnceToken token = CommandHeader.token(each.command(), 0);
    if (token != null) {
      words.add("[" + token.text().utf8() + "]");
    }
    for (int i = 0; i < each.arguments().count(); i++) {
      words.add(new String(each.arguments().bytes(i), StandardCharsets.UTF_8));
    }
    return String.join(" ", words);
  }

  /** Commits an entry with the commands that have arrived at these positions. */
  public void commit(int... positions) {
    CommandBatch batch = new CommandBatch();
    TestClient sender = new TestClient("");
    for (int position : positions) {
      Received write = received.get(position);
      sender.ticket = write.ticket();
      batch.addWrite(sender, write.spec(), write.arguments());
    }
    rig.followNext(List.of(batch));
  }

  /** Sends results of one line each to the client of the first command. */
  public void reply(String... lines) {
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(String.join("\r\n", lines) + "\r\n");
    send(new ReplyRecord(received.get(0).client(), Kind.RESULTS, lines.length, bytes));
  }

  /** Sends a client the result of its oldest command. */
  public void replyTo(long client, String reply) {
    send(new ReplyRecord(client, Kind.RESULTS, 1, StandardCharsets.UTF_8.encode(reply + "\r\n")));
  }

  /** Sends one result as a large reply arrives, and returns its buffer. */
  public ByteBuf replyLarge(String line) {
    CompositeByteBuf large = Unpooled.compositeBuffer();
    large.writeCharSequence(line + "\r\n", StandardCharsets.UTF_8);
    requireNonNull(listener).onReply(ReplyRecord.headOfResult(received.get(0).client()), large);
    rig.settle();
    return large;
  }

  public void reply(NoResult why) {
    send(ReplyRecord.noResult(received.get(0).client(), 1, why));
  }

  private void send(ReplyRecord reply) {
    ByteBuf frame = Unpooled.buffer();
    reply.writeHead(frame);
    requireNonNull(listener).onReplies(frame.writeBytes(reply.bytes()).nioBuffer());
    rig.settle();
  }

  public void breakLink() {
    isConnected = false;
    requireNonNull(listener).onBroken();
    rig.settle();
  }

  public void welcome() {
    rig.loop.addLast(this::onWelcome);
    rig.settle();
  }

  private void onWelcome() {
    isConnected = true;
    requireNonNull(listener).onReady();
  }

  @Override
  public Link open(Member leader, Listener newListener) {
    openedLinks++;
    listener = newListener;
    rig.loop.addLast(this::onWelcome);
    return this;
  }

  @Override
  public void sendCommands(ByteBuffer body) {
    ForwardFormat.readRecords(
        body,
        (client, flags, ticket, command) -> {
          if (command.length == 0) {
            records.add("flags of " + client);
            return; // The client has left, or is unblocked.
          }
          Arguments arguments = new Arguments();
          arguments.decode(command, CommandHeader.argumentsOffset(command, 0));
          CommandSpec spec = rig.engine.table().requireId(CommandHeader.commandId(command, 0));
          records.add(spec.name());
          received.add(new Received(client, ticket, spec, arguments, command));
          if ((flags & ForwardFormat.LONE) != 0) {
            lone.add(spec.name());
          }
        });
  }

  @Override
  public boolean isConnected() {
    return isConnected;
  }

  @Override
  public void close() {
    isConnected = false;
  }

  @Override
  public void finish(Span span) {
    throw new AssertionError("no write is traced");
  }
}
