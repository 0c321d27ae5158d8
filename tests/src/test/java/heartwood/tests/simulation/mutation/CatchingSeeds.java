package heartwood.tests.simulation.mutation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The seed that last caught each mutant of {@link MutationTest}. An outdated seed only costs time.
 * {@code -Dmutants.rewrite=true} records the seeds of a run. Confined to one thread at a time.
 */
final class CatchingSeeds {
  private static final Path FILE = Path.of("src/test/resources/catching-seeds.txt");
  private static final String HEADER = "# MutationTest writes this with -Dmutants.rewrite=true.";

  private final Map<String, Long> seedByName = new TreeMap<>();

  CatchingSeeds() {
    try {
      for (String line : Files.readAllLines(FILE)) {
        if (!line.equals(HEADER)) {
          String[] seedAndName = line.split(" ", 2);
          seedByName.put(seedAndName[1], Long.parseLong(seedAndName[0]));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The seed to try first. */
  long of(Mutant mutant) {
    return seedByName.getOrDefault(mutant.name(), 1L);
  }

  void onCaught(Mutant mutant, long seed) throws IOException {
    if (Boolean.getBoolean("mutants.rewrite")) {
      seedByName.put(mutant.name(), seed);
      seedByName.keySet().retainAll(Catalogue.ALL.stream().map(Mutant::name).toList());
      List<String> lines = new ArrayList<>(List.of(HEADER));
      seedByName.forEach((name, each) -> lines.add(each + " " + name));
      Files.write(FILE, lines);
    } else if (seed != of(mutant)) {
      System.out.println(
          "Record seed " + seed + " for \"" + mutant.name() + "\" with -Dmutants.rewrite=true.");
    }
  }
}
