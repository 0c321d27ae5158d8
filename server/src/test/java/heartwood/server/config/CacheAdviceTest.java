package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.settings.SharedSetting;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheAdviceTest {
  private static final List<String> EVICTING =
      List.of("--maxmemory", "256mb", "--maxmemory-policy", "volatile-lru");

  @ParameterizedTest
  @CsvSource({
    "104857600,100mb",
    "1.5GB,1536mb",
    "2048gb,2048gb",
    "1m,1000000",
    "0,SIZE",
    "1,SIZE",
    "much,SIZE"
  })
  void theLimitIsOneThatTheSettingTakes(String maxmemory, String limit) {
    assertThat(new CacheAdvice(maxmemory, "allkeys-lru").asDirectives())
        .contains(
            "cache-keys PREFIX:* or cache-databases NUMBER, then cache-max-bytes " + limit + ".")
        .endsWith("lose their history, with or without an expiry");
  }

  @Test
  void aStartThatRefusesEvictionSaysHowToNameTheCache() {
    assertThatThrownBy(() -> ConfigReader.read(EVICTING))
        .hasMessageContaining("then cache-evicts expiring, then cache-max-bytes 256mb.");
  }

  @Test
  void aCacheInTheEnvironmentEndsTheAdvice() throws ConfigException {
    Map<String, String> variables =
        Map.of(
            "HEARTWOOD_CACHE_KEYS", "page:* view:*",
            "HEARTWOOD_CACHE_DATABASES", "3 1",
            "HEARTWOOD_CACHE_EVICTS", "expiring",
            "HEARTWOOD_CACHE_MAX_BYTES", "1mb");

    assertThat(FirstValues.given(ConfigReader.read(EVICTING, variables, remark -> {})))
        .isEqualTo(
            Map.of(
                SharedSetting.CACHE_KEYS, "page:* view:*",
                SharedSetting.CACHE_DATABASES, "1 3",
                SharedSetting.CACHE_EVICTS, "expiring",
                SharedSetting.CACHE_MAX_BYTES, "1048576"));
    assertThat(new RedisCommandLine(EVICTING, variables, remark -> {}).evictionWarning()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"HEARTWOOD_CACHE_KEYS,page:*", "HEARTWOOD_CACHE_MAX_BYTES,1mb"})
  void halfOfTheSettingsStillGetsTheAdvice(String variable, String value) throws ConfigException {
    assertThat(
            new RedisCommandLine(EVICTING, Map.of(variable, value), remark -> {}).evictionWarning())
        .contains("To evict the keys of a cache");
  }
}
