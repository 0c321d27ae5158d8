// One picture of the cluster, combined from all nodes' reports.
//
// Nodes may disagree: a partitioned leader still believes that it leads. The leader of the
// highest term is believed, and the picture shows the nodes that disagree.

import { clock, list } from './words.js';

/** After so long a lost or new connection is no matter of a moment. */
const SETTLED_MILLIS = 1500;

/**
 * What is drawn.
 *
 * health: as NodeReport.Health. teller: the view whose report leads the picture; null: no node
 * answers. leader: its name, or null. nodes: see nodeOf, in the order of their numbers.
 * cutOff: names of nodes that run, but that the leader cannot reach.
 */
export function pictureOf(cluster, now) {
  const live = [...cluster.views].filter(([, view]) => view.isLive);
  const leading = live
    .filter(([, view]) => view.report.raft.role === 'leader')
    .sort(([, a], [, b]) => b.report.raft.term - a.report.raft.term);
  const home = live.find(([name]) => name === cluster.home);
  const [tellerName, teller] = leading[0] ?? home ?? live[0] ?? [null, null];
  const leader = leading.length ? tellerName : null;
  const members = (teller ?? lastHeard(cluster))?.report.members ?? [];
  const nodes = members.map(member => nodeOf(member, cluster.view(member.node), teller, leader, now));
  const cutOff = leader ? nodes.filter(node => isCutOff(node, leader, now)).map(node => node.name) : [];
  return { health: health(nodes, teller, leader, cutOff, cluster), teller, leader, nodes, cutOff };
}

function lastHeard(cluster) {
  return [...cluster.views.values()]
    .filter(view => view.report)
    .sort((a, b) => b.receivedAt - a.receivedAt)[0];
}

/**
 * A node as it is drawn.
 *
 * role: leader, candidate, follower or stopped. term: null if unknown. label: both in
 * words. more: a few words about it. log: as it said last;
 * null: it never did. heardMillis: how long ago the leader heard it; -1: unknown.
 */
function nodeOf(member, view, teller, leader, now) {
  const { report } = view;
  const isLeader = member.node === leader;
  const isRunning = view.isLive || wasHeardSince(member, view, teller);
  const role = !isRunning ? 'stopped' : view.isLive ? roleWord(report.raft.role) : 'follower';
  const term = report?.raft.term ?? (isRunning ? teller.report.raft.term : null);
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

/** Another node heard it after this page had lost it, so it runs: only the page cannot reach it. */
function wasHeardSince(member, view, teller) {
  return teller !== null && member.heardMillis >= 0 && member.health === 'online'
    && teller.receivedAt - member.heardMillis > view.lostAt + SETTLED_MILLIS;
}

const roleWord = role => (role === 'pre-candidate' ? 'candidate' : role);

function more(member, view, isRunning, isLeader, leader, now) {
  if (!isRunning) {
    return view.report ? `since ${clock(view.lostAt)}` : 'never heard';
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

/** The leader's health summary, unless the other nodes' reports contradict it. */
function health(nodes, teller, leader, cutOff, cluster) {
  if (!teller) {
    const last = lastHeard(cluster);
    return {
      state: 'waiting',
      title: last ? 'No node answers this page.' : 'Waiting for the node’s first answer.',
      cause: last ? `${last.report.node} was heard last, at ${clock(last.receivedAt)}. What you see is from then.` : '',
      advice: last ? 'Check that the nodes run, and that this browser can reach their admin ports.' : '',
      mayFail: 0
    };
  }
  const told = teller.report.health;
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
