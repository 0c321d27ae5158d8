package heartwood.tests.compat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A named client that repeats one command until it is closed, for the Activity screen to find. */
final class BusyClient implements AutoCloseable {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final RawConnection connection;
  private boolean isLoggedIn;

  /** The user's password must be its name. */
  BusyClient(
      LocalCluster cluster, int node, String user, String name, int pauseMillis, String... command)
      throws IOException {
    connection = cluster.connect(node);
    thread.scheduleWithFixedDelay(
        () -> step(user, name, command), 0, pauseMillis, TimeUnit.MILLISECONDS);
  }

  private void step(String user, String name, String[] command) {
    if (isLoggedIn) {
      connection.ask(command);
    } else { // A follower may not have the user yet.
      isLoggedIn =
          RawConnection.errorOf(connection.ask("HELLO", "2", "AUTH", user, user, "SETNAME", name))
              == null;
    }
  }

  @Override
  public void close() throws IOException {
    thread.shutdownNow();
    connection.close();
  }
}
