package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.author.Author;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.trace.SpanIds;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Operations of many clients, in the order in which the node executes and answers them.
 *
 * <p>One event loop fills a batch, hands it over and never changes its operations again. Only the
 * raft loop still sets their caps. The write bytes contain the writes exactly as the log will store
 * them. The side bytes contain what other nodes do not need: the reads. Parallel arrays save an
 * object per operation.
 *
 * <p>The write bytes begin with room for an entry's header. So a single large command is copied
 * only once, and the array becomes the entry's payload.
 *
 * <pre>
 *   write         command                  in the write bytes
 *   read          command                  in the side bytes
 *   past read     moment command           in the side bytes: see {@link MomentFormat}
 * </pre>
 */
public final class CommandBatch {
  /** The kind of an operation that goes through the log. */
  private static final byte WRITE = 0;

  /** The kind of an operation that only this node executes, in order with the others. */
  private static final byte READ = 1;

  /** Where the first write begins in the write bytes. */
  public static final int FIRST_WRITE = EntryFormat.HEADER_BYTES;

  /**
   * The most scripts in a batch or an entry. Each script sees a TIME of its own, and these must all
   * lie within the millisecond of the entry's timestamp.
   */
  public static final int MAX_SCRIPTS = 1000;

  /** A limit or a bug has discarded the write's revision. */
  private static final byte UNDONE = 2;

  private static final byte RESP3 = 4;
  private static final byte SILENT = 8;

  /** A read of the past: its moment precedes its command. */
  private static final byte AS_OF = 16;

  /** The reply includes the revision and the time. */
  private static final byte WITH_REVISION = 32;

  /** A write whose trial has ended, and has decided its cap. */
  private static final byte TRIED = 64;

  /** A write that may change nothing, and is its client's only unanswered command. */
  private static final byte LONE = (byte) 128;

  /** A command of at least this size is large: the batch avoids copying it again. */
  private static final int LARGE_BYTES = 64 << 10;

  private byte[] writeBytes = new byte[1024];
  private int writeEnd = FIRST_WRITE;

  /** Whether {@link #writeBytes} has become an entry's payload, and so must not change. */
  private boolean isPayloadTaken;

  private int writeCount;
  private int maxScriptCount;

  /** The name of each write's client, when it sent the write. */
  private final List<String> names = new ArrayList<>();

  private final List<Sender> senders = new ArrayList<>();
  private boolean hasNames;
  private boolean hasSenders;
  private int maxNameBytes;
  private byte[] sideBytes = new byte[256];
  private int sideLength;

  private int count;
  private long begunNanos;
  private long arrivedNanos;
  private Client[] clients = new Client[16];

  /** For each operation, WRITE or READ combined with the flags above. */
  private byte[] kinds = new byte[16];

  private CommandSpec[] specs = new CommandSpec[16];

  /**
   * The database of each operation. A write's header has it too, but the apply thread reads a write
   * from its entry and not from the write bytes.
   */
  private int[] databases = new int[16];

  /** Where an operation begins: a write in the write bytes, a read in the side bytes. */
  private int[] offsets = new int[16];

  /**
   * Keeps this batch's replies after those of earlier batches. Null for a batch that goes through
   * the log or is answered at once.
   */
  private @Nullable ReadReplyOrder replyOrder;

  /** This batch's number in {@link #replyOrder}. */
  private long turn;

  /** The spans of traced writes, by operation; null if there are none. */
  private @Nullable Map<Integer, SpanIds> traces;

  /** The term in which the writes may be executed, or 0 for any term. */
  private long term;

  /** The sliced write of which this batch holds one step; null for an ordinary batch. */
  private @Nullable SlicedWrite sliced;

  /** Null unless this batch is a write that has changed nothing: see {@link #answered}. */
  private byte @Nullable [] knownReply;

  /** The executed writes whose clients had left before their replies; null if there are none. */
  private @Nullable BitSet undelivered;

  /** The steps that the leader expects the operations to cost. Confined to the raft loop. */
  private long estimatedSteps;

