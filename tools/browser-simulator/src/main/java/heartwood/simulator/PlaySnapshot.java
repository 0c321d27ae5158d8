package heartwood.simulator;

import heartwood.raft.message.SnapshotId;
import java.util.Map;

/** A node's data as of a log entry (Raft §7). Immutable. */
record PlaySnapshot(SnapshotId id, Map<String, String> data) {}
