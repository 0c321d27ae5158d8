package heartwood.engine.types.stream;

import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.rdb.EntryId;
import heartwood.rdb.ValueVisitor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that no group or consumer occurs twice, and that each pending entry has one owner.
 * Confined to one command.
 */
final class StreamCheck implements ValueVisitor {

  private final Keyspace keyspace;
  private final PayloadCheck check;
  private final Set<String> groups = new HashSet<>();
  private Set<String> consumers = new HashSet<>();
  private final Set<EntryId> withoutOwner = new TreeSet<>();

  StreamCheck(Keyspace keyspace, PayloadCheck check) {
    this.keyspace = keyspace;
    this.check = check;
  }

  @Override
  public void entry(EntryId id, List<byte[]> parts) {
    // Entries share the arrays of their fields in the payload, but each row has its own copy.
    check.willAllocate(parts.stream().mapToLong(part -> part.length).sum());
  }

  @Override
  public void wrongLength(long statedLength, long entryCount) {
    PayloadCheck.require(keyspace.has(Feature.LENIENT_STREAM_IMPORT));
  }

  @Override
  public void group(byte[] name, EntryId lastDelivered, long entriesRead) {
    PayloadCheck.require(withoutOwner.isEmpty());
    check.requireNew(groups, name);
    consumers = new HashSet<>();
  }

  @Override
  public void pending(EntryId id, long deliveredMillis, long deliveryCount) {
    check.willAllocate(PayloadCheck.NODE_BYTES);
    PayloadCheck.require(withoutOwner.add(id));
  }

  @Override
  public void consumer(byte[] name, long seenMillis, long activeMillis) {
    check.requireNew(consumers, name);
  }

  @Override
  public void owned(EntryId id) {
    PayloadCheck.require(withoutOwner.remove(id));
  }

  @Override
  public void released(EntryId id) {
    PayloadCheck.require(withoutOwner.remove(id));
  }

  @Override
  public void end() {
    PayloadCheck.require(withoutOwner.isEmpty());
    check.onElement(); // A stream may be empty.
  }
}
