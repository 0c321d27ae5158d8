package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.stream.IdempotentIds.Known;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.List;

/**
 * The options with which {@code heartwood copy} moves {@link IdempotentIds}. A DUMP cannot carry
 * them, because a stream stores only the hashes of producers and ids. Stateless.
 *
 * <pre>
 *   XINFO STREAM key IDMP-IDS cursor    replies with the next cursor or 0, and then with the words
 *   XCFGSET key IDMP-IDS words
 *
 *   words = generation [producer's hash, id's hash, entry's id, timestamp]…
 * </pre>
 */
final class IdempotentIdsCopy {
  private static final int PAGE_IDS = 1000;
  private static final int WORDS_PER_ID = 4;
  private static final int FIRST_ID = 4;

  /** The numbers of later ids follow it, and must not overflow. */
  private static final long MAX_GENERATION = 1L << 62;

  private IdempotentIdsCopy() {}

  static boolean isAskedAt(int position, Arguments args, Keyspace keyspace) {
    return args.count() > position + 1
        && args.is(position, "idmp-ids")
        && keyspace.has(Feature.COPIED_IDEMPOTENT_IDS);
  }

  static void read(Arguments args, StreamValue stream, ClockOffset offset, ReplySink reply) {
    Errors.require(args.count() == 5, Errors.SYNTAX);
    IdempotentIds ids = stream.idempotentIds();
    List<Known> page = ids.page(Numbers.requireAtLeast(args, 4, 0, "ERR invalid cursor"), PAGE_IDS);
    reply.array(2 + WORDS_PER_ID * page.size());
    reply.integer(page.size() < PAGE_IDS ? 0 : page.get(PAGE_IDS - 1).number() + 1);
    reply.bulk(Long.toString(ids.generation()));
    for (Known each : page) {
      reply.bulk(each.producer());
      reply.bulk(each.id());
      reply.bulk(each.entry().toString());
      reply.bulk(Long.toString(offset.toClockMillis(each.stampMillis())));
    }
  }

  static void write(Arguments args, StreamValue stream, ClockOffset offset, ReplySink reply) {
    Errors.require(args.count() % WORDS_PER_ID == 0, Errors.SYNTAX);
    long generation = Numbers.requireBetween(args, 3, 0, MAX_GENERATION, Errors.SYNTAX);
    for (int i = FIRST_ID; i < args.count(); i += WORDS_PER_ID) {
      Errors.require(args.length(i) == IdempotentIds.HASH_BYTES, Errors.SYNTAX);
      Errors.require(args.length(i + 1) == IdempotentIds.HASH_BYTES, Errors.SYNTAX);
      StreamIds.require(args, i + 2);
      Numbers.requireLong(args, i + 3);
    }
    IdempotentIds ids = stream.idempotentIds();
    Errors.require(ids.tryAdopt(generation), "ERR the stream has idempotent ids of its own");
    for (int i = FIRST_ID; i < args.count(); i += WORDS_PER_ID) {
      StreamId entry = StreamIds.require(args, i + 2);
      // The source may have got this entry after it was copied. A retry must then add it.
      if (!entry.isAfter(stream.lastId())) {
        long stampMillis = offset.toLogMillis(Numbers.requireLong(args, i + 3));
        ids.restore(args.bytes(i), args.bytes(i + 1), entry, stampMillis);
      }
    }
    reply.ok();
  }
}
