package heartwood.tools.backup;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.tools.console.Output;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Uploads an object of unknown size: in one request if it is small, otherwise in parts. S3 shows
 * the object only when it is complete. A part is collected in a temporary file, because the SDK
 * reads it again for a retry. Confined to one thread.
 */
final class S3Upload implements Output {
  static final long FIRST_PART_BYTES = 8 << 20;

  /** S3 takes 10,000 parts of up to 5 GB. Doubling their size this often reaches 8 TB. */
  private static final int PARTS_PER_SIZE = 1000;

  private final S3Storage storage;
  private final S3Client client;
  private final String name;
  private final String bucket;
  private final String key;
  private final boolean mayReplace;
  private final MessageDigest md5 = md5();
  private final FileChannel part;
  private final OutputStream stream = new BufferedOutputStream(new PartStream());
  private final List<CompletedPart> parts = new ArrayList<>();

  /** Null unless an upload in parts has begun and is not complete. */
  private @Nullable String uploadId;

  S3Upload(S3Storage storage, String name, boolean mayReplace) throws IOException {
    this.storage = storage;
    this.name = name;
    this.mayReplace = mayReplace;
    client = storage.client();
    bucket = storage.bucket();
    key = storage.key(name);
    part =
        FileChannel.open(
            Files.createTempFile("heartwood-upload", null), READ, WRITE, DELETE_ON_CLOSE);
  }

  private static MessageDigest md5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e); // OpenJDK has it.
    }
  }

  @Override
  public OutputStream stream() {
    return stream;
  }

  @Override
  public void commit() throws IOException {
    stream.flush();
    String id = uploadId;
    if (id == null) {
      RequestBody body = body();
      String checksum = checksum();
      storage.call(
          name,
          () -> client.putObject(put -> put.bucket(bucket).key(key).contentMD5(checksum), body));
      return;
    }
    uploadPart();
    if (!mayReplace) {
      storage.requireFree(name); // The upload may have taken hours.
    }
    storage.call(
        name,
        () ->
            client.completeMultipartUpload(
                end ->
                    end.bucket(bucket)
                        .key(key)
                        .uploadId(id)
                        .multipartUpload(all -> all.parts(parts))));
    uploadId = null;
  }

  private void uploadPart() throws IOException {
    if (uploadId == null) {
      uploadId =
          storage
              .call(
                  name, () -> client.createMultipartUpload(begin -> begin.bucket(bucket).key(key)))
              .uploadId();
    }
    int number = parts.size() + 1;
    RequestBody body = body();
    String checksum = checksum();
    String tag =
        storage
            .call(
                name,
                () ->
                    client.uploadPart(
                        put ->
                            put.bucket(bucket)
                                .key(key)
                                .uploadId(uploadId)
                                .partNumber(number)
                                .contentMD5(checksum),
                        body))
            .eTag();
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    part.truncate(0);
  }

  private String checksum() {
    return Base64.getEncoder().encodeToString(md5.digest());
  }

  private RequestBody body() throws IOException {
    return RequestBody.fromContentProvider(this::rewound, part.size(), "application/octet-stream");
  }

  private InputStream rewound() {
    try {
      return new FilterInputStream(Channels.newInputStream(part.position(0))) {
        @Override
        public void close() {} // The file is used for the next part too.
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    part.close();
    String id = uploadId;
    uploadId = null;
    if (id != null) {
      storage.call(
          name,
          () -> client.abortMultipartUpload(abort -> abort.bucket(bucket).key(key).uploadId(id)));
    }
  }

  private final class PartStream extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    /** All parts of one size are equal, because some services require that. */
    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        long room = (FIRST_PART_BYTES << (parts.size() / PARTS_PER_SIZE)) - part.size();
        if (room == 0) {
          uploadPart();
        } else {
          int count =
              part.write(
                  ByteBuffer.wrap(bytes, offset + done, (int) Math.min(room, length - done)));
          md5.update(bytes, offset + done, count);
          done += count;
        }
      }
    }
  }
}
