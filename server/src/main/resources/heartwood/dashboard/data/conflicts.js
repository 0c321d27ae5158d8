// The keys that were damaged and written again since. Each opens to its three values and its treatments.

import { quoted } from '../bytes.js';
import { html, say, set } from '../svg.js';
import { count } from '../words.js';
import { conflictPages, makeMerged, makeRows, makeWrites, mergeOf } from './damage.js';
import { confirmDrop } from './dropping.js';
import { button, byId, counted } from './elements.js';
import { drawGroups } from './groups.js';
import { commandOf, hasParts, mustMerge } from './plan.js';
import { batchesOf, copyBeside, treat } from './rewind.js';
import { searchedBytes } from './scan.js';
import { BLOCKED, DOUBTS, UNFIT, drawRecommendation, isRight, judge } from './verdict.js';

const LISTED_KEYS = 200;
const LISTED_REMEDIES = 10;

/** The outcomes of a treatment that found no old value. */
const GONE = ['expired', 'purged', 'trimmed', 'excluded', 'cache', 'former_cache'];

/**
 * @typedef {import('./plan.js').Plan} Plan
 * @typedef {import('./rewind.js').Conflict} Conflict
 * @typedef {import('./damage.js').Value} Value
 * @typedef {import('./damage.js').Unit} Unit
 */

/**
 * @param {Plan} plan
 * @param {import('./rewind.js').Tally} tally
 * @param {((action: () => Promise<any>) => Promise<any>) | null} write runs a treatment. Null in a preview, which offers none
 * @param {(plan: Plan) => void} open previews another plan
 * @param {string} addresses of the members' ports for clients
 */
export function drawConflicts(plan, { conflicts, conflictCount }, write, open, addresses) {
  conflicts.forEach(conflict => Object.assign(conflict, { isMerged: ['merge', 'subtract'].includes(plan.onConflict) }));
  const list = some => byId('conflict-list').replaceChildren(...some.filter(({ state }) => !state).toSorted(byLoss).slice(0, LISTED_KEYS)
    .map(conflict => new ConflictLine(plan, conflict, write, draw).element));
  const treatGroup = (some, choice) => treatAll(plan, some, choice, write).finally(() => {
    draw();
    list(conflicts);
  });
  function draw() {
    drawTitle(plan, conflicts, conflictCount - conflicts.length, write === null);
    drawRecommendation(plan, conflicts, open);
    byId('conflict-obstacles').replaceChildren(...makeObstacles(conflicts, addresses), ...makeDeliveries(conflicts, write === null));
    drawGroups(conflicts, { list, treat: write && treatGroup, isOfParts: mustMerge(plan) });
  }
  say(byId('groups-error'), '');
  say(byId('conflicts-note'), [
    hasParts(plan) ? 'Open a key to see its values. This undo changes only the chosen fields and paths.'
      : mustMerge(plan) ? 'Open a key to see its values.' : write ? 'Decide on a group, or open a key.' : 'After the run, you can decide on each group or key.',
    conflicts.length > LISTED_KEYS ? `Below the groups are ${LISTED_KEYS} of the keys, the most affected first. Choose a group to list its keys.` : '',
    conflictCount > conflicts.length ? `The groups have only the first ${counted(conflicts.length, 'key')}: narrow the pattern for the rest.` : ''
  ].join(' '));
  draw();
  list(conflicts);
}

const byLoss = (one, other) => Number(isRight(one)) - Number(isRight(other)) || other.loss - one.loss;

