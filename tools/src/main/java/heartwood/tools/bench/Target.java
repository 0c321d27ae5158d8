package heartwood.tools.bench;

import java.util.List;

/**
 * A server that is measured. Immutable.
 *
 * @param name the name shown in the results
 * @param password empty for none
 * @param isEtcd whether it speaks etcd's protocol, and not Redis'
 * @param processes the server's processes if it was started for the measurement; otherwise empty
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
