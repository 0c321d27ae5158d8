// Each node's own reports, unchanged. picture.js combines them.

import { isServedDirectlyBy, mayConnectTo, originOf } from './addresses.js';
import { eventsOf } from './events.js';
import { History } from './history.js';
import { hasLostHome, keepMembers, status } from './nodes.js';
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
 * isDirect: whether its last events came from its own admin port, and not through the home node.
 * refusesToken: whether it has refused the token since then.
 * pace: entries a second that its log grows by.
 */
class View {
  report = null;
  isLive = false;
  isDirect = false;
  refusesToken = false;
  liveSince = 0;
  lostAt = Date.now();
  receivedAt = 0;
  pace = 0;
  #paceAt = 0;
  #paceIndex = 0;

  take(report) {
    this.report = report;
    this.receivedAt = Date.now();
    this.refusesToken = false;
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

/** The address at which the node that sent the page relays a member's events. */
const relayOf = name => `${HOME_EVENTS}?node=${name}`;

/** Commands and links must not wait for a node whose events have ended. */
const findLiveNode = () => status().catch(() => {});

/** Whether a release is older than the one before the page's own. Its nodes are refused as peers, and their reports lack fields. */
export function isTooOld(release, own) {
  const [minor, ownMinor] = [release, own].map(each => Number(/^0\.(\d+)\./.exec(each)?.[1]));
  return minor < ownMinor - 1;
}

/** Listens to every member, and keeps its reports. */
export class Cluster {
  /** The node that sent the page; null until it has answered. */
  home = null;
  /** Whether that node refuses the token. */
  needsToken = false;
  /** Whether that node has neither answered nor failed since the page began to listen. */
  isConnecting = false;
  views = new Map();
  history = new History();
  /** As eventsOf returns them. */
  events = [];
  /** Traces of entries that a leader has reported, by index. */
  followed = new Map();

  #homeStream = null;
  /** For each other member: its stream, and the addresses that the stream tries in turn. */
  #others = new Map();
  #listener;
  #authorization;

  /**
   * @param listener onChange(), onMessages(node, messages), onTokenNeeded()
   * @param authorization gives the value of that header, or null
   */
  constructor(listener, authorization) {
    this.#listener = listener;
    this.#authorization = authorization;
  }

  open() {
    this.close();
    this.isConnecting = !hasLostHome();
    this.#homeStream = hasLostHome() ? null : new Stream([HOME_EVENTS], {
      onEvent: (type, data) => {
        // Behind a load balancer, another node may answer when the page connects again.
        this.home = data.node ?? this.home;
        this.needsToken = this.isConnecting = false;
        if (type === 'state') {
          findLiveNode();
        }
        this.#take(this.home, type, data);
      },
      onLost: isTokenRefused => {
        this.needsToken = isTokenRefused;
        this.isConnecting = false;
        if (isTokenRefused) {
          this.#listener.onTokenNeeded();
        } else if (this.views.get(this.home)?.isLive) {
          findLiveNode();
        }
        this.#lose(this.home);
      }
    }, this.#authorization);
    this.#listenToMembers(); // The home node may have died while the page was hidden.
  }

  /** Closes all connections. The last reports stay, marked as stale. */
  close() {
    this.#homeStream?.close();
    this.#lose(this.home);
    [...this.#others.keys()].forEach(name => this.#leave(name));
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
      this.#listenToMembers();
    }
    if (data.events || data.days) {
      this.history.addEvents(name, view.report.events);
      this.events = eventsOf(this);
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

  /** Keeps one stream for each other member. A removed member's address must not get the token any more. */
  #listenToMembers() {
    const views = [...this.views.values()].filter(view => view.report);
    const [newest] = views.sort((a, b) => b.isLive - a.isLive || b.report.log.committed - a.report.log.committed);
    if (!newest) {
      return;
    }
    keepMembers(newest.report.members);
    if (hasLostHome()) {
      this.#homeStream?.close();
    }
    const wanted = this.#routes(newest.report.members);
    for (const [name, { urls }] of this.#others) {
      if (String(wanted.get(name)) !== String(urls)) {
        this.#leave(name);
      }
    }
    for (const [name, urls] of wanted) {
      if (!this.#others.has(name)) {
        this.#others.set(name, { urls, stream: this.#listenTo(name, urls) });
      }
    }
  }

  /**
   * The addresses of the other members' events. A member's own address outlives the home node. The
   * relay works where the browser cannot reach that address, or does not trust its certificate.
   */
  #routes(members) {
    const own = this.views.get(this.home)?.report?.members.find(member => member.node === this.home);
    const isDirect = own !== undefined && isServedDirectlyBy(own);
    const others = members.filter(({ node, host, adminPort }) => host && adminPort && node !== this.home);
    return new Map(others.map((member, position) => [member.node, [
      ...(isDirect && mayConnectTo(member) ? [`${originOf(member)}/v1/events`] : []),
      ...(position < MAX_RELAYS && !hasLostHome() ? [relayOf(member.node)] : [])
    ]]).filter(([, urls]) => urls.length > 0));
  }

  #listenTo(name, urls) {
    return new Stream(urls, {
      onEvent: (type, data, url) => {
        if ((data.node ?? name) !== name) {
          throw new Error(`${data.node} answers at the address of ${name}`); // The stream tries the next one.
        }
        if (type === 'state' && isTooOld(data.version, this.views.get(this.home)?.report?.version)) {
          throw new Error(`${name} runs release ${data.version}`);
        }
        this.view(name).isDirect = url !== relayOf(name);
        this.#take(name, type, data);
      },
      onLost: isTokenRefused => {
        if (this.view(name).isLive) {
          findLiveNode();
        }
        this.view(name).refusesToken = isTokenRefused;
        this.#lose(name);
        if (isTokenRefused && ![...this.views.values()].some(view => view.isLive)) {
          this.#listener.onTokenNeeded();
        }
      }
    }, this.#authorization);
  }

  #leave(name) {
    this.#others.get(name).stream.close();
    this.#others.delete(name);
    this.#lose(name);
  }

  #lose(name) {
    const view = this.views.get(name);
    if (view?.isLive) {
      view.isLive = false;
      view.lostAt = Date.now();
    }
    this.#listener.onChange();
  }
}
