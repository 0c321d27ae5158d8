package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.types.stream.StreamReferences.Policy;
import heartwood.resp.ReplySink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XDELEX and XACKDEL, which delete entries with regard to the consumer groups. */
final class StreamDeleteCommands {
  // The reply for each id.
  private static final int NOT_FOUND = -1;
  private static final int DELETED = 1;
  private static final int STILL_NEEDED = 2;

  private StreamDeleteCommands() {}

  static void register(CommandTable table) {
    table.write("xdelex", StreamDeleteCommands::xdelex);
    table.write("xackdel", StreamDeleteCommands::xackdel);
  }

  /** {@code [KEEPREF | DELREF | ACKED] IDS numids id [id ...]}, in either order. */
  private record Request(Policy policy, int firstId, int idCount) {
    static Request parse(Arguments args, int from) {
      Policy policy = null;
      int firstId = 0;
      int idCount = 0;
      for (OptionCursor words = new OptionCursor(args, from); words.hasNext(); ) {
        if (words.tryTake("ids", 1)) {
          idCount =
              StreamIds.takeCount(
                  words,
                  "ERR Number of IDs must be a positive integer",
                  "ERR The `numids` parameter must match the number of arguments");
          firstId = words.take(idCount);
        } else {
          Errors.require(policy == null, Errors.SYNTAX);
          policy = words.tryTake(Policy.values());
          Errors.require(policy != null, Errors.SYNTAX);
        }
      }
      return new Request(policy == null ? Policy.KEEPREF : policy, firstId, idCount);
    }

    List<StreamId> requireIds(Arguments args) {
      return StreamCommands.requireIds(args, firstId, firstId + idCount);
    }

    void replyNoneFound(ReplySink reply) {
      reply.array(idCount);
      for (int i = 0; i < idCount; i++) {
        reply.integer(NOT_FOUND);
      }
    }
  }

  /**
   * XDELEX key [KEEPREF | DELREF | ACKED] IDS numids id [id ...]: replies with a code for each id.
   */
  private static void xdelex(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    Request request = Request.parse(args, 2);
    if (!stream.exists()) {
      request.replyNoneFound(reply);
      return;
    }
    List<StreamId> ids = request.requireIds(args);
    Deletion deletion = new Deletion(keyspace, stream, request.policy);
    reply.array(ids.size());
    for (StreamId id : ids) {
      reply.integer(deletion.delete(id));
    }
    deletion.finish();
  }

  /**
   * XACKDEL key group [KEEPREF | DELREF | ACKED] IDS numids id [id ...]: acknowledges the ids that
   * are pending in the group, and deletes these like XDELEX.
   */
  private static void xackdel(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    Request request = Request.parse(args, 3);
    Deletion deletion = new Deletion(keyspace, stream, request.policy);
    stream.entry().wakeOnly(args.bytes(2));
    StreamGroup group = deletion.group(args.bytes(2));
    if (group == null) {
      request.replyNoneFound(reply);
      return;
    }
    List<StreamId> ids = request.requireIds(args);
    reply.array(ids.size());
    for (StreamId id : ids) {
      PendingEntry pending = group.pending(id);
      if (pending == null) {
        reply.integer(NOT_FOUND);
      } else {
        group.removePending(pending);
        reply.integer(deletion.delete(id) == STILL_NEEDED ? STILL_NEEDED : DELETED);
      }
    }
    group.save();
    deletion.finish();
  }

  /** Deletes entries under one policy. */
  private static final class Deletion {
    private final Keyspace keyspace;
    private final StreamValue stream;
    private final Policy policy;
    private final long sizeBefore;

    /** Null for KEEPREF, which need not read the groups. */
    private final @Nullable StreamReferences references;

    Deletion(Keyspace keyspace, StreamValue stream, Policy policy) {
      this.keyspace = keyspace;
      this.stream = stream;
      this.policy = policy;
      sizeBefore = stream.size();
      references = policy == Policy.KEEPREF ? null : new StreamReferences(keyspace, stream);
    }

    /**
     * The group of this name, or null. It reuses the instance that {@link #references} has, because
     * two instances of one group would overwrite each other's counts.
     */
    @Nullable StreamGroup group(byte[] name) {
      return references == null ? stream.group(name) : references.group(name);
    }

    int delete(StreamId id) {
      if (references != null && policy == Policy.DELREF) {
        references.removePending(id);
      } else if (references != null && references.isNeeded(id)) {
        return STILL_NEEDED;
      }
      return stream.remove(id) ? DELETED : NOT_FOUND;
    }

    void finish() {
      if (references != null) {
        references.save();
      }
      if (stream.size() < sizeBefore) {
        keyspace.events().ofKey(NotificationClass.STREAM, "xdel", stream.entry());
      }
    }
  }
}
