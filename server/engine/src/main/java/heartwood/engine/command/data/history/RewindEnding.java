package heartwood.engine.command.data.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.ReplyParts;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.RewindJob.KeyResult;
import heartwood.engine.history.rewind.RewindJob.Mode;
import heartwood.engine.history.rewind.UndoRules;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.history.rewind.ValueRestorer.Result;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyTypes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.DestructiveWrites.Undo;
import heartwood.resp.ReplySink;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a planned REWIND ends, if all guards of its last patch hold. The reply goes through the log,
 * so that the node which has forwarded the command can make it too. Immutable.
 *
 * @param error the reply if planning has failed; otherwise null
 * @param mode it has no scope under CHANGE and SCALE, which the notices do not know
 * @param totals the rows of WITHPLAN; null without that option
 * @param indexRevision the revision whose dropped search indexes come back; or {@link
 *     RewindJob#NONE}
 */
record RewindEnding(
    @Nullable String error,
    Mode mode,
    List<Key> keys,
    @Nullable List<Total> totals,
    RewindChoice.Notices notices,
    long indexRevision) {

  /**
   * @param reason why the user must check the key; null if it is right
   */
  record Key(KeyResult result, @Nullable String reason) {}

  /**
   * @param example a key, and the part's present and planned content. An absent content is empty
   */
  record Total(
      String kind,
      ByteBuffer name,
      long count,
      @Nullable String sum,
      List<Optional<ByteBuffer>> example) {}

  static RewindEnding ofError(String error) {
    Mode none = new Mode(true, false, false, RewindJob.NONE, RewindJob.NONE, null, RewindJob.NONE);
    return new RewindEnding(
        error, none, List.of(), null, RewindChoice.Notices.NONE, RewindJob.NONE);
  }

  /**
   * As {@link RewindCommand#reply}. WITHPLAN adds the totals, and under WITHCAUSES each key's
   * reason.
   */
  void reply(Keyspace keyspace, RewindSpace space, ReplySink reply) {
    if (error != null) {
      reply.error(error);
      return;
    }
    List<KeyResult> results = keys.stream().map(Key::result).toList();
    if (mode.cursor() != RewindJob.NONE) {
      RewindCommand.beginPage(results, mode, totals == null ? 0 : 1, keyspace, reply);
    }
    reply.array(keys.size());
    for (Key key : keys) {
      boolean hasReason = mode.listsCauses() && totals != null;
      RewindCommand.replyKey(key.result, hasReason ? 10 : mode.listsCauses() ? 9 : 7, reply);
      if (hasReason) {
        ReplyParts.textOrNull(reply, key.reason);
      }
    }
    if (totals != null) {
      reply.array(totals.size());
      totals.forEach(total -> reply(total, reply));
    }
    if (mode.measuresSpace()) {
      space.reply(mode.earlierBytes(), results, reply);
    }
  }

  private static void reply(Total total, ReplySink reply) {
    reply.array(4 + total.example.size());
    reply.bulk(total.kind);
    reply.bulk(total.name);
    reply.integer(total.count);
    ReplyParts.textOrNull(reply, total.sum);
    total.example.forEach(
        each -> ReplyParts.bulkOrNull(reply, each.map(KeyLayout::bytes).orElse(null)));
  }

  void encode(StateWriter out) {
    out.text(error).flag(mode.isDryRun()).flag(mode.listsCauses());
    out.number(mode.cursor()).number(mode.untilRevision());
    UndoScope scope = mode.scope();
    out.flag(scope != null)
        .rest(scope == null ? ByteBuffer.allocate(0) : scope.toBuffer())
        .number(mode.earlierBytes());
    out.list(keys, key -> encode(key, out)).flag(totals != null);
    if (totals != null) {
      out.list(totals, total -> encode(total, out));
    }
    Undo completed = notices.completed();
    out.flag(notices.isFirstOfAll()).flag(completed != null);
    if (completed != null) {
      out.count(completed.database())
          .number(completed.toRevision())
          .number(completed.untilRevision());
    }
    out.number(indexRevision);
  }

  private static void encode(Key key, StateWriter out) {
    Result result = key.result.result();
    out.bytes(key.result.key())
        .text(result.outcome().name())
        .varint(result.origin())
        .type(result.type());
    out.varint(result.conflicts())
        .varint(result.loss())
        .flag(result.isRecreated())
        .text(result.cause().name())
        .flag(result.isRevived());
    out.flag(key.result.isInPlace()).list(key.result.sources(), out::varint).text(key.reason);
  }

  private static void encode(Total total, StateWriter out) {
    out.text(total.kind).bytes(KeyLayout.bytes(total.name)).varint(total.count).text(total.sum);
    out.list(
        total.example, each -> out.list(each.stream().map(KeyLayout::bytes).toList(), out::bytes));
  }

  static RewindEnding decode(ByteBuffer in, KeyTypes types) {
    return new RewindEnding(
        StateWriter.textIn(in),
        new Mode(
            StateWriter.flagIn(in),
            true,
            StateWriter.flagIn(in),
            in.getLong(),
            in.getLong(),
            StateWriter.flagIn(in) ? UndoScope.decode(in, UndoRules.VERSION_12) : null,
            in.getLong()),
        StateWriter.listIn(in, () -> keyIn(in, types)),
        StateWriter.flagIn(in) ? StateWriter.listIn(in, () -> totalIn(in)) : null,
        new RewindChoice.Notices(
            StateWriter.flagIn(in),
            StateWriter.flagIn(in) ? new Undo(in.getInt(), in.getLong(), in.getLong()) : null),
        in.getLong());
  }

  private static Key keyIn(ByteBuffer in, KeyTypes types) {
    byte[] key = StateWriter.bytesIn(in);
    Result result =
        new Result(
            Outcome.valueOf(wordIn(in)),
            Varint.get(in),
            StateWriter.typeIn(in, types),
            Varint.get(in),
            Varint.get(in),
            StateWriter.flagIn(in),
            Cause.valueOf(wordIn(in)),
            StateWriter.flagIn(in));
    return new Key(
        new KeyResult(
            key, result, StateWriter.flagIn(in), StateWriter.listIn(in, () -> Varint.get(in))),
        StateWriter.textIn(in));
  }

  private static Total totalIn(ByteBuffer in) {
    Supplier<ByteBuffer> bytes = () -> ByteBuffer.wrap(StateWriter.bytesIn(in));
    return new Total(
        wordIn(in),
        bytes.get(),
        Varint.get(in),
        StateWriter.textIn(in),
        StateWriter.listIn(in, () -> StateWriter.listIn(in, bytes).stream().findFirst()));
  }

  private static String wordIn(ByteBuffer in) {
    return requireNonNull(StateWriter.textIn(in));
  }
}
