package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.List;

/**
 * Commands on HyperLogLogs, drawn from a seed: some stay sparse, others become dense. Does not read
 * the bytes from 8 on with the last estimate, which only Redis stores when it is asked for.
 */
public final class RandomHyperLogLogs extends RandomFamily {

  public RandomHyperLogLogs(long seed) {
    super(new RandomCommands(seed));
  }

  public byte[][] next() {
    return RandomCommands.bytes(
        switch (random.nextInt(16)) {
          case 0, 1, 2, 3 -> add(1 + random.nextInt(4));
          case 4, 5 -> add(100);
          case 6 -> line("PFCOUNT", key());
          case 7 -> line("PFCOUNT", key(), key(), key());
          case 8 -> line("PFMERGE", key(), key(), key());
          case 9 -> line("GETRANGE", key(), "0", "7");
          case 10, 11, 12 -> line("GETRANGE", key(), "16", "-1");
          case 13 -> line("COPY", key(), key());
          case 14 -> line("OBJECT", "ENCODING", key());
          default -> line("DEL", key());
        });
  }

  private String[] add(int count) {
    List<String> words = new ArrayList<>(List.of("PFADD", key()));
    for (int i = 0; i < count; i++) {
      words.add("element" + random.nextInt(100_000));
    }
    return words.toArray(new String[0]);
  }

  public String key() {
    return "log" + random.nextInt(6);
  }
}
