package heartwood.tools.backup;

import heartwood.tools.console.Failure;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads an object, and resumes with a Range request if the connection breaks. The HTTP client
 * reports a broken connection as the end of the stream, so this class counts the bytes. Confined to
 * one thread.
 */
final class S3Download extends InputStream {
  private static final long UNKNOWN = -1;

  private final S3Storage storage;
  private final String name;
  private final long firstOffset;
  private @Nullable ResponseInputStream<GetObjectResponse> body;
  private long offset;

  /** Of the object whose first bytes were read. A chunked response has no size. */
  private long sizeBytes = UNKNOWN;

  private @Nullable String tag;

  S3Download(S3Storage storage, String name, long firstOffset) {
    this.storage = storage;
    this.name = name;
    this.firstOffset = firstOffset;
    offset = firstOffset;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    return offset == sizeBytes ? -1 : storage.call(name, () -> readOnce(bytes, from, length));
  }

  private int readOnce(byte[] bytes, int from, int length) throws IOException {
    try {
      ResponseInputStream<GetObjectResponse> in = body == null ? request() : body;
      int count = in.read(bytes, from, length);
      GetObjectResponse response = in.response();
      if (offset == firstOffset) {
        Long bodyBytes = response.contentLength();
        long omitted = response.contentRange() == null ? 0 : offset;
        sizeBytes = bodyBytes == null ? UNKNOWN : omitted + bodyBytes;
        tag = response.eTag();
      }
      if (count < 0) {
        if (offset != sizeBytes && (sizeBytes != UNKNOWN || offset == firstOffset)) {
          throw new EOFException("the download broke off at offset " + offset);
        }
        return count;
      }
      // Only a byte of the body shows that the headers were complete.
      if (!Objects.equals(tag, response.eTag())) {
        throw Failure.failed(storage.describe(name) + " was replaced while it was being read.");
      }
      offset += count;
      return count;
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private ResponseInputStream<GetObjectResponse> request() throws IOException {
    String range = offset == 0 ? null : "bytes=" + offset + "-";
    ResponseInputStream<GetObjectResponse> in =
        storage
            .client()
            .getObject(get -> get.bucket(storage.bucket()).key(storage.key(name)).range(range));
    body = in;
    if (in.response().contentRange() == null) { // A service may ignore Range.
      in.skipNBytes(offset);
    }
    return in;
  }

  @Override
  public void close() throws IOException {
    ResponseInputStream<GetObjectResponse> in = body;
    body = null;
    if (in != null && offset == sizeBytes) {
      in.close(); // The connection can be used again.
    } else if (in != null) {
      in.abort();
    }
  }
}
