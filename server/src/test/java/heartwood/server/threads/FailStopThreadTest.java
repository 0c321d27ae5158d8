package heartwood.server.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailStopThreadTest {
  private final LinkedBlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final FailStopThread thread = new FailStopThread(Thread::new, failures::add);

  @AfterEach
  void close() {
    thread.shutdownNow();
  }

  @Test
  void noTaskRunsAfterAFailedTask() throws Exception {
    List<String> done = new ArrayList<>();
    RuntimeException failure = new IllegalStateException("a row is damaged");

    thread.execute(() -> done.add("before"));
    thread.execute(
        () -> {
          throw failure;
        });
    thread.execute(() -> done.add("behind"));
    Future<?> awaited = thread.submit(() -> done.add("submitted"));

    assertThatThrownBy(awaited::get).isInstanceOf(CancellationException.class);
    assertThat(failures).containsExactly(failure);
    thread.shutdown();
    assertThat(thread.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    assertThat(done).containsExactly("before");
    assertThat(thread.hasEndedInOrder()).isFalse();
  }

  @Test
  void threadHasNotEndedWhileItsLastTaskRuns() throws Exception {
    Semaphore finish = new Semaphore(0);
    thread.execute(finish::acquireUninterruptibly);
    thread.shutdown();
    assertThat(thread.hasEndedInOrder()).isFalse();

    finish.release();

    assertThat(thread.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    assertThat(thread.hasEndedInOrder()).isTrue();
  }

  @Test
  void failureOfAnAwaitedTaskGoesToItsCaller() throws Exception {
    Future<?> failing =
        thread.submit(
            () -> {
              throw new IllegalStateException("a row is damaged");
            });

    assertThatThrownBy(failing::get).isInstanceOf(ExecutionException.class);
    assertThat(thread.submit(() -> "goes on").get()).isEqualTo("goes on");
    assertThat(failures).isEmpty();
  }

  @Test
  void tasksRunInlineWhileTheThreadIsIdleAndNeverOverlap() throws Exception {
    List<String> done = new ArrayList<>();

    boolean stoodIn =
        thread.tryStandIn(
            () -> {
              Thread self = Thread.currentThread();
              thread.execute(() -> done.add("behind, on " + (Thread.currentThread() == self)));
              assertThat(thread.tryStandIn(() -> done.add("inside"))).isFalse();
              done.add("first");
            });

    assertThat(stoodIn).isTrue();
    thread.submit(() -> done.add("last")).get();
    assertThat(done).containsExactly("first", "behind, on false", "last");
  }

  @Test
  void noTaskRunsInlineWhileAnotherRuns() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    Future<?> running =
        thread.submit(
            () -> {
              begun.countDown();
              end.await();
              return "done";
            });
    begun.await();

    assertThat(thread.tryStandIn(() -> {})).isFalse();

    end.countDown();
    assertThat(running.get()).isEqualTo("done");
  }

  @Test
  void failureOfAnInlineTaskStopsTheThread() throws Exception {
    RuntimeException failure = new IllegalStateException("a row is damaged");

    thread.tryStandIn(
        () -> {
          throw failure;
        });

    assertThat(failures).containsExactly(failure);
    Future<?> behind = thread.submit(() -> "not run");
    assertThatThrownBy(behind::get).isInstanceOf(CancellationException.class);
  }
}
