// The time that the charts and events cover: a span until now, or a chosen interval. It lists that time's writers.

import { keptLogin, loginChanges } from './commands.js';
import { button, byId, dateOf, timeOf } from './data/elements.js';
import { rangeOf } from './data/moments.js';
import { RECENT_MILLIS, writerList } from './data/writers.js';
import { html, say, set } from './svg.js';
import { changeView, readView, viewChanges } from './view.js';
import { clock } from './words.js';

/** In seconds. The live span grows to 15 minutes. */
const SPANS = { Live: 0, '1 hour': 3600, '3 hours': 3 * 3600, '12 hours': 12 * 3600, '2 days': 48 * 3600 };

export class Interval {
  #login = '';
  #hasWriters = false;
  /** The time that is drawn, as text. */
  #drawn = '';

  constructor() {
    byId('spans').append(...Object.entries(SPANS).map(([name, span]) => button({ value: span }, () => this.#change({ span, interval: null }), name)));
    byId('interval').addEventListener('submit', event => {
      event.preventDefault();
      this.choose(Date.parse(byId('from').value) / 1000, Date.parse(byId('until').value) / 1000);
    });
    byId('read-writers').addEventListener('click', () => this.#showWriters());
    loginChanges.addEventListener('change', () => this.#hasWriters && this.#login !== JSON.stringify(keptLogin()) && this.#showWriters());
    viewChanges.addEventListener('change', () => this.#draw() && this.#hasWriters && this.#showWriters());
    this.#draw();
  }

  /** In seconds. */
  get span() {
    const { span } = readView();
    return Object.values(SPANS).includes(span) ? span : 0;
  }

  get chosen() {
    return readView().interval;
  }

  /**
   * Reads the writers, unless they are shown already. They are not read again by themselves, because that costs the node up to seconds.
   *
   * @param {boolean} isOverview the other screens read them only for a time that the user has chosen
   */
  offerWriters(isOverview) {
    if (!this.#hasWriters && (isOverview || this.chosen || this.span > 0)) {
      this.#showWriters();
    }
  }

  /** Takes two seconds since 1970, in any order. */
  choose(one, other) {
    this.#change({ interval: { from: Math.floor(Math.min(one, other)), until: Math.floor(Math.max(one, other)) } });
  }

  #change(changes) {
    if (!changeView(changes)) {
      this.#showWriters();
    }
  }

  /** The live span lists all events, because the last one may be old. */
  includes({ atMillis }, nowSecond) {
    const second = Math.floor(atMillis / 1000);
    const { chosen, span } = this;
    return chosen ? chosen.from <= second && second <= chosen.until : span === 0 || second > nowSecond - span;
  }

  /** Returns whether the time has changed. */
  #draw() {
    const { chosen, span } = this;
    if (this.#drawn === JSON.stringify([chosen, span])) {
      return false;
    }
    this.#drawn = JSON.stringify([chosen, span]);
    [...byId('spans').children].forEach(each => set(each, { 'aria-pressed': !chosen && Number(each.value) === span }));
    byId('interval').hidden = !chosen;
    Object.entries(chosen ?? {}).forEach(([id, second]) => { byId(id).value = `${dateOf(second * 1000)}T${clock(second * 1000)}`; });
    return true;
  }

  async #showWriters() {
    const { chosen, span } = this;
    this.#hasWriters = true;
    this.#login = JSON.stringify(keptLogin());
    const note = html('p', { class: 'note' }, 'Reading…');
    byId('written').hidden = false;
    say(byId('writers-span'), '');
    byId('interval-writers').replaceChildren(note);
    try {
      const range = await (chosen ? rangeOf(chosen.from * 1000 - 1, chosen.until * 1000 + 999) : rangeOf(-(span * 1000 || RECENT_MILLIS)));
      const isCut = range.horizonMillis !== null;
      say(note, isCut ? `Unknown before ${timeOf(range.horizonMillis)}, where history begins.` : '');
      if (note.isConnected) {
        say(byId('writers-span'), chosen ? 'of the chosen interval' : `of the ${span > 3600 ? `${span / 3600} hours` : 'hour'} until ${clock(range.nowMillis)}`);
      }
      if (note.isConnected && !(isCut && range.to === range.until)) {
        note.after(writerList(range, { dataPage: 'data.html' }));
      }
    } catch (error) {
      say(note, `Unknown. ${error.message}`);
    }
  }
}
