package heartwood.server.net;

import java.util.concurrent.atomic.LongAdder;

/** Counts the commands and bytes of clients. Thread-safe. */
public final class TrafficCounters {
  private final LongAdder connections = new LongAdder();
  private final LongAdder rejectedConnections = new LongAdder();
  private final LongAdder disconnectionsByOutputLimit = new LongAdder();
  private final LongAdder disconnectionsBeforeLogin = new LongAdder();
  private final LongAdder delayedCommands = new LongAdder();
  private final LongAdder readBytes = new LongAdder();
  private final LongAdder writtenBytes = new LongAdder();
  private final LongAdder commands = new LongAdder();

  void onAccepted() {
    connections.increment();
  }

  void onRejected() {
    rejectedConnections.increment();
  }

  void onOutputLimit() {
    disconnectionsByOutputLimit.increment();
  }

  void onLoginLimit() {
    disconnectionsBeforeLogin.increment();
  }

  void onDelayed() {
    delayedCommands.increment();
  }

  void onRead(int bytes) {
    readBytes.add(bytes);
  }

  void onWritten(int bytes, int answers) {
    writtenBytes.add(bytes);
    commands.add(answers);
  }

  public long connections() {
    return connections.sum();
  }

  public long rejectedConnections() {
    return rejectedConnections.sum();
  }

  /** How many clients were disconnected because they took their replies too slowly. */
  public long disconnectionsByOutputLimit() {
    return disconnectionsByOutputLimit.sum();
  }

  /** How many clients were disconnected by the limits for those that have not logged in. */
  public long disconnectionsBeforeLogin() {
    return disconnectionsBeforeLogin.sum();
  }

  /** How many commands had to wait for the rate of their user. */
  public long delayedCommands() {
    return delayedCommands.sum();
  }

  public long readBytes() {
    return readBytes.sum();
  }

  public long writtenBytes() {
    return writtenBytes.sum();
  }

  /** How many operations were answered. */
  public long commands() {
    return commands.sum();
  }

  public void reset() {
    connections.reset();
    rejectedConnections.reset();
    disconnectionsByOutputLimit.reset();
    disconnectionsBeforeLogin.reset();
    delayedCommands.reset();
    readBytes.reset();
    writtenBytes.reset();
    commands.reset();
  }
}
