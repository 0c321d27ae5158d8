package heartwood.engine.types.zset.geo;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a search costs, in a sorted set with places all over the map. */
class GeoSearchTest {
  private static final int PLACES = 5_000;

  private final DataServer server = new DataServer();

  @BeforeEach
  void addPlaces() {
    Random random = new Random(1);
    for (int i = 0; i < PLACES; i += 100) {
      StringBuilder line = new StringBuilder("GEOADD map");
      for (int j = i; j < i + 100; j++) {
        double longitude = 360 * random.nextDouble() - 180;
        double latitude = 170 * random.nextDouble() - 85;
        line.append(String.format(Locale.ROOT, " %.6f %.6f p%d", longitude, latitude, j));
      }
      server.ask(line.toString());
    }
  }

  private long rowsOf(String search) {
    server.ask(search);
    return server.keyspace.budget().visitedRows();
  }

  @Test
  void aSearchLooksOnlyAtMembersNearItsArea() {
    assertThat(rowsOf("GEOSEARCH map FROMLONLAT 13 52 BYRADIUS 200 km")).isBetween(1L, 100L);
    assertThat(rowsOf("GEOSEARCH map FROMLONLAT 13 52 BYBOX 300 300 km")).isBetween(1L, 100L);
    assertThat(rowsOf("GEOSEARCH map FROMLONLAT 0 0 BYRADIUS 21000 km"))
        .isBetween((long) PLACES, PLACES + 100L);
  }

  @Test
  void searchWithAnyStopsAtCount() {
    assertThat(rowsOf("GEOSEARCH map FROMLONLAT 0 0 BYRADIUS 21000 km COUNT 5 ANY"))
        .isLessThan(200);
  }
}
