package heartwood.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.space.Measurement.History;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The policy in many seeded lives. {@code -Dspace.seeds=10000} runs more of them. */
class SpaceModelTest {
  private static final long SEEDS = Long.getLong("space.seeds", 200);
  private static final long FIRST = Long.getLong("space.first", 0);

  /** Each planted bug must show within so many seeds. */
  private static final long PLANTED_SEEDS = 100;

  @Test
  @Tag("long")
  void thePolicyKeepsItsPromises() {
    long cutCount = 0;
    long refusalCount = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      SpaceModel model = new SpaceModel(seed, SpacePolicy::decide);
      model.run();
      cutCount += model.cutCount;
      refusalCount += model.refusalCount;
    }

    assertThat(cutCount).isGreaterThan(SEEDS);
    assertThat(refusalCount).as("rightful refusals").isGreaterThanOrEqualTo(SEEDS / 100);
  }

  @Test
  void findsCutsThatIgnoreWhatWasFreed() {
    assertFound("history has lost", misreading(h -> with(h, 0, 0, h.pieces())));
  }

  @Test
  void findsCutsByWrittenBytes() {
    assertFound(
        "history has lost",
        misreading(h -> with(h, h.passedBytes(), h.sweptBytes(), new EvenPieces(h))));
  }

  @Test
  void findsRefusalsThatDoNotWaitForTheCache() {
    assertFound(
        "a lasting write was refused",
        (now, last) -> {
          Decision right = SpacePolicy.decide(now, last);
          return with(right, right.cacheLimits(), now.pageBytes());
        });
  }

  @Test
  void findsACacheLimitThatOverreacts() {
    assertFound(
        "the cache's limit has swung",
        (now, last) -> {
          Decision right = SpacePolicy.decide(now, last);
          CacheLimits limits = right.cacheLimits();
          Measurement.Cache cache = now.cache();
          long bytes = cache != null && cache.storedBytes() > limits.bytes() ? 1 : limits.bytes();
          CacheLimits wrong = new CacheLimits(bytes, bytes, limits.refusedAboveBytes(), false);
          return with(right, wrong, right.fixedBytes());
        });
  }

  private static void assertFound(String promise, SpaceModel.Policy planted) {
    assertThat(LongStream.range(0, PLANTED_SEEDS).anyMatch(seed -> breaks(seed, planted, promise)))
        .as(promise)
        .isTrue();
  }

  private static boolean breaks(long seed, SpaceModel.Policy policy, String promise) {
    try {
      new SpaceModel(seed, policy).run();
      return false;
    } catch (AssertionError e) {
      return String.valueOf(e.getMessage()).contains(promise);
    }
  }

  private static SpaceModel.Policy misreading(UnaryOperator<History> mistake) {
    return (now, last) ->
        SpacePolicy.decide(
            new Measurement(
                now.nowNanos(),
                now.quotaBytes(),
                now.disk(),
                now.isDiskLow(),
                now.hasRefused(),
                now.draftBytes(),
                now.unwrittenBytes(),
                now.hasKeys(),
                mistake.apply(now.history()),
                now.keeping(),
                now.cache()),
            last);
  }

  private static History with(History h, long passedBytes, long sweptBytes, HistoryPieces pieces) {
    return new History(
        h.storedBytes(),
        h.garbageBytes(),
        passedBytes,
        Math.min(passedBytes, h.passedGarbageBytes()),
        false,
        sweptBytes,
        h.pendingBytes(),
        h.writtenBytes(),
        h.horizon(),
        pieces);
  }

  private static Decision with(Decision d, CacheLimits limits, long fixedBytes) {
    return new Decision(
        d.offer(),
        limits,
        d.dataBytes(),
        fixedBytes,
        d.wantsCheckpoint(),
        d.freeableBytes(),
        d.use(),
        d.status(),
        d.memory());
  }

  /** Takes each written byte to hold the same space. */
  private record EvenPieces(History history) implements HistoryPieces {
    private static final int COUNT = 64;

    @Override
    public Oldest oldest(long bytes) {
      long size = (history.storedBytes() + history.garbageBytes() - history.passedBytes()) / COUNT;
      return new Oldest(
          LongStream.rangeClosed(1, COUNT)
              .mapToObj(
                  i ->
                      new Piece(
                          revisionKeeping(history.spanBytes() * (COUNT - i) / COUNT), size, false))
              .toList(),
          true);
    }

    @Override
    public long spanAfter(long revision) {
      return history.pieces().spanAfter(revision);
    }

    @Override
    public long revisionKeeping(long spanBytes) {
      return history.pieces().revisionKeeping(spanBytes);
    }
  }
}
