package heartwood.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.testsupport.MarkdownLinks;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.SingleNode;
import heartwood.tools.Main;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The formats, on small trees. The scripts in tools/dist/checks run the real packages. */
class PackagesTest {
  private final Path directory;
  private final Checkout checkout;

  PackagesTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    this.checkout = Checkout.ofThisClass();
  }

  @Test
  void theSampleConfigurationSetsOnlyWhatThePackageNeeds() throws IOException, ConfigException {
    String text = SampleConfig.with(Map.of(Directives.DIR, "/data"));
    ServerConfig config = ConfigReader.read(Files.writeString(directory.resolve("a.conf"), text));

    assertThat(config.get(Directives.DIR)).isEqualTo("/data");
    assertThat(Directives.all()).filteredOn(config::isGiven).containsExactly(Directives.DIR);
    assertThat(text).contains("\n#port 6379\n", "\n#requirepass PASSWORD\n");
  }

  @Test
  @Tag("long")
  void theManPageHasNestedCommandsAndDirectives() {
    assertThat(ManPage.of(Main.commandLine(List.of()), checkout))
        .contains(".SS \\&heartwood cluster start\n", "\\-\\-proxy\\-port N")
        .doesNotContain("${", "heartwood dist", "\u001b");
  }

  @Test
  void nativeLibrariesAreUnpackedForBothProcessors() throws IOException {
    Path jar =
        jar(
            "natives.jar",
            "org/lmdbjava/native/x86_64-linux-gnu.so",
            "org/lmdbjava/native/x86_64-linux-musl.so",
            "META-INF/native/libnetty_tcnative_linux_x86_64.so",
            "META-INF/native/libnetty_transport_native_epoll_aarch_64.so");
    FileTree tree = new FileTree();

    Installation.addJars(tree, List.of(jar), checkout);

    assertThat(tree.below("lib/native").files())
        .containsOnlyKeys(
            "Linux-amd64/libnetty_tcnative_linux_x86_64.so",
            "Linux-amd64/liblmdb.so",
            "Linux-aarch64/libnetty_transport_native_epoll_aarch_64.so");
    assertThat(tree.content("lib/native/Linux-amd64/liblmdb.so")).asString(UTF_8).contains("gnu");
  }

  @Test
  void aLibraryInheritsTheLicenceOfItsParentPom() throws IOException {
    Path jar =
        jar(
            "org/example/child/1/child-1.jar",
            "META-INF/NOTICE",
            "META-INF/license/LICENSE.inner.txt");
    write(
        "org/example/child/1/child-1.pom",
        "<project><parent><groupId>org</groupId><artifactId>top</artifactId><version>2</version></parent><groupId>org.example</groupId></project>");
    write(
        "org/top/2/top-2.pom",
        "<project><licenses><license><name>MIT</name></license></licenses></project>");

    FileTree licenses = Licenses.of(List.of(jar));

    assertThat(licenses.content("THIRD-PARTY.txt"))
        .asString(UTF_8)
        .endsWith("child-1.jar\n    MIT\n");
    assertThat(licenses.files())
        .containsKeys("child-1/NOTICE", "child-1/license/LICENSE.inner.txt");
  }

  @Test
  void aLibraryWithoutALicenceIsNotPackaged() throws IOException {
    Path jar = jar("org/bare/1/bare-1.jar", "a");
    write("org/bare/1/bare-1.pom", "<project/>");

    assertThatThrownBy(() -> Licenses.of(List.of(jar))).hasMessageContaining("names no licence");
  }

  @Test
  void theDebianPackageProtectsItsSettingsAndOwnsNoData() throws IOException {
    Map<String, byte[]> parts = debianPackage();

    assertThat(parts.keySet()).containsExactly("debian-binary", "control.tar.gz", "data.tar.gz");
    Map<String, byte[]> control = untar(gunzip(requireNonNull(parts.get("control.tar.gz"))));
    assertThat(control.get("./control"))
        .asString(UTF_8)
        .contains("Version: " + checkout.version(), "Maintainer: A Team <team@example.org>\n");
    assertThat(control.get("./conffiles"))
        .asString(UTF_8)
        .contains("/etc/heartwood/heartwood.conf\n");
    assertThat(untar(gunzip(requireNonNull(parts.get("data.tar.gz")))).keySet())
        .contains(
            "./usr/lib/heartwood/bin/heartwood",
            "./lib/systemd/system/heartwood-archive.service",
            "./usr/share/doc/heartwood/deploy/compose.yaml",
            "./usr/share/doc/heartwood/deploy/proxy/haproxy.cfg",
            "./usr/share/doc/heartwood/deploy/helm/heartwood/Chart.yaml")
        .noneMatch(name -> name.startsWith("./var"));
  }

  @Test
  void everyLinkLeadsSomewhereInTheTarball() throws IOException {
    Installation.manual(checkout).writeTo(directory);

    assertThat(MarkdownLinks.broken(directory)).isEmpty();
  }

  @Test
  void theReadmeNeedsNoCheckout() throws IOException {
    assertThat(Installation.manual(checkout).content("README.md"))
        .asString(UTF_8)
        .contains("\nheartwood demo\n")
        .doesNotContain("\n./heartwood", "mvn", "docker build");
  }

  @Test
  @Tag("long")
  void everyLinkLeadsSomewhereInTheDebianPackage() throws IOException {
    FileTree files = new FileTree();
    untar(gunzip(requireNonNull(debianPackage().get("data.tar.gz"))))
        .forEach(
            (name, content) -> {
              if (!name.endsWith("/")) {
                files.addFile(name, content);
              }
            });
    files.below("./usr/share/doc/heartwood").writeTo(directory);

    assertThat(MarkdownLinks.broken(directory)).isEmpty();
  }

  @Test
  void theImageRunsWithoutRootAndItsDigestsMatch() throws IOException {
    FileTree installation = new FileTree().addText("bin/heartwood", "");
    Map<String, byte[]> layout =
        untar(
            new OciImage(checkout, installation, new FileTree().addText("bin/sh", ""))
                .archive(OciImage.Tag.SERVER));
    ObjectMapper json = new ObjectMapper();

    JsonNode index = json.readTree(layout.get("index.json"));
    JsonNode manifest = json.readTree(blob(layout, index.at("/manifests/0")));
    JsonNode config = json.readTree(blob(layout, manifest.at("/config")));
    byte[] layer = gunzip(blob(layout, manifest.at("/layers/1")));

    assertThat(index.at("/manifests/0/annotations/io.containerd.image.name").asText())
        .isEqualTo("docker.io/library/heartwood:" + checkout.version());
    assertThat(config.at("/config/User").asText()).isEqualTo("10001:10001");
    assertThat(config.at("/rootfs/diff_ids/1").asText())
        .isEqualTo("sha256:" + DigestUtils.sha256Hex(layer));
    assertThat(untar(layer)).containsKey(config.at("/config/Entrypoint/0").asText().substring(1));
    assertThat(untar(layer)).containsKeys("usr/local/bin/redis-server", "usr/local/bin/valkey-cli");
  }

  @Test
  void theTagForRedisSharesTheLayersAndRunsRedisServer() throws IOException {
    OciImage image = new OciImage(checkout, new FileTree(), new FileTree());
    Map<String, byte[]> layout = untar(image.archive(OciImage.Tag.REDIS));
    ObjectMapper json = new ObjectMapper();

    JsonNode redis = json.readTree(layout.get("manifest.json"));
    JsonNode server = json.readTree(untar(image.archive(OciImage.Tag.SERVER)).get("manifest.json"));
    JsonNode process = json.readTree(layout.get(redis.at("/0/Config").asText())).at("/config");

    assertThat(redis.at("/0/RepoTags/0").asText()).endsWith(checkout.version() + "-redis");
    assertThat(redis.at("/0/Layers")).hasSize(2).isEqualTo(server.at("/0/Layers"));
    assertThat(process.at("/Cmd")).map(JsonNode::asText).containsExactly("redis-server");
    assertThat(process.at("/Env"))
        .map(JsonNode::asText)
        .contains("HEARTWOOD_REDIS_ENTRYPOINT=redis");
  }

  @Test
  void theDockerfileHasTheSettingsOfBothTags() throws IOException {
    OciImage image = new OciImage(checkout, new FileTree(), new FileTree());
    String[] stages =
        Files.readString(checkout.root().resolve("Dockerfile"))
            .split("\nFROM (scratch AS server|server AS redis)\n", -1);
    ObjectMapper json = new ObjectMapper();
    ObjectNode settings = json.createObjectNode();

    for (var tag :
        List.of(
            Map.entry(OciImage.Tag.SERVER, stages[1]), Map.entry(OciImage.Tag.REDIS, stages[2]))) {
      for (String line : tag.getValue().lines().toList()) {
        String value = line.substring(line.indexOf(' ') + 1);
        List<String> words = List.of(value.split(" ", -1));
        switch (line.split(" ", 2)[0]) {
          case "LABEL" ->
              words.stream()
                  .map(word -> word.split("=", 2))
                  .forEach(pair -> settings.withObject("/Labels").put(pair[0], pair[1]));
          case "ENV" -> words.forEach(settings.withArray("/Env")::add);
          case "WORKDIR" -> settings.put("WorkingDir", value);
          case "VOLUME" -> settings.withObject("/Volumes").putObject(value);
          case "EXPOSE" -> settings.withObject("/ExposedPorts").putObject(value);
          case "USER" -> settings.put("User", value);
          case "ENTRYPOINT" -> settings.set("Entrypoint", json.readTree(value));
          case "CMD" -> settings.set("Cmd", json.readTree(value));
          default -> assertThat(line).isEqualTo("COPY --from=build /image/ /");
        }
      }
      Map<String, byte[]> layout = untar(image.archive(tag.getKey()));
      String config = json.readTree(layout.get("manifest.json")).at("/0/Config").asText();
      assertThat(json.readTree(layout.get(config)).at("/config")).isEqualTo(settings);
    }
  }

  /**
   * Java looks for its management agent at any flag of that family. This one opens no port, unlike
   * the plain {@code -Dcom.sun.management.jmxremote}.
   */
  @Test
  @Tag("slow")
  @Tag("long")
  void theImagesJavaStartsWithTheFlagsForJmxAndADebugger() throws IOException {
    Path runtime = directory.resolve("java");
    ImageSystem.link(runtime);

    assertThat(
            List.of(
                "-Dcom.sun.management.jmxremote.ssl=false",
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0"))
        .allSatisfy(
            flag ->
                ProcessRun.of(runtime.resolve("bin/java").toString(), flag, "-version")
                    .requireSuccess());
  }

  @Test
  @Tag("long")
  void aNodeAcceptsEveryCommandOfTheTraining() throws IOException, ConfigException {
    Path wrong = write("wrong/commands.txt", "1 1\nSET a VALUE ; INCR a\n").resolveSibling("");
    ServerConfig config = ConfigReader.read(SingleNode.flags(directory.resolve("data")));

    try (ServerNode node = ServerNode.start(config, null)) {
      new TrainingLoad(checkout.file("image/training"), Duration.ZERO).run(node.port());
      assertThatThrownBy(() -> new TrainingLoad(wrong, Duration.ZERO).run(node.port()))
          .hasMessageContaining("INCR a: ERR");
    }
  }

  @Test
  void anImageWithoutTheOptionalPackagesHasDashAndSaysWhatItLacks() throws IOException {
    write("bin/busybox", "without its licence");
    ImagePrograms programs = new ImagePrograms(directory);
    for (Path program : programs.sources()) {
      write(directory.relativize(program).toString(), "");
    }
    FileTree system = new FileTree();

    programs.addTo(system, checkout);

    assertThat(system.content("bin/sh")).asString(UTF_8).isEqualTo("dash");
    assertThat(programs.warnings().toString()).contains("Debian's busybox", "Debian's redis-tools");
  }

  /** The parts of a package that has the real manual, and no jars. */
  private Map<String, byte[]> debianPackage() throws IOException {
    FileTree installation = Installation.manual(checkout);
    for (String name : List.of("bin/heartwood", Installation.MAN_PAGE, Installation.COMPLETION)) {
      installation.addText(name, name);
    }
    byte[] bytes = DebianPackage.of(checkout, installation, "A Team <team@example.org>");
    return entries(new ArArchiveInputStream(new ByteArrayInputStream(bytes)));
  }

  private static byte[] blob(Map<String, byte[]> layout, JsonNode descriptor) {
    String digest = descriptor.at("/digest").asText();
    byte[] blob = requireNonNull(layout.get("blobs/" + digest.replace(':', '/')));
    assertThat(blob).hasSize(descriptor.at("/size").asInt());
    assertThat("sha256:" + DigestUtils.sha256Hex(blob)).isEqualTo(digest);
    return blob;
  }

  private Path write(String name, String text) throws IOException {
    new FileTree().addText(name, text).writeTo(directory);
    return directory.resolve(name);
  }

  /** A jar in which each entry holds its own name. */
  private Path jar(String name, String... entries) throws IOException {
    Path jar = write(name, "");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String entry : entries) {
        zip.putNextEntry(new ZipEntry(entry));
        zip.write(entry.getBytes(UTF_8));
      }
    }
    return jar;
  }

  private static byte[] gunzip(byte[] bytes) throws IOException {
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return in.readAllBytes();
    }
  }

  private static Map<String, byte[]> untar(byte[] bytes) throws IOException {
    return entries(new TarArchiveInputStream(new ByteArrayInputStream(bytes)));
  }

  private static Map<String, byte[]> entries(ArchiveInputStream<?> archive) throws IOException {
    Map<String, byte[]> entries = new LinkedHashMap<>();
    for (ArchiveEntry entry = archive.getNextEntry();
        entry != null;
        entry = archive.getNextEntry()) {
      entries.put(entry.getName(), archive.readAllBytes());
    }
    return entries;
  }
}
