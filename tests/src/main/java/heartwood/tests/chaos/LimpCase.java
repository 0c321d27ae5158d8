package heartwood.tests.chaos;

import heartwood.server.threads.Stall;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One cell of the matrix of limping nodes. Immutable. */
public record LimpCase(Stall place, boolean isHung, boolean isOnLeader) {
  public static final long SLOW_MILLIS = 800;

  /** Clients of the other nodes must have their usual latency back after this time. */
  public static final long RECOVERY_MILLIS = 5000;

  public static List<LimpCase> all() {
    List<LimpCase> all = new ArrayList<>();
    for (Stall place : Stall.values()) {
      for (boolean isHung : List.of(true, false)) {
        all.add(new LimpCase(place, isHung, true));
        all.add(new LimpCase(place, isHung, false));
      }
    }
    return all;
  }

  public long delayMillis() {
    return isHung ? Integer.MAX_VALUE : SLOW_MILLIS;
  }

  public String cause() {
    return place.name().toLowerCase(Locale.ROOT);
  }

  public String name() {
    return cause() + (isHung ? "-hung" : "-slow") + (isOnLeader ? "-leader" : "-follower");
  }
}
