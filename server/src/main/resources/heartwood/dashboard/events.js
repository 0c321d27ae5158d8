// Recent events, as the nodes report them.

import { html, say, set } from './svg.js';
import { clock } from './words.js';

/** Several nodes report the same event, each at its own time. */
const SAME_MILLIS = 5000;
const FEW = 8;

export class Events {
  #list;
  #button;
  #onTime;
  #showsAll = false;
  #text = '';

  /**
   * @param onTime gets the second since 1970 of an event that is chosen
   */
  constructor(list, button, onTime) {
    this.#list = list;
    this.#button = button;
    this.#onTime = onTime;
    button.addEventListener('click', () => {
      this.#showsAll = !this.#showsAll;
      set(button, { 'aria-expanded': this.#showsAll });
    });
  }

  /** @param all as eventsOf returns them */
  draw(all) {
    const shown = this.#showsAll ? all : all.slice(0, FEW);
    this.#button.hidden = all.length <= FEW;
    say(this.#button, this.#showsAll ? 'Show fewer' : `Show all ${all.length}`);
    const text = shown.map(event => event.atMillis + event.text).join();
    if (text !== this.#text) {
      this.#text = text;
      this.#list.replaceChildren(...shown.map(event => this.#make(event)));
    }
  }

  #make(event) {
    const button = html('button', {},
      html('time', {}, clock(event.atMillis)), html('span', {}, event.text));
    button.addEventListener('click', () => {
      for (const other of this.#list.querySelectorAll('button')) {
        set(other, { 'aria-current': other === button });
      }
      this.#onTime(Math.floor(event.atMillis / 1000));
    });
    return html('li', {}, button);
  }
}

/** The events of all nodes, the newest first; duplicates are removed. */
export function eventsOf(cluster) {
  const kept = [];
  const all = [...cluster.views.values()].flatMap(view => view.report?.events ?? []);
  for (const event of all.sort((a, b) => a.atMillis - b.atMillis)) {
    if (!kept.some(other => isSame(other, event))) {
      kept.push(event);
    }
  }
  return kept.reverse();
}

function isSame(one, other) {
  if (one.kind !== other.kind) {
    return false;
  }
  // A term has one leader, but a node that was away hears of it late.
  return one.kind === 'elected' ? headline(one) === headline(other)
    : other.atMillis - one.atMillis < SAME_MILLIS
      && (one.kind === 'leaderless' || subject(one) === subject(other));
}

/** Omits the details that only the reporting node knows. */
const headline = event => event.text.split(',', 1)[0];

/** The first word: which node it is about. */
const subject = event => event.text.split(' ', 1)[0];
