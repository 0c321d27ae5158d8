// The keys that were damaged and written again since. Each opens to its three values and its treatments.

import { quoted } from '../bytes.js';
import { html, say, set } from '../svg.js';
import { conflictPages, makeMerged, makeRow, makeWrites } from './damage.js';
import { button, byId, counted } from './elements.js';
import { copyBeside, treat } from './rewind.js';
import { searchedBytes } from './scan.js';

/**
 * @typedef {import('./rewind.js').Plan} Plan
 * @typedef {import('./rewind.js').Conflict} Conflict
 * @typedef {import('./damage.js').Value} Value
 * @typedef {import('./damage.js').Unit} Unit
 */

/**
 * @param {Plan} plan
 * @param {import('./rewind.js').Tally} tally
 * @param {((action: () => Promise<any>) => Promise<any>) | null} write runs a treatment. Null in a preview, which offers none
 */
export function drawConflicts(plan, { conflicts, conflictCount }, write) {
  const mended = new Set();
  const drawTitle = () => {
    const left = conflictCount - mended.size;
    const fate = plan.onConflict === 'restore' ? '. Those writes would be lost.' : `, and ${!write ? 'would stay' : left === 1 ? 'stays' : 'stay'} damaged.`;
    say(byId('conflicts-title'), left === 0 ? 'No conflict is left.' : `${counted(left, 'key was', 'keys were')} written since${fate}`);
    set(byId('conflicts-title'), { class: left === 0 ? null : 'alarm' });
  };
  drawTitle();
  say(byId('conflicts-note'), [
    write ? 'Open a key to decide on it.' : 'Open a key to see its values. After the run, you can decide on each.',
    conflictCount > conflicts.length ? `These are the ${conflicts.length} largest losses; heartwood rewind --conflicts FILE lists all.` : ''
  ].join(' '));
  byId('conflict-list').replaceChildren(...conflicts.map(conflict => new ConflictLine(plan, conflict, write, () => {
    mended.add(conflict);
    drawTitle();
  }).element));
}

/**
 * Lists examples of the keys that a run would merge without a conflict.
 *
 * @param {Plan} plan
 * @param {import('./rewind.js').Tally} tally
 */
export function drawMerges(plan, { merges }) {
  byId('merge-list').replaceChildren(...merges.map(merge => {
    const line = html('details', { 'data-key': quoted(merge.key) }, html('summary', {}, ...titleOf(merge)));
    line.addEventListener('toggle', () => line.append(makeMerged(plan, merge)), { once: true });
    return line;
  }));
}

const titleOf = ({ key, database, type }) => [html('code', {}, quoted(key)), html('span', { class: 'quiet' }, `db ${database} · ${type}`)];

class ConflictLine {
  #plan;
  #conflict;
  #write;
  #onMended;
  #state = html('small', {});
  #body = html('div', {});
  #result = html('p', { class: 'note', role: 'status' });
  #isMerged;
  element;

