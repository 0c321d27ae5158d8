package heartwood.tools.certs;

import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code heartwood certs}: makes a CA, and certificates for nodes and clients. */
@Command(
    name = "certs",
    description = "Makes TLS certificates for nodes and clients, and a CA if DIR has none.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "It writes ca.crt, node.crt and client.crt, each with its key. A later run keeps the CA,"
          + " and replaces the certificates that it is asked for.",
      "",
      "Example: heartwood certs --out tls db1.example.org db2.example.org 10.0.0.3"
    })
public final class CertsCommand implements Callable<Integer> {
  private static final String FIRST_CLIENT = "client";

  @Spec private @Nullable CommandSpec spec;

  @Option(names = "--out", paramLabel = "DIR", required = true, description = "Where the files go.")
  private Path directory = Path.of("");

  @Option(
      names = "--ca",
      paramLabel = "DIR",
      description = "The directory of an existing CA, if it is not the one in --out.")
  private @Nullable Path authorityDirectory;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The name of the node's files, for a key of its own on each node. Default: node.")
  private String name = "node";

  @Option(names = "--client", paramLabel = "NAME", description = "Make this client's certificate.")
  private List<String> clients = List.of();

  @Option(names = "--days", paramLabel = "N", description = "How long they are valid: 365.")
  private int days = 365;

  @Parameters(
      paramLabel = "HOST",
      description =
          "The names and IP addresses under which clients reach the nodes. A name may begin with a wildcard. Loopback is always included.")
  private List<String> hosts = List.of();

  @Override
  public Integer call() throws IOException {
    requireValidArguments();
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    Path other = authorityDirectory;
    boolean isNew = other == null && !Files.exists(certificate(CertificateAuthority.NAME));
    CertificateAuthority authority =
        other == null
            ? CertificateAuthority.openOrCreate(directory)
            : CertificateAuthority.open(other).writingTo(directory);
    out.printf(
        "%s: %s%n",
        authority.certificateFile(),
        isNew ? "a new CA. Nodes do not need ca.key: keep it elsewhere." : "the existing CA.");
    Instant until = Instant.now().plus(Duration.ofDays(days));
    LocalDate lastDay = LocalDate.ofInstant(until, ZoneOffset.UTC);
    for (String client : isNew && clients.isEmpty() ? List.of(FIRST_CLIENT) : clients) {
      authority.issueForClient(client, until);
      out.printf("%s: for a client, until %s.%n", certificate(client), lastDay);
    }
    if (!hosts.isEmpty()) {
      authority.issueForNode(name, hosts, until);
      out.printf("%s: for %s, until %s.%n", certificate(name), String.join(" ", hosts), lastDay);
      if (other == null) {
        printDirectives(out);
      }
    }
    out.flush();
    return ExitCode.OK;
  }

  private Path certificate(String owner) {
    return CertificateAuthority.certificateFile(directory, owner);
  }

  private void printDirectives(PrintWriter out) {
    out.printf("%nDirectives for a node:%n");
    out.println("  tls-cert-file " + certificate(name).toAbsolutePath());
    out.println("  tls-key-file " + CertificateAuthority.keyFile(directory, name).toAbsolutePath());
    out.println("  tls-ca-cert-file " + certificate(CertificateAuthority.NAME).toAbsolutePath());
    out.println("  tls-clients require");
    out.println("  tls-admin require");
    out.println("  tls-peers require");
    out.println("Clients then need a certificate too, unless you add tls-auth-clients no.");
  }

  private void requireValidArguments() {
    if (hosts.isEmpty() && clients.isEmpty()) {
      throw Failure.usage("name at least one HOST, or a --client");
    }
    long maxDays = CertificateAuthority.LIFETIME.toDays();
    if (days < 1 || days > maxDays) {
      throw Failure.usage("--days " + days + " (expected: 1.." + maxDays + ")");
    }
    for (String host : hosts) {
      if (!CertificateAuthority.isHost(host.replaceFirst("^\\*\\.(?=.*[A-Za-z])", "any."))) {
        throw Failure.usage("'" + host + "' is not a host name or an IP address");
      }
    }
    requireFileName(name);
    clients.forEach(CertsCommand::requireFileName);
    if (name.equalsIgnoreCase(FIRST_CLIENT) || clients.stream().anyMatch(name::equalsIgnoreCase)) {
      throw Failure.usage("'" + name + "' cannot name both a node and a client");
    }
  }

  private static void requireFileName(String name) {
    if (!name.matches("\\w[\\w.@-]{0,63}") || name.equalsIgnoreCase(CertificateAuthority.NAME)) {
      throw Failure.usage(
          "'" + name + "' cannot name a certificate (expected: letters, digits and .-_@, not ca)");
    }
  }
}
