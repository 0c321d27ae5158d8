package heartwood.server.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.server.report.LongScript;
import heartwood.server.report.LongScripts;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other nodes about their long scripts, over the links of pub/sub. Thread-safe.
 *
 * <pre>
 *   request    no word to list the scripts, or the id of one to kill
 *   answer     a name for each script, which holds these words as encoded {@link Arguments}:
 *              id, state, age in ms, user, "true" for a function, its name, its request…
 * </pre>
 */
public record ScriptRequests(PubSubRequestLinks links) implements LongScripts.Peers {
  private static final int FIRST_OF_REQUEST = 6;

  @Override
  public CompletableFuture<List<LongScript>> ask(@Nullable String victim) {
    List<byte[]> words = victim == null ? List.of() : List.of(victim.getBytes(UTF_8));
    CompletableFuture<SubscriberCounts> answers = new CompletableFuture<>();
    links.broadcastWithoutApply(
        new PubSubRequest(PubSubRequest.Kind.SCRIPTS, null, words), answers::complete);
    return answers.thenApply(
        sum -> sum.counts().keySet().stream().map(ScriptRequests::decode).toList());
  }

  public static SubscriberCounts answer(PubSubRequest request, LongScripts scripts) {
    String victim = request.words().isEmpty() ? null : new String(request.words().get(0), UTF_8);
    SubscriberCounts answer = new SubscriberCounts();
    scripts.answer(victim).forEach(script -> answer.add(encode(script), 1));
    return answer;
  }

  private static ByteBuffer encode(LongScript script) {
    Stream<byte[]> head =
        Stream.<Object>of(
                script.id(),
                script.state(),
                script.ageMillis(),
                script.user(),
                script.isFunction(),
                script.function())
            .map(each -> each.toString().getBytes(UTF_8));
    Arguments words =
        Arguments.of(Stream.concat(head, script.fcall().stream()).toArray(byte[][]::new));
    byte[] bytes = new byte[(int) Arguments.encodedBytes(words)];
    Arguments.encode(words, bytes, 0);
    return ByteBuffer.wrap(bytes);
  }

  private static LongScript decode(ByteBuffer name) {
    Arguments words = new Arguments();
    words.decode(KeyLayout.bytes(name), 0);
    return new LongScript(
        words.text(0),
        LongScript.State.valueOf(words.text(1)),
        Long.parseLong(words.text(2)),
        Integer.parseInt(words.text(3)),
        words.is(4, "true"),
        words.text(5),
        IntStream.range(FIRST_OF_REQUEST, words.count()).mapToObj(words::bytes).toList());
  }
}
