// Uses the simulator's page as a visitor does, for WalkTest.
/* global document, window, KeyboardEvent, MouseEvent, PointerEvent */

const ODD_TEXTS = ['x', '"', '\\', '=', '==', 'a=', '=b', ' ', '{', '[', ',', '1', 'ö', '😀', '\ud83d', '\t', '\0', '<b', '$&', '__proto__'];
const KEYS = [' ', 'ArrowLeft', 'ArrowRight', 'w', '1', '2', '3', '4', '5', '6', 'Enter'];
const SCENE_COUNT = 6;
const ACTIONS_PER_SCENE = 60;

/** @returns {any} */
const find = selector => document.querySelector(selector);

class Visitor {
  #passFrames;
  #random;

  /** @param {(count: number) => void} passFrames */
  constructor(passFrames, seed = 1) {
    this.#passFrames = passFrames;
    this.#random = seed * 7919;
  }

  /** Opens a scene, and plays it at full speed without pauses for reading. */
  open(scene) {
    find(`[data-scene="${scene}"]`).click();
    this.#slide('#speed', 4);
    find('#read').checked = true;
    find('#read').click();
  }

  click(selector) {
    find(selector).dispatchEvent(new MouseEvent('click', { bubbles: true }));
  }

  /** Plays until an element's text matches, and returns that text, or the last one. */
  playUntil(selector, pattern) {
    if (find('#play').textContent === 'Play') {
      find('#play').click();
    }
    for (let left = 500; left > 0 && !pattern.test(find(selector).textContent); left--) {
      this.#passFrames(1);
    }
    return find(selector).textContent;
  }

  /** Writes a key at the leader, and reads it. Returns what is wrong; empty if nothing is. */
  putAndGet(key, value) {
    const ask = (button, expected) => {
      for (let left = 20; left > 0; left--) { // An election may come in between.
        this.playUntil('#ring', /leader, term/);
        this.#ask(button, key, value, '');
        if (this.playUntil('#reply', /answers:|can’t|does not lead|no writes/).includes(expected)) {
          return '';
        }
        this.#passFrames(10);
      }
      return JSON.stringify({ expected, found: find('#reply').textContent });
    };
    return ask('#client button', `: ${key} = ${value} is written`) || ask('#get', `: ${key} = ${value}. It first`);
  }

  /** Does random things in each scene, and then repairs the cluster, which must work again. Returns the first fault, or "ok". */
  walk() {
    for (let scene = 1; scene <= SCENE_COUNT; scene++) {
      try {
        this.open(scene);
        for (let left = ACTIONS_PER_SCENE; left > 0; left--) {
          this.#act();
          this.#passFrames(this.#pick([1, 1, 2, 5, 12]));
          this.#require(/.{0,60}(NaN|undefined|null|Infinity).{0,20}/.exec(find('main').innerHTML)?.[0]);
        }
        this.#repair();
        this.#require(this.putAndGet(this.#pick(ODD_TEXTS), this.#pick(ODD_TEXTS)));
      } catch (error) {
        return `scene ${scene}, at ${find('#clock').textContent}: ${error.message}`;
      }
    }
    return 'ok';
  }

  #require(fault) {
    if (fault) {
      throw new Error(fault);
    }
  }

  #act() {
    const clickAny = selector => this.#pick([...document.querySelectorAll(selector)])?.dispatchEvent(new MouseEvent('click', { bubbles: true }));
    const ask = button => this.#ask(button, this.#pick(['', ...ODD_TEXTS]), this.#pick(['', ...ODD_TEXTS]), this.#pick(['', '', '', 'n1', 'n2', 'n3', 'n4', 'n5']));
    this.#pick([
      () => clickAny('.node'),
      () => clickAny('.node.leader'),
      () => clickAny('.node.stopped'),
      () => clickAny('.node.stopped'),
      () => clickAny('.wall, #past button, #theme'),
      () => clickAny('.controls button:enabled'),
      () => this.playUntil('#play', /Pause/),
      () => this.playUntil('#play', /Pause/),
      () => document.body.dispatchEvent(new KeyboardEvent('keydown', { key: this.#pick(KEYS), bubbles: true })),
      () => this.#slide('#loss', this.#pick([0, 0, 20, 60])),
      () => this.#slide('#delay', this.#pick([0, 0, 30, 80])),
      () => this.#drag(),
      () => ask('#client button'),
      () => ask('#client button'),
      () => ask('#get')
    ])();
  }

  /** Ends all faults. The scene's own acts may still cause one, so this goes on until they are over. */
  #repair() {
    this.#slide('#loss', 0);
    this.#slide('#delay', 0);
    this.playUntil('#play', /Pause/);
    for (let left = 4; left > 0; left--) {
      document.querySelectorAll('.node.stopped').forEach(() => this.click('.node.stopped'));
      if (find('.wall')) {
        this.click('.wall');
      }
      this.#passFrames(30);
    }
  }

  #ask(button, key, value, node) {
    find('#key').value = key;
    find('#value').value = value;
    find('#to').value = node;
    find(button).click();
  }

  #slide(selector, value) {
    find(selector).value = value;
    find(selector).dispatchEvent(new Event('input'));
  }

  #drag() {
    const { x, y, width, height } = find('#ring').getBoundingClientRect();
    for (const type of ['pointerdown', 'pointermove', this.#pick(['pointerup', 'pointerup', 'pointercancel'])]) {
      find('#ring').dispatchEvent(new PointerEvent(type, { bubbles: true, clientX: x + this.#below(width), clientY: y + this.#below(height) }));
    }
  }

  #pick(choices) {
    return choices[this.#below(choices.length)];
  }

  /** Park and Miller's generator, because Math.random takes no seed. */
  #below(bound) {
    this.#random = this.#random * 48_271 % 2_147_483_647;
    return Math.floor(this.#random / 2_147_483_647 * bound);
  }
}

Object.assign(window, { Visitor, ODD_TEXTS });
