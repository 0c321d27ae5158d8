// #seed=42 runs in the browser what “heartwood simulate --seed 42 --trace” runs, and shows what it prints.
'use strict';

/** As many as heartwood simulate takes. */
const SEED_STEPS = 20_000;
const MAX_LINES = 1000;

class SeedRun {
  #section = byId('seed');
  #core;

  constructor(core) {
    this.#core = core;
  }

  /** @param seed a number as text; anything else hides the run */
  show(seed) {
    this.#section.hidden = !/^-?\d{1,18}$/.test(seed ?? '');
    if (!this.#section.hidden) {
      say(byId('seed-name'), `Seed ${seed}`);
      say(byId('seed-result'), 'This browser runs the simulation. That takes some seconds.');
      say(byId('seed-trace'), '');
      setTimeout(() => this.#run(seed), 50); // The browser shows the words first.
    }
  }

  #run(seed) {
    const lines = this.#core.trace(seed, SEED_STEPS).split('\n');
    const end = lines.findIndex(line => /^(Result|FAILED)/.test(line));
    const shown = lines.slice(Math.max(0, end - MAX_LINES), end);
    say(byId('seed-result'), lines.slice(end).join(' '));
    say(byId('seed-trace'), `${end} lines; the last ${shown.length}:\n${shown.join('\n')}`);
  }
}
