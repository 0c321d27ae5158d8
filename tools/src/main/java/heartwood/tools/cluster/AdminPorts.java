package heartwood.tools.cluster;

import heartwood.server.config.Deployment;
import heartwood.server.config.MemberAddress;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.console.Failure;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.StatusSource;
import java.time.Duration;
import java.util.List;

/** Finds the admin ports for {@code status} and {@code watch}, and their login. Stateless. */
public final class AdminPorts {
  private static final String DEFAULT_PORTS = DefaultPorts.ofProcess().adminPorts();

  public static final String HINT = Deployment.CURRENT.dashboardAdvice();

  /** The first handshake of a JVM is slow. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private AdminPorts() {}

  /** Whether the tool has asked only the port that it tries without an address. */
  public static boolean isOnlyDefault(ClusterReports sight) {
    return sight.nodes().size() == 1
        && sight.nodes().get(0).address().equals("127.0.0.1:" + DEFAULT_PORTS);
  }

  public static StatusSource of(ClusterFiles files, String token) {
    return new StatusSource(files.adminAddresses(), token, files.adminTls())
        .orLogin(files.clients().get(0));
  }

  /** An address may be that of an admin port, or of a port for clients. */
  public static StatusSource of(TargetOptions nodes, String token) {
    List<ClientOptions> targets = nodes.all(MemberAddress::adminPort, DEFAULT_PORTS);
    List<String> addresses =
        targets.stream().map(each -> nodes.hasAddress() ? resolve(each) : each.address()).toList();
    ClientOptions login = targets.get(0);
    return new StatusSource(addresses, token(nodes, token), login.tls()).orLogin(login);
  }

  static Survey survey(ClusterFiles files, Duration timeout) {
    String token = StatusSource.environmentToken();
    StatusSource source =
        new StatusSource(files.adminAddresses(), token, files.adminTls(), timeout);
    return new Survey(source.orLogin(files.clients().get(0)), timeout);
  }

  /** The ports for clients name the admin ports, unless a folder does. */
  static Survey survey(TargetOptions nodes, Duration timeout) {
    List<ClientOptions> targets = nodes.all(MemberAddress::adminPort, DEFAULT_PORTS);
    List<String> addresses =
        nodes.isNamed() && !nodes.hasAddress()
            ? targets.stream().map(ClientOptions::address).toList()
            : List.of();
    ClientOptions login = targets.get(0);
    String token = token(nodes, StatusSource.environmentToken());
    return new Survey(
        new StatusSource(addresses, token, login.tls(), timeout).orLogin(login), timeout);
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

  private static String token(TargetOptions nodes, String given) {
    return given.isEmpty() ? nodes.folderToken() : given;
  }
}
