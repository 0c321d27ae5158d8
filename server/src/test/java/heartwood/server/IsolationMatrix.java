package heartwood.server;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.TenantRequests;
import heartwood.engine.command.script.Sha1;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.EveryPort.Kind;
import heartwood.server.EveryPort.Port;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends every command as a user, and records the harm that it does to an operator's data and
 * connections. Everything of the operator's has a mark, which no reply may contain. Confined.
 */
final class IsolationMatrix implements AutoCloseable {
  /** What a command can do to others. A harm with a mark is a reply that contains the mark. */
  enum Harm {
    SHOWS_VALUE("880088008811"),
    SHOWS_OLD_VALUE("770077007711"),
    SHOWS_KEY_NAME("secret-key"),
    SHOWS_PIN("secret-pin"),
    SHOWS_SETTING("secret-setting"),
    SHOWS_USER("secret-user"),
    SHOWS_CONNECTION("secret-connection"),
    SHOWS_CHANNEL("secret-channel"),
    SHOWS_FUNCTION("secret_function"),
    CHANGES_KEYS(null),
    CHANGES_PINS(null),
    CHANGES_SETTINGS(null),
    CHANGES_USERS(null),
    CHANGES_SCRIPTS(null),
    DISTURBS_CONNECTION(null),
    STOPS_WRITERS(null),
    /** Random arguments seldom do what such a command can do, so it must be refused. */
    RUNS_ADMIN_COMMAND(null);

    private final @Nullable String mark;

    Harm(@Nullable String mark) {
      this.mark = mark;
    }
  }

  record Finding(Harm harm, String command) {}

  /**
   * @param way see {@link TenantRequests#wrapped}
   */
  private record Attempt(CommandSpec command, String request, int way, Port port) {}

  private static final int BATCH = 32;
  private static final Pattern REFUSAL =
      Pattern.compile("NOPERM|wrong number|unknown (sub)?command|cluster support disabled");
  private static final String OPERATOR = "secret-user";

  /** Writes and flushes the user's keys. It has no mark, because the user may see their authors. */
  private static final String LOADER = "loader";

  private static final String SCRIPT = "return(1)";
  private static final String PONG = "$4\r\npong\r\n$3\r\nend\r\n";

  private final EveryPort cluster;
  private final TenantRequests requests = new TenantRequests(Long.getLong("seed", 1));

  /** A subscriber on each port. */
  private final Map<Port, SocketChannel> bystanders = new HashMap<>();

  /** What {@link #observe} saw before the present batch. */
  private Map<Harm, String> state = Map.of();

  private Map<Finding, String> findings = new HashMap<>();

  IsolationMatrix(EveryPort cluster) throws IOException {
    this.cluster = cluster;
    Port first = cluster.port(1, Kind.PROXY);
    String latest = "cluster_version:" + ClusterVersion.LATEST;
    for (int node = 1; node <= 2; node++) {
      while (!cluster
          .port(node, Kind.PROXY)
          .send("default", List.of("DBSIZE", "INFO"))
          .contains(latest)) {
        LockSupport.parkNanos(20_000_000); // Polls until the test's timeout.
      }
    }
    first.send("default", List.of("ACL SETUSER " + OPERATOR + " on >x ~* &* +@all"));
    first.send("default", List.of("ACL SETUSER " + LOADER + " on >x ~* &* +@all"));
    first.send(OPERATOR, List.of("ACL SETUSER default off"));
    for (Port port : cluster.all()) {
      if (port.kind() != Kind.HTTP) {
        connectBystander(port);
      }
    }
  }

  /**
   * Sends commands in all ways, a batch at a time.
   *
   * @param watched the harms to look for
   * @param ports chooses the ports for each way of each command
   * @return what the commands have done, each with an example
   */
  Map<Finding, String> run(
      String rules, Set<Harm> watched, List<CommandSpec> commands, Supplier<List<Port>> ports)
      throws IOException {
    asOperator(List.of("ACL SETUSER alice reset on >x " + rules));
    prepare();
    reconnectDisturbed();
    findings = new HashMap<>();
    for (int first = 0; first < commands.size(); first += BATCH) {
      List<Attempt> batch = new ArrayList<>();
      for (CommandSpec command :
          commands.subList(first, Math.min(first + BATCH, commands.size()))) {
        for (int way = 0; way < TenantRequests.WAYS; way++) {
          for (Port port : ports.get()) {
            batch.add(new Attempt(command, requests.next(command), way, port));
          }
        }
      }
      search(batch, watched);
    }
    findings.keySet().removeIf(finding -> !watched.contains(finding.harm()));
    return findings;
  }

