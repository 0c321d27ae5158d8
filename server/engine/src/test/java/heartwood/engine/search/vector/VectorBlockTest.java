package heartwood.engine.search.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import heartwood.engine.command.Arguments;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.DefinitionParser;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.VectorOptions.ElementType;
import heartwood.engine.search.schema.VectorOptions.Metric;
import heartwood.engine.search.vector.RandomVectors.Shape;
import heartwood.testsupport.Sizes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the bounds with the distances of replies. {@code -Dvector.rounds} draws more blocks. */
class VectorBlockTest {
  private final Random random = new Random(Long.getLong("test.seed", 1));

  @ParameterizedTest
  @EnumSource
  void noBoundExceedsItsDistance(Metric metric) {
    for (int round = 0; round < Sizes.of("vector.rounds", 20, 200); round++) {
      Field field =
          field(List.of(ElementType.values()).get(round % 2), random.nextInt(1, 12), metric);
      for (Shape shape : Shape.values()) {
        RandomVectors drawn = new RandomVectors(random, field.vector(), shape);
        List<byte[]> vectors = draw(drawn, random.nextInt(1, 50), 60);
        VectorBlock block = blockOf(field, vectors);
        rowsToRead(field, block, vectors, vectors.get(0));
        draw(drawn, 4, 3).forEach(target -> rowsToRead(field, block, vectors, target));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void longestVectorsDoNotOverflowTheSums(Metric metric) {
    Field field = field(ElementType.FLOAT64, 32_768, metric);
    RandomVectors drawn = new RandomVectors(random, field.vector(), Shape.NORMAL);
    double[] ones = new double[32_768];
    Arrays.fill(ones, 1);
    List<byte[]> vectors =
        List.of(drawn.bytes(ones), drawn.bytes(Arrays.stream(ones).map(one -> -one).toArray()));

    assertThat(rowsToRead(field, blockOf(field, vectors), vectors, vectors.get(0))).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void boundsExcludeCloseVectorsAndThoseWithLargeCoordinates(Metric metric) {
    Field field = field(ElementType.FLOAT32, 100, metric);
    for (Shape shape : List.of(Shape.NORMAL, Shape.CLOSE, Shape.FEW_LARGE)) {
      RandomVectors drawn = new RandomVectors(random, field.vector(), shape);
      List<byte[]> vectors = draw(drawn, 300, Integer.MAX_VALUE);

      long rows = rowsToRead(field, blockOf(field, vectors), vectors, drawn.bytes(drawn.next()));

      assertThat(rows).as(shape.name()).isBetween(1L, 6L);
    }
  }

  /** Checks each bound, and returns how many do not exceed the smallest distance. */
  private static long rowsToRead(
      Field field, VectorBlock block, List<byte[]> vectors, byte[] query) {
    VectorTarget target = new VectorTarget(field, query);
    double[] point = target.point();
    if (point == null) {
      return vectors.size();
    }
    double[] bounds = block.bounds(point, IntStream.range(0, vectors.size()).toArray());
    assertThat(block.bounds(point, new int[] {0})).containsExactly(bounds[0]);
    double[] distances =
        vectors.stream().map(ByteBuffer::wrap).mapToDouble(target::distanceTo).toArray();
    for (int i = 0; i < bounds.length; i++) {
      if (Double.isNaN(bounds[i]) || target.rounded(bounds[i]) > distances[i]) {
        fail("bound %s of distance %s in %s", bounds[i], distances[i], field.vector());
      }
    }
    double nearest = Arrays.stream(distances).min().orElseThrow();
    return Arrays.stream(bounds).filter(bound -> target.rounded(bound) <= nearest).count();
  }

  private static List<byte[]> draw(RandomVectors drawn, int count, int oddOneIn) {
    return Stream.generate(() -> drawn.bytes(drawn.nextOrOdd(oddOneIn))).limit(count).toList();
  }

  private static VectorBlock blockOf(Field field, List<byte[]> vectors) {
    Sample sample = new Sample(field.vector());
    vectors.stream().limit(32).map(ByteBuffer::wrap).forEach(sample::add);
    VectorBlock block = new VectorBlock(field.vector(), sample);
    Points points = new Points(field.vector());
    for (int i = 0; i < vectors.size(); i++) {
      block.tryAdd(i + 1L, ByteBuffer.wrap(vectors.get(i)), points);
    }
    return block;
  }

  private static Field field(ElementType type, int dimensions, Metric metric) {
    String create = "FT.CREATE i SCHEMA v VECTOR FLAT 6 TYPE %s DIM %d DISTANCE_METRIC %s";
    String[] words = create.formatted(type, dimensions, metric).split(" ", -1);
    return DefinitionParser.create(Arguments.of(words)).fields().get(0);
  }
}
