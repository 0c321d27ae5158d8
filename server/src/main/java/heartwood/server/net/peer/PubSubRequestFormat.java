package heartwood.server.net.peer;

import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.PubSubRequest.Kind;
import heartwood.engine.pubsub.PubSubRequest.Place;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.raft.message.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The format of requests about subscribers, and of the answers, in frame bodies. Big endian.
 *
 * <pre>
 *   request  = id(8) kind(1) term(8) number(8) revision(8) { length(4) word }
 *   answer   = id(8) { length(4) name count(8) }
 *
 *   term, number and revision are 0 for requests that are no messages
 * </pre>
 */
public final class PubSubRequestFormat {
  private static final int HEAD_BYTES = 8 + 1 + 3 * 8;

  /** A request, with the id that its sender uses to match the answer. */
  public record Numbered(long id, PubSubRequest request) {}

  /** A kind's position in this list is its code on the wire. */
  private static final List<Kind> KINDS = List.of(Kind.values());

  private PubSubRequestFormat() {}

  static ByteBuffer encode(long id, PubSubRequest request) {
    int bytes = HEAD_BYTES;
    for (byte[] word : request.words()) {
      bytes = Math.addExact(bytes, 4 + word.length);
    }
    Place place = request.place();
    ByteBuffer body =
        ByteBuffer.allocate(bytes).putLong(id).put((byte) KINDS.indexOf(request.kind()));
    body.putLong(place == null ? 0 : place.term());
    body.putLong(place == null ? 0 : place.number());
    body.putLong(place == null ? 0 : place.revision());
    request.words().forEach(word -> body.putInt(word.length).put(word));
    return body.flip();
  }

  public static Numbered decode(ByteBuffer body) {
    try {
      long id = body.getLong();
      int code = body.get();
      if (code < 0 || code >= KINDS.size()) {
        throw new MalformedException("request of kind " + code);
      }
      Kind kind = KINDS.get(code);
      Place place = new Place(body.getLong(), body.getLong(), body.getLong());
      List<byte[]> words = new ArrayList<>();
      while (body.hasRemaining()) {
        words.add(word(body));
      }
      boolean isMessage = kind == Kind.PUBLISH || kind == Kind.SPUBLISH;
      if (isMessage && words.size() != 2) {
        throw new MalformedException("message of " + words.size() + " words (expected: 2)");
      }
      return new Numbered(id, new PubSubRequest(kind, isMessage ? place : null, words));
    } catch (BufferUnderflowException e) {
      throw new MalformedException("request is too short");
    }
  }

  public static ByteBuffer encode(long id, SubscriberCounts answer) {
    int bytes = 8;
    for (ByteBuffer name : answer.counts().keySet()) {
      bytes = Math.addExact(bytes, 4 + name.remaining() + 8);
    }
    ByteBuffer body = ByteBuffer.allocate(bytes).putLong(id);
    for (Map.Entry<ByteBuffer, Long> each : answer.counts().entrySet()) {
      body.putInt(each.getKey().remaining()).put(each.getKey().duplicate());
      body.putLong(each.getValue());
    }
    return body.flip();
  }

  /** Decodes an answer whose id has already been read. */
  static SubscriberCounts decodeAnswer(ByteBuffer body) {
    try {
      SubscriberCounts answer = new SubscriberCounts();
      while (body.hasRemaining()) {
        ByteBuffer name = ByteBuffer.wrap(word(body));
        answer.add(name, body.getLong());
      }
      return answer;
    } catch (BufferUnderflowException e) {
      throw new MalformedException("answer is too short");
    }
  }

  private static byte[] word(ByteBuffer body) {
    int length = body.getInt();
    if (length < 0 || length > body.remaining()) {
      throw new MalformedException("word length: " + length);
    }
    byte[] word = new byte[length];
    body.get(word);
    return word;
  }
}
