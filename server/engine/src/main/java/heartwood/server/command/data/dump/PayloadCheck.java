package heartwood.server.command.data.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.rdb.DumpPayload;
import heartwood.rdb.EntryId;
import heartwood.rdb.RdbException;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.server.command.CommandException;
import heartwood.server.command.Errors;
import heartwood.server.keyspace.HashValue;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.StringValue;
import heartwood.server.version.Feature;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads a payload without writing, and checks what the reader cannot: that a collection has
 * elements, that no name occurs twice, and that each pending entry has one owner. Confined to one
 * command.
 *
 * <p>All that the reader allocates counts against the command's budget, even if it is garbage soon.
 * That also limits the time that a small, highly compressed payload can take.
 */
final class PayloadCheck implements ValueVisitor {
  /** What an element of a set or a map costs, besides its bytes. */
  static final int NODE_BYTES = 96;

  private static final String BAD_FORMAT = "ERR Bad data format";

  private final Keyspace keyspace;

  /** Members, fields or groups. Strings are comparable, so equal hash codes cost O(log n). */
  private final Set<String> names = new HashSet<>();

  private Set<String> consumers = new HashSet<>();
  private final Set<EntryId> withoutOwner = new TreeSet<>();
  private long largestAllocation;
  private long stringBytes;
  private boolean isSet;
  private boolean hasElements;
  private boolean hasLiveElements;

  private PayloadCheck(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * Checks a payload, and reserves the memory for reading it again. Returns false for a hash whose
   * fields have all expired.
   */
  static boolean run(DumpPayload payload, Keyspace keyspace) {
    long mark = keyspace.meter().collectedBytes();
    PayloadCheck check = new PayloadCheck(keyspace);
    try {
      payload.read(check::willAllocate, check);
    } catch (RdbException e) {
      boolean isUnsupported = e.kind() == RdbException.Kind.UNSUPPORTED;
      throw new CommandException(BAD_FORMAT + (isUnsupported ? ": " + e.getMessage() : ""));
    }
    keyspace.meter().dropCollectedSince(mark);
    keyspace.meter().collect(2 * check.largestAllocation); // A block, and what is taken from it.
    return check.hasLiveElements;
  }

  private void willAllocate(long bytes) {
    keyspace.meter().collect(bytes);
    keyspace.budget().onSteps(bytes);
    largestAllocation = Math.max(largestAllocation, bytes);
  }

  @Override
  public void begin(ValueType type) {
    isSet = type == ValueType.SET;
    hasElements = type == ValueType.STRING || type == ValueType.STREAM;
    hasLiveElements = type != ValueType.HASH;
  }

  @Override
  public void stringPart(byte[] part) {
    stringBytes += part.length;
    if (stringBytes > StringValue.MAX_BYTES) {
      throw new CommandException(Errors.STRING_TOO_LONG);
    }
  }

  @Override
  public void element(byte[] element) {
    hasElements = true;
    if (isSet) {
      requireNew(names, element);
    }
  }

  @Override
  public void member(byte[] member, double score) {
    hasElements = true;
    requireNew(names, member);
  }

  @Override
  public void field(byte[] field, byte[] value, long expiry) {
    if (expiry != NO_EXPIRY && expiry > HashValue.MAX_EXPIRY) {
      throw new CommandException(BAD_FORMAT + ": a field expires later than HEXPIRE allows");
    }
    hasElements = true;
    hasLiveElements |= ValueRestore.isLive(expiry, keyspace);
    requireNew(names, field);
  }

  @Override
  public void entry(EntryId id, List<byte[]> parts) {
    // Entries share the arrays of their fields in the payload, but each row has its own copy.
    willAllocate(parts.stream().mapToLong(part -> part.length).sum());
  }

  @Override
  public void wrongLength(long statedLength, long entryCount) {
    require(keyspace.has(Feature.LENIENT_STREAM_IMPORT));
  }

  @Override
  public void group(byte[] name, EntryId lastDelivered, long entriesRead) {
    require(withoutOwner.isEmpty());
    requireNew(names, name);
    consumers = new HashSet<>();
  }

  @Override
  public void pending(EntryId id, long deliveredMillis, long deliveryCount) {
    willAllocate(NODE_BYTES);
    require(withoutOwner.add(id));
  }

  @Override
  public void consumer(byte[] name, long seenMillis, long activeMillis) {
    requireNew(consumers, name);
  }

  @Override
  public void owned(EntryId id) {
    require(withoutOwner.remove(id));
  }

  @Override
  public void released(EntryId id) {
    require(withoutOwner.remove(id));
  }

  @Override
  public void end() {
    require(hasElements && withoutOwner.isEmpty());
  }

  private void requireNew(Set<String> known, byte[] name) {
    willAllocate(NODE_BYTES);
    require(known.add(new String(name, ISO_8859_1)));
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new CommandException(BAD_FORMAT);
    }
  }
}