  /**
   * The steps that each executed write has cost, except for quick commands such as SET; null until
   * there is one.
   */
  private int @Nullable [] steps;

  /** When the oldest operation reached the leader's queue, by the node's clock. Raft loop. */
  public long arrivedNanos() {
    return arrivedNanos;
  }

  public void arrivedNanos(long nanos) {
    arrivedNanos = nanos;
  }

  public long estimatedSteps() {
    return estimatedSteps;
  }

  public void estimatedSteps(long estimate) {
    estimatedSteps = estimate;
  }

  /** Records the steps that a write has cost. Called on the apply thread. */
  public void onExecuted(int operation, long usedSteps) {
    if (!spec(operation).isQuick()) {
      if (steps == null) {
        steps = new int[count];
      }
      steps[operation] = (int) Math.max(1, Math.min(Integer.MAX_VALUE, usedSteps));
    }
  }

  /**
   * The steps that an executed write has cost; 0 for a quick command, and for any other operation.
   */
  public int steps(int operation) {
    return steps == null ? 0 : steps[operation];
  }

  /** The term in which the writes may be executed. A later leader rejects them. */
  public long term() {
    return term;
  }

  public void term(long newTerm) {
    term = newTerm;
  }

  /** Makes the batch wait until the batches before it are answered. Called on the event loop. */
  public void join(ReadReplyOrder order) {
    replyOrder = order;
    turn = order.takeTurn();
  }

  /**
   * Runs the action that answers this batch, once the earlier batches are answered. Called once, on
   * the apply thread.
   */
  public void endInTurn(Runnable ending) {
    ReadReplyOrder joined = replyOrder;
    if (joined == null) {
      ending.run();
    } else {
      joined.end(turn, ending);
    }
  }

  /** Adds a write for the client's current database and protocol. */
  public void addWrite(Client client, CommandSpec spec, Request request) {
    int user = client.userNumber();
    long ticket = client.ticket().number();
    long bytes =
        CommandHeader.bytes(user)
            + CommandHeader.originBytes(ticket)
            + tokenBytes(request)
            + Arguments.encodedBytes(request);
    addName(Author.cut(client.name()), client.sender());
    if ((hasNames || hasSenders) && bytes >= LARGE_BYTES) {
      bytes += maxNameBytes; // So that the array can still become the payload.
    }
    writeBytes = withRoom(writeBytes, writeEnd, bytes);
    addTrace(client.nextTrace());
    add(client, WRITE, spec, writeEnd);
    writeEnd = encode(spec, client.database(), user, ticket, request, writeBytes, writeEnd);
    countWrite(spec);
  }

  /** Marks the last write as one that the leader may answer without an entry. */
  public void markLone() {
    kinds[count - 1] |= LONE;
  }

  public boolean isLone(int operation) {
    return (kinds[operation] & LONE) != 0;
  }

  private void countWrite(CommandSpec spec) {
    writeCount++;
    if (!spec.isQuick() && (spec.carried() != null || spec.has(CommandTrait.RUNS_SCRIPT))) {
      maxScriptCount++;
    }
  }

  /** The number of writes that may run scripts. */
  public int maxScriptCount() {
    return maxScriptCount;
  }

  private void addTrace(@Nullable SpanIds trace) {
    if (trace != null) {
      if (traces == null) {
        traces = new HashMap<>();
      }
      traces.put(count, trace);
    }
  }

  /** A new batch with some of the operations. */
  public CommandBatch copyOfRange(int from, int to) {
    return copyOf(operation -> from <= operation && operation < to);
  }

  /** A new batch with the chosen operations. */
  public CommandBatch copyOf(IntPredicate isChosen) {
    CommandBatch copy = new CommandBatch();
    for (Cursor cursor = new Cursor(this); !cursor.isAtEnd(); ) {
      if (isChosen.test(cursor.operation)) {
        cursor.copyTo(copy);
      } else {
        cursor.skip();
      }
    }
    return copy;
  }

