// One picture of the cluster, combined from all nodes' reports.
//
// Nodes may disagree: a partitioned leader still believes that it leads. The leader of the
// highest term is believed, and the picture shows the nodes that disagree.

import { timeOf } from './data/elements.js';
import { withLocalTimes } from './events.js';
import { loadOf } from './history.js';
import { clock, list } from './words.js';

/** After so long a lost or new connection is no matter of a moment. */
const SETTLED_MILLIS = 1500;

/** For so long, the headline names a crash. */
const CRASH_MILLIS = 24 * 3_600_000;

const SEVERITIES = ['critical', 'warning', 'notice'];

/**
 * What is drawn.
 *
 * health: as NodeReport.Health. teller: the view whose report leads the picture; null: no node
 * answers. leader: its name, or null. nodes: see nodeOf, in the order of their numbers.
 * cutOff: names of nodes that run, but that the leader cannot reach. warnings: those of all nodes, the most urgent first.
 * load: the cluster's last second, as a sample of History. The header and the charts both show it.
 */
export function pictureOf(cluster, now) {
  const live = [...cluster.views].filter(([, view]) => view.isLive);
  const leading = live
    .filter(([, view]) => view.report.raft.role === 'leader')
    .sort(([, a], [, b]) => b.report.raft.term - a.report.raft.term);
  const home = live.find(([name]) => name === cluster.home);
  const led = live.find(([, view]) => view.report.raft.leader && reachesMajority(view));
  const [tellerName, teller] = leading[0] ?? (home && reachesMajority(home[1]) ? home : led) ?? home ?? live[0] ?? [null, null];
  const leader = leading.length ? tellerName : teller && unheardLeader(teller, cluster);
  const members = (teller ?? lastHeard(cluster))?.report.members ?? [];
  const nodes = members.map(member => nodeOf(member, cluster.view(member.node), teller, leader, now));
  const cutOff = leader ? nodes.filter(node => isCutOff(node, leader, now)).map(node => node.name) : [];
  const mixed = mixedVoters(live.map(([, view]) => view.report));
  const warnings = teller ? warningsOf(nodes, mixed ? live.map(([, view]) => view) : [teller]) : [];
  const told = mixed ?? (teller ? health(nodes, teller, leader, cutOff) : silence(cluster));
  const load = loadOf(live.map(([, view]) => view.report));
  const crashes = (cluster.events ?? []).filter(({ kind, atMillis }) => kind === 'crash' && teller?.report.atMillis - atMillis < CRASH_MILLIS);
  return { health: withCrashes(withWarnings(told, warnings, nodes.length > 1 ? leader : null), crashes), teller, leader, nodes, cutOff, warnings, load };
}

/** Whether the reporting node is in contact with a member. */
const isReached = member => member.health === 'online' || member.health === 'loading';

function reachesMajority({ report }) {
  const voters = report.members.filter(({ vote }) => vote === 'voter' || vote === 'leaving');
  return 2 * voters.filter(isReached).length > voters.length;
}

/** The leader that a follower hears, although the page does not; null if there is none. */
function unheardLeader({ report }, cluster) {
  const member = report.members.find(({ node }) => node === report.raft.leader);
  return member && isReached(member) && !cluster.view(member.node).isLive ? member.node : null;
}

function lastHeard(cluster) {
  return [...cluster.views.values()]
    .filter(view => view.report)
    .sort((a, b) => b.receivedAt - a.receivedAt)[0];
}

/**
 * A node as it is drawn.
 *
 * role: leader, candidate, follower, stopped or unknown. term: null if unknown. label: both in
 * words. more: a few words about it. log: as it said last;
 * null: it never did. heardMillis: how long ago the leader heard it; -1: unknown.
 */
