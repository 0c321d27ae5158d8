package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.tools.console.Output;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class S3StorageTest {
  private final FakeS3 s3 = new FakeS3();
  private final Storage storage = s3.storage("bucket", "shop");

  S3StorageTest() throws IOException {}

  @AfterEach
  void close() {
    storage.close();
    s3.close();
  }

  @Test
  void objectsAreWrittenListedReadAndDeleted() throws IOException {
    s3.objects.put("shop-other/c", new byte[1]);
    write("x/a", new byte[] {1, 2});
    write("x/b", new byte[] {3});

    assertThat(storage.list()).isEqualTo(Map.of("x/a", 2L, "x/b", 1L));
    try (InputStream in = storage.open("x/a")) {
      assertThat(in.readAllBytes()).containsExactly(1, 2);
    }
    assertThatThrownBy(() -> write("x/a", new byte[1]))
        .hasMessageContaining("s3://bucket/shop/x/a exists");
    storage.delete("x/a");
    assertThat(storage.exists("x/a")).isFalse();
  }

  @Test
  void largeObjectIsUploadedInPartsWithARetry() throws IOException {
    byte[] bytes = new byte[(int) S3Upload.FIRST_PART_BYTES + 10_000];
    new Random(1).nextBytes(bytes);
    s3.failingPuts.set(1);

    write("large", bytes);

    assertThat(s3.objects.get("shop/large")).isEqualTo(bytes);
  }

  @Test
  void unfinishedUploadLeavesNothing() throws IOException {
    try (Output output = storage.create("large", false)) {
      output.stream().write(new byte[(int) S3Upload.FIRST_PART_BYTES + 1]);
      assertThat(s3.uploads).hasSize(1);
    }

    assertThat(s3.uploads).isEmpty();
    assertThat(s3.objects).isEmpty();
  }

  @Test
  void failureNamesTheLocationAndTheStatus() {
    try (Storage missing = s3.storage("other", "shop")) {
      assertThatThrownBy(missing::list)
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll("s3://other/shop", "HTTP 404");
    }
  }

  @Test
  void archiveIsFoundWithRightsOnlyBelowItsPrefix() throws IOException {
    s3.missingStatus.set(403);
    assertThatThrownBy(() -> Restorer.isFile(storage)).hasMessageContaining("HTTP 403");

    s3.objects.put("shop/" + new ArchiveFile("", true, 1, 2, 3, 4, 1).name(), new byte[1]);

    assertThat(Restorer.isFile(storage)).isFalse();
  }

  private void write(String name, byte[] bytes) throws IOException {
    try (Output output = storage.create(name, false)) {
      output.stream().write(bytes);
      output.commit();
    }
  }
}
