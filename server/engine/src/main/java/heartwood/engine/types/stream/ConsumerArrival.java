package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import java.util.stream.IntStream;

/**
 * Creates or refreshes the consumer of an XREADGROUP that begins to wait. Applications delete
 * consumers that look idle, and lose their pending entries with them. Immutable.
 */
record ConsumerArrival(StreamRequest request) implements BlockingRequest.Arrival {
  @Override
  public boolean isDue(Arguments args, Keyspace keyspace) {
    long nowMillis = keyspace.context().clockMillis();
    return keyspace.has(Feature.WAITING_CONSUMERS)
        && !keyspace.participants().importMode().isOn()
        && IntStream.range(0, request.keyCount())
            .mapToObj(i -> request.requireGroup(args, i, keyspace).consumer(request.consumer(args)))
            .anyMatch(consumer -> consumer == null || consumer.staleAtMillis() <= nowMillis);
  }

  @Override
  public void record(Arguments args, Keyspace keyspace) {
    byte[] name = request.consumer(args);
    for (int i = 0; i < request.keyCount(); i++) {
      StreamGroup group = request.requireGroup(args, i, keyspace);
      StreamConsumer consumer = group.consumer(name);
      if (consumer == null) {
        StreamGroupCommands.addConsumer(group, name, keyspace);
        group.save();
      } else {
        group.refresh(consumer);
      }
    }
  }
}