function drawTitle(plan, conflicts, unlistedCount, isPreview) {
  const open = conflicts.filter(({ state }) => !state);
  const keptCount = conflicts.filter(({ state }) => state === 'kept').length;
  const overwrittenCount = plan.onConflict === 'restore' ? 0 : open.filter(isRight).length;
  const left = open.length + unlistedCount - overwrittenCount;
  const countOf = problems => (plan.onConflict === 'restore' ? 0 : open.filter(({ problem }) => problems.includes(problem)).length);
  const [blockedCount, unfitCount, doubtCount, passedCount] = [BLOCKED, UNFIT, DOUBTS, ['group']].map(countOf);
  const unjudgedCount = plan.onConflict === 'restore' ? 0 : countOf(['unknown']) + unlistedCount;
  const writtenCount = left - blockedCount - unfitCount - doubtCount - passedCount - unjudgedCount;
  const fate = plan.onConflict === 'restore' ? '. Those writes would be lost.' : `, and ${isPreview ? 'would stay' : writtenCount === 1 ? 'stays' : 'stay'} wrong.`;
  const were = keyCount => counted(keyCount, 'key was', 'keys were');
  say(byId('conflicts-title'), [
    writtenCount > 0 && `${were(writtenCount)} written since${fate}`,
    blockedCount > 0 && `An earlier undo is in the way in ${counted(blockedCount, 'key')}.`,
    unfitCount > 0 && `This undo cannot repair ${counted(unfitCount, 'key')}.`,
    doubtCount > 0 && `${counted(doubtCount, 'key is', 'keys are')} in doubt.`,
    passedCount > 0 && `Consumer groups miss entries of ${counted(passedCount, 'stream')}.`,
    unjudgedCount > 0 && `${were(unjudgedCount)} not judged, and may be wrong.`,
    overwrittenCount > 0 && `${were(overwrittenCount)} overwritten by good writes.`,
    keptCount > 0 && `${were(keptCount)} kept.`,
    left + overwrittenCount === 0 && 'No conflict is left.'
  ].filter(Boolean).join(' '));
  set(byId('conflicts-title'), { class: left === 0 ? null : 'alarm' });
  byId('conflicts-note').hidden = left + overwrittenCount === 0;
}

/**
 * Names the earlier undos that are in the way, each with the command that gets past it.
 *
 * @param {Conflict[]} conflicts
 */
function makeObstacles(conflicts, addresses) {
  const byCommand = new Map(conflicts.filter(({ state, obstacle }) => obstacle && !state)
    .map(({ obstacle }) => [commandOf(obstacle.remedy, addresses), obstacle]));
  return [...[...byCommand].slice(0, LISTED_REMEDIES).map(([command, { revision, remedy }]) =>
    html('p', { class: 'note' }, `The undo at @${revision} took other writes. `,
      remedy.onConflict === 'restore' ? 'To go back before both as far as history reaches, and drop the good writes to all of the key since:' : 'To get past it:',
      html('br', {}), html('code', {}, command))),
  byCommand.size > LISTED_REMEDIES ? html('p', { class: 'note' }, 'Then open this undo again, to list the other keys.') : ''];
}

/**
 * Names the consumer groups that have passed restored entries, each with the command that delivers those.
 *
 * @param {Conflict[]} conflicts
 */
function makeDeliveries(conflicts, isPreview) {
  const all = conflicts.flatMap(({ database, key, groups = [] }) => groups.map(group => ({ database, key, ...group })));
  return [...all.slice(0, LISTED_REMEDIES).map(({ database, key, name, id, missedCount, twiceCount }) => html('p', { class: 'note' },
    `The consumer group ${quoted(name)} has passed restored entries of ${quoted(key)}. ${isPreview ? 'After the undo, this' : 'This'} command in database ${database} `
    + `gives it ${count(missedCount)} that it has missed, and ${count(twiceCount)} a second time:`,
    html('br', {}), html('code', {}, ['XGROUP', 'SETID', key, name, id].map(quoted).join(' ')))),
  all.length > LISTED_REMEDIES ? html('p', { class: 'note' }, 'Run these, and open this undo again, to list the other groups.') : ''];
}

/**
 * Treats keys of one database, has the server judge them again, and gives those that are settled their state.
 *
 * @param {Conflict[]} conflicts
 */
