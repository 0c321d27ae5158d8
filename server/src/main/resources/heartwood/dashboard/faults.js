// Fault injection, to see what the cluster does. Nodes offer it only with --dev.

import { originOf } from './addresses.js';
import { AUTHORIZATION } from './nodes.js';
import { html, say, set } from './svg.js';
import { call } from './commands.js';
import { list } from './words.js';

/** Longer than an election timeout, so that the requests for votes cross on their way. */
const CROSSING_MILLIS = 500;
const SPLIT_MILLIS = 1500;
const SLOW_MILLIS = 200;
const PATIENCE_MILLIS = 20000;

/** A megabyte of log, request by request. */
const FILLING_MILLIS = 120000;

/** What is written while a follower is away. A request to a node has 8 KB at most. */
const FILLER = 'heartwood:filler';
const FILLER_TEXT = 'x'.repeat(7500);
const FILLERS_AT_ONCE = 4;

const pause = millis => new Promise(done => setTimeout(done, millis));

export class Faults {
  #cluster;
  #part;
  #toggle;
  #panel;
  #nodes;
  #said;
  #picture;
  #rows = new Map();

  /**
   * @param elements part, toggle, panel, scenarios, nodes and said
   */
  constructor({ part, toggle, panel, scenarios, nodes, said }, cluster) {
    this.#cluster = cluster;
    this.#part = part;
    this.#toggle = toggle;
    this.#panel = panel;
    this.#nodes = nodes;
    this.#said = said;
    toggle.addEventListener('click', () => this.#show(panel.hidden));
    for (const [name, play] of [
      ['Stop the leader', () => this.#stopLeader()],
      ['Cut off the leader', () => this.#cutOffLeader()],
      ['Split the vote', () => this.#splitVote()],
      ['Let a follower fall behind', () => this.#fallBehind()]
    ]) {
      const button = html('button', {}, name);
      button.addEventListener('click', () => this.#play([...scenarios.children], play));
      scenarios.append(button);
    }
  }

  #show(isShown) {
    this.#panel.hidden = !isShown;
    set(this.#toggle, { 'aria-expanded': isShown });
  }

  /** Shows the failures of one node, which was clicked in the ring. */
  point(name) {
    if (!this.#part.hidden) {
      this.#show(true);
      this.#rows.forEach((row, node) => set(row.element, { 'aria-current': node === name }));
    }
  }

  draw(picture) {
    this.#picture = picture;
    this.#part.hidden = !picture.nodes.some(node => this.#offers(node, 'cut'));
    if (this.#part.hidden) {
      return;
    }
    const names = picture.nodes.map(node => node.name);
    if (names.join() !== [...this.#rows.keys()].join()) {
      this.#rows = new Map(names.map(name => [name, this.#makeRow(name)]));
      this.#nodes.replaceChildren(...[...this.#rows.values()].map(row => row.element));
    }
    picture.nodes.forEach(node => this.#drawRow(node));
  }

  #makeRow(name) {
    const buttons = ['life', 'pause', 'net', 'pace'].map(() => {
      const button = html('button', { class: 'link' });
      button.addEventListener('click', () => this.#play([button], () => {
        const { fault, millis } = button.dataset;
        return this.#cause(name, fault, millis ? { millis } : {});
      }));
      return button;
    });
    return { buttons, element: html('li', {}, html('b', {}, name), ...buttons) };
  }

  /** A silent node can only be started; it does not matter whether it was killed or paused. */
  #drawRow(node) {
    const { faults } = node.view.isLive ? node.view.report : { faults: null };
    const isLive = node.view.isLive;
    const [life, pauses, net, pace] = this.#rows.get(node.name).buttons;
    const offer = (button, text, fault, isOffered, millis = '') => {
      say(button, text);
      button.hidden = !isOffered;
      button.dataset.fault = fault;
      button.dataset.millis = millis;
    };
    const [lifeText, lifeFault] = isLive ? ['Kill', 'kill'] : ['Start again', 'restart'];
    offer(life, lifeText, lifeFault, this.#asked(node.name, lifeFault) !== null);
    offer(pauses, 'Pause', 'pause', isLive && this.#asked(node.name, 'pause') !== null);
    offer(net, faults?.isCut ? 'Reconnect' : 'Cut off', faults?.isCut ? 'reconnect' : 'cut', faults);
    const isSlow = faults?.delayMillis > 0;
    offer(pace, isSlow ? 'Full speed' : 'Slow down', 'delay', faults, isSlow ? '0' : String(SLOW_MILLIS));
  }

  #offers = (node, fault) => node.view.isLive && node.view.report.faults?.offered.includes(fault);

  /** The node that can cause a failure: another one if a process ends, else the node itself. */
  #asked(name, fault) {
    const able = this.#picture.nodes.filter(node => this.#offers(node, fault));
    const isOfProcess = ['kill', 'pause', 'restart'].includes(fault);
    const other = isOfProcess ? able.find(node => node.name !== name) : null;
    return other ?? able.find(node => node.name === name) ?? null;
  }

  async #cause(name, fault, more = {}) {
    const asked = this.#asked(name, fault);
    if (!asked) {
      throw new Error(`No node offers to ${fault} ${name}.`);
    }
    const origin = asked.name === this.#cluster.home ? '.' : originOf(asked.member);
    const authorization = sessionStorage.getItem(AUTHORIZATION);
    const response = await fetch(`${origin}/v1/fault`, {
      method: 'POST',
      body: new URLSearchParams({ fault, node: name.slice(1), ...more }),
      headers: authorization ? { authorization } : {}
    });
    if (!response.ok) {
      throw new Error(await response.text());
    }
  }

  /** Runs a failure; its buttons wait for its end. */
  async #play(buttons, action) {
    buttons.forEach(button => { button.disabled = true; });
    say(this.#said, '');
    try {
      await action();
    } catch (error) {
      say(this.#said, error.message);
    }
    buttons.forEach(button => { button.disabled = false; });
  }

  async #leader() {
    if (!this.#picture.leader) {
      say(this.#said, 'Waiting for a leader.');
      await this.#until(() => this.#picture.leader);
    }
    return this.#picture.leader;
  }

  /** The running nodes that do not lead. */
  #followers() {
    return this.#picture.nodes.filter(node => node.view.isLive && !node.isLeader).map(node => node.name);
  }

  async #stopLeader() {
    const leader = await this.#leader();
    await this.#cause(leader, 'kill');
    say(this.#said, `${leader} was killed. The others elect a new leader.`);
  }

  async #cutOffLeader() {
    const leader = await this.#leader();
    await this.#cause(leader, 'cut');
    say(this.#said, `${leader} reaches no other node until you reconnect it.`);
  }

  /** A node that was just started or reconnected is no help to the others yet. */
  async #allAgree() {
    say(this.#said, 'Waiting until all nodes agree.');
    await this.#until(() => this.#picture.health.state === 'healthy');
  }

  /** Both ask for votes before either hears the other, so each has already voted for itself. */
  async #splitVote() {
    await this.#allAgree();
    const leader = await this.#leader();
    const followers = this.#followers();
    const all = (fault, more) => Promise.all(followers.map(name => this.#cause(name, fault, more)));
    await all('delay', { millis: CROSSING_MILLIS });
    try {
      await this.#cause(leader, 'cut');
      await all('elect');
      say(this.#said, `${list(followers)} ask for votes at the same moment, and each votes for itself.`);
      await pause(SPLIT_MILLIS);
    } finally {
      await all('delay', { millis: 0 });
    }
    await this.#until(() => this.#picture.leader && this.#picture.leader !== leader);
    await this.#cause(leader, 'reconnect');
    say(this.#said, `Nobody won, until one election timer ran out first: ${this.#picture.leader} leads.`);
  }

  /** Writes until the leader's log no longer has what the follower lacks. */
  async #fallBehind() {
    await this.#allAgree();
    const leader = await this.#leader();
    const name = this.#followers().sort((a, b) => (a === this.#cluster.home) - (b === this.#cluster.home))[0];
    const last = this.#cluster.view(name).report.log.last;
    const isGone = () => this.#cluster.view(leader).report.log.first > last + 1;
    await this.#cause(name, 'cut');
    try {
      say(this.#said, `${name} is cut off, while the others write until their logs no longer have what it lacks.`);
      await this.#until(async () => {
        await Promise.all(Array.from({ length: FILLERS_AT_ONCE }, () => call(['SET', FILLER, FILLER_TEXT])));
        return isGone();
      }, FILLING_MILLIS);
      await call(['DEL', FILLER]);
    } finally {
      await this.#cause(name, 'reconnect');
    }
    say(this.#said, `${name} is back, and fetches a snapshot from ${leader}.`);
  }

  async #until(condition, patienceMillis = PATIENCE_MILLIS) {
    const end = Date.now() + patienceMillis;
    while (!await condition()) {
      if (Date.now() > end) {
        throw new Error('That took too long.');
      }
      await pause(10);
    }
  }
}
