package heartwood.server.command;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.Connection;
import heartwood.engine.command.HeldWork;
import heartwood.engine.command.PortKind;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A connection without a socket. */
public final class FakeConnection implements Connection {
  private final HeldWork heldWork = new HeldWork(() -> {});
  private final long id;
  private final PortKind portKind;
  private final ClientState state;
  @Nullable CommandSpec lastCommand;
  boolean isSubscriber;
  String host = "127.0.0.1";
  String localAddress = "127.0.0.1:7001";
  long createdMillis;
  boolean hasLeftModes;
  boolean isBlocked;
  boolean closesAfterReply;
  boolean isClosed;

  public FakeConnection(long id, PortKind portKind, boolean isAuthenticated) {
    this.id = id;
    this.portKind = portKind;
    this.state = new ClientState(isAuthenticated);
  }

  @Override
  public HeldWork heldWork() {
    return heldWork;
  }

  @Override
  public boolean isSubscriber() {
    return isSubscriber;
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public String address() {
    return host + ":" + (50_000 + id);
  }

  @Override
  public String localAddress() {
    return localAddress;
  }

  @Override
  public PortKind portKind() {
    return portKind;
  }

  @Override
  public long createdMillis() {
    return createdMillis;
  }

  @Override
  public long lastRequestMillis() {
    return createdMillis;
  }

  @Override
  public @Nullable CommandSpec lastCommand() {
    return lastCommand;
  }

  @Override
  public long queryBytes() {
    return 7;
  }

  @Override
  public long replyBytes() {
    return 0;
  }

  @Override
  public ClientState state() {
    return state;
  }

  @Override
  public void leaveModes() {
    hasLeftModes = true;
  }

  @Override
  public boolean isBlocked() {
    return false;
  }

  @Override
  public CompletableFuture<Boolean> unblock(boolean withError) {
    boolean was = isBlocked;
    isBlocked = false;
    return CompletableFuture.completedFuture(was);
  }

  @Override
  public CompletableFuture<Void> kill() {
    close();
    return CompletableFuture.allOf();
  }

  @Override
  public void closeAfterReply() {
    closesAfterReply = true;
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
