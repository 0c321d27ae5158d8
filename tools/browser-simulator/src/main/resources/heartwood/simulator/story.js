// What happened, and why: one title and one explanation for each event that the core reports.
'use strict';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const MAJORITY = 3;

const numberOf = name => Number(name.slice(1));
const bitsOf = names => names.reduce((bits, name) => bits | (1 << numberOf(name)), 0);
const namesOf = bits => NAMES.filter(name => (bits >> numberOf(name)) & 1);
const listOf = names => names.join(', ').replace(/, (\w+)$/, ' and $1');

class Story {
  /** Of each event: at, title, why. */
  events = [];
  /** The latest change of role of each node, by its name. */
  #roles = new Map();
  /** The latest term that nobody won. */
  #lostTerm = 0;

  /** @param reached how many nodes, itself included, the event's node can reach */
  hear(fact, at, reached) {
    const name = `n${fact.node}`;
    const told = this.#tell(fact, name, reached);
    if (fact.what in ROLES) {
      this.#roles.set(name, fact);
    }
    if (told) {
      this.events.push({ at, title: told[0], why: told[1] });
    }
  }

  #tell(fact, name, reached) {
    const who = namesOf(fact.who);
    const write = fact.detail;
    switch (fact.what) {
      case 'PRE_CANDIDATE':
        return this.#asksFirst(fact, name, who);
      case 'CANDIDATE':
        return this.#stands(fact, name, who);
      case 'LEADER':
        return [
          `${name} leads term ${fact.term}.`,
          `${listOf(who)} voted for it: a majority. A node votes once a term, so term ${fact.term} can have no second leader.`
        ];
      case 'FOLLOWER':
        return this.#follows(fact, name);
      case 'proposed':
        return [
          `${name} takes ${write}.`,
          `It writes the entry into its own log and sends it to the others. The cell stays hollow until three nodes have stored it${
            reached < MAJORITY ? `, and ${name} reaches only ${reached}.` : '.'}`
        ];
      case 'committed':
        return [
          `${write} is committed.`,
          `${listOf(who)} have stored it: a majority. Every later leader needs a vote from one of them, so the write can’t be lost. The followers learn it with the leader’s next message.`
        ];
      case 'dropped': {
        const [count, them] = fact.detail === '1' ? ['one entry', 'it'] : [`${fact.detail} entries`, 'them'];
        return [
          `${name} drops ${count}.`,
          `No majority had stored ${them}, so no client was told “written”. The entries of the new leader take the place.`
        ];
      }
      case 'installed':
        return [
          `${name} starts from a snapshot.`,
          `${fact.detail} no longer keeps the entries that ${name} missed, only the data that they led to. ${name} takes those first, then the entries after them.`
        ];
      case 'stopped':
        return [
          `${name} stops.`,
          fact.detail
            ? 'It was the leader. The others notice only that its heartbeats stop, and their election timers run out.'
            : 'The others go on as long as three of five can reach each other.'
        ];
      case 'started':
        return [
          `${name} is back.`,
          'It still has its log, its term and its vote, because they are on its disk. The leader sends what it missed.'
        ];
      case 'cut':
        return [
          'The network is cut.',
          `No message passes between ${listOf(who)} on one side and ${
            listOf(NAMES.filter(each => !who.includes(each)))} on the other. Only a side with three running nodes can elect a leader and commit.`
        ];
      case 'healed':
        return ['The network is whole again.', 'Messages pass, and the newest term spreads with them.'];
      default:
        return null;
    }
  }

  #asksFirst(fact, name, who) {
    if (this.#roles.get(name)?.what === 'CANDIDATE') {
      if (this.#lostTerm === fact.term) {
        return null;
      }
      this.#lostTerm = fact.term;
      return [
        `Nobody wins term ${fact.term}.`,
        `${name} got ${who.length} of the three votes that it needs, and its time is up. Each candidate waits again for a random time, so that one of them will be first.`
      ];
    }
    return [
      `${name} hears no leader.`,
      'Its election timer ran out. It first asks whether the others would vote for it, and keeps its term until then: a node with a broken cable must not disturb the others.'
    ];
  }

  #stands(fact, name, who) {
    const isRival = each =>
      each !== name && this.#roles.get(each)?.what === 'CANDIDATE' && this.#roles.get(each).term === fact.term;
    const rival = NAMES.find(isRival);
    if (rival) {
      return [
        `${rival} and ${name} both ask for votes.`,
        `Their timers ran out almost together, and both stand in term ${fact.term}. A node has one vote a term, so the votes may be split.`
      ];
    }
    return [
      `${name} asks for votes.`,
      this.#roles.get(name)?.what !== 'PRE_CANDIDATE'
        ? 'The leader hands over to it.'
        : `${listOf(who)} would vote for it. So it starts term ${fact.term} and votes for itself. It needs three of five votes.`
    ];
  }

  #follows(fact, name) {
    const before = this.#roles.get(name);
    const isSameTerm = before?.term === fact.term;
    if (before?.what === 'LEADER') {
      return [
        `${name} steps down.`,
        isSameTerm
          ? 'It has heard from no majority for a whole election timeout. Another node may lead by now, so it no longer answers as the leader.'
          : `It hears of term ${fact.term}, and its own term is older. The leader of an old term becomes a follower.`
      ];
    }
    const hasLost = isSameTerm && !fact.detail && ROLES[before.what] === 'candidate';
    return hasLost
      ? [`${name} gives up for now.`, 'So many nodes refused that it can’t win. It waits again for a random time.']
      : null;
  }
}

/** What a node answers to the client. */
function answerOf(reply) {
  const name = `n${reply.node}`;
  switch (reply.what) {
    case 'written':
      return `${name} answers: ${reply.detail} is written.`;
    case 'lost':
      return `${name} answers: ${reply.detail} is not written. The entry of another leader took its place.`;
    case 'read':
      return `${name} answers: ${reply.detail}. It first made sure that a majority still follows the leader.`;
    case 'read failed':
      return `${name} can’t answer: it does not reach a majority, so it can’t know what is newest.`;
    default:
      return reply.detail === 'NOT_LEADER'
        ? `${name} does not lead. A real node would pass the write on to the leader.`
        : `${name} takes no writes at the moment.`;
  }
}