  /**
   * Whether the batch must not be split or copied: it holds a step of a sliced write, a write whose
   * reply is known, or one large command.
   */
  public boolean staysWhole() {
    return sliced != null || knownReply != null || (count == 1 && bytes() >= LARGE_BYTES);
  }

  /**
   * Walks over a batch to copy its operations into other batches. It does not call the operations'
   * clients, which belong to their event loops.
   */
  public static final class Cursor {
    private final CommandBatch batch;
    private int operation;
    private int writeCount;

    public Cursor(CommandBatch batch) {
      this.batch = batch;
    }

    public CommandBatch batch() {
      return batch;
    }

    public int operation() {
      return operation;
    }

    public boolean isAtEnd() {
      return operation == batch.count;
    }

    /** Adds the current operation to a batch of the same term, and moves on. */
    public void copyTo(CommandBatch target) {
      if (batch.isWrite(operation)) {
        target.addName(batch.names.get(writeCount), batch.senders.get(writeCount));
      }
      target.addCopy(batch, operation);
      skip();
    }

    private void skip() {
      writeCount += batch.isWrite(operation++) ? 1 : 0;
    }
  }

  private void addCopy(CommandBatch source, int operation) {
    makeRoomForOperation();
    int from = source.offsets[operation];
    if (source.isWrite(operation)) {
      int length = source.writeEnd(operation) - from;
      writeBytes = withRoom(writeBytes, writeEnd, length);
      System.arraycopy(source.writeBytes, from, writeBytes, writeEnd, length);
      offsets[count] = writeEnd;
      writeEnd += length;
      countWrite(source.specs[operation]);
    } else {
      int length = source.sideEnd(operation) - from;
      sideBytes = withRoom(sideBytes, sideLength, length);
      System.arraycopy(source.sideBytes, from, sideBytes, sideLength, length);
      offsets[count] = sideLength;
      sideLength += length;
    }
    if (count == 0) {
      term = source.term;
      begunNanos = source.begunNanos;
    }
    if (count == 0 || source.arrivedNanos - arrivedNanos < 0) {
      arrivedNanos = source.arrivedNanos;
    }
    addTrace(source.trace(operation));
    clients[count] = source.clients[operation];
    kinds[count] = source.kinds[operation];
    specs[count] = source.specs[operation];
    databases[count] = source.databases[operation];
    count++;
  }

  private void addName(String name, Sender sender) {
    Sender before = senders.isEmpty() ? null : senders.get(senders.size() - 1);
    maxNameBytes += EntryNames.maxBytes(name, sender, before);
    names.add(name);
    senders.add(sender);
    hasNames |= !name.isEmpty();
    hasSenders |= sender.isKnown();
  }

  /** The sender of each write. */
  List<Sender> senders() {
    return senders;
  }

  /** Whether the sender of any write is known. */
  boolean hasSenders() {
    return hasSenders;
  }

  /**
   * The free bytes that a large write has reserved at the end of the write bytes for the entry's
   * names; otherwise 0. If the names fill them exactly, the array becomes the payload without a
   * copy.
   */
  int reservedNameBytes() {
    boolean isReserved = writeEnd >= LARGE_BYTES && writeBytes.length - writeEnd == maxNameBytes;
    return isReserved ? maxNameBytes : 0;
  }

  /** The name of each write's client. */
  public List<String> names() {
    return names;
  }

  /** Whether the client of any write has a name. */
  boolean hasNames() {
    return hasNames;
  }

  /** The most bytes that the writes add to an entry, with their names. */
  public int maxLoggedBytes() {
    return writeLength() + maxNameBytes;
  }

  public boolean hasTraces() {
    return traces != null;
  }

  /** The span of an operation; null if it is not traced. */
  public @Nullable SpanIds trace(int operation) {
    return traces == null ? null : traces.get(operation);
  }

  /** Adds a read for the client's current database and protocol. */
  public void addRead(Client client, CommandSpec spec, Request request) {
    sideBytes = withRoom(sideBytes, sideLength, commandBytes(request));
    add(client, READ, spec, sideLength);
    sideLength =
        encode(spec, client.database(), client.userNumber(), request, sideBytes, sideLength);
  }

