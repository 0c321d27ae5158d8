package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Bytes;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.RealServer;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The data of real servers, with the RDB versions of later releases. */
@Tag("slow")
@Tag("long")
class NewerVersionsTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  private static final byte UNKNOWN_TYPE = 63;

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @ParameterizedTest
  @CsvSource({"REDIS_8_8, REDIS0017", "VALKEY_9_1, VALKEY081"})
  void aFileGivesTheSameDataUnlessARecordIsUnknown(RealServer server, String header)
      throws IOException {
    try (Redis redis = start(server)) {
      writeAllTypes(redis);
      redis.client.writeLargeKeys();
      redis.client.run("SAVE");
      String newer =
          header + Files.readString(directory.resolve("dump.rdb"), ISO_8859_1).substring(9);
      byte[] unknown = sealed(newer.replace("\0\6string", (char) UNKNOWN_TYPE + "\6string"));
      Path file = Files.write(directory.resolve("newer.rdb"), unknown);

      assertThat(importing(file, "--skip-unsupported").expect(1))
          .contains("key \"string\": unknown type 63 (probably a data type", "--scan");
      assertThat(file).hasBinaryContent(unknown);
      assertThat(heartwood.contents()).isEmpty();
      assertNoImportIsRunning();

      importing(Files.write(file, sealed(newer))).expect(0);
      assertSameAs(redis);
    }
  }

  @ParameterizedTest
  @CsvSource({"REDIS_8_8, 17", "VALKEY_9_1, 81"})
  void replicatedPayloadsGiveTheSameData(RealServer server, int version) throws IOException {
    try (Redis redis = start(server)) {
      writeAllTypes(redis);
      try (ToolRun follower = importing(redis.url(), "--follow")) {
        follower.awaitOutput("Caught up");
      }
      // The importer loses all of database 0, and gets it back only from the payloads.
      redis.client.run(
          "SET selects 0", "DEBUG REPLICATE FLUSHDB", "DEBUG REPLICATE FUNCTION FLUSH");
      for (String key : Replied.texts(redis.client.call("KEYS", "*"))) {
        long expiry = Math.max(0, Replied.number(redis.client.call("PEXPIRETIME", key)));
        replicate(redis, "RESTORE", key, expiry, dump(redis, version, "DUMP", key), "ABSTTL");
      }
      byte[] libraries = dump(redis, version, "FUNCTION", "DUMP");
      replicate(redis, "FUNCTION", "RESTORE", libraries);
      replicate(redis, "BLESS", "SET", "string", "NO-EVICT");
      byte[] string = dump(redis, version, "DUMP", "string");
      replicate(redis, "RESTORE", "odd", 0, withUnknownType(string));

      assertThat(importing(redis.url()).expect(1))
          .contains("key \"odd\": unknown type 63", "--skip-unsupported");
      // A comparison would repair what the payloads had lost.
      assertThat(importing(redis.url(), "--skip-unsupported", "--no-compare").expect(0))
          .contains("Resuming", "Skipped 1 unsupported item");

      assertSameAs(redis);
      assertThat(errorOf(heartwood, Words.of("RESTORE", "k", 0, string)))
          .contains("payload version");
      assertThat(errorOf(heartwood, Words.of("FUNCTION", "RESTORE", libraries)))
          .contains("payload version");
    }
  }

  @ParameterizedTest
  @CsvSource({"REDIS_8_8, 17", "VALKEY_9_1, 81"})
  void aScanGetsPastAnUnknownEncodingAndSaysSo(RealServer server, int version) throws IOException {
    try (Redis redis = start(server);
        NewerServer newer =
            new NewerServer(
                redis,
                (command, reply) -> {
                  if (!command.get(0).equals("DUMP")) {
                    return reply;
                  }
                  byte[] payload = NewerServer.payload(Words.bytes(reply), version);
                  return new Reply.BulkString(
                      Bytes.wrap(command.contains("user") ? withUnknownType(payload) : payload));
                })) {
      writeAllTypes(redis);

      assertThat(new ToolRun("import", "--check", newer.url()).expect(1))
          .contains("only --scan imports");
      assertThat(importing(newer.url(), "--scan").expect(0))
          .contains("does not understand the DUMP of 1 key.", "key \"user\": unknown type 63");

      assertSameAs(redis);
    }
  }

  @Test
  void aScanDoesNotDropTheExpiriesOfMembers() throws IOException {
    try (Redis redis = start(RealServer.REDIS_8_8);
        NewerServer newer = new NewerServer(redis, NewerVersionsTest::withExpiringMember)) {
      redis.client.run("SADD sessions a expiring b", "SADD plain a b");

      assertThat(importing(newer.url(), "--scan").expect(1))
          .contains("key \"sessions\": a set whose members expire");
      importing(newer.url(), "--scan", "--skip-unsupported").expect(0);

      assertThat(heartwood.keys()).containsOnlyKeys("0/plain");
    }
  }

  @Test
  void aScanStopsIfItMayNotReadTheExpiriesOfMembers() throws IOException {
    try (Redis redis = start(RealServer.REDIS_8_8);
        NewerServer newer =
            new NewerServer(
                redis,
                (command, reply) ->
                    command.contains("SPTTL")
                        ? new Reply.SimpleError("NOPERM no")
                        : withExpiringMember(command, reply))) {
      redis.client.run("SADD sessions a");

      assertThat(importing(newer.url(), "--scan").expect(1)).contains("+spttl");
    }
  }

  /** All keys look large, so they are read in pages. */
  private static Reply withExpiringMember(List<String> command, Reply reply) {
    return switch (command.get(0)) {
      case "MEMORY" -> new Reply.IntegerReply(1 << 30);
      case "SPTTL" ->
          new Reply.Array(
              command.stream()
                  .skip(4)
                  .<Reply>map(
                      member -> new Reply.IntegerReply(member.equals("expiring") ? 9000 : -1))
                  .toList());
      default -> reply;
    };
  }

  private Redis start(RealServer server) throws IOException {
    return new Redis(server, directory, "--enable-debug-command", "local");
  }

  private static void writeAllTypes(Redis redis) {
    redis.client.writeEveryType();
    redis.client.run(
        "HSET fields a 1 b 2",
        "HPEXPIREAT fields 4000000000005 FIELDS 1 a",
        "GEOADD places 13 52 berlin");
  }

  private static byte[] sealed(String file) {
    return NewerServer.withChecksum(file.getBytes(ISO_8859_1));
  }

  private static byte[] dump(Redis redis, int version, String... command) {
    return NewerServer.payload(Words.bytes(redis.client.call(command)), version);
  }

  private static byte[] withUnknownType(byte[] payload) {
    byte[] copy = payload.clone();
    copy[0] = UNKNOWN_TYPE;
    return NewerServer.withChecksum(copy);
  }

  /** Sends a command to the replicas only. */
  private static void replicate(Redis redis, Object... words) throws IOException {
    List<byte[]> command = Words.of("DEBUG", "REPLICATE");
    command.addAll(Words.of(words));
    assertThat(errorOf(redis.client, command)).isEmpty();
  }

  private static String errorOf(Client server, List<byte[]> command) throws IOException {
    try (RedisClient client =
        new RedisClient(ClientOptions.of("127.0.0.1", server.port).withTimeout(Client.BOUND))) {
      return client.call(command) instanceof Reply.SimpleError error ? error.message() : "";
    }
  }
}
