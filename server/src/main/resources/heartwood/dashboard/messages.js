// Messages travel between the nodes of the ring: samples, and much slower than life.

import { svg, termClass } from './svg.js';

const STILL = matchMedia('(prefers-reduced-motion: reduce)');

/** As --travel in tokens.css. */
export const TRAVEL_MILLIS = 900;

/** A message begins and ends at the edge of a node. */
const EDGE = 46;

/** Votes decide an election, so each is drawn; of the others one at a time on each way. */
const VOTES = ['vote', 'granted', 'denied', 'hand-over'];

const SHAPES = {
  append: () => svg('rect', { class: 'msg append', x: -4, y: -8, width: 8, height: 16 }),
  snapshot: () => svg('rect', { class: 'msg', x: -8, y: -8, width: 16, height: 16 }),
  stored: () => svg('circle', { class: 'msg ack', r: 4 }),
  refused: () => svg('circle', { class: 'msg refuse', r: 5 }),
  vote: () => svg('circle', { class: 'msg', r: 7 }),
  granted: () => svg('circle', { class: 'msg vote', r: 7 }),
  denied: () => svg('circle', { class: 'msg refuse', r: 7 }),
  'hand-over': () => svg('circle', { class: 'msg vote', r: 9 })
};

export class Messages {
  #ring;
  #onTheWay = new Set();

  constructor(ring) {
    this.#ring = ring;
  }

  /** Draws what a node has sent; the receiver reports the same messages again. */
  show(node, messages) {
    if (STILL.matches || document.hidden) {
      return;
    }
    for (const message of messages) {
      const isHeartbeat = message.kind === 'append' && message.entries === 0;
      if (message.from === node && SHAPES[message.kind] && !isHeartbeat) {
        this.#send(message);
      }
    }
  }

  #send({ from, to, kind, term }) {
    const way = `${from} ${to} ${kind}`;
    const places = this.#ring.places;
    if (!places[from] || !places[to] || (!VOTES.includes(kind) && this.#onTheWay.has(way))) {
      return;
    }
    const [x, y] = places[from];
    const [u, v] = places[to];
    const edge = EDGE / Math.hypot(u - x, v - y);
    const at = part => `translate(${x + (u - x) * part}px, ${y + (v - y) * part}px)`;
    const mark = SHAPES[kind]();
    mark.classList.add(termClass(term));
    this.#ring.messages.append(mark);
    this.#onTheWay.add(way);
    const end = this.#ring.isCut(from, to) ? 0.42 : 1 - edge;
    // A reply starts when its request has arrived.
    const isAnswer = ['stored', 'refused', 'granted', 'denied'].includes(kind);
    mark.animate([{ transform: at(edge) }, { transform: at(end) }], {
      duration: TRAVEL_MILLIS, delay: isAnswer ? TRAVEL_MILLIS : 0, fill: 'backwards',
      easing: 'cubic-bezier(.3, 0, .2, 1)'
    }).finished.catch(() => {}).then(() => {
      mark.remove();
      this.#onTheWay.delete(way);
    });
    if (isAnswer) {
      mark.animate([{ opacity: 0 }, { opacity: 0 }], TRAVEL_MILLIS);
    }
  }
}
