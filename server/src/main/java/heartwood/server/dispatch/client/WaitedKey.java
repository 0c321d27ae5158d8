package heartwood.server.dispatch.client;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * A key that a client waits for. It has an order, so colliding names slow no hash table. Immutable.
 */
public record WaitedKey(int database, ByteBuffer name) implements Comparable<WaitedKey> {
  @Override
  public int compareTo(WaitedKey other) {
    return database != other.database ? database - other.database : name.compareTo(other.name);
  }

  public static WaitedKey at(int argument, Arguments args, int database) {
    return new WaitedKey(database, ByteBuffer.wrap(args.bytes(argument)));
  }

  /** See {@link NameHash}. */
  public long hash() {
    byte[] bytes = new byte[name.remaining()];
    name.get(name.position(), bytes);
    return NameHash.of(database, bytes);
  }

  /** The hashes of the keys of a blocking command. */
  public static long[] hashes(BlockingRequest asked, Arguments args, int database) {
    return IntStream.range(0, asked.keyCount())
        .mapToLong(i -> at(asked.firstKey() + i, args, database).hash())
        .toArray();
  }
}
