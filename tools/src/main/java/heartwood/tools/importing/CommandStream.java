package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.redis.ArrayHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringRedisContent;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.InlineCommandRedisMessage;
import io.netty.handler.codec.redis.LastBulkStringRedisContent;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the commands of an append-only file or a replication stream, and tracks their offsets and
 * their database. It holds one command in memory. Confined to one thread.
 */
final class CommandStream {
  /** Receives each command. SELECT appears as PING. */
  @FunctionalInterface
  interface Visitor {
    /**
     * @param end the offset after the command
     */
    void command(int database, List<byte[]> command, long end);
  }

  private static final long MAX_COMMAND_BYTES = Runtime.getRuntime().maxMemory() / 6;

  private final String name;
  private final Visitor visitor;
  private final EmbeddedChannel decoder = new EmbeddedChannel(new RedisDecoder(true));
  private int database;

  /** The offset after the bytes that were fed. */
  private long fedOffset;

  /** The offset after the last whole command. */
  private long commandOffset;

  /** The offset after the words of the open command, including the open word. */
  private long wordOffset;

  private List<byte[]> words = new ArrayList<>();
  private long missingWords;
  private ByteBuffer word = ByteBuffer.allocate(0);

  /**
   * @param name names the input in errors
   */
  CommandStream(String name, long offset, int database, Visitor visitor) {
    this.name = name;
    this.database = database;
    this.visitor = visitor;
    fedOffset = offset;
    commandOffset = offset;
  }

  long fedOffset() {
    return fedOffset;
  }

  void feed(byte[] bytes, int length) {
    fedOffset += length;
    boolean isDamaged = false;
    try {
      decoder.writeInbound(Unpooled.copiedBuffer(bytes, 0, length));
    } catch (DecoderException e) {
      isDamaged = true; // The messages before the damage give its offset.
    }
    for (Object message; (message = decoder.readInbound()) != null; ) {
      try {
        onMessage(message);
      } finally {
        ReferenceCountUtil.release(message);
      }
    }
    if (isDamaged) {
      throw damaged();
    }
  }

  /** Fails if the input has ended inside a command. */
  void requireWhole() {
    if (fedOffset != commandOffset) {
      throw Failure.failed(
          name
              + ": truncated: the input ends inside the command at offset "
              + commandOffset
              + ". redis-check-aof --fix removes that command.");
    }
  }

  private void onMessage(Object message) {
    if (missingWords == 0) {
      onCommandStart(message);
    } else if (message instanceof BulkStringHeaderRedisMessage header) {
      beginWord(header.bulkStringLength());
    } else if (message instanceof FullBulkStringRedisMessage empty) {
      if (empty.isNull()) {
        throw damaged();
      }
      beginWord(0); // Only these two come without a header.
      endWord();
    } else if (message instanceof BulkStringRedisContent content) {
      word.put(content.content().nioBuffer());
      if (content instanceof LastBulkStringRedisContent) {
        endWord();
      }
    } else {
      throw damaged();
    }
  }

  private void onCommandStart(Object message) {
    if (message instanceof ArrayHeaderRedisMessage header && header.length() > 0) {
      missingWords = header.length();
      wordOffset = commandOffset + headerBytes(missingWords);
    } else if (message instanceof InlineCommandRedisMessage line
        && line.content().startsWith("#")) {
      commandOffset += line.content().getBytes(UTF_8).length + 2L; // An annotation, such as #TS.
    } else {
      throw damaged();
    }
  }

  private void beginWord(int length) {
    wordOffset += headerBytes(length) + length + 2;
    if (wordOffset - commandOffset > MAX_COMMAND_BYTES) {
      throw Failure.failed(
          name
              + ": the command at offset "
              + commandOffset
              + " is damaged, or too large for this tool's heap. HEARTWOOD_OPTS=-Xmx… sets it.");
    }
    word = ByteBuffer.allocate(length);
  }

  private void endWord() {
    words.add(word.array());
    if (--missingWords > 0) {
      return;
    }
    List<byte[]> command = words;
    words = new ArrayList<>();
    if (command.get(0).length == "select".length() && Words.name(command).equals("select")) {
      String number = command.size() == 2 ? new String(command.get(1), UTF_8) : "";
      if (!number.matches("\\d{1,9}")) {
        throw damaged();
      }
      database = Integer.parseInt(number);
      command = Words.of("PING"); // The visitor must still learn the offset.
    }
    commandOffset = wordOffset;
    visitor.command(database, command, commandOffset);
  }

  /** The decoder reports no offsets, but Redis writes each number in its shortest form. */
  private static long headerBytes(long number) {
    return 1L + Long.toString(number).length() + 2;
  }

  private Failure damaged() {
    return Failure.failed(name + ": damaged: no valid command at offset " + commandOffset + ".");
  }
}