async function treatAll(plan, conflicts, onConflict, write) {
  if (onConflict === 'keep') {
    conflicts.forEach(conflict => Object.assign(conflict, { state: 'kept' }));
    return;
  }
  const treatment = { ...plan, database: conflicts[0].database, onConflict, requeues: plan.requeues && onConflict !== 'restore' };
  if (onConflict === 'restore' && !await confirmDrop(treatment, conflicts)) {
    return;
  }
  let gone = null;
  await write(async () => {
    for (const batch of batchesOf(plan, conflicts)) {
      const results = await treat(treatment, batch.map(({ key }) => key));
      const treated = [];
      batch.forEach((conflict, i) => {
        const { outcome, conflictCount } = results[i];
        const isClean = outcome !== 'skipped' && (onConflict === 'restore' || (conflictCount === 0 && conflict.type !== 'stream'));
        if (GONE.includes(outcome)) {
          gone = `${quoted(conflict.key)} was not changed, because its old value is gone: ${outcome}.`;
        } else {
          treated.push(Object.assign(conflict, results[i], { isMerged: true, reason: null, problem: isClean ? null : 'unknown', groups: [] }));
        }
      });
      await judge(treatment, treated.filter(conflict => !isRight(conflict)));
      treated.filter(isRight).forEach(conflict => Object.assign(conflict, { state: onConflict === 'restore' ? conflict.outcome : 'repaired' }));
    }
  });
  if (gone) {
    throw new Error(gone);
  }
}

/**
 * Lists examples of the keys that a run would merge or restore without a conflict.
 *
 * @param {Plan} plan
 * @param {import('./rewind.js').Tally} tally
 * @returns {number} how many are listed
 */
export function drawMerges(plan, { merges, restores }) {
  // One key's restore has no interval. The page behind the dialog shows its difference.
  const keys = [...merges, ...(plan.until !== null ? restores : [])].slice(0, LISTED_KEYS);
  byId('merge-list').replaceChildren(...keys.map((merge, i) => {
    const line = html('details', { 'data-key': quoted(merge.key) }, html('summary', {}, ...titleOf(merge)));
    const isRestored = i >= merges.length;
    // Of a collection that is restored as a whole, the preview may have only the size.
    line.addEventListener('toggle', () => line.append(makeMerged(plan, merge, isRestored),
      isRestored && merge.type !== 'string' ? makeWrites(plan, merge) : ''), { once: true });
    return line;
  }));
  return keys.length;
}

const titleOf = ({ key, database, type }) => [html('code', {}, quoted(key)), html('span', { class: 'quiet' }, `db ${database}${type ? ` · ${type}` : ''}`)];

class ConflictLine {
  #plan;
  #conflict;
  #write;
  #onTreated;
  #state = html('small', {});
  #body = html('div', {});
  #result = html('p', { class: 'note', role: 'status' });
  element;

