package heartwood.testsupport.commands;

import java.util.Locale;
import java.util.function.Predicate;

/**
 * Options of sorted sets, hashes and geo searches that only some servers have, drawn from a seed.
 */
public final class RandomNewerOptions extends RandomFamily {
  private final Predicate<String> features;

  /**
   * @param features see {@link CommandFamily#commands}
   */
  public RandomNewerOptions(RandomCommands commands, Predicate<String> features) {
    super(commands);
    this.features = features;
  }

  public byte[][] next() {
    return RandomCommands.bytes(
        switch (random.nextInt(12)) {
          case 0, 1 -> ifHas("ZUNION COUNT", combination(), true);
          case 2 -> ifHas("ZSCAN NOSCORES", "ZSCAN " + scores() + " 0 COUNT 1000 NOSCORES", false);
          case 3, 4 -> ifHas("HSETEX NX", hsetex(), false);
          case 5, 6, 7 -> ifHas("GEOSEARCH BYPOLYGON", search(), random.nextBoolean());
          case 8 -> words("DEL " + oneOf(scores(), "hash"));
          case 9 ->
              words("GEOADD region" + point(oneOf("town", "world")) + " p" + random.nextInt(300));
          default -> words("ZADD " + scores() + " " + number() + " m" + random.nextInt(6));
        });
  }

  private String[] ifHas(String feature, String line, boolean mayBeWrong) {
    if (!features.test(feature)) {
      return words("ZRANGE " + scores() + " 0 -1 WITHSCORES");
    }
    return mayBeWrong ? commands.maybeMistaken(words(line)) : words(line);
  }

  private String combination() {
    String sources =
        String.join(" ", " 3", scores(), scores(), scores())
            + oneOf("", String.join(" ", " WEIGHTS", number(), number(), number()))
            + " AGGREGATE COUNT";
    String command = oneOf("ZUNION", "ZINTER");
    return oneOf(command + sources + " WITHSCORES", command + "STORE " + scores() + sources);
  }

  private String hsetex() {
    return "HSETEX "
        + oneOf("hash", "hash", commands.key())
        + oneOf(" NX", " XX", " NX XX", "")
        + oneOf(" FNX", " FXX", "")
        + " FIELDS 1 f"
        + random.nextInt(3)
        + " v";
  }

  private String search() {
    String area = oneOf("town", "world");
    int vertexCount = 3 + random.nextInt(4);
    StringBuilder polygon = new StringBuilder(" BYPOLYGON " + vertexCount);
    for (int i = 0; i < vertexCount; i++) {
      polygon.append(point(area));
    }
    polygon.append(oneOf("", " ASC", " DESC COUNT 3", " COUNT 2 ANY"));
    return oneOf(
        "GEOSEARCH region" + polygon + oneOf("", " WITHDIST"),
        "GEOSEARCHSTORE found region" + polygon);
  }

  private String point(String area) {
    double scale = area.equals("town") ? 0.2 : 50;
    double east = 2 * random.nextDouble() - 1;
    double north = random.nextDouble() - 0.5;
    return String.format(Locale.ROOT, " %.6f %.6f", 13.4 + scale * east, 52.5 + scale * north);
  }

  private String scores() {
    return "scores" + random.nextInt(3);
  }

  private String number() {
    return oneOf("1", "2", "0", "-3", "0.5", "inf", "-inf");
  }

  private static String[] words(String line) {
    return line.split(" ", -1);
  }
}
