package heartwood.tests.cluster;

import heartwood.testsupport.OpenBuffers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetectorFactory;
import io.netty.util.ResourceLeakTracker;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import org.jspecify.annotations.Nullable;

/**
 * Reports Netty's buffers to {@link OpenBuffers}. {@code NodeLogs} loads this class by its name
 * before the first test, because most modules that use {@code NodeLogs} have no Netty. Thread-safe.
 */
final class BufferTracking extends ResourceLeakDetectorFactory {
  static {
    setResourceLeakDetectorFactory(new BufferTracking());
  }

  private BufferTracking() {}

  @Override
  @SuppressWarnings("deprecation") // It is the factory's only abstract method.
  public <T> ResourceLeakDetector<T> newResourceLeakDetector(
      Class<T> resource, int samplingInterval, long maxActive) {
    return resource == ByteBuf.class
        ? new Detector<>(resource)
        : new ResourceLeakDetector<>(resource, samplingInterval);
  }

  private static final class Detector<T> extends ResourceLeakDetector<T> {
    Detector(Class<T> resource) {
      super(resource, 1);
    }

    @Override
    public @Nullable ResourceLeakTracker<T> track(T buffer) {
      Runnable onRelease = isExempt() || isConstant(buffer) ? null : OpenBuffers.track(buffer);
      return onRelease == null ? null : new Tracker<>(onRelease);
    }

    /** Netty's codecs keep unpooled buffers in static fields, for the life of the JVM. */
    private static boolean isConstant(Object buffer) {
      return buffer instanceof ByteBuf bytes
          && bytes.alloc() instanceof UnpooledByteBufAllocator
          && StackWalker.getInstance()
              .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }

    /**
     * Lettuce's buffers are not ours. And a loop that stops has already closed its channels, so it
     * never closes one that a last task opens.
     */
    private static boolean isExempt() {
      EventExecutor loop = ThreadExecutorMap.currentExecutor();
      return (loop != null && loop.isShuttingDown())
          || Thread.currentThread().getName().startsWith("lettuce-");
    }
  }

  private record Tracker<T>(Runnable onRelease) implements ResourceLeakTracker<T> {
    @Override
    public void record() {}

    @Override
    public void record(Object hint) {}

    @Override
    public boolean close(T buffer) {
      onRelease.run();
      return true;
    }
  }
}
