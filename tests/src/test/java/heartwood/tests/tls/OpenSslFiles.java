package heartwood.tests.tls;

import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Keys and certificates as the program openssl makes them, under a CA named ca. Immutable. */
public final class OpenSslFiles {
  public static final String P_256 = "ec -pkeyopt ec_paramgen_curve:P-256";
  public static final String P_521 = "ec -pkeyopt ec_paramgen_curve:P-521";
  public static final String NODE = "-addext basicConstraints=CA:false -addext subjectAltName=DNS:";
  public static final String PEER = NODE + "heartwood-peer,IP:127.0.0.1";

  private final Path directory;

  public OpenSslFiles(Path directory) {
    Installed.require("openssl");
    this.directory = directory;
    run("req -x509 -nodes -subj /CN=ca -keyout ca.key -out ca.crt -newkey " + P_256);
  }

  /** Makes NAME.crt and NAME.key. Without extensions, the certificate is a CA's. */
  public void issue(String name, String issuer, String key, String extensions) {
    run(
        "req -x509 -nodes -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt -CA %2$s.crt -CAkey %2$s.key"
                .formatted(name, issuer)
            + (" -newkey " + key + " " + extensions));
  }

  /** Returns what openssl has printed. */
  public String run(String arguments) {
    List<String> command =
        Stream.concat(Stream.of("openssl"), Stream.of(arguments.split(" "))).toList();
    return ProcessRun.of(new ProcessBuilder(command).directory(directory.toFile()))
        .requireSuccess();
  }

  /** Writes these certificates into one file, in this order, and returns its path. */
  String bundle(String name, String... certificates) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String certificate : certificates) {
      text.append(Files.readString(directory.resolve(certificate + ".crt")));
    }
    return Files.writeString(directory.resolve(name + ".crt"), text).toString();
  }

  String certificate(String name) {
    return directory.resolve(name + ".crt").toString();
  }

  String key(String name) {
    return directory.resolve(name + ".key").toString();
  }

  /** The flags of a node with this certificate, followed by some more. */
  public String[] flags(String name, String... more) {
    return Stream.concat(
            Stream.of(
                "--tls-cert-file",
                certificate(name),
                "--tls-key-file",
                key(name),
                "--tls-ca-cert-file",
                certificate("ca")),
            Stream.of(more))
        .toArray(String[]::new);
  }
}
