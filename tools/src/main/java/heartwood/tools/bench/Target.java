package heartwood.tools.bench;

import heartwood.tools.client.ClientOptions;
import java.util.List;

/**
 * A server that is measured. Immutable.
 *
 * @param name the name shown in the results
 * @param isEtcd whether it speaks etcd's protocol, and not Redis'
 * @param processes the server's processes if it was started for the measurement; otherwise empty
 */
record Target(String name, ClientOptions client, boolean isEtcd, List<ProcessHandle> processes) {
  static Target redis(String name, ClientOptions client) {
    return new Target(name, client, false, List.of());
  }

  Target withProcesses(List<ProcessHandle> started) {
    return new Target(name, client, isEtcd, started);
  }
}
