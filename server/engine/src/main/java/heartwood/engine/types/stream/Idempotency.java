package heartwood.engine.types.stream;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.OptionCursor;
import java.nio.ByteBuffer;

/**
 * The option IDMP or IDMPAUTO of XADD. Immutable.
 *
 * @param producerAt the position of the producer's name
 * @param isAutomatic whether the idempotent id is computed from the entry; if not, it is the
 *     argument after the producer
 */
record Idempotency(int producerAt, boolean isAutomatic) {

  /** Takes the values that follow the keyword IDMPAUTO or IDMP. */
  static Idempotency take(OptionCursor words, boolean isAutomatic) {
    String requires =
        "ERR syntax error, " + (isAutomatic ? "IDMPAUTO" : "IDMP") + " requires a non-empty ";
    int producerAt = words.take();
    if (words.args().length(producerAt) == 0) {
      throw new CommandException(requires + "producer ID");
    }
    if (!isAutomatic && words.args().length(words.take()) == 0) {
      throw new CommandException(requires + "idempotent ID");
    }
    return new Idempotency(producerAt, isAutomatic);
  }

  byte[] producer(Arguments args) {
    return args.bytes(producerAt);
  }

  /**
   * The idempotent id. An automatic one is the sum of a hash of each field and its value, so the
   * order of the fields does not matter.
   */
  byte[] id(Arguments args, int firstField) {
    if (!isAutomatic) {
      return args.bytes(producerAt + 1);
    }
    long high = 0;
    long low = 0;
    for (int i = firstField; i < args.count(); i += 2) {
      HashValue128 hash =
          Hashing.xxh3_128()
              .hashStream()
              .putInt(args.length(i))
              .putBytes(args.array(), args.offset(i), args.length(i))
              .putBytes(args.array(), args.offset(i + 1), args.length(i + 1))
              .get();
      high += hash.getMostSignificantBits();
      low += hash.getLeastSignificantBits();
    }
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array();
  }
}
