package heartwood.server.replication;

import heartwood.engine.command.BlockedRetry;
import heartwood.raft.node.Proposal;
import heartwood.storage.Sender;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Several batches that become one entry, and the reads that are executed with it. The raft loop
 * creates it and hands it to the apply thread when the entry is committed.
 */
public final class EntryProposal implements Proposal {
  /** The state of an entry, as {@link Proposal} reports it to the raft loop. */
  public enum Outcome {
    OPEN,
    COMMITTED,
    NOT_EXECUTED,
    UNKNOWN;

    /**
     * Whether this state may change to another. A committed entry can still become unknown; the
     * other states are final.
     */
    boolean mayBecome(Outcome next) {
      return this == OPEN ? next != OPEN : this == COMMITTED && next == UNKNOWN;
    }
  }

  /**
   * Clients in blocking commands that the entry tries to serve.
   *
   * @param afterWrites how many of the batches' writes precede these retries
   * @param keyIndexes for each client, the key for which it is retried: see {@link
   *     BlockedRetry#request}
   */
  public record Tries(int afterWrites, List<ScheduledRetry> clients, List<Integer> keyIndexes) {
    private static final Tries NONE = new Tries(0, List.of(), List.of());
  }

  /** A larger entry is not quick: the apply thread applies it, never the raft loop. */
  private static final int MAX_QUICK_BYTES = 16 << 10;

  /** An entry with more operations is not quick either. */
  private static final int MAX_QUICK_OPERATIONS = 64;

  private static final byte[] NO_NAMES = {};

  private final byte[] payload;
  private final List<Tries> tries;

  /** What the apply thread does when the entry is applied or has failed. */
  private final List<Runnable> followUps = new ArrayList<>();

  private final List<CommandBatch> batches;
  private final Consumer<EntryProposal> onOutcome;
  private final long madeNanos = System.nanoTime();
  private Outcome outcome = Outcome.OPEN;
  private boolean wasCommitted;

  /** Where the log was cut, if it was. Written before {@link #isApplied}, which publishes it. */
  private @Nullable Cut cut;

  private volatile boolean isApplied;
  private Consumer<EntryProposal> onApplied = entry -> {};

  /** Creates a proposal that retries no blocked commands. */
  public EntryProposal(
      List<CommandBatch> batches,
      int flags,
      int version,
      long stampMillis,
      long seed,
      Consumer<EntryProposal> onOutcome) {
    this(batches, List.of(), new EntryHeader(flags, version, stampMillis, seed), true, onOutcome);
  }

  /**
   * @param tries the retries, ordered by their position in the entry
   * @param logsAddresses whether the entry may contain the addresses of clients
   * @param onOutcome called on the raft loop after each change of the {@link Outcome}
   */
  public EntryProposal(
      List<CommandBatch> batches,
      List<Tries> tries,
      EntryHeader header,
      boolean logsAddresses,
      Consumer<EntryProposal> onOutcome) {
    this.batches = new ArrayList<>(batches);
    this.tries = tries;
    this.onOutcome = onOutcome;
    long bytes = EntryFormat.HEADER_BYTES;
    int count = 0;
    for (CommandBatch batch : batches) {
      bytes += batch.writeLength();
      count += batch.writeCount();
      batch.putProtocols();
    }
    for (Tries each : tries) {
      count += each.clients().size();
    }
    byte[] names = namesOf(batches, tries, logsAddresses);
    payload =
        tries.isEmpty()
            ? payloadOf(batches, Math.toIntExact(bytes + names.length))
            : payloadOf(batches, tries, names.length);
    System.arraycopy(names, 0, payload, payload.length - names.length, names.length);
    int flags = header.flags() | (names.length == 0 ? 0 : EntryFormat.NAMES);
    EntryFormat.seal(payload, flags, header.version(), header.stampMillis(), header.seed(), count);
  }

  /** Creates a proposal without commands from its sealed payload. */
  public EntryProposal(byte[] payload, Consumer<EntryProposal> onOutcome) {
    this.batches = new ArrayList<>();
    this.tries = List.of();
    this.onOutcome = onOutcome;
    this.payload = payload;
  }

  /** The names and senders, in the order of the entry's commands. Empty if there are none. */
  private static byte[] namesOf(
      List<CommandBatch> batches, List<Tries> tries, boolean logsAddresses) {
    boolean hasNames = false;
    boolean hasSenders = false;
    List<String> names = new ArrayList<>();
    List<Sender> senders = new ArrayList<>();
    for (CommandBatch batch : batches) {
      hasNames |= batch.hasNames();
      hasSenders |= batch.hasSenders();
      names.addAll(batch.names());
      senders.addAll(batch.senders());
    }
    int retryCount = 0;
    for (Tries each : tries) {
      for (ScheduledRetry retry : each.clients()) {
        hasNames |= retry.batch().hasNames();
        hasSenders |= retry.batch().hasSenders();
        int position = each.afterWrites() + retryCount++;
        names.addAll(position, retry.batch().names());
        senders.addAll(position, retry.batch().senders());
      }
    }
    if (!hasSenders) {
      senders.clear();
    } else if (!logsAddresses) {
      senders.replaceAll(Sender::withoutAddress);
    }
    int reserved = batches.size() == 1 && tries.isEmpty() ? batches.get(0).reservedNameBytes() : 0;
    return hasNames || !senders.isEmpty() || reserved > 0
        ? EntryNames.encode(names, senders, reserved)
        : NO_NAMES;
  }

