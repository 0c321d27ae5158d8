package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordFileTest {
  private static final PasswordFile.Content SECRET =
      new PasswordFile.Content(new PasswordChange(5, 5, 1, PasswordHash.hashed("secret")), "");

  private final Path directory;
  private final byte[] withoutPassword;

  PasswordFileTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    PasswordFile file = new PasswordFile(directory);
    file.write(new PasswordFile.Content(new PasswordChange(0, 0, 0, ""), ""));
    withoutPassword = Files.readAllBytes(directory.resolve("PASSWORD"));
    file.write(SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PASSWORD", "PASSWORD.copy"})
  void noDamageToOneFileChangesThePassword(String name) throws IOException {
    Path path = directory.resolve(name);
    byte[] intact = Files.readAllBytes(path);
    for (int at = 0; at < intact.length; at++) {
      byte[] flipped = intact.clone();
      flipped[at] ^= (byte) (1 << (at % 8));
      Files.write(path, flipped);
      assertSecretSurvives();
      Files.write(path, Arrays.copyOf(intact, at));
      assertSecretSurvives();
    }
    Files.write(path, withoutPassword);
    assertSecretSurvives();
    Files.delete(path);
    assertSecretSurvives();
  }

  private void assertSecretSurvives() {
    PasswordFile file = new PasswordFile(directory);
    assertThat(file.read()).isEqualTo(SECRET);
    assertThat(file.isIncomplete()).isTrue();
  }

  @Test
  void laterChangeByAnOlderReleaseWinsOverTheCopy() throws IOException {
    Files.writeString(directory.resolve("PASSWORD"), "6 6 2\n\n\n");

    PasswordFile file = new PasswordFile(directory);
    assertThat(file.read())
        .isEqualTo(new PasswordFile.Content(new PasswordChange(6, 6, 2, ""), ""));
    assertThat(file.damaged()).isNull();
  }

  @Test
  void damageToBothFilesStopsTheStart() throws IOException {
    Files.delete(directory.resolve("PASSWORD"));
    Files.writeString(directory.resolve("PASSWORD.copy"), "");

    assertThatThrownBy(new PasswordFile(directory)::read).hasMessageContaining("is damaged");
  }
}
