package heartwood.tools.cluster;

import heartwood.server.config.Deployment;
import heartwood.server.config.MemberAddress;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.console.Failure;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.StatusSource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Finds the admin ports for {@code status} and {@code watch}, and their login. Stateless. */
public final class AdminPorts {
  /** That of the first node of a local cluster. */
  private static final int DEFAULT_PORT = 7301;

  public static final String HINT = Deployment.CURRENT.dashboardAdvice();

  /** The first handshake of a JVM is slow. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private AdminPorts() {}

  /** Whether the tool has asked only the port that it tries without an address. */
  public static boolean isOnlyDefault(ClusterReports sight) {
    return sight.nodes().size() == 1
        && sight.nodes().get(0).address().equals("127.0.0.1:" + DEFAULT_PORT);
  }

  public static StatusSource of(ClusterFiles files, String token) {
    return new StatusSource(files.adminAddresses(), token, files.adminTls())
        .orLogin(files.clients().get(0));
  }

  /** An address may be that of an admin port, or of a port for clients. */
  public static StatusSource of(TargetOptions nodes, String token) {
    List<ClientOptions> targets = nodes.all(MemberAddress::adminPort, DEFAULT_PORT);
    List<String> addresses =
        targets.stream().map(each -> nodes.hasAddress() ? resolve(each) : each.address()).toList();
    return source(addresses, targets.get(0), nodes, token);
  }

  /** Asks the ports for clients, unless a folder has named them. */
  static StatusSource behind(List<ClientOptions> targets, TargetOptions nodes, String token) {
    if (nodes.isNamed() && !nodes.hasAddress()) {
      return of(nodes, token);
    }
    List<String> addresses =
        targets.stream()
            .map(target -> MemberStatus.adminAddress(target.withTimeout(TIMEOUT)))
            .filter(Objects::nonNull)
            .toList();
    return source(addresses, targets.get(0), nodes, token);
  }

  private static String resolve(ClientOptions target) {
    MemberStatus member = MemberStatus.ask(target.withTimeout(TIMEOUT));
    if (member.refusesLogin()) {
      throw Failure.failed("unknown: " + target.address() + ": " + member.problem() + ".");
    }
    if (!member.isReachable()) {
      return target.address();
    }
    String address = MemberStatus.adminAddress(target.withTimeout(TIMEOUT));
    if (address == null) {
      throw Failure.failed("unknown: " + target.address() + " names no admin port. " + HINT);
    }
    return address;
  }

  static StatusSource source(
      List<String> addresses, ClientOptions login, TargetOptions nodes, String token) {
    return new StatusSource(addresses, token.isEmpty() ? nodes.folderToken() : token, login.tls())
        .orLogin(login);
  }
}
