package heartwood.server.replication;

import heartwood.engine.command.Login;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.resp.RespVersion;
import heartwood.server.net.connection.ReplyLines;
import heartwood.server.net.connection.SteppedLoop;
import heartwood.server.net.reply.Outboxes;
import heartwood.server.net.reply.Recipient;
import heartwood.server.net.reply.ReplyAccount;
import heartwood.server.net.reply.ReplyMemory;
import heartwood.server.threads.Loop;
import heartwood.storage.Sender;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A client of the apply thread alone. It records each reply as {@code client reply}. Confined. */
public final class TestClient implements Client, Recipient {
  private final String name;
  public int database;
  public int user = Login.DEFAULT_NUMBER;
  RespVersion version = RespVersion.RESP2;
  boolean isSilent;
  public Ticket ticket = Ticket.NONE;
  Sender sender = Sender.UNKNOWN;
  private long lastReadIndex;

  private final Loop loop;
  private final ReplyAccount account;
  private final List<String> answers;

  /** A client that only signs a batch. */
  public TestClient(String name) {
    this(
        name,
        new SteppedLoop(Runnable::run, () -> 0),
        new Outboxes(Runnable::run).replyMemory(),
        new ArrayList<>());
  }

  public TestClient(String name, Loop loop, ReplyMemory memory, List<String> answers) {
    this.name = name;
    this.loop = loop;
    this.account = new ReplyAccount(memory);
    this.answers = answers;
  }

  @Override
  public Sender sender() {
    return sender;
  }

  @Override
  public Loop loop() {
    return loop;
  }

  @Override
  public ReplyAccount account() {
    return account;
  }

  @Override
  public long maxReplyBytes() {
    return MemoryBounds.MAX_REPLY_BYTES;
  }

  @Override
  public void deliver(byte[] bytes, int[] ends, int from, int to) {
    for (int i = from; i < to; i++) {
      int start = i == 0 ? 0 : ends[i - 1];
      answers.add(name + " " + ReplyLines.text(bytes, start, ends[i] - start));
      account.onTaken(ends[i] - start);
    }
  }

  @Override
  public void deliver(CompositeByteBuf large) {
    deliver(ByteBufUtil.getBytes(large), new int[] {large.readableBytes()}, 0, 1);
    large.release();
  }

  @Override
  public void deliver(NoResult why, int count) {
    answers.addAll(Collections.nCopies(count, name + " -" + why.error()));
  }

  @Override
  public void onUnsent(CommandBatch batch, int operation) {
    answers.add(name + " unsent");
  }

  @Override
  public void flushLoop() {}

  @Override
  public Ticket ticket() {
    return ticket;
  }

  @Override
  public int userNumber() {
    return user;
  }

  @Override
  public int database() {
    return database;
  }

  @Override
  public RespVersion version() {
    return version;
  }

  @Override
  public long nowNanos() {
    return loop.nowNanos();
  }

  @Override
  public boolean isGone() {
    return false;
  }

  @Override
  public boolean isSilent() {
    return isSilent;
  }

  @Override
  public long lastReadIndex() {
    return lastReadIndex;
  }

  @Override
  public void lastReadIndex(long index) {
    lastReadIndex = index;
  }

  @Override
  public String address() {
    return name + ":1";
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String toString() {
    return name;
  }
}
