package heartwood.tests.tls;

import static heartwood.tests.tls.OpenSslFiles.PEER;
import static heartwood.tests.tls.OpenSslFiles.P_256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys load in the formats that openssl writes, or the error names the real reason. */
@Tag("slow")
@Tag("long")
class KeyFormatsTest {
  private static final String PASSWORD = "sésame-öffne-dich";
  private static final String LEGACY = " -provider legacy -provider default";

  private final Path directory;
  private final OpenSslFiles files;
  private final Path key;

  KeyFormatsTest(@TempDir Path directory) {
    this.directory = directory;
    files = new OpenSslFiles(directory);
    key = Path.of(files.key("converted"));
    files.issue("node", "ca", P_256, PEER);
  }

  @ParameterizedTest
  @CsvSource({
    "rsa:2048, pkey",
    "rsa:2048, pkey -traditional",
    "rsa:2048, pkcs8 -topk8",
    "rsa:2048, rsa -traditional -des3",
    "rsa-pss -pkeyopt rsa_keygen_bits:2048, pkcs8 -topk8",
    P_256 + ", ec",
    P_256 + ", ec -no_public",
    P_256 + ", ec -param_enc explicit",
    P_256 + ", ec -conv_form compressed",
    OpenSslFiles.P_521 + ", ec",
    "ed25519, pkey",
    "ed25519, pkcs8 -topk8",
    "ed448, pkcs8 -topk8"
  })
  void keyOfEachTypeIsRead(String type, String command) throws Exception {
    files.issue("node", "ca", type, PEER);
    convert(command, PASSWORD);

    // Identity also checks that the key belongs to the certificate.
    assertThat(read(PASSWORD).key()).hasSameClassAs(original().key());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pkcs8 -topk8 -v2 aes-128-cbc -v2prf hmacWithSHA1",
        "pkcs8 -topk8 -v2 aes-128-cbc -v2prf hmacWithSHA224",
        "pkcs8 -topk8 -v2 aes-192-cbc",
        "pkcs8 -topk8 -v2 aes-256-cbc",
        "pkcs8 -topk8 -v2 aes-256-cbc -v2prf hmacWithSHA384",
        "pkcs8 -topk8 -v2 aes-256-cbc -v2prf hmacWithSHA512",
        "pkcs8 -topk8 -v2 des3",
        "pkcs8 -topk8 -v2 camellia-256-cbc",
        "pkcs8 -topk8 -scrypt",
        "pkcs8 -topk8 -v1 PBE-SHA1-3DES",
        "ec -aes256"
      })
  void encryptedKeyIsReadWithAPasswordThatIsNotAscii(String command) throws Exception {
    convert(command, PASSWORD);

    assertThat(read(PASSWORD).key()).hasSameClassAs(original().key());
    assertThatThrownBy(() -> read("wrong"))
        .hasMessageEndingWith("cannot be decrypted: the password is wrong");
    assertThatThrownBy(() -> read("")).hasMessageEndingWith("no password is given");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PBE-MD5-DES",
        "PBE-SHA1-3DES",
        "PBE-SHA1-RC2-40",
        "PBE-SHA1-RC2-128",
        "PBE-SHA1-RC4-40",
        "PBE-SHA1-RC4-128"
      })
  void keyInAnOldSchemeIsRead(String scheme) throws Exception {
    convert("pkcs8 -topk8 -v1 " + scheme + LEGACY, "sesame");

    assertThat(read("sesame")).isEqualTo(original());
  }

  @ParameterizedTest
  @ValueSource(strings = {"pkcs8 -topk8 -v2 aes-256-cbc -v2prf hmacWithMD5", "ec -camellia256"})
  void unsupportedEncryptionIsNotBlamedOnThePassword(String command) throws IOException {
    convert(command, PASSWORD);

    assertThatThrownBy(() -> read(PASSWORD))
        .hasMessageContaining("unknown encryption")
        .hasMessageContaining("openssl pkcs8 -topk8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pkey", "ec", "pkcs8 -topk8"})
  void fileIsReadAsEditorsAndScriptsSaveIt(String command) throws Exception {
    convert(command, PASSWORD);
    Identity clean = read(PASSWORD);
    String pem = Files.readString(key);
    String curve = files.run("ecparam -name prime256v1");

    for (String text :
        List.of(
            pem.replace("\n", "\r\n"),
            pem.replace('\n', '\r'),
            pem.replace('\n', ' '),
            pem.replace("\n", "\u00a0\n"),
            pem.indent(4),
            pem.replace("=", ""),
            pem.replace("\n", "\n> "),
            curve + pem,
            Files.readString(Path.of(files.certificate("node"))).strip() + pem)) {
      for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
        Files.writeString(key, "\ufeff" + text, Charset.forName(charset));

        assertThat(read(PASSWORD)).as(text).isEqualTo(clean);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"pkey", "ec", "pkcs8 -topk8"})
  void damagedKeyIsNamed(String command) throws IOException {
    convert(command, PASSWORD);
    String pem = Files.readString(key);

    for (String body : List.of("", "MAA=", "BAA=", "A", pem.lines().toList().get(1))) {
      Files.writeString(key, pem.replaceFirst("(?s)\n.*\n-----END", "\n" + body + "\n-----END"));

      assertThatThrownBy(() -> read(PASSWORD))
          .as(body)
          .isInstanceOf(UnusableTlsException.class)
          .hasMessage(key + " has no valid EC key, as the certificate needs");
    }
  }

  @Test
  void keyOfAnotherTypeIsNamed() {
    files.run("genrsa -traditional -out converted.key 2048");

    assertThatThrownBy(() -> read("")).hasMessageContaining("has no valid EC key");
  }

  private void convert(String command, String password) throws IOException {
    Files.writeString(directory.resolve("password"), password);
    files.run(command + " -in node.key -out converted.key -passout file:password");
  }

  private Identity read(String password) throws UnusableTlsException {
    return Identity.read(files.certificate("node"), key.toString(), password);
  }

  private Identity original() throws UnusableTlsException {
    return Identity.read(files.certificate("node"), files.key("node"), "");
  }
}
