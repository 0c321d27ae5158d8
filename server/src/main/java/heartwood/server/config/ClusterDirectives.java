package heartwood.server.config;

import static heartwood.server.config.ValueType.choice;
import static heartwood.server.config.ValueType.clusterIdentity;
import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.members;
import static heartwood.server.config.ValueType.nodeNumber;
import static heartwood.server.config.ValueType.peers;
import static heartwood.server.config.ValueType.port;
import static heartwood.server.config.ValueType.text;
import static heartwood.server.config.ValueType.yesNo;

import heartwood.engine.version.ClusterVersion;
import java.time.Instant;
import java.util.List;

/** The directives about members, elections and the consistency of reads. */
public interface ClusterDirectives {
  DirectiveGroup CLUSTER_GROUP = new DirectiveGroup();

  /** Values of {@code read-mode}, {@code follower-reads} and {@code cluster-primaries}. */
  String LINEARIZABLE = "linearizable";

  String LEASE = "lease";
  String READ_INDEX = "read-index";
  String ALL_NODES = "all";

  /** The value of {@code node-id auto}. */
  int AUTO = 0;

  Directive<Boolean> CLUSTER_ENABLED =
      CLUSTER_GROUP
          .atStart("cluster-enabled", yesNo(), "yes")
          .help(
              "Whether port answers like Redis Cluster; no: it is a proxy port. The node replicates"
                  + " either way. If it is not set, it is no for data that began on a node without peers.");
  Directive<String> CLUSTER_PRIMARIES =
      CLUSTER_GROUP
          .atStart("cluster-primaries", choice("leader", ALL_NODES), "leader")
          .sameOnAllNodes()
          .help(
              "Which nodes have slots for cluster clients. With all, the live voters share the slots, and port forwards writes instead of redirecting.");
  Directive<String> CLUSTER_ID =
      CLUSTER_GROUP
          .atStart("cluster-id", text("NAME"), "")
          .sameOnAllNodes()
          .help(
              "Name of the cluster, needed with cluster-peers or cluster-members. Nodes of other clusters are refused.");
  Directive<List<PeerAddress>> CLUSTER_PEERS =
      CLUSTER_GROUP
          .atStart("cluster-peers", peers(), "")
          .sameOnAllNodes()
          .help(
              "All nodes, each with its peer port. They found a cluster when all are empty, and an empty node joins an existing cluster by itself.");
  Directive<String> CLUSTER_SELF =
      CLUSTER_GROUP
          .atStart("cluster-self", text("NAME"), "")
          .help(
              "Which of the cluster-peers this node is: the entry, its host, or the first labels of the host's name; empty: the environment variable HOSTNAME.");
  Directive<String> CLUSTER_EXPECT_ID =
      CLUSTER_GROUP
          .atStart("cluster-expect-id", clusterIdentity(), "")
          .sameOnAllNodes()
          .help(
              "Identity of an existing cluster, from its log. With it, no node founds a new cluster, even if all are empty.");
  Directive<Instant> CLUSTER_FOUND_BEFORE =
      CLUSTER_GROUP
          .atStart("cluster-found-before", ValueType.deadline(), "")
          .help(
              "From this date or time on, empty cluster-peers found no cluster, because they may have lost their volumes. They still join an existing one.");
  Directive<Integer> NODE_ID =
      CLUSTER_GROUP
          .atStart("node-id", nodeNumber(), "1")
          .help(
              "This node's number among the members. With cluster-peers it is auto: the cluster chooses it.");
  Directive<List<MemberAddress>> CLUSTER_MEMBERS =
      CLUSTER_GROUP
          .atStart("cluster-members", members(), "")
          .sameOnAllNodes()
          .help(
              "The first members of a new cluster and their addresses; empty: a single node. This"
                  + " node listens on its address here, unless bind, port and proxy-port are set.");
  Directive<Integer> CLUSTER_PORT =
      CLUSTER_GROUP
          .atStart("cluster-port", port(), "0")
          .help(
              "Port to listen on for peers, if the network maps ports; 0: as in cluster-members.");
  Directive<String> CLUSTER_ANNOUNCE_IP =
      CLUSTER_GROUP
          .atStart("cluster-announce-ip", text("ADDRESS"), "")
          .help(
              "Address that a single node announces to clients; empty: the address they connected"
                  + " to.");
  Directive<Integer> CLUSTER_ANNOUNCE_PORT =
      CLUSTER_GROUP
          .atStart("cluster-announce-port", port(), "0")
          .help(
              "Redirect port that a single node announces to clients; 0: the port it listens on.");
  Directive<Boolean> CLUSTER_BOOTSTRAP =
      CLUSTER_GROUP
          .atStart("cluster-bootstrap", yesNo(), "no")
          .help("Whether a node with an empty directory may start a new cluster.");
  Directive<Boolean> CLUSTER_JOIN =
      CLUSTER_GROUP
          .atStart("cluster-join", yesNo(), "no")
          .help("Whether a node with an empty directory waits until RAFT ADD makes it a member.");
  Directive<Boolean> CLUSTER_ALLOW_CROSS_SLOT =
      CLUSTER_GROUP
          .live("cluster-allow-cross-slot", yesNo(), "no")
          .help(
              "Whether the redirect port accepts commands whose keys are in several slots. Without"
                  + " cluster-peers or cluster-members the default is yes.");
  Directive<Integer> ELECTION_TIMEOUT_MS =
      CLUSTER_GROUP
          .atStart("election-timeout-ms", integer(10, 600_000), "300")
          .sameOnAllNodes()
          .help("Milliseconds without a leader before a follower starts an election.");
  Directive<Integer> HEARTBEAT_MS =
      CLUSTER_GROUP
          .atStart("heartbeat-ms", integer(1, 60_000), "50")
          .sameOnAllNodes()
          .help("Milliseconds between two heartbeats of the leader.");
  Directive<Integer> LEADER_WAIT_MS =
      CLUSTER_GROUP
          .live("leader-wait-ms", integer(0, 600_000), "1500")
          .help("Milliseconds that a request waits for a leader before it fails with CLUSTERDOWN.");
  Directive<Integer> LEADER_PRIORITY =
      CLUSTER_GROUP
          .live("leader-priority", integer(0, 1000), "0")
          .help("The leader transfers leadership to a healthy voter with a higher number.");
  Directive<String> READ_MODE =
      CLUSTER_GROUP
          .live("read-mode", choice(LINEARIZABLE, LEASE), LINEARIZABLE)
          .help(
              "How this node confirms reads while it leads: linearizable asks a majority for each"
                  + " read; lease relies on an earlier answer of the majority for a short time.");
  Directive<String> FOLLOWER_READS =
      CLUSTER_GROUP
          .live("follower-reads", choice("forward", READ_INDEX), "forward")
          .help(
              "How a follower handles reads on its proxy port: forward sends them to the leader;"
                  + " read-index gets the leader's index, applies the log up to it and answers.");
  Directive<Integer> READ_STALENESS_MAX =
      CLUSTER_GROUP
          .live("read-staleness-max", integer(0, 86_400_000), "0")
          .help(
              "Maximum age in milliseconds of the data that a follower returns after READONLY; 0: no"
                  + " limit.");
  Directive<String> PUBLISH_UNCERTAIN =
      CLUSTER_GROUP
          .live("publish-uncertain", choice("error", "zero"), "zero")
          .help(
              "The reply to a client of this node whose PUBLISH or SPUBLISH may have been lost in a"
                  + " failover: the error UNCERTAIN, or 0 for libraries that never handle an error."
                  + " If it is not set, it is error for data that began in an earlier release.");
  Directive<Integer> ASOF_MAX_WAIT =
      CLUSTER_GROUP
          .live("asof-max-wait", integer(0, 600_000), "1000")
          .help("Milliseconds that a read waits for a moment that this node has not reached yet.");
  Directive<Integer> LONG_READ_MAX_MS =
      CLUSTER_GROUP
          .live("long-read-max-ms", integer(1, 3_600_000), "30000")
          .help("Milliseconds after which a read of very many rows ends with an error.");
  Directive<Boolean> SCRIPT_TRIALS =
      CLUSTER_GROUP
          .live("script-trials", yesNo(), "yes")
          .help(
              "Whether this node, as the leader, first tries a long script beside other commands; no: it"
                  + " runs at once, blocks them, and cannot be killed.");
  Directive<Integer> CLUSTER_VERSION_MAX =
      CLUSTER_GROUP
          .live(
              "cluster-version-max",
              ValueType.clusterVersion(),
              String.valueOf(ClusterVersion.LATEST))
          .help(
              "Highest cluster version that this node accepts. One less than the default allows a"
                  + " downgrade to the previous release, but disables the new commands.");
}
