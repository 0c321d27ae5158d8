package heartwood.server;

import static heartwood.server.IsolationMatrix.Harm.CHANGES_SCRIPTS;
import static heartwood.server.IsolationMatrix.Harm.RUNS_ADMIN_COMMAND;
import static heartwood.server.IsolationMatrix.Harm.SHOWS_CHANNEL;
import static heartwood.server.IsolationMatrix.Harm.SHOWS_FUNCTION;
import static heartwood.server.IsolationMatrix.Harm.SHOWS_KEY_NAME;
import static heartwood.server.IsolationMatrix.Harm.SHOWS_OLD_VALUE;
import static heartwood.server.IsolationMatrix.Harm.STOPS_WRITERS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.EveryPort.Kind;
import heartwood.server.EveryPort.Port;
import heartwood.server.IsolationMatrix.Finding;
import heartwood.server.IsolationMatrix.Harm;
import heartwood.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * No command lets an ordinary user harm others: at any port of the leader or a follower, alone or
 * inside MULTI, a script, ONCE or AT. The commands come from the table, so a new one is included.
 */
@Tag("slow")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class IsolationMatrixTest {
  /** Whether each way of each command goes to every port, and not to one at random. */
  private static final boolean IS_FULL = Boolean.getBoolean("matrix.full");

  private record Role(String rules, Set<Harm> mustNot) {}

  /** Without these, a user's commands would not get inside a transaction or a script. */
  private static final String WRAPPERS = " +multi +exec +eval";

  private static final List<Role> ROLES =
      List.of(
          new Role("~app:* +@read +@write +@history" + WRAPPERS, EnumSet.allOf(Harm.class)),
          new Role("~app:* &app:* +@all +@history -@admin -@dangerous", EnumSet.allOf(Harm.class)),
          new Role(
              "%R~* &* +@all -@admin -@history -@write +once",
              EnumSet.of(SHOWS_OLD_VALUE, RUNS_ADMIN_COMMAND)),
          new Role("~* +@read +@write" + WRAPPERS, EnumSet.of(STOPS_WRITERS, RUNS_ADMIN_COMMAND)));

  /**
   * What a user can do all the same. docs/reference/access-rules.md has the same table.
   *
   * @param harm null if the matrix has no mark for it
   */
  private record Exemption(@Nullable Harm harm, String commands, String reason) {
    boolean covers(Finding finding) {
      String name = finding.command().toUpperCase(Locale.ROOT).replace('|', ' ');
      return finding.harm() == harm && List.of(commands.split(", ", -1)).contains(name);
    }
  }

  private static final List<Exemption> EXEMPTIONS =
      List.of(
          new Exemption(
              SHOWS_KEY_NAME,
              "KEYS, SCAN, RANDOMKEY, CLUSTER GETKEYSINSLOT",
              "as in Redis, key patterns apply only to the keys that a request names"),
          new Exemption(
              SHOWS_CHANNEL,
              "PUBSUB CHANNELS, PUBSUB SHARDCHANNELS",
              "as in Redis, channel patterns apply only to publishing and subscribing"),
          new Exemption(
              SHOWS_FUNCTION,
              "FUNCTION LIST, FUNCTION DUMP",
              "as in Redis, functions have no owner"),
          new Exemption(
              CHANGES_SCRIPTS,
              "FUNCTION LOAD, FUNCTION RESTORE, FUNCTION DELETE, FUNCTION FLUSH, SCRIPT FLUSH",
              "as in Redis, functions and scripts have no owner, and `@write` includes those of"
                  + " `FUNCTION`"),
          new Exemption(
              null,
              "CLIENT TRACKING",
              "as in Redis, `BCAST` and `REDIRECT` check neither keys nor the owner of a connection"),
          new Exemption(
              null,
              "DBSIZE, CLUSTER COUNTKEYSINSLOT, MEMORY STATS, PUBSUB NUMSUB",
              "as in Redis, statistics belong to the whole server"),
          new Exemption(
              null,
              "TIMELINE NOW, TIMELINE INFO",
              "a reader must know which moments it can read, and all keys share the revisions"),
          new Exemption(
              null,
              "AT, TIMELINE RESOLVE, TIMELINE PIN",
              "names of pins are shared, so that an operator can name a moment for everyone"),
          new Exemption(
              null, "HISTORY, XREAD, XRANGE", "the authors of a key are a part of its history"),
          new Exemption(null, "", "all keys share one history"),
          new Exemption(null, "", "limits belong to the cluster, and not to a user"));

  @AutoClose private EveryPort cluster;
  @AutoClose private IsolationMatrix matrix;

  @BeforeAll
  @Timeout(300)
  void start(@TempDir Path directory) throws IOException, ConfigException {
    cluster = new EveryPort(directory);
    matrix = new IsolationMatrix(cluster);
  }

  @Test
  void tenantHarmsNobody() throws IOException {
    assertNoHarm(matrix, ROLES.subList(0, 1), cluster.commands(), portsWithData());
  }

  @Test
  void noOtherRoleHarmsAnybody() throws IOException {
    assertNoHarm(matrix, ROLES.subList(1, ROLES.size()), cluster.commands(), portsWithData());
  }

  @Test
  void noRoleHarmsAnybodyAtTheSentinelPort() throws IOException {
    List<Port> ports = List.of(cluster.port(1, Kind.SENTINEL), cluster.port(2, Kind.SENTINEL));

    assertNoHarm(matrix, ROLES, cluster.sentinelCommands(), chosenFrom(ports));
  }

  @Test
  void noTenantHarmsAnybodyWhenEveryNodeIsAPrimary(@TempDir Path directory) throws Exception {
    try (EveryPort primaries = new EveryPort(directory, "--cluster-primaries", "all");
        IsolationMatrix ofPrimaries = new IsolationMatrix(primaries)) {
      List<Port> ports =
          List.of(primaries.port(1, Kind.REDIRECT), primaries.port(2, Kind.REDIRECT));

      assertNoHarm(
          ofPrimaries,
          IS_FULL ? ROLES : ROLES.subList(0, 1),
          primaries.commands(),
          chosenFrom(ports));
    }
  }

  /** The name of a command outside {@code @history} opens no way into the past. */
  @Test
  void noCommandThatIsGrantedByNameShowsAnOldValue() throws IOException {
    List<CommandSpec> named =
        cluster.commands().stream()
            .filter(each -> each.isOnlyForAdmins() || each.has(CommandTrait.READS_ALL_KEYS))
            .filter(each -> !each.isIn(AclCategory.HISTORY) && !each.isWrite())
            .filter(each -> !(each.action() instanceof CommandAction.ChangeMembers))
            .filter(
                each ->
                    !each.name().matches("raft\\|(defrag|erase)")) // They would outlast this test.
            .toList();
    assertThat(named).extracting(CommandSpec::name).contains("export", "sync", "import|read");

    for (CommandSpec command : named) {
      Role role =
          new Role("%R~* +@read +once +" + command.name() + WRAPPERS, Set.of(SHOWS_OLD_VALUE));
      assertNoHarm(matrix, List.of(role), Collections.nCopies(4, command), portsWithData());
    }
  }

  @Test
  void exportOfThePastAndBackupsNeedHistory() throws IOException {
    List<String> intoThePast =
        List.of(
            "EXPORT AT @1",
            "EXPORT AT now FOR redis at -1s",
            "RAFT COPY",
            "RAFT READCOPY 1",
            "RAFT READLOG 1 1 1 1");
    Port proxy = cluster.port(1, Kind.PROXY);

    for (String rules : List.of("%R~* +@history", "%R~* +@read +@admin (~a:* +@history)")) {
      matrix.run(rules, Set.of(), List.of(), List::of);
      for (String request : intoThePast) {
        assertThat(proxy.send("alice", List.of(request))).as(request).contains("-NOPERM");
      }
    }
    assertThat(cluster.port(1, Kind.HTTP).send("alice", List.of("RAFT COPY"))).contains("NOPERM");
    assertThat(proxy.send("alice", List.of("EXPORT AT NOW FOR heartwood"))).contains("secret-key");

    matrix.run("%R~* +@admin +@history", Set.of(), List.of(), List::of);
    for (String request : intoThePast) {
      assertThat(proxy.send("alice", List.of("ACL DRYRUN alice " + request)))
          .isEqualTo("+OK\r\n".repeat(3));
    }
  }

  private Supplier<List<Port>> portsWithData() {
    return chosenFrom(cluster.all().stream().filter(port -> port.kind() != Kind.SENTINEL).toList());
  }

  private static Supplier<List<Port>> chosenFrom(List<Port> ports) {
    Random random = new Random(Long.getLong("seed", 1));
    return () -> IS_FULL ? ports : List.of(ports.get(random.nextInt(ports.size())));
  }

  private static void assertNoHarm(
      IsolationMatrix matrix,
      List<Role> roles,
      List<CommandSpec> commands,
      Supplier<List<Port>> ports)
      throws IOException {
    SoftAssertions softly = new SoftAssertions();
    for (Role role : roles) {
      Map<Finding, String> findings = matrix.run(role.rules(), role.mustNot(), commands, ports);
      findings.keySet().removeIf(found -> EXEMPTIONS.stream().anyMatch(each -> each.covers(found)));
      softly.assertThat(findings).as(role.rules()).isEmpty();
    }
    softly.assertAll();
  }

  /** Shows that the other tests can fail. */
  @Test
  void matrixSeesEveryHarmThatAnAdministratorDoes() throws IOException {
    String harmful =
        "get|del|keys|publish|acl.(setuser|users)|client.list|config.get|function.(list|flush)"
            + "|import.begin|pubsub.channels|timeline.(pins|unpin|set)";
    List<CommandSpec> commands =
        cluster.commands().stream().filter(command -> command.name().matches(harmful)).toList();
    List<Port> ports = List.of(cluster.port(1, Kind.PROXY), cluster.port(2, Kind.PROXY));
    Set<Harm> seen = EnumSet.noneOf(Harm.class);

    for (CommandSpec command : commands) {
      matrix
          .run("~* &* +@all", EnumSet.allOf(Harm.class), List.of(command), () -> ports)
          .forEach((finding, example) -> seen.add(finding.harm()));
    }

    assertThat(seen).containsExactlyInAnyOrder(Harm.values());
  }

  @Test
  void userWithoutCommandsFindsTheMasterButCannotListOrKillClients() throws IOException {
    matrix.run("-@all", Set.of(), List.of(), List::of);
    Port sentinel = cluster.port(1, Kind.SENTINEL);

    assertThat(sentinel.send("alice", List.of("CLIENT LIST", "CLIENT KILL TYPE pubsub")))
        .containsSubsequence("-NOPERM", "'client|list'", "-NOPERM", "'client|kill'");
    assertThat(sentinel.send("alice", List.of("SENTINEL FAILOVER mymaster")))
        .contains("-NOPERM", "'failover'");
    List<String> ofClients =
        List.of(
            "CLIENT SETNAME app",
            "CLIENT SETINFO lib-name test",
            "ROLE",
            "INFO",
            "SENTINEL MASTERS",
            "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster",
            "SUBSCRIBE +switch-master");
    assertThat(sentinel.send("alice", ofClients)).doesNotContain("\n-").contains("+switch-master");
  }

  @Test
  void docsListEveryExemption() throws IOException {
    String docs = Files.readString(Path.of("../docs/reference/access-rules.md"));

    for (Exemption each : EXEMPTIONS) {
      String commands =
          each.commands().isEmpty()
              ? "any write"
              : "`" + each.commands().replace(", ", "`, `") + "`";
      assertThat(docs.lines())
          .as("the row for %s", each)
          .anyMatch(
              line ->
                  line.startsWith("| " + commands + " |") && line.endsWith(each.reason() + " |"));
    }
  }
}
