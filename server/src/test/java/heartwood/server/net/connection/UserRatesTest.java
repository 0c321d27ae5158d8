package heartwood.server.net.connection;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.RateLimits;
import heartwood.server.config.RateLimits.Limit;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserRatesTest {
  private static final long SECOND = 1_000_000_000;

  /** The clock of nanoseconds may overflow at any time. */
  private static final long BEGIN = Math.subtractExact(Long.MAX_VALUE, SECOND);

  private static RateLimits limits(String flags) throws ConfigException {
    return ConfigReader.read(List.of(flags.split(" "))).get(Directives.USER_RATE_LIMIT);
  }

  @Test
  void aBusyClientGetsOneSecondAtOnceAndThenTheRate() {
    RateBucket bucket = new RateBucket(new Limit(100, 0), BEGIN);
    long now = BEGIN;

    for (int i = 0; i < 100; i++) {
      assertThat(bucket.reserve(1 << 20, now)).isZero();
    }
    for (int i = 0; i < 1000; i++) {
      now += bucket.reserve(1 << 20, now);
    }

    assertThat(now - BEGIN).isEqualTo(10 * SECOND);
  }

  @Test
  void aLongPauseSavesOnlyOneSecond() {
    RateBucket bucket = new RateBucket(new Limit(1, 0), BEGIN);
    long later = BEGIN + 100 * SECOND;

    assertThat(
            List.of(bucket.reserve(1, later), bucket.reserve(1, later), bucket.reserve(1, later)))
        .containsExactly(0L, SECOND, 2 * SECOND);
  }

  @Test
  void largeRequestsAndRepliesPassAndDelayTheNextCommand() {
    RateBucket bucket = new RateBucket(new Limit(0, 1000), BEGIN);

    assertThat(bucket.reserve(3000, BEGIN)).isZero();
    bucket.charge(2000, BEGIN);

    assertThat(bucket.reserve(10, BEGIN)).isEqualTo(4 * SECOND);
  }

  @Test
  void aDebtIsAtMostAnHour() {
    RateBucket bucket = new RateBucket(new Limit(0, 1), BEGIN);
    for (int i = 0; i < 10; i++) {
      bucket.charge(Integer.MAX_VALUE, BEGIN);
    }

    assertThat(bucket.reserve(1, BEGIN)).isEqualTo(3599 * SECOND);
  }

  @Test
  void theStarGivesEachOtherUserABucketOfItsOwn() throws ConfigException {
    RateLimits limits = limits("--user-rate-limit * 5 1kb --user-rate-limit admin 0 0");
    UserRates rates = new UserRates(limits);

    assertThat(limits).hasToString("* 5 1024 admin 0 0");
    assertThat(rates.bucketOf("admin", BEGIN)).isNull();
    assertThat(rates.bucketOf("a", BEGIN))
        .isNotNull()
        .isSameAs(rates.bucketOf("a", BEGIN))
        .isNotSameAs(rates.bucketOf("b", BEGIN));
  }

  @Test
  void aDebtOutlastsTheCleanupAndAnUnrelatedChange() throws ConfigException {
    UserRates rates = new UserRates(limits("--user-rate-limit a 1 0"));
    RateBucket bucket = requireNonNull(rates.bucketOf("a", BEGIN));
    bucket.reserve(1, BEGIN);

    rates.dropIdle(BEGIN + SECOND - 1);
    assertThat(rates.following(limits("--user-rate-limit a 1 0")).bucketOf("a", BEGIN))
        .isSameAs(bucket);

    rates.dropIdle(BEGIN + SECOND);
    assertThat(rates.bucketOf("a", BEGIN)).isNotSameAs(bucket);
  }

  @Test
  void malformedLimitsAreRefused() {
    for (String words : List.of("a 1", "a -1 0", "a 1 much", "a 1 -1", "a\" 1 1")) {
      assertThatThrownBy(() -> limits("--user-rate-limit " + words))
          .as(words)
          .isInstanceOf(ConfigException.class);
    }
  }
}
