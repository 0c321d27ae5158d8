package heartwood.tests.simulation;

import heartwood.server.command.Arguments;
import heartwood.server.command.ClientState;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.Connection;
import heartwood.server.command.PortKind;
import heartwood.server.config.OutputLimits.ClientClass;
import heartwood.server.dispatch.DispatchedClient;
import heartwood.server.dispatch.LoopDispatcher;
import heartwood.server.dispatch.LoopDispatcher.Outcome;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A node's end of a connection. It passes commands to the dispatcher and replies to the client.
 * Confined to the simulation.
 */
final class SimConnection extends DispatchedClient implements Connection {
  private final KeyspaceProcess process;
  private final long id;
  private final SimPeer peer;
  private final ClientState state = new ClientState(true);

  /** Commands that have arrived and that the dispatcher has not taken yet. */
  private final ArrayDeque<Arguments> unread = new ArrayDeque<>();

  private final boolean isProxied;
  private boolean isGone;
  private @Nullable CommandSpec lastCommand;

  /**
   * @param isProxied whether the connection uses the proxy port
   */
  SimConnection(KeyspaceProcess process, long id, SimPeer peer, boolean isProxied) {
    this.process = process;
    this.id = id;
    this.peer = peer;
    this.isProxied = isProxied;
  }

  SimPeer peer() {
    return peer;
  }

  int nodeNumber() {
    return process.nodeNumber();
  }

  /** Handles an incoming command. Called on the client loop. */
  void receive(Arguments command) {
    unread.addLast(command);
    resume();
  }

  @Override
  public void resume() {
    LoopDispatcher dispatcher = process.dispatcher();
    while (!unread.isEmpty() && dispatcher.dispatch(this, unread.getFirst()) == Outcome.TAKEN) {
      unread.removeFirst();
    }
  }

  /** Passes a reply from the apply thread to the client loop. */
  void answer(String text) {
    process.clientLoop().execute(() -> deliver(text));
  }

  private void deliver(String text) {
    onAnswered(1, 0);
    peer.reply(this, text);
    resume();
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    peer.reply(this, SimReplies.text(bytes, offset, length));
  }

  /**
   * Closes the connection at once. The event loop later releases the bytes that were counted for
   * it.
   */
  @Override
  public void close() {
    if (!isGone) {
      isGone = true;
      unread.clear();
      process.clientLoop().execute(this::onLeft);
    }
  }

  @Override
  public boolean isGone() {
    return isGone;
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public Executor loop() {
    return process.clientLoop();
  }

  @Override
  public Connection connection() {
    return this;
  }

  @Override
  public ClientState state() {
    return state;
  }

  @Override
  public void onCommand(CommandSpec spec) {
    lastCommand = spec;
  }

  @Override
  public @Nullable CommandSpec lastCommand() {
    return lastCommand;
  }

  @Override
  public PortKind portKind() {
    return isProxied ? PortKind.PROXY : PortKind.REDIRECT;
  }

  @Override
  public boolean isTls() {
    return false;
  }

  @Override
  public String address() {
    return "client:" + id;
  }

  @Override
  public String localAddress() {
    return process.name();
  }

  @Override
  public long createdMillis() {
    return 0;
  }

  @Override
  public long lastRequestMillis() {
    return 0;
  }

  @Override
  public long queryBytes() {
    return 0;
  }

  @Override
  public long replyBytes() {
    return 0;
  }

  @Override
  public ClientClass clientClass() {
    return ClientClass.NORMAL;
  }

  @Override
  public void leaveModes() {}

  @Override
  public boolean tryUnblock(boolean withError) {
    return process.dispatcher().tryUnblock(this, withError);
  }

  /** Simulates CLIENT UNBLOCK from another client. */
  void unblock(boolean withError) {
    if (!isGone) {
      process.clientLoop().execute(() -> tryUnblock(withError));
    }
  }

  @Override
  public void closeAfterReply() {
    close();
  }

  @Override
  public String toString() {
    return "connection " + id;
  }
}
