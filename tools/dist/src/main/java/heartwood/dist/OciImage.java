package heartwood.dist;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import heartwood.server.config.Directives;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * Writes each {@link Tag} of the image as a tar file in the OCI image layout. The file also has the
 * {@code manifest.json} that {@code docker load} reads. Confined to one thread.
 */
final class OciImage {
  /** The tags have the same layers, and differ in the process that they start. */
  enum Tag {
    /** {@code VERSION} runs {@code heartwood server}. */
    SERVER,
    /** {@code VERSION-redis} behaves like Redis' image. */
    REDIS
  }

  private static final String HOME = "opt/heartwood";
  private static final String PROGRAMS = "usr/local/bin";
  private static final int USER = 10_001;

  /** The user of the images of Redis and Valkey, who owns their volumes. */
  private static final int REDIS_USER = 999;

  private static final String MEDIA = "application/vnd.oci.image.";

  private final ObjectMapper json =
      new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
  private final FileTree layerBlobs = new FileTree();
  private final List<Map<String, Object>> layers = new ArrayList<>();
  private final List<String> diffIds = new ArrayList<>();
  private final Checkout checkout;

  /**
   * @param system the first layer: what the launcher needs to run
   */
  OciImage(Checkout checkout, FileTree installation, FileTree system) throws IOException {
    this.checkout = checkout;
    for (FileTree tree : List.of(system, application(checkout, installation))) {
      byte[] tar = tree.tar(checkout.time());
      diffIds.add("sha256:" + DigestUtils.sha256Hex(tar));
      layers.add(addBlob(layerBlobs, "layer.v1.tar+gzip", FileTree.gzip(tar)));
    }
  }

  private static FileTree application(Checkout checkout, FileTree installation) throws IOException {
    FileTree tree = new FileTree();
    for (String name :
        List.of("docker-entrypoint.sh", "redis-server", "redis-stack-server", "redis-cli")) {
      tree.addFile(
          PROGRAMS + "/" + name, checkout.template("image/bin/" + name), FileTree.EXECUTABLE);
    }
    return tree.addLink(PROGRAMS + "/valkey-server", "redis-server")
        .addLink(PROGRAMS + "/valkey-cli", "redis-cli")
        .addLink(PROGRAMS + "/ash", "/bin/sh")
        .addTree(HOME, installation)
        .addFile(HOME + "/lib/drop-root.sh", checkout.template("image/drop-root.sh"))
        .addText(
            "etc/heartwood/heartwood.conf",
            SampleConfig.with(Map.of(Directives.DIR, "/data", Directives.BIND, "* -::*")))
        .addText(
            "etc/passwd", "root:x:0:0::/:/bin/sh\n" + accounts("%1$s:x:%2$s:%2$s::/data:/bin/sh\n"))
        .addText("etc/group", "root:x:0:\n" + accounts("%s:x:%s:\n"))
        .addText("etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n")
        // A new volume gets this mode, and must suit any user. A node's own files are private.
        .addDirectory("data", 01777, USER)
        .addDirectory("tmp", 01777, 0);
  }

  /**
   * @param line a format that takes a name and a number
   */
  private static String accounts(String line) {
    return line.formatted("heartwood", USER)
        + line.formatted("redis", REDIS_USER)
        + line.formatted("valkey", REDIS_USER);
  }

  byte[] archive(Tag kind) throws IOException {
    FileTree layout = new FileTree().addTree("blobs", layerBlobs.below("blobs"));
    Map<String, Object> config =
        addBlob(layout, "config.v1+json", json.writeValueAsBytes(config(kind == Tag.REDIS)));
    Map<String, Object> manifest =
        addBlob(
            layout,
            "manifest.v1+json",
            json.writeValueAsBytes(
                Map.of(
                    "schemaVersion",
                    2,
                    "mediaType",
                    MEDIA + "manifest.v1+json",
                    "config",
                    config,
                    "layers",
                    layers)));
    String tag = "heartwood:" + checkout.version() + (kind == Tag.REDIS ? "-redis" : "");
    // containerd ignores manifest.json, and Docker looks an image up there by its full name.
    manifest.put(
        "annotations",
        Map.of(
            "org.opencontainers.image.ref.name",
            tag,
            "io.containerd.image.name",
            "docker.io/library/" + tag));
    addJson(layout, "oci-layout", Map.of("imageLayoutVersion", "1.0.0"));
    addJson(layout, "index.json", Map.of("schemaVersion", 2, "manifests", List.of(manifest)));
    addJson(
        layout,
        "manifest.json",
        List.of(
            Map.of(
                "Config", pathOf(config),
                "RepoTags", List.of(tag),
                "Layers", layers.stream().map(OciImage::pathOf).toList())));
    return layout.tar(checkout.time());
  }

  private Map<String, Object> config(boolean isRedis) {
    List<String> variables = new ArrayList<>();
    variables.add("PATH=/" + HOME + "/bin:/" + ImageSystem.JAVA + "/bin:/" + PROGRAMS + ":/bin");
    variables.addAll(List.of("JAVA_HOME=/" + ImageSystem.JAVA, "LANG=C.UTF-8"));
    if (isRedis) {
      variables.add("HEARTWOOD_REDIS_ENTRYPOINT=redis");
    }
    Map<String, Object> process =
        Map.of(
            "User",
            isRedis ? "0:0" : USER + ":" + USER,
            "Entrypoint",
            List.of("/" + PROGRAMS + "/docker-entrypoint.sh"),
            "Cmd",
            isRedis ? List.of("redis-server") : List.of("server", "/etc/heartwood/heartwood.conf"),
            "Env",
            variables,
            "WorkingDir",
            "/data",
            "Volumes",
            Map.of("/data", Map.of()),
            "ExposedPorts",
            Map.of("6379/tcp", Map.of()),
            "Labels",
            Map.of(
                "org.opencontainers.image.title",
                "Heartwood",
                "org.opencontainers.image.version",
                checkout.version()));
    return Map.of(
        "created", checkout.time().toString(),
        "os", "linux",
        "architecture", System.getProperty("os.arch").replace("aarch64", "arm64"),
        "config", process,
        "rootfs", Map.of("type", "layers", "diff_ids", diffIds));
  }

  /** Returns the blob's descriptor. */
  private static Map<String, Object> addBlob(FileTree layout, String type, byte[] content) {
    Map<String, Object> descriptor = new HashMap<>();
    descriptor.put("mediaType", MEDIA + type);
    descriptor.put("digest", "sha256:" + DigestUtils.sha256Hex(content));
    descriptor.put("size", content.length);
    layout.addFile(pathOf(descriptor), content);
    return descriptor;
  }

  private static String pathOf(Map<String, Object> descriptor) {
    return "blobs/" + String.valueOf(descriptor.get("digest")).replace(':', '/');
  }

  private void addJson(FileTree layout, String path, Object value) throws IOException {
    layout.addFile(path, json.writeValueAsBytes(value));
  }
}
