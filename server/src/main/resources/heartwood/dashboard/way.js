// One entry's way from the leader into all logs, step by step.

import { html, say, set, termClass } from './svg.js';
import { count, list } from './words.js';

/** A newer entry takes the place only then, so that one can be read. */
const READING_MILLIS = 4000;

export class Way {
  #name;
  #steps;
  #shown = null;
  #shownAt = 0;
  #chosen = null;
  #text = '';

  constructor(name, steps) {
    this.#name = name;
    this.#steps = steps;
  }

  /** Shows the entry of a cell from now on; null: the newest. */
  choose(first, last) {
    this.#chosen = { first, last };
  }

  draw(cluster) {
    const known = [...cluster.followed.values()].sort((a, b) => a.term - b.term || a.index - b.index);
    const chosen = this.#chosen && known.filter(
      ({ index }) => index >= this.#chosen.first && index <= this.#chosen.last);
    if (chosen?.length === 0) {
      const { first, last } = this.#chosen;
      const which = first === last ? `entry ${count(first)}` : `the entries ${count(first)} to ${count(last)}`;
      say(this.#name, `There is no trace of ${which}: the leader samples a few entries a second.`);
      this.#steps.replaceChildren();
      this.#text = '';
      return;
    }
    const newest = (chosen ?? known).at(-1);
    if (!newest) {
      say(this.#name, 'The trace of the next write will appear here.');
      return;
    }
    const isRead = Date.now() - this.#shownAt > READING_MILLIS;
    if (chosen || !this.#shown || (isRead && newest.index !== this.#shown)) {
      this.#shown = newest.index;
      this.#shownAt = chosen ? 0 : this.#shownAt;
    }
    this.#drawEntry(cluster.followed.get(this.#shown) ?? newest, !chosen);
  }

  #drawEntry(entry, isNewest) {
    const text = JSON.stringify(entry) + isNewest;
    if (text === this.#text) {
      return;
    }
    if (!this.#text.startsWith(`{"index":${entry.index},`)) {
      this.#shownAt = Date.now();
    }
    this.#text = text;
    const what = { noop: 'a leader’s first entry', configuration: 'a change of the members' }[entry.kind]
      ?? `${count(entry.bytes)} bytes of commands`;
    say(this.#name, `${isNewest ? 'A recent write: e' : 'E'}ntry ${count(entry.index)}, ${what}`);
    set(this.#steps, { class: termClass(entry.term) });
    this.#steps.replaceChildren(...stepsOf(entry).map(({ at, words, isSure }) =>
      html('li', { class: isSure ? 'sure' : '' }, html('b', {}, at), words)));
  }
}

/** The steps in words; those of the same kind that follow each other are one. */
function stepsOf(entry) {
  const steps = [];
  let isSure = false;
  for (const { what, node, afterMillis } of entry.steps) {
    isSure ||= what === 'committed';
    const last = steps.at(-1);
    if (last?.what === what) {
      last.nodes.push(node);
    } else {
      steps.push({ what, nodes: [node], afterMillis, isSure });
    }
  }
  return steps.map(step => ({
    at: `${step.afterMillis.toFixed(1)} ms`,
    words: {
      sent: `the leader sends it to ${list(step.nodes)}`,
      stored: `${list(step.nodes)} ${step.nodes.length === 1 ? 'stores' : 'store'} it`,
      committed: 'a majority stored it: committed',
      applied: `${list(step.nodes)} applies it and answers`
    }[step.what] ?? `${step.what} ${list(step.nodes)}`,
    isSure: step.isSure
  }));
}
