package heartwood.server.net.connection;

/**
 * Divides the input of a socket into <i>bursts</i>, and knows whether the current one began before
 * a {@linkplain StandstillDetector standstill}. A burst ends when the input has drained: the node
 * has taken all that it has read, and the socket has no more. The input of a port is the
 * connections that await acceptance. Confined to the socket's event loop.
 */
public final class InputBursts {
  private final LoopContext context;
  private final SocketPolls polls;

  /** How many standstills certainly came before the current burst. */
  private long standstills;

  /** How many standstills there were at the last read. */
  private long standstillsAtRead;

  /** Until this mark of the polls, input still belongs to the current burst. */
  private long restMark = SocketPolls.NO_MARK;

  private boolean isReading;

  /** For a port that is just being opened. */
  public InputBursts(LoopContext context) {
    this(context, context.knownStandstills());
  }

  /**
   * @param standstills how many standstills certainly came before the socket was opened
   */
  InputBursts(LoopContext context, long standstills) {
    this.context = context;
    this.polls = context.polls();
    this.standstills = standstills;
    this.standstillsAtRead = standstills;
    if (standstills < context.knownStandstills()) {
      standstillsAtRead = context.knownStandstills();
      expectMore();
    }
  }

  /**
   * To be called for each piece of input. Returns whether it begins a burst.
   *
   * @param hasRest whether earlier input is still in the node's buffer
   */
  public boolean onRead(boolean hasRest) {
    long count = context.standstills();
    boolean begins = !isReading && !hasRest && polls.isReached(restMark);
    if (begins) {
      boolean hasWaited = count != standstillsAtRead && !context.hasPolledSinceStandstill();
      standstills = hasWaited ? count - 1 : count;
    }
    isReading = true;
    standstillsAtRead = count;
    return begins;
  }

  /**
   * The loop turns to other sockets.
   *
   * @param mayHaveMore whether it has read so much that a limit may have ended the read
   */
  public void onReadComplete(boolean mayHaveMore) {
    isReading = false;
    restMark = mayHaveMore ? polls.mark() : SocketPolls.NO_MARK;
  }

  /** The socket may have input of the current burst that the loop has not seen. */
  void expectMore() {
    restMark = polls.mark();
  }

  /** How many standstills certainly came before the current burst. */
  public long standstills() {
    return standstills;
  }
}
