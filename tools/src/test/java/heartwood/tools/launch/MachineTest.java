package heartwood.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineTest {
  private static final long MB = 1 << 20;
  private static final Machine WHOLE = new Machine(16_384 * MB, "machine", 8, false);

  private final Path root;

  MachineTest(@TempDir Path root) {
    this.root = root;
  }

  @Test
  void withoutCgroupsTheWholeMachineCounts() {
    assertThat(detect(null)).isEqualTo(WHOLE);
  }

  @Test
  void cgroupsWithoutLimitsChangeNothing() throws IOException {
    write("proc/self/cgroup", "4:memory:/\n1:cpu,cpuacct:/\n0::/");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    write("sys/fs/cgroup/memory.max", "max");
    write("sys/fs/cgroup/cpu.max", "max 100000");

    assertThat(detect(null)).isEqualTo(WHOLE);
  }

  @Test
  void aContainerHasTheLimitsOfItsCgroup() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", "536870912");
    write("sys/fs/cgroup/cpu.max", "150000 100000");

    assertThat(detect(null)).isEqualTo(new Machine(512 * MB, "cgroup", 2, true));
  }

  @Test
  void theLowestLimitOfAServiceAndItsSlicesCounts() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/heartwood.service");
    write("sys/fs/cgroup/system.slice/heartwood.service/memory.max", "" + 2048 * MB);
    write("sys/fs/cgroup/system.slice/memory.high", "" + 1024 * MB);

    assertThat(detect(null)).isEqualTo(new Machine(1024 * MB, "cgroup", 8, false));
  }

  @Test
  void aVersionOneContainerSeesItsGroupAtTheMountPoint() throws IOException {
    write("proc/self/cgroup", "4:memory:/docker/abc\n1:cpu,cpuacct:/docker/abc");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912");
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "50000");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");

    assertThat(detect(null)).isEqualTo(new Machine(512 * MB, "cgroup", 1, true));
  }

  @Test
  void limitsThatWereMeantForRedisAreNamed() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", "" + 128 * MB);
    write("sys/fs/cgroup/cpu.max", "10000 100000");

    assertThat(SmallLimit.allOf(Cgroup.read(root)).toString()).contains("is 128 MB", "is 100m");
    assertThat(SmallLimit.allOf(new Cgroup(384 * MB, 250))).isEmpty();
  }

  @Test
  void theUserMayStateTheMemory() {
    assertThat(detect("512m")).isEqualTo(new Machine(512 * MB, "HEARTWOOD_MEMORY", 8, false));
    assertThat(detect("")).isEqualTo(WHOLE);
  }

  @Test
  void aWrongAmountOfMemoryIsAUsageError() {
    for (String wrong : new String[] {"lots", "512", "64m", "-1g", "1.5g"}) {
      assertThatThrownBy(() -> detect(wrong))
          .isInstanceOf(Failure.class)
          .hasMessageStartingWith("HEARTWOOD_MEMORY=" + wrong + " (expected: a size of at least");
    }
  }

  private Machine detect(@Nullable String givenMemory) {
    return Machine.of(WHOLE.memoryBytes(), WHOLE.processors(), Cgroup.read(root), givenMemory);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name.substring(0, name.lastIndexOf('/'))));
    Files.writeString(root.resolve(name), text + "\n");
  }
}
