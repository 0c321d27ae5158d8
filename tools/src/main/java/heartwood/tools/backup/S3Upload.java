package heartwood.tools.backup;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Progress;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * Uploads an object of unknown size: in one request if it is small, otherwise in equal parts. S3
 * shows the object only when it is complete. A part is collected in a temporary file, because the
 * SDK reads it again for a retry. Confined to one thread.
 */
final class S3Upload implements Output {
  /** The name of the metadata by which an upload recognizes its own object. */
  private static final String MARK = "heartwood-upload";

  private static final int PRECONDITION_FAILED = 412;

  private final S3Storage storage;
  private final S3Client client;
  private final String name;
  private final String bucket;
  private final String key;
  private final boolean mayReplace;
  private final S3PartSizes sizes;
  private final String mark = UUID.randomUUID().toString();
  private final MessageDigest md5 = md5();
  private final FileChannel part;
  private final OutputStream stream = new BufferedOutputStream(new PartStream());
  private final List<CompletedPart> parts = new ArrayList<>();
  private long partBytes;

  /** Whether a request has failed for good. Then the abort is tried only once. */
  private boolean hasFailed;

  /** Null unless an upload in parts has begun and is not complete. */
  private @Nullable String uploadId;

  S3Upload(S3Storage storage, String name, boolean mayReplace, S3PartSizes sizes)
      throws IOException {
    this.storage = storage;
    this.name = name;
    this.mayReplace = mayReplace;
    this.sizes = sizes;
    partBytes = sizes.partBytes(0);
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
  public void expect(long bytes) {
    partBytes = sizes.partBytes(bytes);
  }

  @Override
  public void commit() throws IOException {
    stream.flush();
    String id = uploadId;
    if (id == null) {
      PutObjectRequest.Builder request =
          PutObjectRequest.builder()
              .bucket(bucket)
              .key(key)
              .metadata(Map.of(MARK, mark))
              .contentMD5(checksum());
      publish(
          ifNoneMatch ->
              sendPart(body -> client.putObject(request.ifNoneMatch(ifNoneMatch).build(), body)));
      return;
    }
    uploadPart();
    publish(ifNoneMatch -> complete(id, ifNoneMatch));
    uploadId = null;
  }

  /** The request that makes the object visible. */
  private interface LastRequest {
    void send(@Nullable String ifNoneMatch) throws IOException;
  }

  private void publish(LastRequest request) throws IOException {
    if (!mayReplace) {
      storage.requireFree(name); // Some services ignore the condition.
    }
    if (!call(() -> tryPublish(request, !mayReplace))) {
      throw storage.taken(name);
    }
  }

  /**
   * False if another object has the name. An earlier attempt may have succeeded without an answer.
   */
  private boolean tryPublish(LastRequest request, boolean isConditional) throws IOException {
    try {
      request.send(isConditional ? "*" : null);
      return true;
    } catch (S3Exception e) {
      if (isConditional && S3Fault.isUnsupported(e)) {
        return tryPublish(request, false);
      }
      boolean mayExist =
          e.statusCode() == PRECONDITION_FAILED || e.statusCode() == S3Storage.NOT_FOUND;
      HeadObjectResponse object = mayExist ? storage.head(name) : null;
      boolean isOurs =
          object != null
              && object.sdkHttpResponse().matchingHeaders("x-amz-meta-" + MARK).contains(mark);
      if (!isOurs && e.statusCode() != PRECONDITION_FAILED) {
        throw e;
      }
      return isOurs;
    }
  }

  private void complete(String id, @Nullable String ifNoneMatch) throws IOException {
    S3Storage.requireAnswered(
        client
            .completeMultipartUpload(
                end ->
                    end.bucket(bucket)
                        .key(key)
                        .uploadId(id)
                        .ifNoneMatch(ifNoneMatch)
                        .multipartUpload(all -> all.parts(parts)))
            .eTag());
  }

  private String begin() throws IOException {
    return S3Storage.requireAnswered(
        client
            .createMultipartUpload(
                begin -> begin.bucket(bucket).key(key).metadata(Map.of(MARK, mark)))
            .uploadId());
  }

  private void uploadPart() throws IOException {
    int number = parts.size() + 1;
    if (number > sizes.maxCount()) {
      sizes.onTooSmall(partBytes);
      throw new IOException(
          storage.describe(name)
              + " is far larger than expected: it exceeds "
              + sizes.maxCount()
              + " parts of "
              + Progress.bytesText(partBytes));
    }
    if (uploadId == null) {
      uploadId = call(this::begin);
    }
    UploadPartRequest request =
        UploadPartRequest.builder()
            .bucket(bucket)
            .key(key)
            .uploadId(uploadId)
            .partNumber(number)
            .contentMD5(checksum())
            .build();
    String tag =
        call(
            () ->
                S3Storage.requireAnswered(
                    sendPart(body -> client.uploadPart(request, body)).eTag()));
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    part.truncate(0);
  }

  private <T> T call(S3Retries.Request<T> request) throws IOException {
    try {
      return storage.call(name, request);
    } catch (IOException e) {
      hasFailed = true;
      throw e;
    }
  }

  private String checksum() {
    return Base64.getEncoder().encodeToString(md5.digest());
  }

  /** Sends a request whose body is the current part. */
  private <T> T sendPart(Function<RequestBody, T> request) throws IOException {
    return S3Body.send(part, storage.maxStall(), request);
  }

  @Override
  public void close() throws IOException {
    part.close();
    String id = uploadId;
    uploadId = null;
    if (id == null) {
      return;
    }
    S3Retries.Request<?> abort =
        () -> client.abortMultipartUpload(end -> end.bucket(bucket).key(key).uploadId(id));
    try {
      var unused = hasFailed ? abort.send() : call(abort);
    } catch (SdkException e) {
      throw new IOException(storage.describe(name) + ": the upload was not aborted", e);
    }
  }

  private final class PartStream extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        long freeBytes = partBytes - part.size();
        if (freeBytes == 0) {
          uploadPart();
        } else {
          int count =
              append(
                  ByteBuffer.wrap(bytes, offset + done, (int) Math.min(freeBytes, length - done)));
          md5.update(bytes, offset + done, count);
          done += count;
        }
      }
    }

    private int append(ByteBuffer bytes) throws IOException {
      try {
        return part.write(bytes);
      } catch (IOException e) {
        throw OutputFile.writeFailure(
            "a temporary file in " + System.getProperty("java.io.tmpdir"), e);
      }
    }
  }
}
