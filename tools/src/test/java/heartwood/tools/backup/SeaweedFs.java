package heartwood.tools.backup;

import heartwood.tests.cluster.FreePorts;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 service on loopback. */
final class SeaweedFs implements AutoCloseable {
  private static final String IDENTITIES =
      """
      {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": "made-up", "secretKey": "made-up"}]}]}
      """;

  final int port;
  private final Process process;

  /** Returns before the service is ready. */
  SeaweedFs(Path directory) throws IOException {
    List<String> command = new ArrayList<>(List.of(RealServer.SEAWEEDFS.program(), "server"));
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("s3.json"), IDENTITIES);
    String flags =
        "-dir=. -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=100 -volume.max=20"
            + " -volume.minFreeSpace=0 -filer.localSocket=filer.sock -s3 -s3.config=s3.json"
            + " -s3.localSocket=s3.sock -s3.port.iceberg=0";
    command.addAll(List.of(flags.split(" ", -1)));
    List<Integer> ports = FreePorts.find(8);
    Iterator<Integer> unused = ports.iterator();
    for (String part : List.of("s3", "master", "volume", "filer")) {
      for (String flag : List.of(".port=", ".port.grpc=")) {

        command.add("-" + part + flag + unused.next());
      }
    }
    port = ports.get(0);
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
  }

  /** Waits for the service, and creates the bucket {@code bucket}. */
  void awaitBucket() throws IOException {
    try (S3Client client = FakeS3.client("http://127.0.0.1:" + port)) {
      new S3Retries(TestNode.BOUND, Duration.ofMillis(100), TestNode.BOUND, notice -> {})
          .send("bucket", "", () -> client.createBucket(create -> create.bucket("bucket")));
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
