package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.compat.NodeScript;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code import --check} without a cluster. {@code tests/check drop-in-dump} covers sizes. */
@Tag("slow")
@Tag("long")
class SwitchCheckTest {
  private final Path directory;

  SwitchCheckTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void namesEachObstacleHoweverCommonAnotherIs() throws IOException {
    try (Redis redis = new Redis(RealServer.REDIS_8_8, directory, "--databases", "32")) {
      redis.client.call(
          "EVAL", "for i = 1, 100 do redis.call('ARSET', 'array' .. i, 0, 'x') end", "0");
      redis.client.run(
          "MIGRATE 127.0.0.1 " + redis.client.port + " absent 0 1",
          "VADD vectors VALUES 2 1 0 a",
          "CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru",
          "SELECT 20",
          "SET far 1",
          "SAVE");

      assertThat(check(redis.url(), 1))
          .contains(
              "Found 8 obstacles",
              "commands: MIGRATE is missing (1 call)",
              "commands: ARSET is missing (100 calls)",
              "commands: VADD is missing",
              "types: a value of the type array (key \"array",
              "and 99 others)",
              "types: a value of the type vectorset (key \"vectors\")",
              "databases: the setting databases is 32",
              "databases: database 20",
              "eviction: maxmemory-policy is allkeys-lru");
      assertThat(redis.client.info("persistence")).contains("rdb_changes_since_last_save:0\r");
      assertThat(check(directory.resolve("dump.rdb"), 1))
          .contains(
              "types: an array",
              "module type vectorset",
              "databases: database 20",
              "Could not check: commands in use");
    }
  }

  @Test
  void namesAModuleThatNoImageLoadsByItself() throws IOException {
    Reply modules =
        Reply.BulkString.utf8(
            "# Modules\r\nmodule:name=graph,ver=1\r\nmodule:name=bf,ver=1\r\nmodule:name=ReJSON,ver=1\r\n");
    try (Redis redis = new Redis(directory);
        NewerServer server =
            new NewerServer(
                redis,
                (command, reply) -> command.equals(List.of("INFO", "modules")) ? modules : reply)) {
      assertThat(check(server.url(), 1))
          .contains("Found 1 obstacle", "modules: graph", "in use: bf.");
    }
  }

  @Test
  void namesNoneForBullMq() throws IOException {
    try (Redis redis = new Redis(RealServer.REDIS_8_8, directory)) {
      assertThat(NodeScript.run("bullmq.js", "work", redis.client.port, 20))
          .contains("completed=20");

      assertThat(check(redis.url(), 0)).contains("Found no obstacle. ");
    }
  }

  @ParameterizedTest
  @CsvSource({"REDIS_7_0", "REDIS_8_8", "VALKEY_9_1"})
  void itsOwnCommandsAndAnIdlePolicyAreNoObstacles(RealServer server) throws IOException {
    try (Redis redis = new Redis(server, directory, "--maxmemory-policy", "allkeys-lru")) {
      redis.client.writeEveryType();
      check(redis.url(), 0);

      assertThat(check(redis.url(), 0)).contains("Checked 13 keys", "Found no obstacle. ");
    }
  }

  @ParameterizedTest
  @CsvSource({"slave, 0, is a replica", "master, 2, has replicas"})
  void namesReplication(String role, int replicas, String obstacle) throws IOException {
    Reply info = Reply.BulkString.utf8("role:" + role + "\r\nconnected_slaves:" + replicas);
    AtomicBoolean isFirst =
        new AtomicBoolean(true); // Later, the importer would wait for the master.
    try (Redis redis = new Redis(directory);
        NewerServer server =
            new NewerServer(
                redis,
                (command, reply) ->
                    command.contains("replication") && isFirst.getAndSet(false) ? info : reply)) {
      assertThat(check(server.url(), 1)).contains("Found 1 obstacle", obstacle);
    }
  }

  @Test
  void saysWhatTheServerHides() throws IOException {
    List<String> hidden = List.of("commandstats", "modules", "memory", "databases");
    try (Redis redis = new Redis(directory);
        NewerServer server =
            new NewerServer(
                redis,
                (command, reply) ->
                    command.stream().anyMatch(hidden::contains)
                        ? new Reply.SimpleError("ERR disabled")
                        : reply)) {
      assertThat(check(server.url(), 0))
          .contains(
              "Could not check: commands in use; modules; the number of databases; eviction.",
              "no obstacle in the rest");
    }
  }

  @Test
  void anImportStillNeedsItsCluster() {
    assertThat(new ToolRun("import", directory.resolve("dump.rdb")).expect(2))
        .contains("name the cluster");
  }

  private static String check(Object source, int exitCode) {
    return new ToolRun("import", "--check", source).expect(exitCode);
  }
}
