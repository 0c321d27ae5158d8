package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.StartException;
import heartwood.storage.Directories;
import heartwood.testsupport.Await;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies a running drop-in file by file, in random order. It also writes while a file is half read.
 */
@Tag("slow")
@Tag("long")
@Tag("disk")
class LiveCopyTest {
  private final Random random = new Random(Long.getLong("test.seed", 1));

  @Test
  void aCopyIsOneMomentOfItsSourceOrIsRefused(@TempDir Path root) throws Exception {
    Map<String, Integer> outcomes = new TreeMap<>();
    int count = Sizes.of("damage.copies", 3, 10);
    for (int number = 0; number < count; ) {
      Path source = root.resolve("source-" + number);
      TokenModel model = new TokenModel(random);
      try (LoneNode node = new LoneNode(source)) {
        model.write(node, 2000);
        node.run("ACL SETUSER default >secret");
        node.node.close();
      }
      if (number % 20 == 0) {
        LoneNode.compactLog(source);
      }
      try (LoneNode node = new LoneNode(source).logIn()) {
        do {
          outcomes.merge(
              copyAndStart(node, model, source, root.resolve("copy"), number % 3), 1, Integer::sum);
          Directories.delete(root.resolve("copy"));
        } while (++number % 10 != 0 && number < count);
      }
    }
    System.out.println("outcomes: " + outcomes);
  }

  /**
   * @param load 0: only writes; 1: also checkpoints; 2: also so many bytes that journal files are
   *     reused
   */
  private String copyAndStart(LoneNode node, TokenModel model, Path source, Path copy, int load)
      throws Exception {
    int first = model.moments.size() - 1;
    List<Path> files = new ArrayList<>(LoneNode.filesOf(source));
    Collections.shuffle(files, random);
    List<ByteBuffer> commits = metaPages(source, files);
    for (Path file : files) {
      Files.createDirectories(copy.resolve(file).getParent());
      if (file.endsWith("SYNCED-0") && load == 0) {
        byte[] mark = Files.readAllBytes(source.resolve(file));
        model.write(node, 1);
        Await.until(
            "a new sync mark",
            LoneNode.BOUND,
            () -> !head(source.resolve(file)).equals(ByteBuffer.wrap(mark)));
      }
      try (InputStream in = Files.newInputStream(source.resolve(file));
          OutputStream out = Files.newOutputStream(copy.resolve(file))) {
        int size = (int) Files.size(source.resolve(file));
        int half = random.nextInt(size / 4096 + 1) * 4096;
        out.write(in.readNBytes(half));
        for (int i = random.nextInt(5); i > 0; i--) {
          model.write(node, 1);
          if (load > 0 && (file.endsWith("data.mdb") || random.nextInt(10) == 0)) {
            node.checkpoint();
          }
          if (load > 1) {
            node.run("SET absent " + "x".repeat(200_000) + " XX");
          }
        }
        out.write(in.readNBytes(size - half));
      } catch (NoSuchFileException deleted) {
        // tar leaves it out too.
      }
    }
    String kind = metaPages(source, files).equals(commits) ? "quiet" : "busy";
    try (LoneNode started = new LoneNode(copy).logIn()) {
      assertThat(model.moments.lastIndexOf(TokenModel.read(started))).isGreaterThanOrEqualTo(first);
      started.run("AUTH secret", "SET later 1");
      return kind
          + (Files.exists(copy.resolve("before-salvage-1"))
              ? ", salvaged"
              : Files.exists(copy.resolve("before-rebuild")) ? ", rebuilt" : ", started");
    } catch (StartException refusal) {
      assertThat(kind).as(refusal.getMessage()).isEqualTo("busy");
      assertThat(refusal)
          .hasMessageContaining("This is a copy")
          .hasMessageEndingWith("--salvage --dir " + copy);
      return kind + ", refused";
    }
  }

  private static List<ByteBuffer> metaPages(Path source, List<Path> files) {
    return files.stream()
        .filter(file -> file.endsWith("data.mdb"))
        .map(file -> head(source.resolve(file)))
        .toList();
  }

  private static ByteBuffer head(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return ByteBuffer.wrap(in.readNBytes(32 << 10));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
