package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.testsupport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FetchAheadTest {
  @Test
  void smallFilesAreFetchedEarlyUpToALimitAndAllComeInOrder() throws IOException {
    S3Retries retries =
        new S3Retries(Duration.ZERO, Duration.ofMillis(1), TestNode.BOUND, text -> {});
    try (FakeS3 s3 = new FakeS3();
        Storage storage = s3.storage("bucket", "", retries, new S3PartSizes())) {
      List<ArchiveFile> files = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        int bytes = i + 1 + (i == 3 ? (int) FetchAhead.MAX_FILE_BYTES : 0);
        files.add(new ArchiveFile("", false, i, i + 1, i, i, bytes));
        s3.objects.put(files.get(i).name(), new byte[bytes]);
      }
      s3.objects.remove(files.get(49).name());

      try (FetchAhead ahead = new FetchAhead(storage, files)) {
        ahead.next().close();
        Await.until("the downloads", () -> s3.ranges.size() >= FetchAhead.MAX_FILES);
        assertThat(s3.ranges).hasSize(FetchAhead.MAX_FILES);

        for (ArchiveFile file : files.subList(1, 49)) {
          try (InputStream in = ahead.next()) {
            assertThat(in.readAllBytes().length).isEqualTo(file.bytes());
          }
        }
        assertThatThrownBy(ahead::next).hasMessageContainingAll(files.get(49).name(), "NoSuchKey");
      }
    }
  }
}
