package heartwood.tools.certs;

import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import heartwood.tools.client.ClusterDir;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The certificates in the folder of {@code heartwood init}. Each change checks all files before it
 * writes one, and may be repeated after an interruption. Confined to one thread.
 */
public final class ClusterCertificates {
  /** The folder for former CAs, and for the folders of removed nodes. */
  public static final String RETIRED = "retired";

  static final String BUNDLE = "ca.crt";
  static final String NODE = "node.crt";

  private final Path directory;
  private final List<Path> nodes;

  public ClusterCertificates(ClusterDir cluster) {
    directory = cluster.path();
    nodes = cluster.nodeFolders();
  }

  /** The names that the certificates of all nodes have. */
  public List<String> commonNames() {
    List<Subject> all = nodes.stream().map(node -> Subject.read(node.resolve(NODE))).toList();
    return all.get(0).hosts().stream()
        .filter(host -> all.stream().allMatch(each -> each.has(host)))
        .toList();
  }

  /**
   * The subjects of the nodes, and of the cluster's clients whose keys are here, by their files.
   */
  Map<Path, Subject> subjects() {
    Map<Path, Subject> subjects = new LinkedHashMap<>();
    nodes.forEach(node -> subjects.put(node.resolve(NODE), Subject.read(node.resolve(NODE))));
    Authorities trusted = trustedBy(directory);
    for (Path folder : folders()) {
      for (Path file : certificatesIn(folder)) {
        List<X509Certificate> chain = PemFiles.read(file);
        if (chain.get(0).getBasicConstraints() < 0
            && Files.exists(PemFiles.keyOf(file))
            && trusted.haveSigned(chain)) {
          subjects.putIfAbsent(file, Subject.read(file));
        }
      }
    }
    return subjects;
  }

  void renew(CertificateAuthority authority, Map<Path, Subject> subjects, Instant until)
      throws IOException {
    List<X509Certificate> chain = authority.identity().chain();
    for (Path folder : folders()) {
      if (!trustedBy(folder).haveSigned(chain)) {
        throw Failure.failed(
            "%s lacks the CA of %s, so nothing was written. Change a CA with --new-ca."
                .formatted(folder.resolve(BUNDLE), directory.resolve(BUNDLE)));
      }
    }
    authority.issueAll(subjects, until);
    writeBundles(bundles(old -> leading(chain, old))); // The CA may have got a later expiry.
  }

  /** Makes all folders trust another CA too, which signs from now on. Needs no former key. */
  void addAuthority(CertificateAuthority next, Instant until) throws IOException {
    subjects().values().forEach(subject -> next.issue(subject, until)); // A trial.
    Map<Path, List<X509Certificate>> bundles =
        bundles(old -> leading(next.identity().chain(), old));
    Path own = directory.resolve(BUNDLE);
    retire(own);
    PemFiles.write(
        own, new Identity(Objects.requireNonNull(bundles.remove(own)), next.identity().key()));
    writeBundles(bundles);
  }

  private void retire(Path bundle) throws IOException {
    Path copy = unusedInRetired("ca", ".crt");
    PemFiles.write(copy, CertificateAuthority.chainIn(bundle));
    if (Files.exists(PemFiles.keyOf(bundle))) {
      Directories.sync(Files.copy(PemFiles.keyOf(bundle), PemFiles.keyOf(copy)));
    }
  }

  /** A numbered name in the folder {@link #RETIRED}, which this creates. */
  public Path unusedInRetired(String name, String suffix) throws IOException {
    PrivateFiles.createDirectories(directory.resolve(RETIRED));
    for (int number = 1; ; number++) {
      Path path = directory.resolve(RETIRED).resolve(name + "-" + number + suffix);
      if (!Files.exists(path)) {
        return path;
      }
    }
  }

  /** Removes the former CAs from all bundles, and returns them. An operator's other CAs stay. */
  Set<X509Certificate> dropFormerAuthorities() throws IOException {
    List<X509Certificate> chain = CertificateAuthority.chainIn(directory.resolve(BUNDLE));
    Authorities current = new Authorities(Set.of(chain.get(0)));
    for (Path file : subjects().keySet()) {
      if (!current.haveSigned(PemFiles.read(file))) {
        throw Failure.failed(file + " is still from an old CA. Run --renew first.");
      }
    }
    Set<X509Certificate> former = formerAuthorities();
    writeBundles(
        bundles(
            old -> leading(chain, old).stream().filter(each -> !former.contains(each)).toList()));
    return former;
  }

  /** The retired CAs that a bundle still has. */
  Set<X509Certificate> formerAuthorities() {
    Set<X509Certificate> former = new LinkedHashSet<>();
    certificatesIn(directory.resolve(RETIRED)).forEach(file -> former.addAll(PemFiles.read(file)));
    former.removeAll(CertificateAuthority.chainIn(directory.resolve(BUNDLE)));
    former.retainAll(bundles(old -> old).values().stream().flatMap(List::stream).toList());
    return former;
  }

  /** A bundle that begins with a chain, and has no other copies of its CAs. */
  private static List<X509Certificate> leading(
      List<X509Certificate> chain, List<X509Certificate> bundle) {
    Stream<X509Certificate> others =
        bundle.stream().filter(old -> chain.stream().noneMatch(each -> areCopies(each, old)));
    return Stream.concat(chain.stream(), others).toList();
  }

  private static boolean areCopies(X509Certificate one, X509Certificate other) {
    return one.getPublicKey().equals(other.getPublicKey())
        && one.getSubjectX500Principal().equals(other.getSubjectX500Principal());
  }

  private Map<Path, List<X509Certificate>> bundles(UnaryOperator<List<X509Certificate>> change) {
    Map<Path, List<X509Certificate>> bundles = new LinkedHashMap<>();
    for (Path folder : folders()) {
      bundles.put(folder.resolve(BUNDLE), change.apply(PemFiles.read(folder.resolve(BUNDLE))));
    }
    return bundles;
  }

  private static void writeBundles(Map<Path, List<X509Certificate>> bundles) throws IOException {
    for (Map.Entry<Path, List<X509Certificate>> each : bundles.entrySet()) {
      if (!PemFiles.read(each.getKey()).equals(each.getValue())) {
        PemFiles.write(each.getKey(), each.getValue());
      }
    }
  }

  /** The cluster's folder, and those in it that have a bundle but are not a CA's own. */
  private List<Path> folders() {
    Stream<Path> inner =
        Directories.list(directory).stream()
            .filter(
                folder ->
                    nodes.contains(folder)
                        || (Files.exists(folder.resolve(BUNDLE))
                            && !Files.exists(folder.resolve("ca.key"))));
    return Stream.concat(Stream.of(directory), inner).toList();
  }

  static Authorities trustedBy(Path folder) {
    return new Authorities(Set.copyOf(PemFiles.read(folder.resolve(BUNDLE))));
  }

  private static List<Path> certificatesIn(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    return Directories.list(folder).stream()
        .filter(file -> file.toString().endsWith(".crt"))
        .toList();
  }
}
