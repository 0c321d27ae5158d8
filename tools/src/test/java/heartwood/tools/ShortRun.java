package heartwood.tools;

import heartwood.testsupport.ProcessRun;
import java.util.ArrayList;
import java.util.List;

/** JVM flags for a process that lives for seconds, so that its start is most of its cost. */
public final class ShortRun {
  /** Only hot code is compiled. No class is verified, because the JVM of the tests does that. */
  public static final String FLAGS =
      "-Xmx512m -XX:+UseSerialGC -XX:-UsePerfData -XX:TieredStopAtLevel=1"
          + " -XX:CompileThresholdScaling=5 -Dio.netty.jfr.enabled=false"
          + (Runtime.version().feature() <= 25 // A later JDK may drop the flag.
              ? " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
              : "");

  private ShortRun() {}

  /** Prepares the command {@code heartwood}, with these and further flags. */
  public static ProcessBuilder heartwood(List<String> furtherFlags, String... words) {
    List<String> flags = new ArrayList<>(List.of(FLAGS.split(" ", -1)));
    flags.addAll(furtherFlags);
    return ProcessRun.java(flags, Main.class, words);
  }
}
