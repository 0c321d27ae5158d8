package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import heartwood.server.net.tls.Identity;
import heartwood.testsupport.Await;
import heartwood.tools.ShortRun;
import heartwood.tools.client.ClientTls;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each command is a process of its own, because the AWS SDK reads the environment. */
@Tag("slow")
@Tag("long")
class S3CommandsTest {
  private static final Duration OUTAGE = Duration.ofSeconds(Long.getLong("s3.outage", 2));
  private static final String OBJECT = "s3://bucket/shop";

  private final Path directory;
  private final Map<String, String> environment = new HashMap<>();

  S3CommandsTest(@TempDir Path directory) {
    this.directory = directory;
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("AWS_REGION", "us-east-1");
    environment.put("AWS_ACCESS_KEY_ID", "made-up");
    environment.put("AWS_SECRET_ACCESS_KEY", "made-up");
  }

  @Test
  void backupAndRestoreSurviveCutConnectionsAndAnOutage() throws Exception {
    Path restored = directory.resolve("restored");
    List<String> values = Stream.of(1, 2, 3, 4, 5).map(S3CommandsTest::fourMegabytes).toList();
    try (SeaweedFs s3 = new SeaweedFs(directory.resolve("seaweed"));
        FlakyProxy proxy = new FlakyProxy(s3.port);
        TestNode node = new TestNode(directory.resolve("node"), "--timeout", "1")) {
      s3.awaitBucket();
      values.forEach(value -> node.call("RPUSH", "list", value));

      proxy.planOutage(OUTAGE);
      assertThat(run(proxy.endpoint(), "backup", "--to", OBJECT, "-p", node.port()).requireExit(0))
          .contains("Retrying", "saved");
      assertThat(proxy.refusalCount).hasPositiveValue();

      proxy.planOutage(OUTAGE);
      assertThat(run(proxy.endpoint(), "restore", OBJECT, "--dir", restored).requireExit(0))
          .contains("(HTTP 503). Retrying", ": 1 key");
    }

    try (TestNode node = new TestNode(restored)) {
      assertThat(node.call("LRANGE", "list", "0", "-1").equals(String.join(" ", values))).isTrue();
    }
  }

  @Test
  void privateAuthorityComesFromTheOptionOrTheEnvironment() throws Exception {
    ToolRun.succeeding("certs", "--out", directory, "--name", "s3", "127.0.0.1");
    String authority = directory + "/ca.crt";
    HttpsServer https = HttpsServer.create();
    Identity identity = Identity.read(directory + "/s3.crt", directory + "/s3.key", "");
    https.setHttpsConfigurator(new HttpsConfigurator(new ClientTls(null, identity, "").context()));
    try (FakeS3 s3 = new FakeS3(https)) {
      assertThat(verify(s3)).contains("Name its CA with --s3-cacert").doesNotContain("Retrying");

      assertThat(verify(s3, "--s3-cacert", authority)).contains("there is no backup");
      environment.put("AWS_CA_BUNDLE", authority);
      assertThat(verify(s3)).contains("there is no backup");
    }
  }

  @Test
  void missingCredentialsKeepTheReasonOfTheRole() throws Exception {
    try (FakeS3 s3 = new FakeS3()) {
      environment.remove("AWS_ACCESS_KEY_ID");
      environment.put("AWS_ENDPOINT_URL_STS", s3.endpoint());
      environment.put("AWS_ROLE_ARN", "arn:aws:iam::000000000000:role/made-up");
      Path token = Files.writeString(directory.resolve("token"), "made-up");
      environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());

      assertThat(verify(s3))
          .contains("no credentials found", "WebIdentityTokenFile: " + FakeS3.STS_REFUSAL)
          .doesNotContain("SystemProperty", "Container", "Profile file");
    }
  }

  @Test
  void archiverExitsWhenItsKeysStayRejected() throws Exception {
    try (FakeS3 s3 = new FakeS3();
        TestNode node = new TestNode(directory.resolve("node"))) {
      String line =
          "archive --interval 50ms --login-retry-time 100ms --to " + OBJECT + " -p " + node.port();
      FutureTask<ToolRun> archiver =
          new FutureTask<>(() -> run(s3.endpoint(), (Object[]) line.split(" ", -1)));
      new Thread(archiver).start();
      Await.until("a base backup", () -> node.info("backup_last_time") > 0);

      s3.rejectionCode = "InvalidAccessKeyId";
      s3.rejectionStatus = 403;
      node.run("SET a 1");

      assertThat(archiver.get().requireExit(ExitCode.FAILED))
          .contains("cannot log in any more", "HTTP 403");
    }
  }

  private String verify(FakeS3 s3, String... options) throws Exception {
    Object[] words = Stream.concat(Stream.of("verify", OBJECT), Stream.of(options)).toArray();
    return run(s3.endpoint(), words).requireExit(ExitCode.FAILED);
  }

  /** The process sees no profile and resolves no host name, so it reaches only this test. */
  private ToolRun run(String endpoint, Object... words) throws IOException, InterruptedException {
    List<String> options =
        List.of(
            "-Duser.home=" + directory,
            "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts"), ""));
    ProcessBuilder builder = ShortRun.heartwood(options);
    Stream.of(words).forEach(word -> builder.command().add(word.toString()));
    builder.command().add("--s3-endpoint=" + endpoint);
    Path output = directory.resolve("output");
    builder.redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = builder.start();
    try {
      process.waitFor(TestNode.BOUND.plus(OUTAGE).toSeconds(), TimeUnit.SECONDS);
    } finally {
      process.destroyForcibly();
    }
    ToolRun run = new ToolRun(process.waitFor(), Files.readString(output, UTF_8));
    System.out.print(run.text());
    return run;
  }

  private static String fourMegabytes(int seed) {
    byte[] bytes = new byte[2 << 20];
    new Random(seed).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
