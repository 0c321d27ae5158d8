package heartwood.resp.netty;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Bytes;
import heartwood.resp.Reply;
import heartwood.testsupport.RedisProcess;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same bytes to Redis 7.0, and compares the replies. */
class RealRedisTest {
  @SuppressWarnings("unused") // by name
  static final List<String> WRONG = Corpus.WRONG;

  @SuppressWarnings("unused") // by name
  static final List<String> VALID = Corpus.VALID;

  @AutoClose private static @Nullable RedisProcess server;

  @BeforeAll
  static void startServer() {
    server = RedisProcess.start("--enable-debug-command", "local");
  }

  @ParameterizedTest
  @FieldSource("WRONG")
  void invalidBytesGiveTheSameError(String stream) throws IOException {
    List<Reply> replies = repliesUntilClosed(stream);

    assertThat(replies.get(replies.size() - 1))
        .isEqualTo(
            new Reply.SimpleError("ERR " + spaced(String.valueOf(Decoded.whole(stream).fault()))));
  }

  @ParameterizedTest
  @FieldSource("VALID")
  void eachDecodedRequestGetsAReply(String stream) throws IOException {
    List<Reply> replies = replies(stream + "ECHO end\r\n");

    Decoded decoded = Decoded.whole(stream);
    assertThat(replies).hasSize(decoded.requests().size() + 1);
    for (int i = 0; i < decoded.requests().size(); i++) {
      List<Bytes> request = decoded.requests().get(i);
      if (request.get(0).utf8().equals("ECHO")) {
        assertThat(replies.get(i)).isEqualTo(new Reply.BulkString(request.get(1)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"*11\r\n", "*1\r\n$16385\r\n"})
  void invalidBytesBeforeAuthenticationGiveTheSameError(String stream) throws IOException {
    replies("CONFIG SET requirepass secret\r\n");
    try {
      RespDecoder decoder = new RespDecoder(FrameLimits.DEFAULT, false);
      Decoded decoded = Decoded.inPieces(decoder, Decoded.latin1(stream));

      assertThat(repliesUntilClosed(stream))
          .containsExactly(new Reply.SimpleError("ERR " + decoded.fault()));
    } finally {
      replies("AUTH secret\r\nCONFIG SET requirepass \"\"\r\n");
    }
  }

  @Test
  void theReplyDecoderReadsAllTypesOfRedis() throws IOException {
    List<String> types =
        List.of(
            "string",
            "integer",
            "double",
            "null",
            "array",
            "set",
            "map",
            "bignum",
            "true",
            "false",
            "verbatim",
            "attrib");
    StringBuilder stream = new StringBuilder("HELLO 3\r\n");
    types.forEach(type -> stream.append("DEBUG PROTOCOL ").append(type).append("\r\n"));

    List<Reply> replies = replies(stream.toString());

    assertThat(replies).hasSize(1 + types.size());
    assertThat(replies.get(0)).isInstanceOf(Reply.MapReply.class);
    assertThat(replies.get(3)).isEqualTo(new Reply.DoubleReply(3.141));
    assertThat(replies.get(4)).isEqualTo(Reply.Null.PLAIN);
    assertThat(replies.get(6)).isInstanceOf(Reply.SetReply.class);
    assertThat(replies.get(8)).isInstanceOf(Reply.BigNumber.class);
    assertThat(replies.get(9)).isEqualTo(new Reply.BooleanReply(true));
    assertThat(replies.get(11)).isInstanceOf(Reply.VerbatimString.class);
    assertThat(replies.get(12)).isInstanceOf(Reply.Attributed.class);
  }

  /** The replies of Redis to the bytes. Adds a QUIT and leaves out its reply. */
  private static List<Reply> replies(String stream) throws IOException {
    List<Reply> replies = repliesUntilClosed(stream + "QUIT\r\n");
    assertThat(replies).endsWith(new Reply.SimpleString("OK"));
    return replies.subList(0, replies.size() - 1);
  }

  /** The replies of Redis until it closes the connection. */
  private static List<Reply> repliesUntilClosed(String stream) throws IOException {
    try (SocketChannel socket = Objects.requireNonNull(server).connect()) {
      Channels.newOutputStream(socket).write(Decoded.latin1(stream));
      ReplyDecoder decoder = new ReplyDecoder();
      ByteBuf cumulation = Unpooled.buffer();
      List<Reply> replies = new ArrayList<>();
      InputStream in = Channels.newInputStream(socket);
      while (cumulation.writeBytes(in, 4096) >= 0) {
        for (Reply reply = decoder.decode(cumulation);
            reply != null;
            reply = decoder.decode(cumulation)) {
          replies.add(reply);
        }
      }
      return replies;
    }
  }

  private static String spaced(String text) {
    return text.replace('\r', ' ').replace('\n', ' ');
  }
}
