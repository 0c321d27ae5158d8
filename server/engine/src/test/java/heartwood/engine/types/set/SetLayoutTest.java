package heartwood.engine.types.set;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What sets and sorted sets leave in the store, and what commands on them cost it. */
class SetLayoutTest extends DataRig.OfTrees {
  private static final int OBJECT_ID_END = 18;

  /** Below version 3 such a set moves to new objects, whose rows the sweep must find. */
  @ParameterizedTest
  @ValueSource(strings = {"SREM", "SPOP"})
  void everyRowOfASetThatShrinksIsSwept(String command) {
    server.store.rules = 2;
    server.sweepRows = 0;
    String members = joined(1000, " ", i -> "m" + i);
    call("SADD s " + members);

    call(command.equals("SPOP") ? "SPOP s 999" : "SREM s " + members);

    Set<String> objects =
        server.store.dump().stream()
            .filter(row -> row.startsWith("03"))
            .map(row -> row.substring(2, OBJECT_ID_END))
            .collect(Collectors.toSet());
    Set<String> dead =
        server.store.dump().stream()
            .filter(row -> row.startsWith("41"))
            .map(row -> row.split(" ", -1)[0])
            .map(key -> key.substring(key.length() - 16))
            .collect(Collectors.toSet());
    objects.removeAll(dead);
    assertThat(objects).hasSize(command.equals("SPOP") ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({"2, 2", "3, 1"})
  void onlyBelowVersion3DoesChurnRewriteASet(int clusterVersion, int objectCount) {
    server.store.rules = clusterVersion;
    server.sweepRows = 0;
    call("SADD s " + "k".repeat(65)); // too long to be packed

    for (int i = 0; i < 101; i++) {
      call("SADD s m");
      call("SREM s m");
    }

    assertThat(server.store.rowsOf((byte) 3)).isEqualTo(objectCount);
  }

  @Test
  void separatorsOfLongMembersDoNotAccumulateInOneRow() {
    String common = "x".repeat(5000);
    for (int i = 0; i < 60; i++) {
      call("ZADD z 0 " + common + (100 + i));
    }

    int longest = server.store.dump().stream().mapToInt(String::length).max().orElseThrow();
    assertThat(longest).isLessThan(2 * 6 * 5100);
    assertThat(call("ZRANK z " + common + 150)).isEqualTo("50");
  }

  /** Every node reads the number while it applies the entry. */
  @Test
  void longInvalidScoreIsParsedOnce() {
    assertThat(call("ZADD z " + "1".repeat(1_000_000) + "x m"))
        .isEqualTo("-ERR value is not a valid float");
  }
}
