package heartwood.tests.docs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Location;
import com.sun.jdi.Method;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A debugger passes the methods that architecture.md lists, in the order of that page. */
@Tag("slow")
@Tag("long")
final class RequestPathsTest {
  private static final Pattern STEP = Pattern.compile("(?m)^\\|[^|]*\\| `(\\w+\\.\\w+)` \\|");
  private static final int WAIT_MILLIS = 60_000;

  @Test
  void debuggerStopsAtTheDocumentedSteps() throws Exception {
    try (LocalCluster cluster = ClusterLayout.of(1).asProcesses().start()) {
      VirtualMachine node = restartInDebugger(cluster);
      try (RawConnection client = cluster.connect(1)) {
        requirePath(node, "## The write path", client, "SET", "user:1", "alice");
        requirePath(node, "## The read path", client, "GET", "user:1");
      } finally {
        node.dispose();
      }
    }
  }

  private static VirtualMachine restartInDebugger(LocalCluster cluster) throws Exception {
    ListeningConnector debugger =
        Bootstrap.virtualMachineManager().listeningConnectors().stream()
            .filter(each -> each.transport().name().equals("dt_socket"))
            .findFirst()
            .orElseThrow();
    Map<String, Connector.Argument> options = debugger.defaultArguments();
    Map.of("localAddress", "127.0.0.1", "port", "0", "timeout", "" + WAIT_MILLIS)
        .forEach((name, value) -> requireNonNull(options.get(name)).setValue(value));
    String address = debugger.startListening(options);
    try {
      FutureTask<VirtualMachine> attached = new FutureTask<>(() -> debugger.accept(options));
      new Thread(attached, "debugger").start();
      String port = address.substring(address.lastIndexOf(':'));
      cluster.restart(1, "-Xrunjdwp:transport=dt_socket,suspend=n,address=127.0.0.1" + port);
      return attached.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } finally {
      debugger.stopListening(options);
    }
  }

  private static void requirePath(
      VirtualMachine node, String heading, RawConnection client, String... command)
      throws IOException, InterruptedException {
    List<String> steps =
        STEP.matcher(DocPages.section("internals/architecture.md", heading))
            .results()
            .map(each -> each.group(1))
            .toList();
    assertThat(steps).hasSizeGreaterThan(5);
    client.call(command); // Loads the classes.
    steps.forEach(step -> setBreakpoints(node, step));

    client.send(command);
    client.flush();
    List<String> passed = new ArrayList<>();
    // The node's own work, such as a sweep, passes some of the methods too.
    for (int next = 0; next < steps.size(); ) {
      EventSet events = node.eventQueue().remove(WAIT_MILLIS);
      assertThat(events).as("a stop at %s, after %s", steps.get(next), passed).isNotNull();
      for (Event event : events) {
        if (event instanceof BreakpointEvent stop) {
          passed.add(nameOf(stop.location()));
          next += next < steps.size() && nameOf(stop.location()).equals(steps.get(next)) ? 1 : 0;
        }
      }
      if (next == steps.size()) {
        node.eventRequestManager().deleteAllBreakpoints();
      }
      events.resume();
    }
    node.resume();
    client.receive();
  }

  private static void setBreakpoints(VirtualMachine node, String step) {
    String[] names = step.split("\\.", 2);
    List<Method> methods =
        node.allClasses().stream()
            .filter(each -> each.name().matches("heartwood\\..*\\." + names[0]))
            .flatMap((ReferenceType each) -> each.methodsByName(names[1]).stream())
            .filter(each -> !each.isAbstract())
            .toList();
    assertThat(methods).as(step).isNotEmpty();
    for (Method method : methods) {
      BreakpointRequest request =
          node.eventRequestManager().createBreakpointRequest(method.location());
      request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
      request.enable();
    }
  }

  private static String nameOf(Location location) {
    String type = location.declaringType().name();
    return type.substring(type.lastIndexOf('.') + 1) + "." + location.method().name();
  }
}
