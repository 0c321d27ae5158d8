package heartwood.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.testsupport.ProcessRun;
import heartwood.tools.Main;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class BenchOptionsTest {
  @ParameterizedTest
  @CsvSource({
    "--against=no-such-server, or the path to a heartwood command",
    "--against=. , or the path to a heartwood command",
    "--against=kvrocks --loads=get-at, kvrocks has no history",
    "--against=redis --against=etcd --loads=incr, etcd has only",
    "--against=redisraft, is no file (expected: the path to redisraft.so)",
    "--against=missing/redisraft.so, is no file (expected: the path to redisraft.so)",
    "--redisraft-server=redis-server, needs --against with the path to redisraft.so",
    "--port=1 --kill, cannot be used with --port",
    "--port=1 --config=history-retention=0, cannot be used with --port",
    "--host=localhost --rounds=0, --host needs --port",
    "--host=127.0.0.1 --tls, --tls needs --port",
    "--port=1 --round-trip-ms=2, cannot be used with --port",
    "--nodes=1 --follower, need several nodes",
    "--round-trip-ms=-1, out of range",
    "--cold --checkpoint, cannot be used with --checkpoint"
  })
  void impossibleRunsAreRefusedBeforeAServerStarts(String line, String reason) {
    BenchCommand command = CommandLine.populateCommand(new BenchCommand(), line.split(" ", -1));

    assertThatThrownBy(command::call).isInstanceOf(Failure.class).hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource({
    "--redisraft-server=missing, expected: the path to a redis-server",
    "--follower, cannot be used with --round-trip-ms or --follower",
    "--loads=get-at, has no history"
  })
  void impossibleRunsBesideRedisRaftAreRefused(String option, String reason, @TempDir Path folder)
      throws IOException {
    Path module = Files.createFile(folder.resolve("redisraft.so"));
    BenchCommand command =
        CommandLine.populateCommand(new BenchCommand(), "--against=" + module, option);

    assertThatThrownBy(command::call).isInstanceOf(Failure.class).hasMessageContaining(reason);
  }

  @Test
  void aServerThatCannotLoadRedisRaftIsReportedWithAdvice(@TempDir Path folder) throws IOException {
    Path module = Files.createFile(folder.resolve("redisraft.so"));
    Path server = Files.writeString(folder.resolve("server"), "#!/bin/sh\necho cannot load it\n");
    Files.setPosixFilePermissions(server, PosixFilePermissions.fromString("rwx------"));
    BenchCommand command =
        CommandLine.populateCommand(
            new BenchCommand(),
            "--against=" + module,
            "--redisraft-server=" + server,
            "--dir=" + folder);

    assertThatThrownBy(command::call)
        .isInstanceOf(Failure.class)
        .hasMessageContainingAll("cannot start redisraft", "cannot load it", "--redisraft-server");
  }

  @Test
  @Tag("slow")
  @Tag("long")
  void noCheckReadsTheVariableOfInitsFolder(@TempDir Path empty) {
    ProcessBuilder builder =
        ProcessRun.java(List.of(), Main.class, "bench", "--kill", "--rounds=0");
    builder.environment().put("HEARTWOOD_CLUSTER_DIR", empty.toString());

    assertThat(ProcessRun.of(builder).output()).contains("--rounds 0");
  }
}
