package heartwood.engine.command.once;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplyRecorderTest {
  private static ByteBufReplySink sink(RespVersion version) {
    return new ByteBufReplySink(Unpooled.buffer(), version);
  }

  private static String replayed(ReplyRecorder recorder) {
    ByteBufReplySink again = sink(recorder.version());
    StoredReply.replay(requireNonNull(recorder.recorded()), again);
    return again.buffer().toString(UTF_8);
  }

  private static void writeEveryKind(ReplySink reply) {
    reply.array(19);
    reply.ok();
    reply.nullBulk();
    reply.nullArray();
    reply.bool(true);
    reply.bool(false);
    reply.integer(Long.MIN_VALUE);
    reply.map(0);
    reply.set(0);
    reply.push(0);
    reply.simpleString("simple");
    reply.error("ERR wörds");
    reply.bulk(new byte[] {'a', 0});
    reply.bulk(new byte[] {'a', 'b', 'c'}, 1, 1);
    reply.bulk(ByteBuffer.wrap(new byte[] {'x', 'y'}).position(1));
    reply.bulk("téxt");
    reply.bigNumber("123456789012345678901234567890");
    reply.verbatim("txt", "verbatim");
    reply.doubleValue(0.1);
    reply.doubleValue(0.1, "0.100");
  }

  @ParameterizedTest
  @EnumSource
  void aReplayGivesTheSameBytes(RespVersion version) {
    ByteBufReplySink direct = sink(version);
    ByteBufReplySink passedOn = sink(version);
    ReplyRecorder recorder = new ReplyRecorder(passedOn, version);

    writeEveryKind(direct);
    writeEveryKind(recorder);

    assertThat(passedOn.buffer()).isEqualTo(direct.buffer());
    assertThat(replayed(recorder)).isEqualTo(direct.buffer().toString(UTF_8));
  }

  @Test
  void aReplyThatWasTooLongIsRecordedAfterItsRollback() {
    ByteBufReplySink passedOn = sink(RespVersion.RESP2);
    ReplyRecorder recorder = new ReplyRecorder(passedOn, RespVersion.RESP2);
    recorder.array(1);
    long early = recorder.mark();
    recorder.bulk(new byte[ReplyRecorder.MAX_BYTES]);
    long late = recorder.mark();
    recorder.ok();

    recorder.rollback(late);
    assertThat(recorder.recorded()).isNull();
    recorder.rollback(early);
    recorder.error("NOPERM inside");

    assertThat(replayed(recorder))
        .isEqualTo("*1\r\n-NOPERM inside\r\n")
        .isEqualTo(passedOn.buffer().toString(UTF_8));
    assertThat(recorder.errorAt(early)).isEqualTo("NOPERM inside");
    assertThat(recorder.isError("NOPERM")).isFalse();
  }
}
