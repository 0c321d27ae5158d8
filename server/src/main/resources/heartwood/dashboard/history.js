// The last 15 minutes, second by second, from all nodes together.

export const SECONDS = 900;

/** The series of NodeReport.Past, and where NodeReport.Load has their next value. */
const SERIES = {
  writes: load => load.writes,
  commands: load => load.commands,
  writeP50Millis: load => load.writeMillis.p50,
  writeP99Millis: load => load.writeMillis.p99,
  syncP99Millis: load => load.syncMillis.p99,
  behind: load => load.behind,
  applyQueue: load => load.applyQueue,
  memoryBytes: load => load.memoryBytes,
  diskBytes: load => load.diskBytes,
  historyBytes: load => load.historyBytes
};

/**
 * For each second, the highest value that any node reported: only the leader knows write latency,
 * and for other series the worst value matters. Writes are the leader's, since a node that
 * catches up applies many old ones at once.
 */
export class History {
  #seconds = new Map();
  /** The last second that each node has reported. */
  #told = new Map();

  /** Adds a node's stored samples. */
  addPast(node, past) {
    const length = past.writes.length;
    for (let i = 0; i < length; i++) {
      const at = past.endMillis - (length - 1 - i) * past.stepMillis;
      const led = past.led.find(each => each.fromMillis <= at && (!each.toMillis || at < each.toMillis));
      const values = Object.fromEntries(Object.keys(SERIES).map(name => [name, past[name][i]]));
      this.#merge(node, Math.floor(at / 1000), values, led?.leader, led?.term);
    }
  }

  /** Adds a node's load of the last second. */
  add(report) {
    const values = Object.fromEntries(
      Object.entries(SERIES).map(([name, value]) => [name, value(report.load)]));
    const second = Math.floor(report.atMillis / 1000);
    // A node whose values come a little more than a second apart skips one now and then.
    const isSkipped = this.#told.get(report.node) === second - 2;
    this.#told.set(report.node, second);
    for (const at of isSkipped ? [second - 1, second] : [second]) {
      this.#merge(report.node, at, values, report.raft.leader, report.raft.term);
    }
    const oldest = second - SECONDS;
    for (const each of this.#seconds.keys()) {
      if (each < oldest) {
        this.#seconds.delete(each);
      }
    }
  }

  #merge(node, key, values, leader, term) {
    const second = this.#seconds.get(key) ?? { leader: null, term: 0, isLeaders: false };
    const { writes, ...others } = values;
    for (const [name, value] of Object.entries(others)) {
      second[name] = Math.max(second[name] ?? -1, value);
    }
    const isLeaders = node === leader;
    if (isLeaders || !second.isLeaders) {
      second.writes = isLeaders === second.isLeaders ? Math.max(second.writes ?? -1, writes) : writes;
      second.isLeaders = isLeaders;
    }
    if (leader && term >= second.term) {
      Object.assign(second, { leader, term });
    }
    this.#seconds.set(key, second);
  }

  /** The values of a second since 1970; undefined: no node reported any. */
  at(second) {
    return this.#seconds.get(second);
  }

  /** The oldest second that a node has reported. */
  begin() {
    return Math.min(this.end(), ...this.#seconds.keys());
  }

  /** The newest second that every node has had time to report; 0: there is none. */
  end() {
    return Math.max(1, ...this.#seconds.keys()) - 1;
  }
}