  /**
   * Returns a new batch that contains only this batch's first read, with its arguments replaced.
   */
  public CommandBatch withRead(Request request) {
    CommandBatch changed = withOnly(spec(0));
    changed.sideBytes = withRoom(changed.sideBytes, 0, commandBytes(request));
    changed.sideLength = encode(spec(0), database(0), user(0), request, changed.sideBytes, 0);
    return changed;
  }

  /** Returns a new batch with one step of a sliced write, which is this batch's only operation. */
  CommandBatch withStep(SlicedWrite write, CommandSpec spec, Request request) {
    CommandBatch step = withOnly(spec);
    step.sliced = write;
    step.offsets[0] = FIRST_WRITE;
    long ticket = CommandHeader.origin(writeBytes, offsets[0]);
    long bytes = commandBytes(request) + CommandHeader.originBytes(ticket);
    step.writeBytes = withRoom(step.writeBytes, FIRST_WRITE, bytes);
    step.writeEnd =
        encode(spec, database(0), user(0), ticket, request, step.writeBytes, FIRST_WRITE);
    step.writeCount = 1;
    step.addName(names.get(0), senders.get(0));
    return step;
  }

  /**
   * Returns a new batch with one write whose reply is known, and which changes nothing. It counts
   * as a read, so it is answered in order with an entry's commands, but is not logged.
   */
  public CommandBatch answered(int operation, byte[] reply) {
    CommandBatch write = copyOfRange(operation, operation + 1);
    CommandBatch read = write.withOnly(spec(operation));
    read.kinds[0] |= READ;
    read.sideBytes = Arrays.copyOfRange(write.writeBytes, FIRST_WRITE, write.writeEnd);
    read.sideLength = read.sideBytes.length;
    read.begunNanos = begunNanos;
    read.arrivedNanos = arrivedNanos;
    read.knownReply = reply;
    return read;
  }

  /** The reply of an {@link #answered} batch; null for any other. */
  public byte @Nullable [] knownReply() {
    return knownReply;
  }

  private CommandBatch withOnly(CommandSpec spec) {
    CommandBatch changed = new CommandBatch();
    changed.term = term;
    changed.clients[0] = clients[0];
    changed.kinds[0] = kinds[0];
    changed.specs[0] = spec;
    changed.databases[0] = databases[0];
    changed.count = 1;
    return changed;
  }

  /** The sliced write of which this batch holds one step; null for an ordinary batch. */
  public @Nullable SlicedWrite sliced() {
    return sliced;
  }

  /** The array that contains the command of an operation. */
  public byte[] commandBytesOf(int operation) {
    return isWrite(operation) ? writeBytes : sideBytes;
  }

  /** The database of an operation. */
  public int database(int operation) {
    return databases[operation];
  }

  /** The user of an operation. */
  public int user(int operation) {
    return CommandHeader.user(commandBytesOf(operation), commandOffset(operation));
  }

  /** Decodes the arguments of an operation. */
  public Arguments arguments(int operation) {
    return arguments(operation, new Arguments());
  }

  /** The same, into an object that the caller reuses. */
  public Arguments arguments(int operation, Arguments into) {
    CommandHeader.decodeArguments(commandBytesOf(operation), commandOffset(operation), into);
    return into;
  }

  /** Adds a read of the past. The moment must not be relative to this node's clock. */
  public void addPastRead(Client client, HistoryRead read, Moment moment) {
    Request request = read.request();
    byte[] prefix = MomentFormat.encode(moment);
    sideBytes = withRoom(sideBytes, sideLength, prefix.length + commandBytes(request));
    int withRevision = read.withRevision() ? WITH_REVISION : 0;
    add(client, (byte) (READ | AS_OF | withRevision), read.spec(), sideLength);
    System.arraycopy(prefix, 0, sideBytes, sideLength, prefix.length);
    sideLength += prefix.length;
    sideLength =
        encode(read.spec(), client.database(), client.userNumber(), request, sideBytes, sideLength);
  }

