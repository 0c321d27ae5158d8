package heartwood.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionsTest {
  @Test
  void aProgramCountsByItsVersionAndNotByItsName(@TempDir Path folder) throws IOException {
    Versions versions = new Versions("of OpenSSL 3", "^OpenSSL 3\\.", "version");
    Path other = program(folder.resolve("a"), "LibreSSL 3.3.6 of 2022");
    Path valid = program(folder.resolve("b"), "OpenSSL 3.0.19");

    assertThat(versions.choose("openssl", List.of(other, folder, valid))).isEqualTo(valid);
    assertThatThrownBy(() -> versions.choose("openssl", List.of(other)))
        .hasMessageContaining("needs openssl of OpenSSL 3 (found LibreSSL 3.3.6)");
  }

  private static Path program(Path file, String banner) throws IOException {
    Files.writeString(file, "#!/bin/sh\necho " + banner);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
