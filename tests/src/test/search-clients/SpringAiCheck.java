import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.redis.RedisVectorStore;
import org.springframework.ai.vectorstore.redis.RedisVectorStore.MetadataField;
import redis.clients.jedis.JedisPooled;

/** Uses Spring AI's vector store on a port of this machine until the input closes. */
public final class SpringAiCheck {
  private static final int PAUSE_MILLIS = 100;

  public static void main(String[] args) throws InterruptedException {
    var input = ForkJoinPool.commonPool().submit(() -> System.in.read());
    try (JedisPooled jedis = new JedisPooled("127.0.0.1", Integer.parseInt(args[0]))) {
      RedisVectorStore store =
          RedisVectorStore.builder(jedis, new TopicCounts())
              .metadataFields(MetadataField.tag("kind"), MetadataField.numeric("year"))
              .initializeSchema(true)
              .build();
      do {
        check(store);
        System.out.println("step");
        Thread.sleep(PAUSE_MILLIS);
      } while (!input.isDone());
    }
  }

  private static void check(RedisVectorStore store) {
    store.afterPropertiesSet();
    store.afterPropertiesSet(); // A second start must find the index.
    store.delete("year > 0"); // Results come in the order of writing.
    store.add(
        List.of(
            new Document("a", "oak", Map.of("kind", "tree", "year", 1620)),
            new Document("b", "oak oak pine", Map.of("kind", "wood", "year", 1900)),
            new Document("c", "oak river stone", Map.of("kind", "valley", "year", 2001))));

    finds(store.similaritySearch("oak"), "a", "b", "c");
    finds(store.similaritySearch(nearOak("kind in ['tree', 'valley']")), "a", "c");
    finds(store.similaritySearch(nearOak("kind != 'tree' && year < 2001")), "b");
    finds(store.similaritySearch(nearOak("kind == 'valley' || year <= 1620")), "a", "c");
    finds(store.searchByRange("river stone", 0.8), "c");
    finds(store.searchByText("rivers", "content"), "c");
    finds(store.searchByText("river stone", "content"), "c");
    SearchRequest nearestToPine = SearchRequest.builder().query("pine").topK(1).build();
    same(store.similaritySearch(nearestToPine).get(0).getMetadata().get("kind"), "wood");
    same(store.count("@year:[1900 +inf]"), 2L);

    store.delete(List.of("a"));
    store.delete("kind == 'wood'");
    finds(store.similaritySearch("oak"), "c");
  }

  private static SearchRequest nearOak(String filter) {
    return SearchRequest.builder().query("oak").filterExpression(filter).build();
  }

  private static void finds(List<Document> found, String... ids) {
    same(found.stream().map(Document::getId).toList(), List.of(ids));
  }

  private static void same(Object actual, Object expected) {
    if (!expected.equals(actual)) {
      throw new AssertionError(actual + " (expected: " + expected + ")");
    }
  }

  /** Made-up embeddings: how often a text names each topic. */
  private static final class TopicCounts implements EmbeddingModel {
    private static final List<String> TOPICS = List.of("oak", "pine", "river", "stone");

    @Override
    public EmbeddingResponse call(EmbeddingRequest request) {
      List<String> texts = request.getInstructions();
      return new EmbeddingResponse(
          IntStream.range(0, texts.size())
              .mapToObj(i -> new Embedding(embed(texts.get(i)), i))
              .toList());
    }

    @Override
    public float[] embed(Document document) {
      return embed(document.getText());
    }

    @Override
    public float[] embed(String text) {
      float[] counts = new float[TOPICS.size()];
      for (int i = 0; i < counts.length; i++) {
        counts[i] = text.split(TOPICS.get(i), -1).length - 1;
      }
      return counts;
    }
  }
}
