package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Commands on places, drawn from a seed. Half of the places are in one town, the others anywhere on
 * the map. Distances that are stored are not read: their last digits may differ.
 */
public final class RandomGeoCommands extends RandomFamily {

  public RandomGeoCommands(long seed) {
    super(new RandomCommands(seed));
  }

  public byte[][] next() {
    return RandomCommands.bytes(
        switch (random.nextInt(20)) {
          case 0, 1, 2 -> addMany();
          case 3 -> line("GEOADD", key(), oneOf("NX", "XX", "CH"), longitude(), latitude(), name());
          case 4 -> line("ZREM", key(), name(), name());
          case 5, 6 -> line("GEODIST", key(), name(), name(), unit());
          case 7 -> line("GEOPOS", key(), name(), name());
          case 8 -> line("GEOHASH", key(), name(), name());
          case 9 -> line("ZRANGE", key(), "0", "20", "WITHSCORES");
          case 10 -> line("ZRANGE", "distances", "0", "-1");
          case 11, 12 -> radius("GEORADIUS", longitude(), latitude());
          case 13 -> radius("GEORADIUSBYMEMBER", name());
          default -> search();
        });
  }

  private String[] addMany() {
    List<String> words = new ArrayList<>(List.of("GEOADD", key()));
    for (int i = 0; i < 10; i++) {
      words.addAll(List.of(longitude(), latitude(), name()));
    }
    return words.toArray(new String[0]);
  }

  private String[] radius(String command, String... place) {
    boolean isReadOnly = isIn(2);
    List<String> words = new ArrayList<>(List.of(isReadOnly ? command + "_RO" : command, key()));
    words.addAll(List.of(place));
    words.addAll(List.of(length(), unit()));
    addOrder(words);
    if (isReadOnly || isIn(2)) {
      addDetails(words);
    } else {
      words.addAll(isIn(2) ? List.of("STORE", key()) : List.of("STOREDIST", "distances"));
    }
    return words.toArray(new String[0]);
  }

  private String[] search() {
    boolean isStored = isIn(5);
    boolean isDistance = isStored && isIn(2);
    List<String> words = new ArrayList<>();
    words.add(isStored ? "GEOSEARCHSTORE" : "GEOSEARCH");
    if (isStored) {
      words.add(isDistance ? "distances" : key());
    }
    words.add(key());
    words.addAll(
        isIn(2) ? List.of("FROMMEMBER", name()) : List.of("FROMLONLAT", longitude(), latitude()));
    words.addAll(
        isIn(2)
            ? List.of("BYRADIUS", length(), unit())
            : List.of("BYBOX", length(), length(), unit()));
    addOrder(words);
    if (isDistance) {
      words.add("STOREDIST");
    } else if (!isStored) {
      addDetails(words);
    }
    return words.toArray(new String[0]);
  }

  private void addOrder(List<String> words) {
    if (isIn(2)) {
      words.add(oneOf("ASC", "DESC"));
    }
    if (isIn(3)) {
      words.addAll(List.of("COUNT", oneOf("1", "3", "20")));
      if (isIn(2)) {
        words.add("ANY");
      }
    }
  }

  private void addDetails(List<String> words) {
    for (String detail : List.of("WITHDIST", "WITHHASH", "WITHCOORD")) {
      if (isIn(3)) {
        words.add(detail);
      }
    }
  }

  public String key() {
    return "map" + random.nextInt(3);
  }

  private String name() {
    return "p" + random.nextInt(200);
  }

  private String longitude() {
    return degrees(13.4, 180);
  }

  private String latitude() {
    return degrees(52.5, 85.05);
  }

  private String degrees(double town, double max) {
    double share = 2 * random.nextDouble() - 1;
    return String.format(Locale.ROOT, "%.7f", isIn(2) ? town + share / 10 : max * share);
  }

  private String length() {
    return isIn(2) ? oneOf("0", "3", "50", "600", "7000", "20000") : "" + random.nextInt(9999);
  }

  private String unit() {
    return oneOf("m", "km", "km", "km", "ft", "mi");
  }
}
