package check;

import com.redis.om.spring.annotations.EnableRedisDocumentRepositories;
import com.redis.om.spring.repository.RedisDocumentRepository;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.data.domain.Example;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Redis OM Spring's paged findAll by example, which uses cursors. Then it saves and finds until the
 * input closes. The argument is a port.
 */
@SpringBootApplication
@EnableRedisDocumentRepositories(basePackages = "check", considerNestedRepositories = true)
public class OmSpringCheck {
  private static final int PAUSE_MILLIS = 50;

  private static int port;

  public interface Trees extends RedisDocumentRepository<Tree, String> {
    List<Tree> findByKind(String kind);
  }

  @Bean
  JedisConnectionFactory jedisConnectionFactory() {
    return new JedisConnectionFactory(new RedisStandaloneConfiguration("127.0.0.1", port));
  }

  public static void main(String[] args) throws InterruptedException {
    port = Integer.parseInt(args[0]);
    try (var context =
        SpringApplication.run(
            OmSpringCheck.class,
            "--spring.data.redis.host=127.0.0.1",
            "--spring.data.redis.port=" + port)) {
      Trees trees = context.getBean(Trees.class);
      if (trees.count() == 0) {
        IntStream.range(0, 30).forEach(i -> trees.save(new Tree(i < 25 ? "oak" : "ash", i)));
      }

      List<Integer> heights = new ArrayList<>();
      for (int number = 0; number < 3; number++) {
        Page<Tree> page =
            trees.findAll(
                Example.of(new Tree("oak", null)), PageRequest.of(number, 10, Sort.by("height")));
        page.forEach(tree -> heights.add(tree.getHeight()));
        require(page.getTotalElements(), 25L);
      }
      require(heights, IntStream.range(0, 25).boxed().toList());

      var input = ForkJoinPool.commonPool().submit(() -> System.in.read());
      for (int height = 0; !input.isDone(); height++) {
        Tree yew = trees.save(new Tree("yew", height));
        require(trees.findByKind("yew").stream().map(Tree::getHeight).toList(), List.of(height));
        trees.delete(yew);
        System.out.println("step");
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private static void require(Object found, Object expected) {
    if (!found.equals(expected)) {
      throw new AssertionError(found + " (expected: " + expected + ")");
    }
  }
}
