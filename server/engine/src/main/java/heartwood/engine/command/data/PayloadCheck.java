package heartwood.engine.command.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.rdb.DumpPayload;
import heartwood.rdb.RdbException;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads a payload without writing, and checks what the reader cannot: that a value has elements,
 * and the rules of its {@link DataType}. Confined to one command.
 *
 * <p>All that the reader allocates counts against the command's budget, even if it is garbage soon.
 * That also limits the time that a small, highly compressed payload can take.
 */
public final class PayloadCheck {
  /** What an element of a set or a map costs, besides its bytes. */
  public static final int NODE_BYTES = 96;

  public static final String BAD_FORMAT = "ERR Bad data format";

  private final Keyspace keyspace;

  /** Members or fields. Strings are comparable, so equal hash codes cost O(log n). */
  private final Set<String> names = new HashSet<>();

  private long largestAllocation;
  private boolean hasElements;
  private boolean hasLiveElements;

  private PayloadCheck(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * Checks a payload, and reserves the memory for reading it again. Returns false if all elements
   * have expired.
   */
  public static boolean run(DumpPayload payload, Keyspace keyspace) {
    long mark = keyspace.meter().collectedBytes();
    PayloadCheck check = new PayloadCheck(keyspace);
    try {
      payload.readByType(
          check::willAllocate, type -> DataType.of(keyspace, type).check(keyspace, check));
    } catch (RdbException e) {
      boolean isUnsupported = e.kind() == RdbException.Kind.UNSUPPORTED;
      throw new CommandException(BAD_FORMAT + (isUnsupported ? ": " + e.getMessage() : ""));
    }
    require(check.hasElements);
    keyspace.meter().dropCollectedSince(mark);
    keyspace.meter().collect(2 * check.largestAllocation); // A block, and what is taken from it.
    return check.hasLiveElements;
  }

  public void willAllocate(long bytes) {
    keyspace.meter().collect(bytes);
    keyspace.budget().onSteps(bytes);
    largestAllocation = Math.max(largestAllocation, bytes);
  }

  /** Notes an element. A payload without any is invalid. */
  public void onElement() {
    hasElements = true;
    hasLiveElements = true;
  }

  /**
   * Notes an element whose name must not occur again.
   *
   * @param isLive whether it has not expired
   */
  public void onMember(byte[] name, boolean isLive) {
    hasElements = true;
    hasLiveElements |= isLive;
    requireNew(names, name);
  }

  public void requireNew(Set<String> known, byte[] name) {
    willAllocate(NODE_BYTES);
    require(known.add(new String(name, ISO_8859_1)));
  }

  public static void require(boolean isValid) {
    if (!isValid) {
      throw new CommandException(BAD_FORMAT);
    }
  }
}
