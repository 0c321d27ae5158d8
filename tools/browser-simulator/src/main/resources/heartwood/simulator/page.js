// Controls, keys and the address of the page. core.js comes after this file and finds the object here to which it
// gives the core's functions.
'use strict';

window.exports = {};

const SLOWNESS = [200, 100, 50, 20, 5];
const MAX_FRAME_MILLIS = 50;
const MAX_STEP_MILLIS = 400;
/** The page computes every millisecond up to the moment in its address, and cannot answer meanwhile. */
const MAX_LINKED_MILLIS = 60_000;
/** So long a scene shows its first sentence. */
const TITLE_MILLIS = 3500;

class Page {
  #world;
  #scene = SCENES[0];
  #ring = new Ring(byId('ring'), name => this.#toggle(name), (side, line) => this.#cut(side, line));
  #lanes = new Lanes(byId('lanes'));
  #seedRun;
  #isPlaying = false;
  /** The end of a pause that gives the user time to read. */
  #holdUntil = 0;
  /** The part of the next millisecond that has passed. */
  #ahead = 0;
  #lastFrame = 0;
  #toldEvents = null;
  /** What the client waits for; empty: nothing. */
  #question = '';

  constructor(core) {
    this.#world = new World(core);
    this.#seedRun = new SeedRun(core);
    this.#listen();
    this.#open();
    requestAnimationFrame(now => this.#frame(now));
  }

  // ---- Scenes ----

  /** #scene=5&t=200 opens a scene at a moment, paused. #seed=42 also runs a seed. */
  #open() {
    const asked = new URLSearchParams(location.hash.slice(1));
    this.#begin(SCENES[asked.get('scene') - 1] ?? SCENES[0]);
    if (asked.has('t')) {
      this.#isPlaying = false;
      this.#world.goBack(Math.min(MAX_LINKED_MILLIS, Number(asked.get('t')) || 0));
    }
    this.#draw();
    this.#seedRun.show(asked.get('seed'));
  }

  #begin(scene) {
    this.#scene = scene;
    this.#question = '';
    this.#world.begin(scene);
    this.#isPlaying = !matchMedia('(prefers-reduced-motion: reduce)').matches;
    this.#ahead = 0;
    this.#holdUntil = performance.now() + TITLE_MILLIS;
    byId('scenes').replaceChildren(...SCENES.map((each, i) => this.#sceneButton(each, i + 1)));
    this.#draw();
  }

  #sceneButton(scene, number) {
    const attributes = { 'data-scene': number, 'aria-current': scene === this.#scene };
    const button = html(
      'button',
      attributes,
      html('span', {}, String(number)),
      scene.name,
      html('small', {}, scene.why)
    );
    return html('li', {}, button);
  }

  // ---- Time ----

  #frame(now) {
    requestAnimationFrame(next => this.#frame(next));
    const passed = Math.min(MAX_FRAME_MILLIS, now - this.#lastFrame);
    this.#lastFrame = now;
    const isHeld = now < this.#holdUntil;
    byId('read').parentNode.classList.toggle('now', this.#isPlaying && isHeld);
    if (this.#isPlaying && !isHeld) {
      this.#pass(passed / SLOWNESS[byId('speed').value], now);
      this.#draw();
    }
  }

  #pass(millis, now) {
    this.#ahead += millis;
    while (this.#ahead >= 1) {
      this.#ahead--;
      const { events } = this.#world.story;
      const told = events.length;
      this.#world.tick();
      if (events.length > told && byId('read').checked) {
        this.#holdUntil = now + 1200 + 22 * events.at(-1).why.length;
        this.#ahead = 0;
      }
    }
  }

  #pause() {
    this.#isPlaying = false;
    this.#ahead = 0;
  }

  /** Goes on to the next moment at which something happens. */
  #step() {
    this.#pause();
    for (let left = MAX_STEP_MILLIS; left > 0 && !this.#world.tick(); left--);
    this.#draw();
  }

  #goBack(to) {
    this.#pause();
    this.#question = '';
    this.#world.goBack(to);
    this.#draw();
  }

  // ---- The user's actions ----

