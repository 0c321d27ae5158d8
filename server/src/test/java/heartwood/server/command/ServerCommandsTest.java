package heartwood.server.command;

import static heartwood.server.command.ConnectionCommandsTest.lines;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.PortKind;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.config.ConfigException;
import heartwood.server.config.Directive;
import heartwood.server.config.Directives;
import heartwood.server.report.NodeStatistics.CommandStatistics;
import heartwood.server.report.NodeStatistics.DatabaseStatistics;
import heartwood.server.report.Topology;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ServerCommandsTest {
  private final FakeNode node = new FakeNode();
  private final FakeConnection client = node.connect(PortKind.REDIRECT);
  private final FakeConnection proxy = node.connect(PortKind.PROXY);

  ServerCommandsTest() throws ConfigException {}

  @Test
  void timeIsTheNodesClock() {
    assertThat(node.send(client, "TIME")).isEqualTo(lines("*2 $10 1700000000 $6 123000"));
  }

  @Test
  void commandDescribesAtMostTenThousandNames() {
    assertThat(node.send(client, "COMMAND INFO" + " get".repeat(10_000) + " nosuch"))
        .startsWith("*10001");
    for (String subcommand : List.of("INFO", "DOCS")) {
      assertThat(node.send(client, "COMMAND " + subcommand + " get".repeat(10_001)))
          .startsWith("-ERR command names: 10001 (expected: <= 10000)");
    }
  }

  @Test
  void longRequestForDocsGetsEachCommandOnce() {
    assertThat(node.send(client, "COMMAND DOCS" + " get".repeat(1000))).startsWith("*2000\r");
    assertThat(node.send(client, "COMMAND DOCS" + " get client".repeat(5000)))
        .isEqualTo(node.send(client, "COMMAND DOCS get client"));
  }

  @Test
  void lastSaveIsTheLastCheckpoint() {
    assertThat(node.send(client, "LASTSAVE")).isEqualTo(":1699999997\r\n");
  }

  @Test
  void roleOfALeaderListsItsFollowers() {
    assertThat(node.send(client, "ROLE"))
        .isEqualTo(
            lines(
                "*3 $6 master :99 *2 *3 $9 127.0.0.2 $4 7002 $2 98 *3 $9 127.0.0.3 $4 7003 $2 97"));
  }

  @Test
  void roleOfAFollowerNamesItsLeaderButAProxyIsAMaster() {
    node.topology = FakeNode.topology(FakeNode.FIRST, FakeNode.THIRD);

    assertThat(node.send(client, "ROLE"))
        .isEqualTo(lines("*5 $5 slave $9 127.0.0.3 :7003 $9 connected :99"));
    assertThat(node.send(proxy, "ROLE")).isEqualTo(lines("*3 $6 master :99 *0"));
  }

  @Test
  void replicaOfNoOneIsOkWhereThePortPresentsAMaster() {
    assertThat(node.send(client, "REPLICAOF NO ONE")).isEqualTo("+OK\r\n");
    assertThat(node.send(client, "REPLICAOF 127.0.0.1 6379")).startsWith("-ERR only REPLICAOF NO");

    node.topology = FakeNode.topology(FakeNode.FIRST, FakeNode.THIRD);

    assertThat(node.send(proxy, "SLAVEOF no one")).isEqualTo("+OK\r\n");
    assertThat(node.send(client, "SLAVEOF NO ONE")).startsWith("-ERR this port presents a replica");
  }

  @Test
  void settingReplicaofAgreesWithTheRole() {
    node.topology = FakeNode.topology(FakeNode.FIRST, FakeNode.THIRD);

    assertThat(node.send(proxy, "CONFIG GET replicaof"))
        .isEqualTo("*2\r\n$9\r\nreplicaof\r\n$0\r\n\r\n");
    assertThat(node.send(client, "CONFIG GET slaveo?")).endsWith("\n127.0.0.3 7003\r\n");
  }

  @Test
  void roleWithoutALeaderIsNotConnected() {
    node.topology = withoutLeader();

    assertThat(node.send(client, "ROLE")).contains(lines("$7 connect"));
  }

  /** This node led last. */
  private Topology withoutLeader() {
    return new Topology(FakeNode.FIRST, FakeNode.FIRST, false, false, 7, node.topology.members());
  }

  @Test
  void formerLeaderIsNotReportedAsMaster() {
    node.topology = withoutLeader();
    node.raftRole = "candidate";

    assertThat(node.send(client, "INFO raft"))
        .contains("raft_role:candidate\r\nraft_term:7\r\nraft_leader_id:\r\nraft_has_leader:0\r\n")
        .contains("raft_member0:id=" + FakeNode.FIRST + ",host=127.0.0.1,port=7001,role=candidate")
        .doesNotContain("role=leader");
    assertThat(node.send(client, "INFO replication"))
        .contains("role:slave\r\n")
        .contains("master_link_status:down\r\n")
        .contains("master_link_down_since_seconds:12\r\ntotal_disconnect_time_sec:30\r\n")
        .contains("connected_slaves:0\r\n");
    assertThat(node.send(client, "ROLE")).contains(lines("$5 slave"));
    assertThat(node.send(client, "HELLO")).contains(lines("$4 role $7 replica"));
    assertThat(node.send(client, "RAFT STATUS")).contains(lines("$6 leader $0 "));
    assertThat(node.send(client, "RAFT MEMBERS")).doesNotContain(lines("$6 leader :1"));
  }

  @Test
  void waitReturnsTheNumberOfAcknowledgingNodes() {
    assertThat(node.send(client, "WAIT 1 100")).isEqualTo(":2\r\n");
    assertThat(node.send(client, "WAITAOF 1 1 100")).isEqualTo("*2\r\n:1\r\n:2\r\n");
  }

  @Test
  void waitAofRefusesInvalidArguments() {
    assertThat(node.send(client, "WAITAOF 2 1 100"))
        .isEqualTo("-ERR value is out of range, value must between 0 and 1\r\n");
    assertThat(node.send(client, "WAITAOF 1 -1 100"))
        .isEqualTo("-ERR value is out of range, must be positive\r\n");
    assertThat(node.send(client, "WAITAOF 1 1 -1")).isEqualTo("-ERR timeout is negative\r\n");
  }

  @Test
  void infoHasTheDefaultSectionsEachEndedByAnEmptyLine() {
    String info = node.send(client, "INFO");

    assertThat(info.lines().filter(line -> line.startsWith("# ")))
        .containsExactly(
            "# Server",
            "# Clients",
            "# Memory",
            "# Persistence",
            "# Stats",
            "# Replication",
            "# CPU",
            "# Modules",
            "# Errorstats",
            "# Cluster",
            "# Raft",
            "# History",
            "# Cache",
            "# Errorsources",
            "# TLS",
            "# Keyspace");
    assertThat(info).contains("\r\n\r\n# Clients\r\n").doesNotContain("\r\n\r\n\r\n");
    assertThat(info.replace("\r\n", "")).doesNotContain("\n");
    assertThat(node.send(client, "INFO default")).isEqualTo(info);
    assertThat(node.send(client, "INFO all"))
        .contains("# Commandstats\r\n")
        .contains("# Latencystats\r\n")
        .isEqualTo(node.send(client, "INFO EVERYTHING"));
  }

  @Test
  void infoTakesSeveralSectionsAndLeavesOutUnknownOnes() {
    assertThat(node.send(client, "INFO nope Cluster CPU"))
        .contains("\r\n# CPU\r\nused_cpu_sys:0.250000\r\nused_cpu_user:1.500000\r\n")
        .endsWith("\r\n\r\n# Cluster\r\ncluster_enabled:1\r\n\r\n");
    assertThat(node.send(proxy, "INFO cluster")).contains("cluster_enabled:0");
  }

  @Test
  void infoShowsTheCacheButNoEvictionPolicy() {
    CacheSettings settings = CacheSettings.NONE.withDatabases(List.of(1)).withMaxBytes(5000);
    node.cache = new CacheStatus(settings, 4000, 12, 9, false);

    assertThat(node.send(client, "INFO cache").lines())
        .containsSequence(
            "cache_enabled:1",
            "cache_used_bytes:4000",
            "cache_used_keys:12",
            "cache_evictable_keys:9",
            "cache_max_bytes:5000",
            "cache_counted:0",
            "cache_hits:30",
            "cache_misses:10",
            "cache_evicted_keys:7");
    assertThat(node.send(client, "INFO stats memory").lines())
        .contains("evicted_keys:7", "maxmemory:0", "maxmemory_policy:noeviction");
  }

  @Test
  void infoOfALeaderListsItsFollowers() {
    assertThat(node.send(client, "INFO replication"))
        .contains("role:master\r\nconnected_slaves:2\r\n")
        .contains("slave0:ip=127.0.0.2,port=7002,state=online,offset=98,lag=1\r\n")
        .contains("slave1:ip=127.0.0.3,port=7003,state=online,offset=97,lag=2\r\n")
        .contains("master_replid:" + FakeNode.SHARD + "\r\n")
        .contains("master_repl_offset:99\r\n");
    assertThat(node.send(proxy, "INFO replication"))
        .contains("role:master\r\nconnected_slaves:0\r\n");
  }

  @Test
  void proxyPortHasTheSettingsOfAPlainRedis() {
    assertThat(node.send(client, "CONFIG GET cluster-enabled")).contains("yes");
    assertThat(node.send(proxy, "CONFIG GET cluster-enabled")).contains("no");
    assertThat(node.send(proxy, "CONFIG GET dbfilename")).contains("dump.rdb");
  }

  @Test
  void infoOfAFollowerNamesItsLeader() {
    node.topology = FakeNode.topology(FakeNode.SECOND, FakeNode.FIRST);

    assertThat(node.send(client, "INFO replication"))
        .contains("role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:7001\r\n")
        .contains("master_link_status:up\r\nmaster_last_io_seconds_ago:0\r\n")
        .contains("connected_slaves:0\r\n");
    assertThat(node.send(proxy, "INFO replication"))
        .contains("role:master\r\nproxied_to:127.0.0.1:7101\r\nconnected_slaves:0");
  }

  @Test
  void infoReportsServerStatisticsAndRaft() {
    node.databases.add(new DatabaseStatistics(0, 12, 3, 4500, 2));
    node.databases.add(new DatabaseStatistics(1, 0, 0, 0, 0));

    assertThat(node.send(client, "INFO server"))
        .contains("redis_version:7.4.0\r\nheartwood_version:0.1.0\r\n")
        .contains("redis_mode:cluster\r\n")
        .contains("tcp_port:7001\r\n")
        .contains("uptime_in_seconds:90000\r\nuptime_in_days:1\r\n");
    assertThat(node.send(proxy, "INFO server"))
        .contains("redis_mode:standalone\r\n")
        .contains("tcp_port:7101\r\n");
    assertThat(node.send(client, "INFO memory"))
        .contains("used_memory:3145728\r\nused_memory_human:3.00M\r\n")
        .contains("used_memory_peak_perc:75.00%\r\n")
        .contains("maxmemory_policy:noeviction\r\n")
        .contains("mem_fragmentation_ratio:2.00\r\n");
    assertThat(node.send(client, "INFO stats"))
        .contains("total_commands_processed:1234\r\n")
        .contains("instantaneous_output_kbps:2.25\r\n")
        .contains("total_error_replies:4\r\n")
        .contains("client_output_buffer_limit_disconnections:2\r\nacl_access_denied_auth:0\r\n");
    assertThat(node.send(client, "INFO persistence")).contains("aof_current_size:4096\r\n");
    assertThat(node.send(client, "INFO raft"))
        .contains("raft_role:leader\r\nraft_term:7\r\nraft_leader_id:" + FakeNode.FIRST)
        .contains("raft_commit_index:110\r\nraft_applied_index:109\r\n")
        .contains("raft_member1:id=" + FakeNode.SECOND + ",host=127.0.0.2,port=7002,role=follower");
    assertThat(node.send(client, "INFO history"))
        .contains("history_top_key0:db=2,key=queue:mail,written_bytes=65536\r\n")
        .contains("history_revision:321\r\nhistory_horizon_revision:12\r\n");
    assertThat(node.send(client, "INFO keyspace"))
        .isEqualTo("$60\r\n# Keyspace\r\ndb0:keys=12,expires=3,avg_ttl=4500,subexpiry=2\r\n\r\n");
    assertThat(node.send(client, "INFO errorstats")).contains("errorstat_ERR:count=4\r\n");
    assertThat(node.send(client, "INFO persistence"))
        .contains("loading:0\r\n")
        .contains("rdb_last_save_time:1699999997\r\nrdb_last_bgsave_status:ok\r\n");
    assertThat(node.send(client, "INFO clients"))
        .contains("connected_clients:2\r\n")
        .contains("client_recent_max_input_buffer:7\r\n");
  }

  @Test
  void commandsAreCountedAndTimed() {
    node.commandStatistics.add(
        new CommandStatistics(
            "config|get",
            4,
            22,
            1,
            2,
            new double[] {3, 8, 9.5},
            new TreeMap<>(Map.of(4L, 3L, 16L, 4L))));
    node.commandStatistics.add(
        new CommandStatistics("get", 0, 0, 1, 0, new double[] {0, 0, 0}, Map.of()));

    assertThat(node.send(client, "INFO commandstats"))
        .contains(
            "cmdstat_config|get:calls=4,usec=22,usec_per_call=5.50,rejected_calls=1,failed_calls=2")
        .contains("cmdstat_get:calls=0,usec=0,usec_per_call=0.00,rejected_calls=1,failed_calls=0");
    assertThat(node.send(client, "INFO latencystats"))
        .contains("latency_percentiles_usec_config|get:p50=3.000,p99=8.000,p99.9=9.500\r\n")
        .doesNotContain("usec_get");
    assertThat(node.send(client, "LATENCY HISTOGRAM config nope"))
        .isEqualTo(lines("*2 $10 config|get *4 $5 calls :4 $14 histogram_usec *4 :4 :3 :16 :4"));
    node.send(client, "CONFIG RESETSTAT");
    assertThat(node.resets).isEqualTo(1);
  }

  @Test
  void slowCommandsAreListedShortenedAndWithoutPasswords() {
    node.send(client, "CONFIG SET slowlog-max-len 3 slowlog-log-slower-than 20000");
    ran(20_000, "set", "set", "k", "v");
    ran(30_000, "set", "set", "k", "x".repeat(200));
    ran(19_999, "set", "set", "k", "fast enough");
    ran(40_000, "hello", "hello", "3", "auth", "u", "p");
    ran(50_000, "config|set", "config", "set", "requirepass", "p");

    assertThat(node.send(client, "SLOWLOG LEN")).isEqualTo(":3\r\n");
    assertThat(node.send(client, "SLOWLOG GET 2"))
        .isEqualTo(
            lines(
                "*2 *6 :3 :1700000000 :50000 *4 $6 config $3 set $11 requirepass $10 (redacted) $15"
                    + " 127.0.0.1:50001 $0  *6 :2 :1700000000 :40000 *5 $5 hello $1 3 $4 auth $10"
                    + " (redacted) $10 (redacted) $15 127.0.0.1:50001 $0 "));
    assertThat(node.send(client, "SLOWLOG GET"))
        .contains("$147\r\n" + "x".repeat(128) + "... (72 more bytes)\r\n");
  }

  private void ran(long micros, String command, String... words) {
    node.slowLog.ran(
        spec(command), Arguments.of(words), client, TimeUnit.MICROSECONDS.toNanos(micros));
  }

  @Test
  void configSetChangesTheLiveConfiguration() throws Exception {
    assertThat(node.send(client, "CONFIG SET timeout 30 maxclients 5")).isEqualTo("+OK\r\n");

    assertThat(node.config.current().text(Directives.TIMEOUT)).isEqualTo("30");
    assertThat(node.send(client, "CONFIG GET time* maxclients"))
        .isEqualTo(lines("*4 $7 timeout $2 30 $10 maxclients $1 5"));
    assertThat(node.send(client, "CONFIG SET port 1"))
        .isEqualTo(
            "-ERR CONFIG SET failed (possibly related to argument 'port')"
                + " - can't set immutable config\r\n");
  }

  @Test
  void redisTuningSettingsAreAcceptedAndReadBackUnderEachAlias() {
    assertThat(node.send(client, "CONFIG SET lua-time-limit 1kb save 60 HZ 5"))
        .isEqualTo("+OK\r\n");
    assertThat(node.send(client, "CONFIG SET hz 6 list-compress-depth deep"))
        .endsWith("parsed into an integer\r\n");

    assertThat(node.send(client, "CONFIG GET busy-reply-* hz save"))
        .isEqualTo(lines("*6 $20 busy-reply-threshold $4 1024 $2 hz $1 5 $4 save $0 "));
  }

  @Test
  void everyDirectiveCanBeSetToItsCurrentValue() {
    for (Directive<?> directive : Directives.all()) {
      if (directive.change() == Directive.Change.AT_START
          || directive.change() == Directive.Change.FIXED) {
        String value = node.config.current().text(directive);
        assertThat(node.send(client, "CONFIG", "SET", directive.name(), value))
            .as(directive.name())
            .isEqualTo("+OK\r\n");
      }
    }
  }

  @Test
  void evictionIsRefusedWithTheAlternative() {
    assertThat(node.send(client, "CONFIG SET maxmemory 1gb"))
        .startsWith("-ERR")
        .contains("CONFIG SET cache-keys PREFIX:*", "NUMBER, then CONFIG SET cache-max-bytes 1gb.");
    assertThat(node.send(client, "CONFIG SET maxmemory-policy volatile-lru"))
        .contains("nothing is evicted", "CONFIG SET cache-evicts expiring", "cache-max-bytes SIZE");

    CacheSettings settings = CacheSettings.NONE.withDatabases(List.of(1)).withMaxBytes(5000);
    node.cache = new CacheStatus(settings, 0, 0, 0, true);
    assertThat(node.send(client, "CONFIG SET maxmemory 1gb")).endsWith("by cache-max-bytes\r\n");
  }

  @Test
  void clusterWideSettingsAreReplicatedAndShownByConfigGet() throws Exception {
    CommandSpec called =
        node.table.lookup(Arguments.of("config", "Set", "History-Retention", "1h"));

    assertThat(called).isSameAs(spec("timeline|set"));
    assertThat(node.send(client, "CONFIG GET history-*"))
        .isEqualTo(
            lines(
                "*10 $17 history-retention $3 24h $17 history-max-bytes $11 10737418240"
                    + " $28 history-max-versions-per-key $1 0 $23 history-exclude-pattern $0 "
                    + " $17 history-addresses $3 yes"));
    assertThat(node.send(client, "CONFIG SET timeout 30 history-retention 1h"))
        .isEqualTo(
            "-ERR CONFIG SET failed (possibly related to argument 'history-retention')"
                + " - all nodes share this setting: set it in a command of its own\r\n");
  }

  private CommandSpec spec(String name) {
    return requireNonNull(node.table.named(name));
  }
}
