package heartwood.tools.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Sends a file as the body of one request, and gives up when the service stops reading it.
 *
 * <p>A write to a socket has no timeout, and the SDK cannot close a TLS connection while such a
 * write blocks. So the request runs on its own thread. If that thread is abandoned, it reads no
 * more of the file, and ends with its connection.
 */
final class S3Body {
  private final FileChannel file;
  private volatile long lastReadNanos = System.nanoTime();
  private volatile boolean isEnded;

  private S3Body(FileChannel file) {
    this.file = file;
  }

  /**
   * @throws IOException if the request has read nothing for {@code maxStall}
   */
  static <T> T send(FileChannel file, Duration maxStall, Function<RequestBody, T> request)
      throws IOException {
    S3Body body = new S3Body(file);
    RequestBody content =
        RequestBody.fromContentProvider(body::open, file.size(), "application/octet-stream");
    FutureTask<T> response = new FutureTask<>(() -> request.apply(content));
    Thread thread = new Thread(response, "s3-upload");
    thread.setDaemon(true);
    thread.start();
    try {
      return body.await(response, maxStall);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IllegalStateException("the upload's thread has failed", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw AbortedException.create("interrupted", e);
    } finally {
      body.isEnded = true;
    }
  }

  private <T> T await(FutureTask<T> response, Duration maxStall)
      throws IOException, ExecutionException, InterruptedException {
    while (true) {
      long since = lastReadNanos;
      try {
        return response.get(since + maxStall.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (since == lastReadNanos) {
          throw new IOException("the upload has stalled for " + maxStall.toSeconds() + "s");
        }
      }
    }
  }

  private InputStream open() {
    return new InputStream() {
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        if (isEnded) {
          throw new IOException("the request was abandoned");
        }
        lastReadNanos = System.nanoTime();
        int count = file.read(ByteBuffer.wrap(bytes, offset, length), position);
        position += Math.max(0, count);
        return count;
      }
    };
  }
}
