package heartwood.tools.bench;

import java.util.List;

/**
 * A server that is measured. Immutable.
 *
 * @param name as it stands in the results
 * @param password empty for none
 * @param isEtcd whether it speaks etcd's protocol, and not Redis'
 * @param processes those of a server that was started for the measurement; empty for another
 */
record Target(
    String name,
    String host,
    int port,
    String password,
    boolean isEtcd,
    List<ProcessHandle> processes) {
  static Target redis(String name, String host, int port, String password) {
    return new Target(name, host, port, password, false, List.of());
  }

  Target withProcesses(List<ProcessHandle> started) {
    return new Target(name, host, port, password, isEtcd, started);
  }
}
