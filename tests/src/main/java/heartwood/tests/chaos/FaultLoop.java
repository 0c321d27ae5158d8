package heartwood.tests.chaos;

import heartwood.tests.chaos.FaultPlan.Fault;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Unchecked;
import heartwood.tools.proxy.FaultProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/**
 * Runs workloads through faults, and then checks them. {@link ChaosRun} gives it timed faults from
 * a seed, and a test gives it {@linkplain Fault#paced paced} ones. Confined to one thread.
 */
public final class FaultLoop {
  /** Receives the results. */
  interface Listener {
    /** The loop goes on unless this throws. */
    void onFailure(String what, Throwable cause);

    /** Called after a fault has ended. The next one begins when this returns. */
    default void afterFault(Fault fault, FaultEvent event) {}

    default void onChecked(CheckedLoad load) {}
  }

  private final FaultInjector injector;
  private final List<CheckedLoad> loads;
  private final Listener listener;

  FaultLoop(FaultInjector injector, List<CheckedLoad> loads, Listener listener) {
    this.injector = injector;
    this.loads = loads;
    this.listener = listener;
  }

  /**
   * Injects paced faults, closes and checks the workloads, and compares the nodes' states. Throws
   * at the first failure. {@code -Drounds=100} repeats the list.
   */
  public static void run(List<FaultForm> forms, CheckedLoad... loads) throws IOException {
    LocalCluster cluster = loads[0].cluster;
    try (FaultProxy proxy = new FaultProxy(0);
        SmallDisks disks = new SmallDisks()) {
      Workload workload = new Workload(System::nanoTime, false);
      FaultInjector injector = new FaultInjector(cluster, workload, proxy, disks, System::nanoTime);
      FaultLoop loop = new FaultLoop(injector, List.of(loads), Assertions::fail);
      loop.inject(FaultPlan.paced(forms, Integer.getInteger("rounds", 1)), () -> false);
      loop.finish();
    } finally {
      Assertions.assertAll(Stream.of(loads).map(load -> load::close));
    }
    cluster.awaitEqualStates();
  }

  /** Injects the faults in order, until the plan ends or the time is up. */
  void inject(FaultPlan plan, BooleanSupplier isTimeUp) {
    for (Fault fault : plan.faults()) {
      if (isTimeUp.getAsBoolean()) {
        return;
      }
      // A timed fault may follow before the cluster has recovered, so it waits for no workload.
      List<CheckedLoad> awaited = fault.isPaced() ? loads : List.of();
      tryStep(
          fault.form().words(),
          () -> {
            CheckedLoad.awaitAll(awaited, CheckedLoad::progress);
            listener.afterFault(fault, injector.inject(fault, awaited));
            for (CheckedLoad load : awaited) {
              load.checkAfterFault();
            }
          });
    }
  }

  /** Each workload must make progress again. All are closed before the first is checked. */
  void finish() {
    List<CheckedLoad> sound = new ArrayList<>(loads);
    sound.removeIf(load -> !tryStep(load.name(), () -> closeAfterProgress(load)));
    for (CheckedLoad load : sound) {
      if (tryStep(load.name(), load::check)) {
        listener.onChecked(load);
      }
    }
  }

  private static void closeAfterProgress(CheckedLoad load) {
    try (load) {
      load.awaitProgress();
    }
  }

  private boolean tryStep(String what, Unchecked.Task step) {
    try {
      step.run();
      return true;
    } catch (IOException | AssertionError e) {
      listener.onFailure(what + ": " + e.getMessage(), e);
      return false;
    }
  }
}
