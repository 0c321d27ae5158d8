// Shows a flush or a mass deletion at the top of the page until it is undone or dismissed. If it leaves the history,
// only a page that shows it already says so. Below, "flush" stands for both.

import { byId, counted, timeOf } from './data/elements.js';
import { linkOfEvent } from './data/links.js';
import { firstLossOf, isLoss } from './events.js';
import { say, set } from './svg.js';

/** The flushes that were dismissed in this browser. */
const SETTLED = 'heartwood-settled-flushes';
const MAX_SETTLED = 200;
const ROUTINE_FLUSHES = 3;

/** All nodes report the same revision and time. The time tells the flushes of different clusters apart. A deletion grows, so it goes by its beginning. */
const idOf = ({ kind, atMillis, change }) => (kind === 'flush' ? `${change.revision}-${atMillis}` : `${change.firstRevision}-${change.connection}`);

/** A node that lags reports less of a deletion, or does not know its undo yet. */
const isNewer = ({ change }, known) => !known || change.revision > known.change.revision || (change.revision === known.change.revision && !known.change.isUndone);

/** @returns {string[]} */
const settled = () => JSON.parse(localStorage.getItem(SETTLED) ?? '[]');

const othersText = others => (others.every(({ kind }) => kind === 'flush') ? counted(others.length, 'other flush is', 'other flushes are')
  : counted(others.length, 'other deletion is', 'other deletions are'));

export class FlushNotice {
  /** The events of the flushes that this page has seen, by their ids. */
  #flushes = new Map();
  #horizonRevision = 0;
  #dataPage = '';

  constructor() {
    byId('flush-dismiss').addEventListener('click', () => this.#dismiss(this.#open().slice(0, 1)));
    byId('flush-dismiss-all').addEventListener('click', () => this.#dismiss(this.#open()));
  }

  /**
   * @param {any[]} reports the status of one or more nodes
   * @param {string} dataPage the address of the data browser; empty on that page
   */
  draw(reports, dataPage) {
    this.#horizonRevision = Math.max(this.#horizonRevision, ...reports.map(report => report.history.horizonRevision));
    for (const event of reports.flatMap(report => report.events)) {
      if (isLoss(event) && firstLossOf(event) > this.#horizonRevision && isNewer(event, this.#flushes.get(idOf(event)))) {
        this.#flushes.set(idOf(event), event);
      }
    }
    this.#dataPage = dataPage;
    this.#show();
  }

  /** The flushes that need a decision, the newest first. Those of a database that is flushed often are routine, and come last. */
  #open() {
    const ids = settled();
    const open = [...this.#flushes.values()].filter(flush => !flush.change.isUndone && !ids.includes(idOf(flush)));
    const counts = new Map();
    const countOf = ({ change }) => counts.get(String(change.databases)) ?? 0;
    open.forEach(flush => counts.set(String(flush.change.databases), countOf(flush) + 1));
    const rankOf = flush => Number(countOf(flush) >= ROUTINE_FLUSHES);
    return open.sort((one, other) => rankOf(one) - rankOf(other) || other.change.revision - one.change.revision);
  }

  #show() {
    const [flush, ...others] = this.#open();
    byId('flush').hidden = !flush;
    if (!flush) {
      say(byId('flush-text'), '');
      return;
    }
    const canUndo = firstLossOf(flush) > this.#horizonRevision;
    const { leftKeys } = flush.change;
    say(byId('flush-undo'), leftKeys ? 'Review them…' : 'Undo it…');
    say(byId('flush-text'), `${flush.text} at ${timeOf(flush.atMillis)}.`
      + (leftKeys ? ` An undo has restored all but ${counted(leftKeys, 'key')}, which clients had written again.` : '')
      + (canUndo ? '' : ' History no longer has these keys: restore them from a backup.')
      + (canUndo && flush.change.hasOtherWrites && flush.kind === 'flush' ? ' The undo also takes back the other writes of its transaction or script.' : '')
      + (others.length > 0 ? ` ${othersText(others)} not undone either.` : ''));
    set(byId('flush-undo'), { href: this.#dataPage + linkOfEvent(flush), hidden: canUndo ? null : '' });
    byId('flush-dismiss-all').hidden = others.length === 0;
  }

  #dismiss(flushes) {
    localStorage.setItem(SETTLED, JSON.stringify([...settled(), ...flushes.map(idOf)].slice(-MAX_SETTLED)));
    this.#show();
    if (byId('flush').hidden) {
      byId('main').focus(); // The button that had the focus is gone.
    }
  }
}
