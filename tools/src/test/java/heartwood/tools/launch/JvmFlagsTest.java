package heartwood.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JvmFlagsTest {
  @Test
  void theUsersFlagsOverrideThoseOfANode() {
    List<String> flags =
        new JvmFlags(Map.of("HEARTWOOD_OPTS", " -Xms64m  -XX:+UseZGC ")).of(List.of("server"));

    assertThat(flags).containsSubsequence("-Xms16m", "-Xms64m", "-XX:+UseZGC");
    assertThat(flags).doesNotContain("-XX:+UseG1GC", "");
  }

  @Test
  void restoreAndVerifyGetTheHeapOfANode() {
    JvmFlags flags = new JvmFlags(Map.of());
    String heap = flags.of(List.of("demo")).get(0);

    assertThat(heap).startsWith("-Xmx");
    assertThat(flags.of(List.of("restore"))).contains(heap);
    assertThat(flags.of(List.of("verify"))).contains(heap);
  }

  @Test
  void everyToolTakesTheUsersFlagsExceptThoseThatBelongToANode() {
    String ofNode = "-Xms2g -Xlog:gc -javaagent:a.jar -XX:SharedArchiveFile=start ";
    JvmFlags flags = new JvmFlags(Map.of("HEARTWOOD_OPTS", ofNode + "-Xmx3g -XX:+UseZGC -Da=b"));

    for (String tool : List.of("restore", "verify", "import", "cli", "cluster", "bench", "chaos")) {
      assertThat(flags.of(List.of(tool)))
          .filteredOn(
              flag -> flag.matches("-Xm[sx].*|-XX:\\+Use.*GC|-Da=b") || ofNode.contains(flag))
          .as(tool)
          .containsExactly("-Xmx3g", "-XX:+UseZGC", "-Da=b");
    }
  }

  @Test
  void aCollectorForAllJvmsIsNotContradicted() {
    JvmFlags flags = new JvmFlags(Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC"));

    for (String command : List.of("server", "status")) {
      assertThat(flags.of(List.of(command))).noneMatch(flag -> flag.matches("-XX:\\+Use.*GC"));
    }
  }

  @Test
  void aTimeRatioForAllJvmsIsNotOverridden() {
    JvmFlags flags = new JvmFlags(Map.of("JAVA_TOOL_OPTIONS", "-XX:GCTimeRatio=9"));

    assertThat(flags.of(List.of("server"))).noneMatch(flag -> flag.contains("GCTimeRatio"));
  }

  @Test
  void anInitialHeapForAllJvmsIsNotOverridden() {
    assertThat(new JvmFlags(Map.of()).of(List.of("server"))).contains("-Xms16m");
    for (String given :
        List.of("-Xms64m", "-XX:InitialHeapSize=64m", "-XX:InitialRAMPercentage=5")) {
      assertThat(new JvmFlags(Map.of("JAVA_TOOL_OPTIONS", given)).of(List.of("server")))
          .noneMatch(flag -> flag.contains("-Xms"));
    }
  }

  /** No JDK from 17 on has these flags. */
  @Test
  void flagsThatJavaLacksAreLeftOutAndDecideNothing() {
    String unknown = "-XX:MaxRAMShare=2 -XX:+UseConcMarkSweepGC";
    List<String> usual = new JvmFlags(Map.of("HEARTWOOD_OPTS", "-Da=b")).of(List.of("demo"));

    assertThat(new JvmFlags(Map.of("HEARTWOOD_OPTS", unknown + " -Da=b")).of(List.of("demo")))
        .isEqualTo(usual);
    for (String variable : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
      JvmFlags flags = new JvmFlags(Map.of(variable, unknown));
      assertThat(flags.of(List.of("demo")))
          .contains(usual.get(0), "-XX:+UseG1GC", "-XX:+IgnoreUnrecognizedVMOptions");
      assertThat(flags.of(List.of("status"))).contains("-XX:+IgnoreUnrecognizedVMOptions");
    }
  }

  @Test
  void onlyFlagsThatJavaLacksGetAWarning() {
    String flags = "-XX:+UseG1GC -XX:MaxRAMPercentage=50.0 -XX:Flags=file -Xmx1g -XX:-Gone";

    assertThat(new UsersFlags(Map.of("JAVA_TOOL_OPTIONS", flags)).warnings())
        .singleElement()
        .asString()
        .endsWith("the flag Gone, so it is ignored. Remove it from JAVA_TOOL_OPTIONS.");
  }

  @Test
  void eachJdkGetsItsOwnNameForTheMarkingThreshold() {
    assertThat(new JvmFlags(Map.of(), 26).of(List.of("server")))
        .contains("-XX:InitiatingHeapOccupancyPercent=74")
        .noneMatch(flag -> flag.contains("G1IHOP"));
    assertThat(new JvmFlags(Map.of(), 27).of(List.of("server")))
        .contains("-XX:G1IHOP=74")
        .noneMatch(flag -> flag.contains("InitiatingHeapOccupancyPercent"));
  }

  @Test
  void onlyTestedJdksGetTheTimeRatio() {
    assertThat(new JvmFlags(Map.of(), 25).of(List.of("server"))).contains("-XX:GCTimeRatio=1");
    assertThat(new JvmFlags(Map.of(), 26).of(List.of("server")))
        .noneMatch(flag -> flag.contains("GCTimeRatio"));
  }

  @Test
  void onlyAClientOnATestedJdkWithoutAnAgentSkipsVerification() {
    String flag = "-XX:-BytecodeVerificationRemote";
    Map<String, String> agent = Map.of("JAVA_TOOL_OPTIONS", "-javaagent:a.jar");

    assertThat(new JvmFlags(Map.of(), 25).of(List.of("cli"))).contains(flag);
    assertThat(new JvmFlags(Map.of(), 26).of(List.of("cli"))).doesNotContain(flag);
    assertThat(new JvmFlags(agent, 25).of(List.of("cli"))).doesNotContain(flag);
    for (String command : List.of("server", "restore", "cluster")) {
      assertThat(new JvmFlags(Map.of(), 25).of(List.of(command)))
          .noneMatch(each -> each.contains(flag));
    }
  }

  @Test
  void theClusterCommandPassesOnFlagsButLeavesTheSizeOpen() {
    List<String> flags = new JvmFlags(Map.of("HEARTWOOD_OPTS", "-Da=b")).of(List.of("cluster"));

    assertThat(flags)
        .filteredOn(flag -> flag.startsWith("-Dheartwood.node.flags="))
        .singleElement()
        .asString()
        .endsWith(" -Da=b")
        .doesNotContain("-Xmx");
  }
}