function nodeOf(member, view, teller, leader, now) {
  const { report } = view;
  const isLeader = member.node === leader;
  const isRunning = view.isLive || (teller !== null && isReached(member));
  // Silence towards this page proves nothing, and neither does the word of a node that may be cut off itself.
  const silentRole = teller && reachesMajority(teller) ? 'stopped' : 'unknown';
  const role = !isRunning ? silentRole : view.isLive ? roleWord(report.raft.role) : isLeader ? 'leader' : 'follower';
  const term = role === 'unknown' ? null : (isRunning && !view.isLive ? teller.report : report)?.raft.term ?? null;
  return {
    name: member.node,
    member,
    view,
    isRunning,
    isLeader,
    role,
    term,
    label: term === null ? role : `${role}, term ${term}`,
    more: more(member, view, isRunning, isLeader, leader, now),
    log: report?.log ?? null,
    heardMillis: isLeader || !leader ? -1 : member.heardMillis
  };
}

const roleWord = role => (role === 'pre-candidate' ? 'candidate' : role);

function more(member, view, isRunning, isLeader, leader, now) {
  if (!isRunning) {
    return view.report ? `silent since ${clock(view.lostAt)}` : 'never heard';
  }
  if (!view.isLive) {
    return 'no answer to this page';
  }
  const { raft, log } = view.report;
  switch (raft.role) {
    case 'leader':
      return isLeader ? `since ${clock(raft.sinceMillis, now - raft.sinceMillis < 3600e3)}`
        : 'old term, no majority';
    case 'candidate':
      return 'asks for votes';
    case 'pre-candidate':
      return 'asks if it could win';
    default:
      if (member.vote === 'learner' || member.vote === 'joining') {
        return member.vote;
      }
      return !raft.leader || raft.leader !== leader && leader === null ? 'election timer runs'
        : raft.votedFor ? `voted for ${raft.votedFor}`
          : log.last === 0 ? 'has no entries yet' : `follows ${raft.leader}`;
  }
}

function isCutOff(node, leader, now) {
  return !node.isLeader && node.view.isLive && now - node.view.liveSince > SETTLED_MILLIS
    && node.member.health === 'failed' && node.view.report.raft.leader !== leader;
}