  #byHand(name, ...args) {
    this.#world.byHand(name, ...args);
    this.#draw();
  }

  #toggle(name) {
    this.#byHand(this.#world.node(name).up ? 'stop' : 'start', numberOf(name));
  }

  /** Cuts these nodes off; without any, takes the wall away or cuts off the leader. */
  #cut(side, line) {
    const leader = this.#world.leader();
    if (side) {
      this.#byHand('cut', bitsOf(side), line);
    } else if (this.#world.side.length > 0) {
      this.#byHand('cut', 0);
    } else if (leader) {
      this.#byHand('cut', bitsOf([leader.id]));
    }
  }

  #disturb() {
    this.#byHand('disturb', Number(byId('loss').value), Number(byId('delay').value));
  }

  /** Sends the client's question to the chosen node, or to the leader. */
  #ask(name, words, waiting) {
    const node = this.#world.node(byId('to').value || this.#world.leader()?.id || 'n0');
    if (!node) {
      this.#question = 'No node leads. Try again after the election.';
    } else if (!node.up) {
      this.#question = `${node.id} is stopped.`;
    } else {
      this.#question = `${node.id} ${waiting}`;
      this.#byHand(name, numberOf(node.id), ...words);
    }
    this.#draw();
  }

  // ---- Drawing ----

  #draw() {
    const world = this.#world;
    world.refresh();
    this.#ring.draw(world, world.now + this.#ahead);
    this.#lanes.draw(world);
    this.#drawStory(world.story.events);
    say(byId('clock'), `${world.now} ms`);
    say(byId('play'), this.#isPlaying ? 'Pause' : 'Play');
    say(byId('reply'), world.reply ? answerOf(world.reply) : this.#question);
    byId('back').disabled = world.now === 0;
    say(byId('cut'), world.side.length > 0 ? 'Remove the wall' : 'Cut off the leader');
    byId('cut').disabled = world.side.length === 0 && !world.leader();
    this.#drawSliders(world);
  }

  #drawSliders({ lossPercent, delayMillis }) {
    byId('loss').value = lossPercent;
    byId('delay').value = delayMillis;
    say(byId('loss-name'), lossPercent ? `${lossPercent} %` : 'none');
    say(byId('delay-name'), delayMillis ? `${delayMillis} ms` : 'none');
    say(byId('speed-name'), `${SLOWNESS[byId('speed').value]} times slower than life`);
  }

  #drawStory(events) {
    const { title, why } = events.at(-1) ?? this.#scene;
    say(byId('title'), title);
    say(byId('why'), why);
    const told = events.map(event => event.at + event.title).join();
    if (told !== this.#toldEvents) {
      this.#toldEvents = told;
      const items = events.map(({ at, title: name }) =>
        html('li', {}, html('button', { 'data-at': at }, html('span', {}, `${at} ms`), name))
      );
      const none = html('li', { class: 'note' }, 'Nothing yet.');
      byId('past').replaceChildren(...(items.length > 0 ? items.reverse() : [none]));
    }
  }

  // ---- Hands and keys ----

  #listen() {
    const onClick = (id, action) => byId(id).addEventListener('click', action);
    onClick('play', () => {
      this.#isPlaying = !this.#isPlaying;
      this.#holdUntil = 0;
      this.#draw();
    });
    onClick('step', () => this.#step());
    onClick('back', () => this.#goBack());
    onClick('cut', () => this.#cut());
    onClick('past', event => {
      const at = event.target.closest('button')?.dataset.at;
      if (at) {
        this.#goBack(Number(at));
      }
    });
    onClick('scenes', event => {
      const number = event.target.closest('button')?.dataset.scene;
      if (number) {
        history.replaceState(null, '', new URL(`#scene=${number}`, location.href));
        this.#begin(SCENES[number - 1]);
      }
    });
    onClick('get', () => {
      if (byId('key').reportValidity()) {
        this.#ask('get', [byId('key').value], 'makes sure that it has the newest data.');
      }
    });
    byId('client').addEventListener('submit', event => {
      event.preventDefault();
      this.#ask('put', [byId('key').value, byId('value').value], 'answers when a majority has stored the write.');
    });
    byId('read').addEventListener('change', () => (this.#holdUntil = 0));
    byId('speed').addEventListener('input', () => this.#draw());
    byId('loss').addEventListener('input', () => this.#disturb());
    byId('delay').addEventListener('input', () => this.#disturb());
    addEventListener('keydown', event => this.#onKey(event));
    addEventListener('hashchange', () => this.#open());
    addEventListener('resize', () => {
      this.#ring.layOut();
      this.#draw();
    });
  }

  #onKey(event) {
    const isTyping = event.target.matches('input, select') || event.ctrlKey || event.metaKey || event.altKey;
    if (isTyping || (event.key === ' ' && event.target.matches('button'))) {
      return;
    }
    const actions = {
      ' ': () => byId('play').click(),
      ArrowRight: () => this.#step(),
      ArrowLeft: () => this.#goBack(),
      w: () => this.#cut()
    };
    if (actions[event.key]) {
      event.preventDefault();
      actions[event.key]();
    } else if (NAMES.includes(`n${event.key}`)) {
      this.#toggle(`n${event.key}`);
    }
  }
}

// A node serves its dashboard beside this page; a file has none.
byId('dashboard').hidden = location.protocol === 'file:' || !location.pathname.startsWith('/sim/');

addEventListener('DOMContentLoaded', () => {
  if (window.exports.begin) {
    new Page(window.exports);
  } else {
    say(byId('title'), 'core.js is missing.');
    say(byId('why'), 'It lies beside this page when the module is built.');
  }
});