  /** The most bytes that a request can take in a batch. */
  public static long commandBytes(Request request) {
    return CommandHeader.MIN_BYTES
        + Integer.BYTES
        + tokenBytes(request)
        + Arguments.maxEncodedBytes(request);
  }

  private static int tokenBytes(Request request) {
    return CommandHeader.tokenBytes(OnceRequest.tokenOf(request));
  }

  public static int encode(
      CommandSpec spec, int database, int user, Request request, byte[] target, int offset) {
    return encode(spec, database, user, 0, request, target, offset);
  }

  private static int encode(
      CommandSpec spec,
      int database,
      int user,
      long ticket,
      Request request,
      byte[] target,
      int offset) {
    CommandHeader.put(target, offset, spec.id(), database, user);
    int position = CommandHeader.putOrigin(target, offset, ticket);
    if (request instanceof OnceRequest once) {
      position = CommandHeader.putToken(target, offset, once.token());
    }
    return Arguments.encode(request, target, position);
  }

  /** When the first operation was added, by {@link System#nanoTime}. */
  public long begunNanos() {
    return begunNanos;
  }

  public int count() {
    return count;
  }

  /** Whether the batch has at most {@code maxOperations} operations, all of them very fast. */
  public boolean isQuick(int maxOperations) {
    if (count > maxOperations) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      if (isPastRead(i) || !specs[i].isQuick()) {
        return false;
      }
    }
    return true;
  }

  public int writeCount() {
    return writeCount;
  }

  /** Room for an entry's header, followed by the writes from {@link #FIRST_WRITE} on. */
  public byte[] writeBytes() {
    return writeBytes;
  }

  /** Adds the protocol of each write's client to its header. */
  void putProtocols() {
    for (int i = 0; i < count; i++) {
      if (isWrite(i)
          && version(i) == RespVersion.RESP3
          && CommandHeader.protocol(writeBytes, offsets[i]) != RespVersion.RESP3) {
        CommandHeader.putResp3(changeableWriteBytes(), offsets[i]);
      }
    }
  }

  /**
   * Returns the write bytes for a change. Copies them first if they are an earlier entry's payload.
   */
  private byte[] changeableWriteBytes() {
    if (isPayloadTaken) {
      writeBytes = writeBytes.clone();
      isPayloadTaken = false;
    }
    return writeBytes;
  }

  /** The scale of a write's cap: see {@link StepBudget#capSteps}. */
  public int cap(int operation) {
    return CommandHeader.cap(writeBytes, offsets[operation]);
  }

  public void cap(int operation, int cap) {
    if (cap != cap(operation)) {
      CommandHeader.putCap(changeableWriteBytes(), offsets[operation], cap);
    }
  }

  /**
   * Records that a write's trial run has ended, and sets the cap with which the write is logged.
   */
  public void onTried(int operation, int cap) {
    kinds[operation] |= TRIED;
    if (steps != null) {
      steps[operation] = 0; // A large write keeps the batch of its discarded run.
    }
    cap(operation, cap);
  }

  public boolean isTried(int operation) {
    return (kinds[operation] & TRIED) != 0;
  }

  /** Records that a limit or a bug has discarded a write's revision. Called on the apply thread. */
  public void onUndone(int operation) {
    kinds[operation] |= UNDONE;
  }

  /**
   * Called on the apply thread before a write is answered, unless it was undone. Records whether
   * its client has left: see {@link #isUndelivered}.
   */
  public void onTookEffect(int operation) {
    if (!spec(operation).isQuick() && clients[operation].hasLeft()) {
      if (undelivered == null) {
        undelivered = new BitSet();
      }
      undelivered.set(operation);
    }
  }

  /** Whether a write that is not quick has taken effect after its client had left. */
  public boolean isUndelivered(int operation) {
    return undelivered != null && undelivered.get(operation);
  }

  public boolean isUndone(int operation) {
    return (kinds[operation] & UNDONE) != 0;
  }

  /**
   * The write bytes as the payload of an entry, without a copy; null if their array has another
   * length. Returned only once, because the caller writes the header into it.
   */
  byte @Nullable [] takePayload(int length) {
    if (isPayloadTaken || writeBytes.length != length) {
      return null;
    }
    isPayloadTaken = true;
    return writeBytes;
  }

  /** The length of the writes without the room for the header. */
  public int writeLength() {
    return writeEnd - FIRST_WRITE;
  }

  public Client client(int operation) {
    return clients[operation];
  }

  public boolean isWrite(int operation) {
    return (kinds[operation] & READ) == 0;
  }

  public boolean isPastRead(int operation) {
    return (kinds[operation] & AS_OF) != 0;
  }

  public boolean isWithRevision(int operation) {
    return (kinds[operation] & WITH_REVISION) != 0;
  }

  /** The moment of a read of the past. */
  public Moment moment(int operation) {
    return MomentFormat.decode(sideBytes, offsets[operation]);
  }

  /** Rebuilds a read of the past from the batch, with its command as a request. */
  public HistoryRead pastRead(int operation, Request request) {
    return new HistoryRead(
        moment(operation),
        HistoryRead.USUAL_WAIT,
        isWithRevision(operation),
        spec(operation),
        request);
  }

  /** The protocol in which the operation's reply is written. */
  public RespVersion version(int operation) {
    return (kinds[operation] & RESP3) == 0 ? RespVersion.RESP2 : RespVersion.RESP3;
  }

  /** Whether the client has switched off the reply to this operation. */
  public boolean isSilent(int operation) {
    return (kinds[operation] & SILENT) != 0;
  }

  public CommandSpec spec(int operation) {
    return specs[operation];
  }

  public byte[] sideBytes() {
    return sideBytes;
  }

  public int sideOffset(int operation) {
    return offsets[operation];
  }

  /** Where a write ends in the write bytes. */
  int writeEnd(int operation) {
    for (int next = operation + 1; next < count; next++) {
      if (isWrite(next)) {
        return offsets[next];
      }
    }
    return writeEnd;
  }

  /** Where the command of a read begins in the side bytes. */
  public int commandOffset(int operation) {
    int offset = offsets[operation];
    return isPastRead(operation) ? MomentFormat.end(sideBytes, offset) : offset;
  }

  /** Where a read ends in the side bytes. */
  public int sideEnd(int operation) {
    for (int next = operation + 1; next < count; next++) {
      if (!isWrite(next)) {
        return offsets[next];
      }
    }
    return sideLength;
  }

  public long bytes() {
    return (long) maxLoggedBytes() + sideLength;
  }

  private void makeRoomForOperation() {
    if (count == kinds.length) {
      int larger = count * 2;
      clients = Arrays.copyOf(clients, larger);
      kinds = Arrays.copyOf(kinds, larger);
      specs = Arrays.copyOf(specs, larger);
      databases = Arrays.copyOf(databases, larger);
      offsets = Arrays.copyOf(offsets, larger);
    }
  }

  private void add(Client client, byte kind, CommandSpec spec, int offset) {
    makeRoomForOperation();
    if (count == 0) {
      begunNanos = System.nanoTime();
    }
    clients[count] = client;
    byte resp3 = client.version() == RespVersion.RESP3 ? RESP3 : 0;
    byte silent = client.isSilent() ? SILENT : 0;
    kinds[count] = (byte) (kind | resp3 | silent);
    specs[count] = spec;
    databases[count] = client.database();
    offsets[count] = offset;
    count++;
  }

  private static byte[] withRoom(byte[] bytes, int length, long more) {
    long wanted = length + more;
    if (wanted <= bytes.length) {
      return bytes;
    }
    if (wanted > Integer.MAX_VALUE - 16) {
      throw new IllegalStateException("batch: " + wanted + " bytes (expected: below 2 GiB)");
    }
    return Arrays.copyOf(
        bytes, (int) Math.min(Integer.MAX_VALUE - 16, Math.max(wanted, 2L * length)));
  }
}
