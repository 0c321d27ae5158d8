// The last 15 minutes by the second, and two days by the minute with their events, from all nodes together.

export const SECONDS = 900;
const MINUTES = 48 * 60;
const MAX_EVENTS = 10_000;

/** The series of NodeReport.Past, and where NodeReport.Load has their next value. */
const SERIES = {
  writes: load => load.writes,
  commands: load => load.commands,
  writeP50Millis: load => load.writeMillis.p50,
  writeP99Millis: load => load.writeMillis.p99,
  writeP999Millis: load => load.writeMillis.p999,
  syncP99Millis: load => load.syncMillis.p99,
  behind: load => load.behind,
  applyQueue: load => load.applyQueue,
  memoryBytes: load => load.memoryBytes,
  diskBytes: load => load.diskBytes,
  historyBytes: load => load.historyBytes,
  errors: load => load.errors,
  readP99Millis: load => load.readP99Millis,
  cpuPercent: load => load.cpuPercent,
  cacheBytes: load => load.cacheBytes,
  cacheHits: load => load.cacheHits,
  cacheMisses: load => load.cacheMisses
};

const valuesOf = load => Object.fromEntries(Object.entries(SERIES).map(([name, value]) => [name, value(load)]));

/** One sample from the nodes' latest reports. Without reports it has no values. */
export function loadOf(reports) {
  const samples = new Map([[0, emptySample()]]);
  reports.forEach(({ node, load, raft }) => merge(samples, 0, node, valuesOf(load), raft.leader, raft.term));
  return samples.get(0);
}

/**
 * For each second, the highest value that any node reported: only the leader knows write latency,
 * and for other series the worst value matters. Writes are the leader's, since a node that
 * catches up applies many old ones at once. Each node counts only its own clients' commands, so
 * these are added up; for a minute, the nodes' peaks are.
 */
export class History {
  #seconds = new Map();
  #minutes = new Map();
  #events = new Map();
  /** The last second that each node has reported. */
  #told = new Map();

  /** Adds a node's stored samples. */
  addPast(node, past) {
    const length = past.writes.length;
    for (let i = 0; i < length; i++) {
      const at = past.endMillis - (length - 1 - i) * past.stepMillis;
      const led = past.led.find(each => each.fromMillis <= at && (!each.toMillis || at < each.toMillis));
      const values = Object.fromEntries(Object.keys(SERIES).map(name => [name, past[name]?.[i]]));
      this.#merge(node, Math.floor(at / 1000), values, led?.leader, led?.term);
    }
    const { series, minutes, events } = past.days;
    for (const { atMillis, leader, term, peaks } of minutes) {
      merge(this.#minutes, atMillis / 60_000, node, Object.fromEntries(series.map((name, i) => [name, peaks[i]])), leader, term);
    }
    this.addEvents(node, events);
  }

  /** Keeps events after they have left the node's status. It omits their changes, which may be undone by then. */
  addEvents(node, events) {
    for (const { atMillis, kind, text, change, firstRevision = change?.firstRevision } of events) {
      this.#events.set(`${node} ${kind} ${firstRevision || atMillis + text.slice(0, 100)}`, { node, atMillis, kind, text, firstRevision });
    }
    [...this.#events.keys()].slice(0, -MAX_EVENTS).forEach(key => this.#events.delete(key));
  }

  events() {
    return [...this.#events.values()];
  }

  /** Adds a node's load of the last second. */
  add(report) {
    const values = valuesOf(report.load);
    const second = Math.floor(report.atMillis / 1000);
    // A node whose values come a little more than a second apart skips one now and then.
    const isSkipped = this.#told.get(report.node) === second - 2;
    this.#told.set(report.node, second);
    for (const at of isSkipped ? [second - 1, second] : [second]) {
      this.#merge(report.node, at, values, report.raft.leader, report.raft.term);
    }
    dropBefore(this.#seconds, second - SECONDS);
    dropBefore(this.#minutes, second / 60 - MINUTES);
  }

  #merge(node, second, values, leader, term) {
    merge(this.#seconds, second, node, values, leader, term);
    merge(this.#minutes, Math.floor(second / 60), node, values, leader, term);
  }

  /** The highest values from a second since 1970 on, for one second or whole minutes; undefined: no node reported any. */
  at(second, stepSeconds) {
    if (stepSeconds === 1) {
      return this.#seconds.get(second);
    }
    const all = Array.from({ length: stepSeconds / 60 }, (_, i) => this.#minutes.get(second / 60 + i)).filter(Boolean);
    return all.length < 2 ? all[0]
      : { ...all.at(-1), ...Object.fromEntries(Object.keys(SERIES).map(name => [name, Math.max(...all.map(each => each[name]))])) };
  }

  /** The oldest second that a node has reported. */
  begin() {
    return Math.min(this.end(), ...this.#seconds.keys());
  }

  /**
   * The oldest second that a second's or a minute's sample covers.
   *
   * @param skipsLoneMinutes whether a minute counts only if the next one has a sample too. A clock that jumps, as the demo's does, leaves lone ones
   */
  first(skipsLoneMinutes) {
    const minute = Math.min(...[...this.#minutes.keys()].filter(each => !skipsLoneMinutes || this.#minutes.has(each + 1)));
    return minute < Math.floor(this.begin() / 60) ? minute * 60 : this.begin();
  }

  /** The newest second that every node has had time to report; 0: there is none. */
  end() {
    return Math.max(1, ...this.#seconds.keys()) - 1;
  }
}

const emptySample = () => ({ leader: null, term: 0, isLeaders: false, commandsByNode: {} });

function merge(samples, key, node, { commands, writes, ...others }, leader, term) {
  const sample = samples.get(key) ?? emptySample();
  sample.commandsByNode[node] = Math.max(sample.commandsByNode[node] ?? -1, commands ?? -1);
  const known = Object.values(sample.commandsByNode).filter(each => each >= 0);
  sample.commands = known.length > 0 ? known.reduce((sum, each) => sum + each) : -1;
  for (const [name, value] of Object.entries(others)) {
    sample[name] = Math.max(sample[name] ?? -1, value ?? -1);
  }
  const isLeaders = node === leader;
  if (isLeaders || !sample.isLeaders) {
    sample.writes = isLeaders === sample.isLeaders ? Math.max(sample.writes ?? -1, writes) : writes;
    sample.isLeaders = isLeaders;
  }
  if (leader && term >= sample.term) {
    Object.assign(sample, { leader, term });
  }
  samples.set(key, sample);
}

function dropBefore(samples, oldest) {
  samples.forEach((_, key) => key < oldest && samples.delete(key));
}
