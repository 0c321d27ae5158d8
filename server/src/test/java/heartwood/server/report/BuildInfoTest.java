package heartwood.server.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildInfoTest {
  private final Path module;

  BuildInfoTest(@TempDir Path module) {
    this.module = module;
  }

  @Test
  void currentVersionIsThatOfThePom() throws IOException {
    assertThat(Files.readString(Path.of("pom.xml")))
        .contains("<version>" + BuildInfo.CURRENT.version() + "</version>");
  }

  @Test
  void describesVersionAndCommit() throws IOException {
    assertThat(read("1.2.3", "0123abcd").describe()).isEqualTo("1.2.3 (commit 0123abcd)");
  }

  @Test
  void buildWithoutGitHasNoCommit() throws IOException {
    assertThat(read("1.2.3", "${heartwood.commit}").describe()).isEqualTo("1.2.3");
    assertThat(read("1.2.3", "").describe()).isEqualTo("1.2.3");
  }

  @Test
  void buildWithoutMavenTakesTheVersionFromThePom() throws IOException {
    Files.writeString(module.resolve("pom.xml"), "<version>4.5.6</version><version>7</version>");

    assertThat(read("${project.version}", "${heartwood.commit}").describe()).isEqualTo("4.5.6");
  }

  private BuildInfo read(String version, String commit) throws IOException {
    Path file = Files.createDirectories(module.resolve("classes")).resolve("build.properties");
    Files.writeString(file, "version=" + version + "\ncommit=" + commit + "\n");
    return BuildInfo.read(file.toUri().toURL());
  }
}
