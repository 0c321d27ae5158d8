// The time that the charts and events cover: a span until now, or a chosen interval with its writers.

import { call, keptLogin, loginChanges } from './commands.js';
import { button, byId, dateOf, timeOf } from './data/elements.js';
import { findMoments } from './data/moments.js';
import { writerList } from './data/writers.js';
import { html, say, set } from './svg.js';
import { clock } from './words.js';

/** In seconds. The live span grows to 15 minutes. */
const SPANS = { Live: 0, '3 hours': 3 * 3600, '12 hours': 12 * 3600, '2 days': 48 * 3600 };

export class Interval {
  span = 0;
  /** @type {{from: number, until: number} | null} the first and the last second, since 1970 */
  chosen = null;
  dataPage = 'data.html';
  #onChange;
  #login = '';

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.#onChange = onChange;
    byId('spans').append(...Object.entries(SPANS).map(([name, span]) => button({ value: span, 'aria-pressed': span === 0 }, () => {
      this.span = span;
      this.#show(null);
    }, name)));
    byId('interval').addEventListener('submit', event => {
      event.preventDefault();
      this.choose(Date.parse(byId('from').value) / 1000, Date.parse(byId('until').value) / 1000);
    });
    loginChanges.addEventListener('change', () => this.#login !== JSON.stringify(keptLogin()) && this.#show(this.chosen));
  }

  /** Takes two seconds since 1970, in any order. */
  choose(one, other) {
    this.#show({ from: Math.floor(Math.min(one, other)), until: Math.floor(Math.max(one, other)) });
  }

  /** The live span lists all events, because the last one may be old. */
  includes({ atMillis }, nowSecond) {
    const second = Math.floor(atMillis / 1000);
    return this.chosen ? this.chosen.from <= second && second <= this.chosen.until : this.span === 0 || second > nowSecond - this.span;
  }

  #show(chosen) {
    this.chosen = chosen;
    this.#login = JSON.stringify(keptLogin());
    [...byId('spans').children].forEach(each => set(each, { 'aria-pressed': !chosen && Number(each.value) === this.span }));
    byId('interval').hidden = byId('written').hidden = !chosen;
    const note = html('p', { class: 'note' }, 'Reading…');
    byId('interval-writers').replaceChildren(note);
    if (chosen) {
      Object.entries(chosen).forEach(([id, second]) => { byId(id).value = `${dateOf(second * 1000)}T${clock(second * 1000)}`; });
      this.#showWriters(chosen.from * 1000 - 1, chosen.until * 1000 + 999, note).catch(error => say(note, `Unknown. ${error.message}`));
    }
    this.#onChange();
  }

  async #showWriters(fromMillis, untilMillis, note) {
    const { now, horizon } = await findMoments(null, null);
    const [to, until] = await Promise.all([fromMillis, untilMillis].map(async millis =>
      (millis <= horizon.millis ? horizon.revision : millis >= now.millis ? now.revision : (await call(['TIMELINE', 'RESOLVE', millis]))[0])));
    const isCut = horizon.revision > 0 && fromMillis < horizon.millis;
    say(note, isCut ? `Unknown before ${timeOf(horizon.millis)}, where history begins.` : '');
    if (note.isConnected && !(isCut && to === until)) {
      note.after(writerList({ to, until, database: null, pattern: '*' }, this.dataPage));
    }
  }
}
