// Each node's own reports, unchanged. picture.js combines them.

import { History } from './history.js';
import { Stream } from './stream.js';

/** How fast the log grows is judged over about so many seconds. */
const PACE_SECONDS = 4;
const MAX_FOLLOWED = 200;

/** Relative, so that the page works under any path of a proxy. */
const HOME_EVENTS = 'v1/events';

/** A browser opens six HTTP/1.1 connections to a host. The home node's events and commands need two. */
const MAX_RELAYS = 4;

/**
 * What the page knows from one node.
 *
 * report: the latest NodeReport; null until the node has answered once.
 * isLive: whether its stream runs. lostAt: since when it does not, by the browser's clock.
 * pace: entries a second that its log grows by.
 */
class View {
  report = null;
  isLive = false;
  liveSince = 0;
  lostAt = Date.now();
  receivedAt = 0;
  pace = 0;
  #paceAt = 0;
  #paceIndex = 0;

  take(report) {
    this.report = report;
    this.receivedAt = Date.now();
    if (!this.isLive) {
      this.isLive = true;
      this.liveSince = this.receivedAt;
    }
  }

  measurePace() {
    const { atMillis, log } = this.report;
    const seconds = (atMillis - this.#paceAt) / 1000;
    if (this.#paceAt && seconds > 0.2) {
      const part = Math.min(1, seconds / PACE_SECONDS);
      this.pace += (Math.max(0, log.last - this.#paceIndex) / seconds - this.pace) * part;
    }
    this.#paceAt = atMillis;
    this.#paceIndex = log.last;
  }
}

/** The address of a member's admin port. */
export function originOf({ host, adminPort }) {
  return `${location.protocol}//${host.includes(':') ? `[${host}]` : host}:${adminPort}`;
}

/** The address at which the node that sent the page relays a member's events. */
const relayOf = name => `${HOME_EVENTS}?node=${name}`;

const isLoopback = host => /^(localhost|127(\.\d+){3}|\[?::1\]?)$/.test(host);

/** Whether the page came straight from this member's admin port, not through a proxy or a tunnel. */
export function isServedDirectlyBy({ host, adminPort }) {
  return location.protocol === 'http:' && Number(location.port || 80) === adminPort
    && new URL('.', location.href).pathname === '/' && (isLoopback(host) || !isLoopback(location.hostname));
}

/** Listens to every member, and keeps its reports. */
export class Cluster {
  /** The node that sent the page; null until it has answered. */
  home = null;
  views = new Map();
  history = new History();
  /** Traces of entries that a leader has reported, by index. */
  followed = new Map();

  #streams = new Map();
  /** Whether the page connects to the other members itself; null until it knows the members. */
  #isDirect = null;
  #listener;
  #token;

  /**
   * @param listener onChange(), onMessages(node, messages), onTokenNeeded()
   * @param token gives the admin-token, or null
   */
  constructor(listener, token) {
    this.#listener = listener;
    this.#token = token;
  }

  open() {
    this.#listen(HOME_EVENTS, null);
  }

  /** Closes all connections. The last reports stay, marked as stale. */
  close() {
    this.#streams.forEach(stream => stream.close());
    this.#streams.clear();
    this.views.forEach(view => this.#lose(view));
  }

  #listen(url, expectedName) {
    let name = expectedName;
    this.#streams.set(url, new Stream(url, {
      onEvent: (type, data) => {
        name = data.node ?? name;
        if (url === HOME_EVENTS && this.home !== name) {
          this.#changeHome(name);
        }
        this.#take(name, type, data);
      },
      onLost: () => {
        if (name) {
          this.#lose(this.view(name));
        }
        this.#listener.onChange();
      },
      onTokenNeeded: this.#listener.onTokenNeeded
    }, this.#token));
  }

  /** Behind a load balancer, another node may answer when the page connects again. */
  #changeHome(name) {
    this.home = name;
    this.#streams.get(relayOf(name))?.close();
    this.#streams.delete(relayOf(name));
  }

  view(name) {
    if (!this.views.has(name)) {
      this.views.set(name, new View());
    }
    return this.views.get(name);
  }

  #take(name, type, data) {
    const view = this.view(name);
    if (type === 'past') {
      this.history.addPast(name, data);
    } else {
      const { messages, ...changes } = data;
      view.take(type === 'state' ? changes : { ...view.report, ...changes });
      if (changes.load) {
        view.measurePace();
        this.history.add(view.report);
      }
      if (messages) {
        this.#listener.onMessages(name, messages);
      }
      this.#follow(view.report.entries);
      this.#listenToMembers(view.report);
    }
    this.#listener.onChange();
  }

  #follow(entries) {
    for (const entry of entries) {
      // A former leader goes on reporting its traces, also of entries that were replaced.
      if (entry.term >= (this.followed.get(entry.index)?.term ?? 0)) {
        this.followed.delete(entry.index);
        this.followed.set(entry.index, entry);
      }
    }
    for (const index of this.followed.keys()) {
      if (this.followed.size <= MAX_FOLLOWED) {
        break;
      }
      this.followed.delete(index);
    }
  }

  #listenToMembers(report) {
    const home = report.members.find(member => member.node === this.home);
    for (const member of report.members) {
      this.view(member.node);
      if (member.host && member.adminPort && member.node !== this.home && this.home) {
        this.#listenTo(member, home);
      }
    }
  }

  /** The content policy cannot name an IPv6 address, so such a member is relayed too. */
  #listenTo(member, home) {
    this.#isDirect ??= home && isServedDirectlyBy(home);
    const isRelayed = !this.#isDirect || member.host.includes(':');
    const url = isRelayed ? relayOf(member.node) : `${originOf(member)}/v1/events`;
    if (!this.#streams.has(url) && !(isRelayed && this.#streams.size > MAX_RELAYS)) {
      this.#listen(url, member.node);
    }
  }

  #lose(view) {
    if (view.isLive) {
      view.isLive = false;
      view.lostAt = Date.now();
    }
  }
}