  /**
   * @param {Plan} plan
   * @param {Conflict} conflict
   */
  constructor(plan, conflict, write, onTreated) {
    this.#plan = plan;
    this.#conflict = conflict;
    this.#write = write;
    this.#onTreated = onTreated;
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
    const [whole] = mustMerge(this.#plan) ? [] : await this.#units('KEEP').next();
    const units = this.#units(mergeOf(this.#plan));
    const parts = await units.next();
    const canMerge = !['key', 'move'].includes(parts[0]?.[0]);
    const rows = html('tbody', {}, ...await makeRows([...(whole ? [whole] : []), ...(canMerge || !whole ? parts : [])], this.#conflict));
    const more = button({ class: 'link' }, () => this.#attempt(async () => {
      rows.append(...await makeRows(await units.next(), this.#conflict));
      more.hidden = units.isDone;
    }), 'Show more');
    more.hidden = units.isDone;
    const heads = ['Part', 'Before', 'After the incident', 'Now'].map(text => html('th', { scope: 'col' }, text));
    this.#body.replaceChildren(html('table', {}, html('thead', {}, html('tr', {}, ...heads)), rows), more,
      ...this.#advice(whole, canMerge, parts).map(text => html('p', { class: 'note' }, text)),
      makeWrites(this.#plan, this.#conflict),
      canMerge && !(this.#conflict.isMerged && this.#write) ? makeMerged(this.#plan, this.#conflict) : '',
      this.#write ? this.#makeTreatments(canMerge && !this.#conflict.isMerged && !UNFIT.includes(this.#conflict.problem), whole?.[2]) : '');
  }

  /** Reads the conflicts of the key in pages. Only the last page may be empty. */
  #units(mode) {
    const readPage = conflictPages(this.#plan, this.#conflict, mode, 'WITHSUMS');
    let cursor = '0';
    return {
      isDone: false,
      /** @returns {Promise<Unit[]>} */
      async next() {
        let page = [];
        while (page.length === 0 && !this.isDone) {
          [cursor, page] = await readPage(cursor);
          this.isDone = cursor === '0';
        }
        return page;
      }
    };
  }

  #advice(whole, canMerge, parts) {
    const [, , before, , now] = whole ?? [];
    const isCounter = [before, now].every(value => value?.[0] === 'string' && /^\d+$/.test(value[4][0]));
    const { obstacle } = this.#conflict;
    const kinds = [whole, ...parts].map(unit => unit?.[0]);
    return [
      kinds.includes('move') && 'A bad write moved data here, and its source does not come back. This may be the only copy.',
      obstacle && `The undo at @${obstacle.revision} took other writes to this key, so its old value may hold what they wrote.`,
      !obstacle && kinds.includes('doubt') && 'A later write depended on the wrong value, so a merge may not undo everything.',
      isCounter && BigInt(now[4][0]) < BigInt(before[4][0]) && 'If this is a counter and you keep it, it can hand out old ids again.',
      canMerge && parts.length > 0 && this.#conflict.isRecreated && 'The key was created again. If it is another record now, a merge blends the two.',
      canMerge && !this.#conflict.isMerged && !UNFIT.includes(this.#conflict.problem) && (parts.length ? 'A merge restores all other parts, and leaves the listed ones as they are now.'
        : 'No part is in conflict: a merge restores the parts that the bad writes changed, and keeps the later writes.')
    ].filter(Boolean);
  }

  /** @param {Value | undefined} before */
  #makeTreatments(canMerge, before) {
    const name = /** @type {HTMLInputElement} */ (html('input', { value: quoted(`${this.#conflict.key}:before`), 'aria-label': 'Name of the copy', spellcheck: false }));
    const choice = (value, text, action) => button({ value }, () => this.#attempt(action), text);
    const isWhole = !mustMerge(this.#plan);
    return html('div', { class: 'tools' },
      isWhole ? choice('keep', 'Keep', () => this.#treat('keep')) : '',
      this.#conflict.problem === 'incremented' ? choice('subtract', 'Subtract the bad writes', () => this.#treat('subtract')) : '',
      canMerge ? choice('merge', 'Merge', () => this.#treat('merge')) : '',
      isWhole && !isRight(this.#conflict) && this.#conflict.problem !== 'group' ? choice('restore', before ? 'Restore, and drop later writes…' : 'Restore: delete the key…', () => this.#treat('restore')) : '',
      ...(before ? [choice('copy', 'Copy the old value to', () => this.#copy(before[3], searchedBytes(name.value))), name] : []));
  }

  async #treat(onConflict) {
    await treatAll(this.#plan, [this.#conflict], onConflict, this.#write);
    this.#onTreated();
    if (this.#conflict.state) {
      this.#settle(this.#conflict.state);
    } else if (onConflict !== 'restore') {
      say(this.#state, `merged, ${counted(this.#conflict.conflictCount, 'conflict')} left`);
      await this.#read();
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
