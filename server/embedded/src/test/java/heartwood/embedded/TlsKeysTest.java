package heartwood.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** These tests have no Bouncy Castle, like most applications. */
@Tag("slow")
class TlsKeysTest {
  private final Path directory;

  TlsKeysTest(@TempDir Path directory) {
    this.directory = directory;
    Installed.require("openssl");
    openssl(
        "req -x509 -nodes -subj /CN=node -keyout node.key -out node.crt"
            + " -newkey ec -pkeyopt ec_paramgen_curve:P-256");
  }

  @Test
  @Tag("long")
  void unencryptedPkcs8NeedsNoLibrary() {
    try (Heartwood heartwood = withKey("node.key").start();
        Jedis jedis = new Jedis(heartwood.uri(), 120_000)) {
      assertThat(jedis.info("everything")).contains("tls_cert_issuer:CN=node");
    }
  }

  @Test
  void otherFormatNamesTheMissingLibrary() {
    openssl("ec -in node.key -out old.key");

    assertThatThrownBy(() -> withKey("old.key").start().close())
        .hasMessageContaining("old.key")
        .hasMessageContaining("add the dependency org.bouncycastle:bcpkix-jdk18on");
  }

  private Heartwood.Builder withKey(String key) {
    return Heartwood.builder()
        .set("tls-clients", "allow")
        .set("tls-auth-clients", "no")
        .set("tls-cert-file", directory.resolve("node.crt").toString())
        .set("tls-key-file", directory.resolve(key).toString());
  }

  private void openssl(String arguments) {
    ProcessBuilder command = new ProcessBuilder(("openssl " + arguments).split(" ", -1));
    ProcessRun.of(command.directory(directory.toFile())).requireSuccess();
  }
}
