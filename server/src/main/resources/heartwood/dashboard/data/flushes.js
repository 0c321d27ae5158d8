// Offers to undo the newest flush, and marks flushes, rewinds and purges on the slider.

import { say } from '../svg.js';
import { byId, timeOf } from './elements.js';

/** The revision up to which this tab has undone or dismissed the flushes. */
const SETTLED = 'heartwood-settled-flush';

export class FlushOffer {
  #moments;
  /** The revision of the flush that is offered; 0 if there is none. */
  #revision = 0;
  /** @type {number[]} the databases that it has emptied */
  #databases = [];

  /**
   * @param {import('./moments.js').Moments} moments
   * @param {(revision: number) => void} onUndo
   */
  constructor(moments, onUndo) {
    this.#moments = moments;
    byId('flush-undo').addEventListener('click', () => onUndo(this.#revision));
    byId('flush-dismiss').addEventListener('click', () => this.#settle());
  }

  /** Takes a node's status. */
  draw({ events, history }) {
    const changes = events.filter(({ change }) => change).sort((one, other) => one.change.revision - other.change.revision);
    this.#moments.mark('event', changes.map(({ atMillis }) => atMillis));
    const oldest = Math.max(history.horizonRevision, Number(sessionStorage.getItem(SETTLED)));
    const flush = changes.findLast(({ kind, change }) => kind === 'flush' && change.revision > oldest);
    this.#revision = flush?.change.revision ?? 0;
    this.#databases = flush?.change.databases ?? [];
    const rewind = changes.findLast(({ kind, change }) => kind === 'rewind' && change.revision > this.#revision);
    byId('flush').hidden = !flush;
    say(byId('flush-text'), flush ? [flush, rewind].filter(Boolean).map(({ text, atMillis }) => `${text} at ${timeOf(atMillis)}.`).join(' ') : '');
  }

  /** @param {import('./rewind.js').Plan} plan a rewind that has completed */
  onUndone({ to, until, database, pattern, isOnlyRewound }) {
    const hasAllKeys = pattern === '*' && (database === null || this.#databases.every(each => each === database));
    if (hasAllKeys && !isOnlyRewound && to < this.#revision && this.#revision <= until) {
      this.#settle();
    }
  }

  #settle() {
    sessionStorage.setItem(SETTLED, String(this.#revision));
    byId('flush').hidden = true;
  }
}