/** The nodes' warnings, each once, and a notice for each node whose warnings are unknown. */
function warningsOf(nodes, tellers) {
  const reports = [...tellers, ...nodes.map(node => node.view).filter(view => view.isLive)].map(view => view.report);
  const told = reports.flatMap(report => report.warnings ?? []);
  const distinct = told.filter((one, position) => position === told.findIndex(other => other.name === one.name && other.node === one.node));
  return [...distinct, ...nodes.filter(node => node.isRunning).flatMap(gapOf)]
    .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

function gapOf({ name, member, view }) {
  const gap = (why, remedy) => [{ name: 'Unknown', severity: 'notice', node: name, text: `The warnings of ${name} are unknown: ${why}.`, remedy }];
  if (view.isLive) {
    return view.report.warnings ? [] : gap('it has just started', 'Wait a second.');
  }
  return !member.adminPort ? gap('no admin port of it is known', 'Give its address an admin port.')
    : view.refusesToken ? gap('it refuses the login', 'Log in with the admin-token, and give all nodes the same one.')
      : gap('it runs, but does not answer this page', 'Let this browser or the other nodes reach its admin port.');
}

/** The page says "Healthy" only if every node reports, and none has a warning. */
function withWarnings(health, warnings, leader) {
  const urgentCount = warnings.filter(({ severity }) => severity !== 'notice').length;
  if (health.state !== 'healthy' || (urgentCount === 0 && !warnings.some(({ name }) => name === 'Unknown'))) {
    return health;
  }
  const but = urgentCount === 0 ? 'some figures are unknown' : urgentCount === 1 ? 'one thing needs attention' : `${urgentCount} things need attention`;
  return { ...health, state: 'attention', title: `Working, but ${but}.${leader ? ` ${leader} leads.` : ''}` };
}

function withCrashes(health, crashes) {
  if (crashes.length === 0) {
    return health;
  }
  const names = list([...new Set(crashes.map(({ node }) => node))].sort());
  return {
    ...health,
    title: health.title.replace(/^Healthy\./, `Healthy now, but ${names} crashed recently.`),
    // A killed node reports its crash only when it starts again. The text says since when it was down.
    cause: `${health.cause} At ${timeOf(crashes[0].atMillis)}, ${withLocalTimes(crashes[0].text)}.`
  };
}

/** What the page can say while no node answers it. */
function silence(cluster) {
  const last = lastHeard(cluster);
  const said = (title, cause = '', advice = '') => ({ state: 'waiting', title, cause, advice, mayFail: 0 });
  if (cluster.needsToken) {
    return said('Log in to see the cluster.', 'The nodes require a user’s password or their admin-token.');
  }
  if (!last || cluster.isConnecting) {
    return said('Waiting for the node’s first answer.');
  }
  const others = last.report.members.filter(({ node }) => node !== cluster.home);
  const unheard = others.filter(({ node }) => !cluster.view(node).isDirect).map(({ node }) => node);
  if (unheard.length === 0) {
    return said('No node answers this page.', `${last.report.node} was heard last, at ${clock(last.receivedAt)}.`,
      'Check that the nodes run, and that this browser can reach their admin ports.');
  }
  return said(`${cluster.home}, which serves this page, is silent.`,
    `The page hears ${list(unheard)} only through ${cluster.home}, and has had no news since ${clock(last.receivedAt)}. The cluster may be working.`,
    'Open the page of another node, or run heartwood status.');
}

/**
 * The health if the voters belong to different clusters, otherwise null. A promoted standby does not count
 * while its old cluster lists it as a learner.
 */
function mixedVoters(reports) {
  const nonVoters = reports.flatMap(({ members }) => members).filter(({ vote }) => vote === 'learner' || vote === 'none');
  const voters = reports.filter(({ node }) => !nonVoters.some(member => member.node === node));
  const clusters = [...new Set(voters.map(({ replicationId }) => replicationId))]
    .map(id => list(voters.filter(({ replicationId }) => replicationId === id).map(({ node }) => node).sort()));
  return clusters.length < 2 ? null : {
    state: 'attention',
    title: 'The voters belong to different clusters.',
    cause: `One cluster runs on ${clusters.sort().join(', another on ')}.`,
    advice: 'Keep one of them, and stop the other nodes.',
    mayFail: 0
  };
}

/** The leader's health summary, unless the other nodes' reports contradict it. */
function health(nodes, teller, leader, cutOff) {
  const told = teller.report.health;
  if (nodes.length === 1 && told.state === 'healthy') {
    return { ...told, title: `Healthy. ${nodes[0].name} runs as a single node.`, cause: 'No other node has a copy of the data, so keep backups.' };
  }
  if (cutOff.length > 0) {
    const others = nodes.filter(node => node.isRunning && !cutOff.includes(node.name));
    const stale = nodes.find(node => cutOff.includes(node.name) && node.role === 'leader');
    const areCut = `${list(cutOff)} ${cutOff.length === 1 ? 'is' : 'are'} cut off`;
    return {
      ...told,
      state: 'attention',
      title: `Split in two. ${list(others.map(node => node.name))} go on; ${areCut}.`,
      cause: stale
        ? `${stale.name} still believes that it leads term ${stale.term}, but it reaches no majority, so nothing it accepts can commit.`
        : `${leader} leads, and does not reach ${list(cutOff)}.`,
      advice: `Check the network between ${list(cutOff)} and the others.`
    };
  }
  const lost = nodes.find(node => node.name === teller.report.raft.leader && !node.isRunning);
  if (!leader && lost) {
    const waiting = nodes.filter(node => node.isRunning).map(node => node.name);
    return {
      ...told,
      state: 'waiting',
      title: 'No leader. Reads and writes wait.',
      cause: `${lost.name} stopped answering. ${waiting.length === 1 ? `The election timer of ${waiting[0]} is` : `The election timers of ${list(waiting)} are`} running out.`,
      advice: '',
      mayFail: 0
    };
  }
  return told;
}