  /**
   * @param {Plan} plan
   * @param {Conflict} conflict
   */
  constructor(plan, conflict, write, onMended) {
    this.#plan = plan;
    this.#conflict = conflict;
    this.#write = write;
    this.#onMended = onMended;
    this.#isMerged = plan.onConflict === 'merge';
    this.element = html('details', { 'data-key': quoted(conflict.key) },
      html('summary', {}, ...titleOf(conflict), this.#state), this.#body, this.#result);
    this.element.addEventListener('toggle', () => this.element.hasAttribute('open') && this.#attempt(() => this.#read()));
  }

  /** Shows an error in place, and lets one action run at a time. */
  async #attempt(action) {
    this.#body.inert = true;
    try {
      await action();
    } catch (error) {
      this.#report(error.message, true);
    }
    this.#body.inert = false;
  }

  #report(text, isAlarm = false) {
    say(this.#result, text);
    set(this.#result, { class: isAlarm ? 'note alarm' : 'note' });
  }

  /** The whole key comes first, then the parts that a merge leaves as they are. */
  async #read() {
    const [whole] = await this.#units('KEEP').next();
    const units = this.#units('MERGE');
    const parts = await units.next();
    const canMerge = !['key', 'move'].includes(parts[0]?.[0]);
    const rows = html('tbody', {}, ...[...(whole ? [whole] : []), ...(canMerge ? parts : [])].map(makeRow));
    const more = button({ class: 'link' }, () => this.#attempt(async () => {
      rows.append(...(await units.next()).map(makeRow));
      more.hidden = units.isDone;
    }), 'Show more');
    more.hidden = units.isDone;
    const heads = ['', 'Before', 'After the damage', 'Now'].map(text => html('th', { scope: 'col' }, text));
    this.#body.replaceChildren(html('table', {}, html('thead', {}, html('tr', {}, ...heads)), rows), more,
      ...this.#advice(whole, canMerge, parts).map(text => html('p', { class: 'note' }, text)),
      makeWrites(this.#plan, this.#conflict),
      canMerge && !(this.#isMerged && this.#write) ? makeMerged(this.#plan, this.#conflict) : '',
      this.#write ? this.#makeTreatments(canMerge && !this.#isMerged, whole?.[2]) : '');
  }

  /** Reads the conflicts of the key in pages. Only the last page may be empty. */
  #units(mode) {
    const [withSums, plain] = [['WITHSUMS', 'MATCH', this.#plan.pattern], []]
      .map(options => conflictPages(this.#plan, this.#conflict, mode, ...options));
    let cursor = '0';
    return {
      isDone: false,
      /** @returns {Promise<Unit[]>} */
      async next() {
        let page = [];
        while (page.length === 0 && !this.isDone) {
          [cursor, page] = await withSums(cursor).catch(() => plain(cursor)); // An older node lacks the option.
          this.isDone = cursor === '0';
        }
        return page;
      }
    };
  }

  #advice(whole, canMerge, parts) {
    const [, , before, , now] = whole ?? [];
    const isCounter = [before, now].every(value => value?.[0] === 'string' && /^\d+$/.test(value[4][0]));
    const kinds = [whole, ...parts].map(unit => unit?.[0]);
    return [
      kinds.includes('move') && 'The damage moved data here, and its source does not come back. This may be the only copy.',
      kinds.includes('doubt') && 'A later write depended on the damaged value, so a merge may not undo everything.',
      isCounter && BigInt(now[4][0]) < BigInt(before[4][0]) && 'If this is a counter and you keep it, it can hand out old ids again.',
      canMerge && parts.length > 0 && this.#conflict.isRecreated && 'The key was created again. If it is another record now, a merge blends the two.',
      canMerge && !this.#isMerged && (parts.length ? 'A merge restores all other parts, and leaves the listed ones as they are now.'
        : 'No part is in conflict: a merge restores the damaged parts, and keeps the later writes.')
    ].filter(Boolean);
  }

  /** @param {Value | undefined} before */
  #makeTreatments(canMerge, before) {
    const name = /** @type {HTMLInputElement} */ (html('input', { value: quoted(`${this.#conflict.key}:before`), 'aria-label': 'Name of the copy', spellcheck: false }));
    const choice = (value, text, action) => button({ value }, () => this.#attempt(action), text);
    return html('div', { class: 'tools' },
      choice('keep', 'Keep', () => this.#settle('kept')),
      canMerge ? choice('merge', 'Merge', () => this.#treat('merge')) : '',
      choice('restore', before ? 'Restore the old value' : 'Restore: delete the key', () => this.#treat('restore')),
      ...(before ? [choice('copy', 'Copy the old value to', () => this.#copy(before[3], searchedBytes(name.value))), name] : []));
  }

  async #treat(onConflict) {
    const { key, database } = this.#conflict;
    const { outcome, conflictCount } = await this.#write(() => treat({ ...this.#plan, database, onConflict }, key));
    if (['expired', 'purged', 'trimmed', 'excluded'].includes(outcome)) {
      this.#report(`Nothing was changed, because the old value is gone: ${outcome}.`, true);
    } else if (onConflict === 'merge' && conflictCount > 0) {
      this.#isMerged = true;
      say(this.#state, `merged, ${counted(conflictCount, 'conflict')} left`);
      await this.#read();
    } else {
      this.#onMended();
      this.#settle(outcome);
    }
  }

  async #copy(revision, newKey) {
    const outcome = await this.#write(() => copyBeside(this.#conflict, revision, newKey));
    this.#report(outcome === 'expired' ? 'Nothing was copied: the old value has expired.' : `The old value is in ${quoted(newKey)}.`, outcome === 'expired');
  }

  /** Closes the line, and opens the next one that needs a decision. */
  #settle(state) {
    say(this.#state, state);
    this.#report('');
    set(this.element, { open: null, class: 'settled' });
    const next = this.element.parentElement?.querySelector('details:not(.settled)');
    next?.setAttribute('open', '');
    (next ?? this.element).querySelector('summary').focus();
  }
}
