package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.Keyspace;
import heartwood.rdb.EntryId;
import heartwood.rdb.ValueVisitor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Stores the events of a checked stream. Confined to one command. */
final class StreamRestore implements ValueVisitor {
  private record Delivery(long millis, long count) {}

  private final StreamValue stream;
  private final Keyspace keyspace;

  /** The pending entries of the current group whose owner has not been read yet. */
  private final Map<EntryId, Delivery> deliveries = new TreeMap<>();

  private @Nullable StreamGroup group;
  private @Nullable StreamConsumer consumer;

  StreamRestore(StreamValue stream, Keyspace keyspace) {
    this.stream = stream;
    this.keyspace = keyspace;
  }

  @Override
  public void entry(EntryId id, List<byte[]> parts) {
    stream.add(idOf(id), parts.stream().map(ByteBuffer::wrap).toList());
  }

  @Override
  public void streamState(EntryId lastId, long entriesAdded, EntryId highestDeletedId) {
    stream.create();
    stream.setPast(idOf(lastId), entriesAdded, idOf(highestDeletedId));
  }

  @Override
  public void group(byte[] name, EntryId lastDelivered, long entriesRead) {
    saveGroup();
    stream.addGroup(name, idOf(lastDelivered), entriesRead);
    group = stream.group(name);
  }

  @Override
  public void pending(EntryId id, long deliveredMillis, long deliveryCount) {
    keyspace.meter().collect(PayloadCheck.NODE_BYTES);
    deliveries.put(
        id, new Delivery(keyspace.clock().offset().toLogMillis(deliveredMillis), deliveryCount));
  }

  @Override
  public void consumer(byte[] name, long seenMillis, long activeMillis) {
    keyspace.meter().collect(2L * PayloadCheck.NODE_BYTES + name.length);
    ClockOffset offset = keyspace.clock().offset();
    consumer =
        requireNonNull(group)
            .addConsumer(name, offset.toLogMillis(seenMillis), offset.toLogMillis(activeMillis));
  }

  @Override
  public void owned(EntryId id) {
    deliver(id, requireNonNull(consumer));
  }

  @Override
  public void released(EntryId id) {
    requireNonNull(group).release(idOf(id), null, requireNonNull(deliveries.remove(id)).count);
  }

  private void deliver(EntryId id, StreamConsumer owner) {
    Delivery delivery = requireNonNull(deliveries.remove(id));
    requireNonNull(group).deliver(idOf(id), null, owner, delivery.millis, delivery.count);
  }

  @Override
  public void end() {
    saveGroup();
  }

  private void saveGroup() {
    if (group != null) {
      group.save();
    }
  }

  private static StreamId idOf(EntryId id) {
    return new StreamId(id.millis(), id.sequence());
  }
}
