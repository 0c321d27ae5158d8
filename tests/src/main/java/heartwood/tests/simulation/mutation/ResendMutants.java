package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/** Mutants that harm clients which time out or resend their pipelines. Stateless. */
final class ResendMutants {
  private static final String SERVER = "server/src/main/java/heartwood/server/";

  private ResendMutants() {}

  static List<Mutant> all() {
    return List.of(
        resend(
            "a thawed node runs its old input",
            "net/connection/InputBursts.java",
            "standstills = hasWaited ? count - 1 : count;",
            "standstills = count;"),
        resend(
            "CLUSTERDOWN ignores the other writes",
            "dispatch/client/Pipeline.java",
            "firstWrite = Math.min(firstWrite, position);",
            ""));
  }

  private static Mutant resend(String name, String file, String snippet, String replacement) {
    return new Mutant("resend: " + name, SERVER + file, snippet, replacement, Mode.NODE);
  }
}
