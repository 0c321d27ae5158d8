// Five nodes that run the real core (core.js), one millisecond at a time.
'use strict';

const ROLES = {
  LEADER: 'leader',
  FOLLOWER: 'follower',
  PRE_CANDIDATE: 'candidate',
  CANDIDATE: 'candidate',
  stopped: 'stopped'
};

/**
 * A scene under way. The same seed and the same deeds always lead to the same world. So going back means
 * to begin again and to repeat the deeds up to that moment.
 */
class World {
  /** Milliseconds since the scene began. */
  now = 0;
  nodes = [];
  messages = [];
  /** The nodes on one side of the cut; empty: the network is whole. */
  side = [];
  /** Where a person has drawn the cut: two points; null: halfway between the sides. */
  line = null;
  lossPercent = 0;
  delayMillis = 0;
  /** What a node last answered to the client; null: nothing yet. */
  reply = null;
  story = new Story();

  #core;
  #scene;
  /** The user's actions: at, name, arguments. */
  #deeds = [];
  /** When something happened. */
  #moments = [];
  /** The core's time at which the scene began. */
  #zero = 0;
  #actsDone = 0;
  /** Since when the next act may come; null: it still waits for its condition. */
  #readySince = 0;

  /** @param core what heartwood.simulator.Browser exports */
  constructor(core) {
    this.#core = core;
  }

  begin(scene) {
    this.#scene = scene;
    this.#deeds = [];
    this.#restart();
  }

  #restart() {
    this.#core.begin(this.#scene.seed);
    this.#zero = 0;
    this.#actsDone = 0;
    this.#readySince = 0;
    this.#moments = [];
    this.line = null;
    this.lossPercent = 0;
    this.delayMillis = 0;
    this.story = new Story();
    this.refresh();
    this.#scene.prepare(this);
    this.refresh();
    this.#zero = this.now;
    this.story.events = [];
    this.refresh();
  }

  /** Copies the core's current state. */
  refresh() {
    const state = JSON.parse(this.#core.state());
    const [reply] = state.reply;
    this.now = state.now - this.#zero;
    this.side = namesOf(state.wall);
    this.reply = reply && reply.at > this.#zero ? reply : null;
    this.nodes = state.nodes.map(node => ({
      ...node,
      role: ROLES[node.role],
      isAskingFirst: node.role === 'PRE_CANDIDATE',
      votes: namesOf(node.votes),
      lastIndex: node.base + node.log.length
    }));
    this.messages = state.messages.map(message => ({
      ...message,
      from: `n${message.from}`,
      to: `n${message.to}`,
      at: message.at - this.#zero,
      due: message.due - this.#zero
    }));
    for (const fact of state.facts) {
      this.story.hear(fact, fact.at - this.#zero, this.reachedBy(`n${fact.node}`).length);
    }
  }

  // ---- Questions ----

  node(name) {
    return this.nodes[numberOf(name) - 1];
  }

  isParted(one, other) {
    return this.side.includes(one) !== this.side.includes(other);
  }

  reachedBy(name) {
    return NAMES.filter(each => this.node(each).up && !this.isParted(name, each));
  }

  /** The leader of the newest term; undefined: there is none. */
  leader() {
    return this.nodes.filter(node => node.role === 'leader').sort((a, b) => b.term - a.term)[0];
  }

  /** Whether each running node has committed all that the leader has. */
  isSettled() {
    const last = this.leader()?.lastIndex;
    return this.nodes.every(node => !node.up || (node.commit === last && node.lastIndex === last));
  }

  // ---- Time ----

  /** A millisecond passes. Returns whether anything happened in it. */
  tick() {
    this.#maybeAct();
    const hasHappened = this.#core.tick();
    this.now++;
    if (hasHappened) {
      this.refresh();
      this.#moments.push(this.now);
    }
    return hasHappened;
  }

  #maybeAct() {
    const act = this.#scene.acts[this.#actsDone];
    if (!act) {
      return;
    }
    if (this.#readySince === null && act.when(this)) {
      this.#readySince = this.now;
    }
    if (this.#readySince !== null && this.now >= this.#readySince + act.after && (!act.needs || act.needs(this))) {
      act.run(this);
      this.#actsDone++;
      this.#readySince = this.#scene.acts[this.#actsDone]?.when ? null : this.now;
    }
  }

  /** For a scene that is being prepared: lets time pass until a condition holds, for at most three seconds. */
  passUntil(condition) {
    for (let left = 3000; left > 0 && !condition(); left--) {
      if (this.#core.tick()) {
        this.refresh();
      }
    }
  }

  goBack(to = this.#moments.filter(at => at < this.now).at(-1) ?? 0) {
    this.#deeds = this.#deeds.filter(deed => deed.at <= to);
    this.#restart();
    for (const deed of this.#deeds) {
      this.#passTo(deed.at);
      this.does(deed.name, ...deed.args);
    }
    this.#passTo(to);
  }

  #passTo(moment) {
    while (this.now < moment) {
      this.tick();
    }
  }

  // ---- Actions of scenes and of the user: methods of heartwood.simulator.Browser ----

  /** A person does something. It is done again after going back. */
  byHand(name, ...args) {
    this.#deeds.push({ at: this.now, name, args });
    this.does(name, ...args);
  }

  does(name, ...args) {
    this.#core[name](...args);
    if (name === 'cut') {
      this.line = args[1] ?? null;
    } else if (name === 'disturb') {
      [this.lossPercent, this.delayMillis] = args;
    }
    this.refresh();
  }
}
