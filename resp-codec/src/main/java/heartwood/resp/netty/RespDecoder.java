package heartwood.resp.netty;

import heartwood.resp.ProtocolException;
import heartwood.resp.Request;
import io.netty.buffer.ByteBuf;

/**
 * Decodes requests from the bytes of one connection. This is the server's first step, and its most
 * frequent one. Confined to the connection's event loop.
 *
 * <p>The caller appends arriving bytes to one buffer, and decodes until there is no complete
 * request left:
 *
 * <pre>{@code
 * while (decoder.decode(cumulation)) {
 *   execute(decoder.request());
 * }
 * }</pre>
 *
 * <p>The bytes of an unfinished request stay in the buffer, from its reader index on. Between two
 * calls the caller may move them (discard consumed bytes, copy to a larger buffer), but must not
 * change them. After an error the reader index is still before the request, so another call finds
 * the same error.
 */
public final class RespDecoder {
  /*
   * The decoder's state in the middle of a request:
   *
   *   *3 CR LF $3 CR LF S E T CR LF $1 CR LF k CR LF $100 CR LF v v v v …
   *   ^                                                         ^      ^
   *   reader index, stays here until the end             position      end of what arrived
   *   argumentsMissing = 1, bulkBytes = 100
   *
   * Time. Each line is scanned only once (scanned remembers how far), and the bytes of an argument
   * are never scanned: it is enough to count them. So a request of n bytes in m pieces costs O(n +
   * m). A line of up to five digits is read in one access of eight bytes (NumberLine). A small SET
   * needs four of them.
   *
   * Memory. Nothing is allocated for announced lengths. Offsets are added as arguments arrive, so a
   * sender must send at least five bytes for each eight bytes that they occupy. The caller owns the
   * buffer.
   *
   * Like Redis, and unlike a strict reading of the protocol, the decoder checks neither the byte
   * after CR nor the two bytes after an argument. Errors depend only on the bytes, never on how
   * they were split. A line is too long if its first maxInlineBytes + 1 bytes contain no end.
   */
  private static final int NO_BULK = -1;

  private static final String TOO_BIG_INLINE = "Protocol error: too big inline request";
  private static final String TOO_BIG_COUNT = "Protocol error: too big mbulk count string";
  private static final String TOO_BIG_LENGTH = "Protocol error: too big bulk count string";
  private static final String INVALID_COUNT = "Protocol error: invalid multibulk length";
  private static final String INVALID_LENGTH = "Protocol error: invalid bulk length";
  private static final String UNAUTHENTICATED_COUNT =
      "Protocol error: unauthenticated multibulk length";
  private static final String UNAUTHENTICATED_LENGTH =
      "Protocol error: unauthenticated bulk length";

  private final RequestView request = new RequestView();

  private final FrameLimits limits;
  private boolean isAuthenticated;

  /** The limits in force, which follow from {@code limits} and {@code isAuthenticated}. */
  private int maxArgumentCount;

  private int maxBulkBytes;

  /**
   * The number of arguments still missing from the unfinished multi-bulk request; 0 between
   * requests.
   */
  private int argumentsMissing;

  /**
   * The length of the argument at {@code position}; NO_BULK if its header has not been read yet.
   */
  private int bulkBytes = NO_BULK;

  /** The offset of the next line or argument from the reader index. */
  private int position;

  /**
   * How far the line at {@code position} has been scanned without finding its end, as an offset
   * from the reader index.
   */
  private int scanned;

  private int bytesWanted = 1;

  /**
   * @param isAuthenticated false while the client must still authenticate; then the stricter limits
   *     apply
   */
  public RespDecoder(FrameLimits limits, boolean isAuthenticated) {
    this.limits = limits;
    this.isAuthenticated = isAuthenticated;
    applyLimits();
  }

  /** Sets whether the client is authenticated. Stricter limits apply while it is not. */
  public void authenticated(boolean isAuthenticated) {
    this.isAuthenticated = isAuthenticated;
    applyLimits();
  }

  private void applyLimits() {
    maxArgumentCount = limits.maxArgumentCount();
    maxBulkBytes = limits.maxBulkBytes();
    if (!isAuthenticated) {
      maxArgumentCount = Math.min(maxArgumentCount, limits.maxUnauthenticatedArgumentCount());
      maxBulkBytes = Math.min(maxBulkBytes, limits.maxUnauthenticatedBulkBytes());
    }
  }

  /**
   * Moves the reader index past the next complete request, which {@link #request} then returns.
   * Skips empty lines and empty arrays before it.
   *
   * @return false if more bytes are needed
   * @throws ProtocolException if the bytes are not a request
   */
  public boolean decode(ByteBuf in) {
    while (argumentsMissing == 0) {
      request.clear();
      if (!in.isReadable()) {
        bytesWanted = 1;
        return false;
      }
      boolean isMultiBulk = in.getByte(in.readerIndex()) == '*';
      if (isMultiBulk ? !decodeCount(in) : !decodeInline(in)) {
        return false;
      }
      if (request.count() > 0) {
        return true;
      }
    }
    return decodeArguments(in);
  }

  /** The request that the last call of {@link #decode} found; valid until the next call. */
  public Request request() {
    return request;
  }

  /**
   * The minimum number of bytes that are still missing after {@link #decode} has returned false.
   * The client only announces this number, and may never send the bytes. So grow the buffer as
   * bytes arrive, never to the full size at once.
   */
  public int bytesWanted() {
    return bytesWanted;
  }

  /** The heap that the positions of the current request's arguments take. */
  public int heapBytes() {
    return request.heapBytes();
  }