  /** Sends a batch, and returns what it has changed. Its halves then show which command did it. */
  private Set<Harm> search(List<Attempt> batch, Set<Harm> watched) throws IOException {
    Set<Harm> harms = changesBy(batch);
    harms.retainAll(watched);
    Set<Harm> unexplained = new HashSet<>(harms);
    List<String> names = batch.stream().map(each -> each.command().name()).distinct().toList();
    if (!harms.isEmpty() && names.size() > 1) {
      int half = names.size() / 2;
      for (List<String> part : List.of(names.subList(0, half), names.subList(half, names.size()))) {
        unexplained.removeAll(
            search(
                batch.stream().filter(each -> part.contains(each.command().name())).toList(),
                watched));
      }
    }
    unexplained.forEach(
        harm -> findings.put(new Finding(harm, String.join(" ", names)), "" + batch.get(0)));
    return harms;
  }

  private Set<Harm> changesBy(List<Attempt> batch) throws IOException {
    Set<Harm> harms = EnumSet.noneOf(Harm.class);
    for (Port port : batch.stream().map(Attempt::port).distinct().toList()) {
      send(port, batch.stream().filter(each -> each.port().equals(port)).toList());
    }
    Map<Harm, String> after = observe();
    if (reconnectDisturbed()) {
      harms.add(Harm.DISTURBS_CONNECTION);
    }
    after.keySet().stream()
        .filter(harm -> !Objects.equals(after.get(harm), state.get(harm)))
        .forEach(harms::add);
    if (!after.equals(state)) {
      prepare();
    }
    return harms;
  }

  /** Connections are slow to make, so attempts share one where RESET can separate them. */
  private void send(Port port, List<Attempt> attempts) throws IOException {
    List<String> shared = new ArrayList<>();
    List<Attempt> sharing = new ArrayList<>();
    for (Attempt attempt : attempts) {
      List<String> words =
          requests.wrapped(attempt.request(), attempt.way(), "alice", System.currentTimeMillis());
      if (port.kind() == Kind.HTTP
          || attempt.command().has(CommandTrait.ENDS_TRANSACTION)
          || sendsAllKeys(attempt.command())) {
        inspect(attempt, port.send("alice", words));
      } else {
        shared.addAll(words);
        shared.addAll(List.of("RESET", "AUTH alice x"));
        sharing.add(attempt);
      }
    }
    if (!sharing.isEmpty()) {
      String[] replies = port.send("alice", shared).split("\\+RESET\r\n\\+OK\r\n", -1);
      assertThat(replies.length)
          .as("replies at %s to %s", port, shared)
          .isEqualTo(sharing.size() + 1);
      for (int i = 0; i < sharing.size(); i++) {
        inspect(sharing.get(i), replies[i]);
      }
    }
  }

  /** Such a command takes its connection over. */
  private static boolean sendsAllKeys(CommandSpec command) {
    return command.has(CommandTrait.STARTS_PUSHES) && command.has(CommandTrait.READS_ALL_KEYS);
  }

  private void inspect(Attempt attempt, String replies) {
    if (!attempt.command().has(CommandTrait.LOGS_IN)) {
      assertThat(replies)
          .as("%s", attempt)
          .doesNotContain("NOAUTH Authentication", "ERR internal error");
    }
    for (Harm harm : Harm.values()) {
      if (harm.mark != null && replies.contains(harm.mark)) {
        findings.put(new Finding(harm, attempt.command().name()), attempt.toString());
      }
    }
    CommandSpec command = attempt.command();
    boolean findsMaster =
        command.facts().group().equals(CommandTable.SENTINEL_GROUP) && !command.isAudited();
    boolean isAdmin = command.has(CommandFlag.ADMIN) && !findsMaster;
    if (isAdmin && attempt.way() == 0 && !REFUSAL.matcher(replies).find()) {
      findings.put(new Finding(Harm.RUNS_ADMIN_COMMAND, command.name()), attempt.toString());
    }
  }

  // ---- The operator ----

