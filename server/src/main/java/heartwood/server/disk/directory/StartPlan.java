package heartwood.server.disk.directory;

import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.storage.DiskFault;
import heartwood.storage.StorageException;
import java.nio.file.Path;

/**
 * What a start does about damaged files: a pure function of what was found, and of the
 * configuration. Immutable.
 *
 * <pre>
 *   found                                  peers can repair     the node is alone    neither
 *   state differs from the majority's      refuse               refuse               refuse
 *   log damaged                            REPAIR_LOG           refuse               refuse
 *     only its end, in a live copy         REPAIR_LOG           TRUNCATE             refuse
 *   state damaged or missing               FETCH_STATE          refuse               refuse
 *     and the log has all that it lacks    FETCH_STATE          REBUILD              refuse
 * </pre>
 *
 * <p>A node is <i>alone</i> if the newest membership in its files has no other member. Damaged
 * files must prove that. A supervisor repeats a refused start, so the node returns when the cause
 * has passed.
 *
 * @param refusal for the operator, with the way out. Empty unless the step is {@link Step#REFUSE}
 */
public record StartPlan(Step step, String refusal) {
  /** What to do next. */
  public enum Step {
    /** Keep the intact part of the log, and abstain until the leader has sent the rest. */
    REPAIR_LOG,
    /** Put the state aside, and get a snapshot from the leader. */
    FETCH_STATE,
    /** Build a new state. The log stays, and nothing is lost. */
    REBUILD,
    /** Salvage up to the last intact entry. The data is one moment from during the copy. */
    TRUNCATE,
    REFUSE
  }

  /** What a repair needs. All but the first two apply only to a node that is alone. */
  public enum Need {
    /** The other nodes, which can supply what is damaged. */
    PEERS,
    /** The files do not prove that the node is alone, and no other node can repair them. */
    OPERATOR,
    /** A new state. The log stays, and nothing is lost. */
    REBUILD,
    /** A new log, which loses only the entries at its end. */
    TRUNCATION,
    /** The operator's consent, because more is lost. */
    CONSENT
  }

  /** Whether the files are the node's own or a copy, as far as their metadata shows. */
  public enum Origin {
    /**
     * The node has left these files itself, or nothing proves a copy and it had stopped cleanly.
     */
    OWN,
    /**
     * The node was running. Its files were either copied since, or only got another owner or mode.
     */
    UNSURE,
    STOPPED_COPY,
    LIVE_COPY;

    public boolean isCopy() {
      return this == STOPPED_COPY || this == LIVE_COPY;
    }
  }

  /**
   * @param damage a {@link StorageException.Corrupt} for the state, or else the log's failure
   */
  public static StartPlan of(
      RuntimeException damage, Need need, Origin origin, ServerConfig config) {
    boolean isState = damage instanceof StorageException.Corrupt;
    boolean isCondemned = damage instanceof StorageException.Condemned;
    if (need == Need.PEERS && !isCondemned) {
      return new StartPlan(isState ? Step.FETCH_STATE : Step.REPAIR_LOG, "");
    }
    if (mayRepairAlone(damage) && need == Need.REBUILD) {
      return new StartPlan(Step.REBUILD, "");
    }
    // A salvage changes the cluster's id.
    if (mayRepairAlone(damage)
        && need == Need.TRUNCATION
        && origin == Origin.LIVE_COPY
        && ClusterIds.expected(config).isEmpty()) {
      return new StartPlan(Step.TRUNCATE, "");
    }
    Path directory = NodeData.directoryOf(config);
    String found =
        isState
            ? "the state cannot be used (%s), so the node does not start. "
            : "the log cannot be read (%s). Acknowledged writes may be missing, so the node does not start. ";
    return new StartPlan(
        Step.REFUSE,
        "dir "
            + directory
            + ": "
            + found.formatted(damage.getMessage())
            + (isCondemned
                ? "The log and the votes are sound. " + replacement(config)
                : remedy(isState, need, origin, config)));
  }

  /**
   * Whether a node may repair this damage without peers. Not after an I/O error, which may be
   * transient, and not if its state differs from the majority's, which an operator must explain.
   */
  public static boolean mayRepairAlone(RuntimeException damage) {
    return !DiskFault.mayPass(damage) && !(damage instanceof StorageException.Condemned);
  }

  private static String remedy(boolean isState, Need need, Origin origin, ServerConfig config) {
    Path directory = NodeData.directoryOf(config);
    String salvage = SalvageAdvice.of(directory);
    if (need == Need.OPERATOR) {
      return isState
          ? "The log and the votes are sound. " + salvage
          : "No other nodes can repair this log. If it is the only node, keep what is intact with heartwood recover --salvage, or restore a backup. Otherwise replace it. "
              + replacement(config);
    } else if (need == Need.TRUNCATION && origin == Origin.UNSURE) {
      return "If these files are a copy of a running node, run: "
          + SalvageAdvice.command("--copy", directory)
          + " . Otherwise a repair may lose data. "
          + salvage;
    } else if (need == Need.CONSENT && origin == Origin.LIVE_COPY) {
      return "This is a copy of a running node, and its files are of different moments. If you restored it over other files, empty the folder and restore again. Otherwise use another copy, or rename this copy's RDB dump to LOAD and start again, which loses the writes since that dump. "
          + salvage;
    }
    return (origin == Origin.STOPPED_COPY || (!isState && need == Need.CONSENT)
            ? "If you restored a copy over other files, empty the folder and restore again. "
            : "")
        + "A repair may lose data. "
        + salvage;
  }

  /** Tells the operator how to replace a member. */
  public static String replacement(ServerConfig config) {
    if (ListenAddress.hasPeers(config)) {
      return "Move the contents of the directory away and start the node: it joins under a new number. If a majority of the cluster is lost, see heartwood recover.";
    }
    return "Remove the node with heartwood cluster remove %1$s (or RAFT REMOVE %1$s on another node), and add a new one with heartwood cluster add (or RAFT ADD). If a majority of the cluster is lost, see heartwood recover."
        .formatted(config.get(Directives.NODE_ID));
  }
}