  /** Forgets the current request, complete or not. For a caller that has dropped its buffer. */
  public void reset() {
    request.clear();
    argumentsMissing = 0;
    bulkBytes = NO_BULK;
    position = 0;
    scanned = 0;
  }

  /** Reads {@code *count}; false if the line is incomplete. */
  private boolean decodeCount(ByteBuf in) {
    int start = in.readerIndex();
    int arrived = in.readableBytes();
    if (arrived >= NumberLine.WORD_BYTES) {
      int line = NumberLine.decodeShort(in.getLongLE(start));
      int count = NumberLine.value(line);
      if (count > 0 && count <= maxArgumentCount) {
        argumentsMissing = count;
        position = NumberLine.length(line);
        return true;
      }
    }
    int end = findLineEnd(in, start, arrived, TOO_BIG_COUNT);
    if (end < 0) {
      return false;
    }
    long count = NumberLine.parse(in, start + 1, start + end, INVALID_COUNT);
    if (count > limits.maxArgumentCount()) {
      throw ProtocolException.tooLarge(INVALID_COUNT);
    }
    if (count > maxArgumentCount) {
      throw new ProtocolException(UNAUTHENTICATED_COUNT);
    }
    if (count <= 0) {
      skip(in, end + 2);
    } else {
      argumentsMissing = (int) count;
      position = end + 2;
    }
    return true;
  }

  /** Reads a line of words; false if the line is incomplete. */
  private boolean decodeInline(ByteBuf in) {
    int start = in.readerIndex();
    int lineFeed = indexOf((byte) '\n', in, start, in.readableBytes(), TOO_BIG_INLINE);
    if (lineFeed < 0) {
      return false;
    }
    int end = start + lineFeed;
    boolean hasCarriageReturn = lineFeed > 0 && in.getByte(end - 1) == '\r';
    InlineRequest.decode(in, start, hasCarriageReturn ? end - 1 : end, request);
    skip(in, lineFeed + 1);
    return true;
  }

  /** Reads the arguments that have arrived; false if some are missing. */
  private boolean decodeArguments(ByteBuf in) {
    int start = in.readerIndex();
    int arrived = in.readableBytes();
    while (argumentsMissing > 0) {
      if (bulkBytes == NO_BULK && !decodeLength(in, start, arrived)) {
        return false;
      }
      int end = position + bulkBytes + 2;
      if (arrived < end) {
        bytesWanted = end - arrived;
        return false;
      }
      request.add(position, bulkBytes);
      position = end;
      bulkBytes = NO_BULK;
      argumentsMissing--;
    }
    request.locate(in, start);
    skip(in, position);
    return true;
  }

  /** Reads {@code $length}; false if the line is incomplete. */
  private boolean decodeLength(ByteBuf in, int start, int arrived) {
    if (arrived - position >= NumberLine.WORD_BYTES) {
      long word = in.getLongLE(start + position);
      int line = NumberLine.decodeShort(word);
      int length = NumberLine.value(line);
      if (line >= 0 && (byte) word == '$' && length <= maxBulkBytes) {
        startBulk(NumberLine.length(line), length);
        return true;
      }
    }
    int end = findLineEnd(in, start, arrived, TOO_BIG_LENGTH);
    if (end < 0) {
      return false;
    }
    int line = start + position;
    if (in.getByte(line) != '$') {
      char got = (char) in.getUnsignedByte(line);
      throw new ProtocolException("Protocol error: expected '$', got '" + got + "'");
    }
    long length = NumberLine.parse(in, line + 1, start + end, INVALID_LENGTH);
    if (length < 0) {
      throw new ProtocolException(INVALID_LENGTH);
    }
    if (length > limits.maxBulkBytes()) {
      throw ProtocolException.tooLarge(INVALID_LENGTH);
    }
    if (length > maxBulkBytes) {
      throw new ProtocolException(UNAUTHENTICATED_LENGTH);
    }
    startBulk(end + 2 - position, (int) length);
    return true;
  }

  private void startBulk(int lineBytes, int length) {
    long requestBytes = (long) position + lineBytes + length + 2;
    if (requestBytes > limits.maxRequestBytes()) {
      throw ProtocolException.unanswered(
          "request bytes: " + requestBytes + " (expected: <= " + limits.maxRequestBytes() + ")");
    }
    position += lineBytes;
    bulkBytes = length;
  }

  /**
   * The offset of the CR that ends the line at {@code position}, or -1 if that CR or the byte after
   * it has not arrived yet.
   */
  private int findLineEnd(ByteBuf in, int start, int arrived, String tooBig) {
    int carriageReturn = indexOf((byte) '\r', in, start, arrived, tooBig);
    if (carriageReturn < 0 || carriageReturn + 1 < arrived) {
      return carriageReturn;
    }
    scanned = carriageReturn;
    bytesWanted = 1;
    return -1;
  }

  private int indexOf(byte terminator, ByteBuf in, int start, int arrived, String tooBig) {
    int to = (int) Math.min(arrived, (long) position + limits.maxInlineBytes() + 1);
    int from = Math.max(position, scanned);
    int index = from < to ? in.indexOf(start + from, start + to, terminator) : -1;
    if (index >= 0) {
      return index - start;
    }
    if (arrived - position > limits.maxInlineBytes()) {
      throw ProtocolException.tooLarge(tooBig);
    }
    scanned = to;
    bytesWanted = 1;
    return -1;
  }

  private void skip(ByteBuf in, int bytes) {
    in.skipBytes(bytes);
    position = 0;
    scanned = 0;
  }
}