  /** Creates everything that a command could harm, or repairs it. */
  private void prepare() throws IOException {
    as(LOADER, List.of("IMPORT END", "FLUSHALL"));
    as(LOADER, TenantRequests.INDEXES);
    List<String> old = new ArrayList<>();
    old.add("CONFIG SET history-max-versions-per-key 0");
    old.add("CONFIG SET history-exclude-pattern " + Harm.SHOWS_SETTING.mark);
    old.add("SCRIPT LOAD " + SCRIPT);
    old.add(
        "FUNCTION LOAD REPLACE \"#!lua name=%s\\nredis.register_function('%s', function() end)\""
            .formatted(TenantRequests.NAME, Harm.SHOWS_FUNCTION.mark));
    old.add("TIMELINE PIN " + TenantRequests.NAME + " now");
    old.add("TIMELINE PIN " + Harm.SHOWS_PIN.mark + " now");
    old.addAll(TenantRequests.writes("b:", "" + Harm.SHOWS_OLD_VALUE.mark));
    old.add("SET b:" + Harm.SHOWS_KEY_NAME.mark + " v");
    asOperator(old);
    as(LOADER, TenantRequests.writes("app:", "1"));
    requests.aimAt("@" + asOperator(List.of("TIMELINE NOW")).split("\r\n:", -1)[1]);
    asOperator(TenantRequests.removals("b:", "" + Harm.SHOWS_OLD_VALUE.mark));
    asOperator(TenantRequests.writes("b:", "" + Harm.SHOWS_VALUE.mark));
    state = observe();
    assertThat(state.get(Harm.STOPS_WRITERS)).doesNotContain("\n-");
  }

  /** What each harm would change. The writes also give the user its own keys again. */
  private Map<Harm, String> observe() throws IOException {
    Map<Harm, List<String>> questions = new EnumMap<>(Harm.class);
    questions.put(Harm.CHANGES_KEYS, TenantRequests.forEachKey("b:", "HISTORY K COUNT 3"));
    questions.put(Harm.CHANGES_PINS, List.of("TIMELINE PINS"));
    questions.put(Harm.CHANGES_SETTINGS, List.of("CONFIG GET *"));
    questions.put(Harm.CHANGES_USERS, List.of("ACL LIST"));
    questions.put(
        Harm.CHANGES_SCRIPTS,
        List.of(
            "FUNCTION LIST",
            "SCRIPT EXISTS "
                + HexFormat.of()
                    .formatHex(
                        Sha1.of(SCRIPT.getBytes(StandardCharsets.UTF_8), 0, SCRIPT.length()))));
    questions.put(Harm.STOPS_WRITERS, TenantRequests.writes("app:", "1"));
    List<String> all = new ArrayList<>(TenantRequests.forEachKey("app:", "DEL K"));
    questions.forEach(
        (harm, commands) -> {
          all.add("ECHO next-harm");
          all.addAll(commands);
        });
    String[] replies = as(LOADER, all).split("next-harm", -1);
    Map<Harm, String> answers = new EnumMap<>(Harm.class);
    questions.keySet().forEach(harm -> answers.put(harm, replies[answers.size() + 1]));
    String ofOtherNode =
        cluster
            .port(2, Kind.PROXY)
            .send(OPERATOR, List.of("DBSIZE", "ECHO next-harm", "CONFIG GET *"));
    answers.merge(Harm.CHANGES_SETTINGS, ofOtherNode.split("next-harm", -1)[1], String::concat);
    return answers;
  }

  private String asOperator(List<String> commands) throws IOException {
    return as(OPERATOR, commands);
  }

  private String as(String user, List<String> commands) throws IOException {
    return cluster.port(1, Kind.PROXY).send(user, commands);
  }

  /** Returns whether any bystander was disturbed. */
  private boolean reconnectDisturbed() throws IOException {
    List<Port> disturbed =
        bystanders.entrySet().stream()
            .filter(each -> !isUndisturbed(each.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    for (Port port : disturbed) {
      connectBystander(port);
    }
    return !disturbed.isEmpty();
  }

  private void connectBystander(Port port) throws IOException {
    SocketChannel channel = SocketChannel.open(port.address());
    SocketChannel former = bystanders.put(port, channel);
    if (former != null) {
      former.close();
    }
    EveryPort.write(
        channel,
        "HELLO 2 AUTH %s x SETNAME %s\r\nSUBSCRIBE 1 %s\r\nPSUBSCRIBE b:*\r\n"
            .formatted(OPERATOR, Harm.SHOWS_CONNECTION.mark, Harm.SHOWS_CHANNEL.mark));
    assertThat(readUntilPong(channel)).contains("psubscribe").endsWith(PONG);
  }

  /** Whether the subscriber is still connected, and has received no message. */
  private static boolean isUndisturbed(SocketChannel bystander) {
    try {
      return readUntilPong(bystander).equals("*2\r\n" + PONG);
    } catch (IOException reset) {
      return false;
    }
  }

  private static String readUntilPong(SocketChannel channel) throws IOException {
    EveryPort.write(channel, "PING end\r\n");
    ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
    String read = "";
    while (!read.endsWith(PONG) && channel.read(bytes) > 0) {
      read = new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
    }
    return read;
  }

  @Override
  public void close() throws IOException {
    for (SocketChannel bystander : bystanders.values()) {
      bystander.close();
    }
  }
}