  /**
   * Joins the writes of all batches, with room for the header and the names. A single batch may
   * need no copy.
   */
  private static byte[] payloadOf(List<CommandBatch> batches, int bytes) {
    byte[] taken = batches.size() == 1 ? batches.get(0).takePayload(bytes) : null;
    if (taken != null) {
      return taken;
    }
    byte[] joined = new byte[bytes];
    int position = EntryFormat.HEADER_BYTES;
    for (CommandBatch batch : batches) {
      int length = batch.writeLength();
      System.arraycopy(batch.writeBytes(), CommandBatch.FIRST_WRITE, joined, position, length);
      position += length;
    }
    return joined;
  }

  /** Joins the writes of all batches, and inserts the commands of blocked clients between them. */
  private static byte[] payloadOf(List<CommandBatch> batches, List<Tries> tries, int nameBytes) {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    joined.write(new byte[EntryFormat.HEADER_BYTES], 0, EntryFormat.HEADER_BYTES);
    int writeCount = 0;
    put(after(tries, writeCount), joined);
    for (CommandBatch batch : batches) {
      for (int i = 0; i < batch.count(); i++) {
        if (batch.isWrite(i)) {
          int offset = batch.sideOffset(i);
          joined.write(batch.writeBytes(), offset, batch.writeEnd(i) - offset);
          put(after(tries, ++writeCount), joined);
        }
      }
    }
    joined.writeBytes(new byte[nameBytes]);
    return joined.toByteArray();
  }

  private static void put(Tries tries, ByteArrayOutputStream target) {
    for (int i = 0; i < tries.clients().size(); i++) {
      byte[] command = tries.clients().get(i).logCommand(tries.keyIndexes().get(i));
      target.write(command, 0, command.length);
    }
  }

  private static Tries after(List<Tries> tries, int writeCount) {
    for (Tries each : tries) {
      if (each.afterWrites() == writeCount) {
        return each;
      }
    }
    return Tries.NONE;
  }

  /** The blocked clients to retry after this many writes. */
  public List<ScheduledRetry> triesAfter(int writeCount) {
    return tries.isEmpty() ? List.of() : after(tries, writeCount).clients();
  }

  /** All blocked clients that the entry tries, each once. */
  public Set<ScheduledRetry> blocked() {
    Set<ScheduledRetry> blocked = new LinkedHashSet<>();
    tries.forEach(each -> blocked.addAll(each.clients()));
    return blocked;
  }

  /** Adds something to do on the apply thread, once the entry is applied or has failed. */
  public void followUp(Runnable action) {
    followUps.add(action);
  }

  public List<Runnable> followUps() {
    return followUps;
  }

  public List<CommandBatch> batches() {
    return batches;
  }

  public boolean isSweep() {
    return EntryFormat.header(payload).isSweep();
  }

  /** Whether the entry has operations or retries of clients. */
  public boolean hasClients() {
    return !batches.isEmpty() || !tries.isEmpty();
  }

  /** The term in which the clients' commands may be executed; 0 if there are none. */
  public long term() {
    if (!batches.isEmpty()) {
      return batches.get(0).term();
    }
    return tries.isEmpty() ? 0 : tries.get(0).clients().get(0).batch().term();
  }

  /** Sets the listener for {@link #applied}, before the entry is committed. */
  public void onApplied(Consumer<EntryProposal> listener) {
    onApplied = listener;
  }

  /**
   * Marks the entry as applied, and notifies the listener. Called after its replies were sent.
   *
   * @param found null unless the log is cut after this entry
   */
  public void applied(@Nullable Cut found) {
    cut = found;
    isApplied = true;
    onApplied.accept(this);
  }

  public boolean isApplied() {
    return isApplied;
  }

  /**
   * Which operations were executed and which skipped; null unless the entry is applied, and the log
   * was cut after it.
   */
  public @Nullable Cut cut() {
    return isApplied ? cut : null;
  }

  /** The batches of an applied entry, without the operations that it has skipped. */
  public List<CommandBatch> executedBatches() {
    return cut == null ? batches : cut.executed();
  }

  /** The time when the batches became an entry, by {@link System#nanoTime}. */
  public long madeNanos() {
    return madeNanos;
  }

  public Outcome outcome() {
    return outcome;
  }

  @Override
  public byte[] payload() {
    return payload;
  }

  @Override
  public boolean isQuick() {
    int room = MAX_QUICK_OPERATIONS;
    for (CommandBatch batch : batches) {
      if (!batch.isQuick(room)) {
        return false;
      }
      room -= batch.count();
    }
    return !batches.isEmpty()
        && !isSweep()
        && payload.length <= MAX_QUICK_BYTES
        && tries.isEmpty()
        && followUps.isEmpty();
  }

  /** Whether a command of its batches may write one of these keys. */
  public boolean mayWrite(Predicate<byte[]> keys) {
    for (CommandBatch batch : batches) {
      for (int i = 0; i < batch.count(); i++) {
        if (batch.isWrite(i)) {
          int key = batch.spec(i).onlyKey();
          if (key < 0 || keys.test(batch.arguments(i).bytes(key))) {
            return true;
          }
        }
      }
    }
    return false;
  }

  @Override
  public void committed() {
    end(Outcome.COMMITTED);
  }

  @Override
  public void notExecuted() {
    end(Outcome.NOT_EXECUTED);
  }

  @Override
  public void unknown() {
    end(Outcome.UNKNOWN);
  }

  /** Whether the entry was committed, but this node cannot give the clients their replies. */
  public boolean hasFailedAfterCommit() {
    return wasCommitted && outcome == Outcome.UNKNOWN;
  }

  private void end(Outcome next) {
    if (!outcome.mayBecome(next)) {
      throw new IllegalStateException("fate: " + next + " (expected: none after " + outcome + ")");
    }
    wasCommitted |= next == Outcome.COMMITTED;
    outcome = next;
    onOutcome.accept(this);
  }
}
