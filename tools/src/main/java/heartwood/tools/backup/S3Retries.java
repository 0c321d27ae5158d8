package heartwood.tools.backup;

import heartwood.tools.client.RejectedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import software.amazon.awssdk.core.exception.SdkException;

/** Repeats requests to S3 while their failure may pass, and reports each attempt. Thread-safe. */
final class S3Retries {
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Throws an {@code IOException} if the answer is incomplete. It must be safe to repeat. */
  interface Request<T> {
    T send() throws IOException;
  }

  private final Duration limit;
  private final Duration firstPause;
  private final Duration maxStall;
  private final Consumer<String> notices;

  /** Credentials that were found once are probably missing because their issuer is down. */
  private volatile boolean hasSucceeded;

  /**
   * @param limit for how long a request is repeated after its first failure
   * @param maxStall an upload that makes no progress for so long has failed
   */
  S3Retries(Duration limit, Duration firstPause, Duration maxStall, Consumer<String> notices) {
    this.limit = limit;
    this.firstPause = firstPause;
    this.maxStall = maxStall;
    this.notices = notices;
  }

  Duration maxStall() {
    return maxStall;
  }

  /**
   * @param subject the address of the object, for messages
   * @param region the region that the request is signed for
   * @throws RejectedException if the credentials or the certificates do not fit
   */
  <T> T send(String subject, String region, Request<T> request) throws IOException {
    long deadline = 0;
    long pauseNanos = firstPause.toNanos();
    for (int attempt = 1; ; attempt++) {
      S3Fault fault;
      try {
        T result = request.send();
        hasSucceeded = true;
        return result;
      } catch (SdkException | IOException | UncheckedIOException e) {
        fault = new S3Fault(e, region);
      }
      if (attempt == 1) {
        deadline = System.nanoTime() + limit.toNanos();
      }
      long leftNanos = deadline - System.nanoTime();
      String message = subject + ": " + fault.reason();
      if (leftNanos <= 0 || !(fault.mayPass() || (hasSucceeded && fault.lacksCredentials()))) {
        message += attempt == 1 ? "" : ". Gave up after " + attempt + " attempts";
        throw fault.isRejection()
            ? new RejectedException(message, fault.cause())
            : new IOException(message, fault.cause());
      }
      notices.accept(
          message + ". Retrying for up to " + TimeUnit.NANOSECONDS.toSeconds(leftNanos) + "s");
      pause(Math.min(leftNanos, ThreadLocalRandom.current().nextLong(pauseNanos / 2, pauseNanos)));
      pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    }
  }

  private static void pause(long nanos) throws InterruptedIOException {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
