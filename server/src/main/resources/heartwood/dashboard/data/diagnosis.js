// Finds what is still wrong in the keys with conflicts, and recommends a choice that drops no later write.
// Keep and restore judge a key as a whole, so this asks what a merge would do, as `heartwood rewind` does.

import { callAll } from '../commands.js';
import { html } from '../svg.js';
import { conflictWords } from './damage.js';
import { button, byId, counted } from './elements.js';
import { hasParts } from './plan.js';

/** Any further key is judged by its cause alone, so that a preview does not take minutes. */
const EXAMINED_KEYS = 5000;
const BATCH_KEYS = 25;
const PAGE = 20;

/**
 * @typedef {import('./plan.js').Plan} Plan
 * @typedef {import('./rewind.js').Conflict} Conflict
 * @typedef {{units: any[][], isLast: boolean}} Page
 */

/** The causes of keys that the options of the undo do not fit, so that no merge helps. */
export const UNFIT = ['commands', 'existence', 'ids'];

/** Whether good writes have replaced all that is left of the damage. */
export const isRight = ({ cause }) => cause === 'overwritten';

/** @param {Plan} plan */
const merges = ({ onConflict }) => onConflict === 'merge' || onConflict === 'subtract';

/**
 * Gives conflicts their fields and their remedy. A key that turns out to be right gets the cause `overwritten`.
 *
 * @param {Plan} plan
 * @param {Conflict[]} conflicts
 * @param {() => boolean} isWanted ends the work early when it is false
 */
export async function diagnose(plan, conflicts, isWanted) {
  const lists = plan.requeues || plan.onConflict === 'restore' || hasParts(plan) ? [] : conflicts.filter(({ type, cause }) => type === 'list' && cause !== 'undo');
  await inBatches(lists, isWanted, (database, batch) => tryRequeue(plan, database, batch));
  const open = conflicts.filter(conflict => !isRight(conflict) && !['undo', 'unknown', 'queue', ...UNFIT].includes(conflict.cause));
  for (const conflict of open) {
    const mayMerge = !merges(plan) && !['list', 'string'].includes(conflict.type);
    conflict.remedy = conflict.cause === 'incremented' && plan.onConflict !== 'subtract' ? 'subtract' : mayMerge ? 'merge' : undefined;
  }
  await inBatches(open, isWanted, (database, batch) => examine(plan, database, batch));
}

/** @param {Conflict[]} conflicts */
async function inBatches(conflicts, isWanted, visit) {
  const examined = conflicts.slice(0, EXAMINED_KEYS);
  for (const database of new Set(examined.map(conflict => conflict.database))) {
    const some = examined.filter(conflict => conflict.database === database);
    for (let first = 0; first < some.length && isWanted(); first += BATCH_KEYS) {
      await visit(database, some.slice(first, first + BATCH_KEYS));
    }
  }
}

/**
 * The first page of TIMELINE CONFLICTS for each key.
 *
 * @param {Plan} plan
 * @param {Conflict[]} some
 * @returns {Promise<Map<Conflict, Page>>} without the keys whose page could not be read
 */
async function readPages(plan, database, some, mode, option) {
  const commands = some.map(({ key }) => [...conflictWords(plan, key, mode), option, 'COUNT', PAGE]);
  const results = await callAll(commands, { database, mayBeLarge: true }).catch(() => []); // The replies may be too large together.
  const pages = new Map();
  results.forEach(({ reply }, i) => reply && pages.set(some[i], { units: reply[1], isLast: reply[0] === '0' }));
  return pages;
}

/**
 * Marks the lists that requeueing repairs, and names what prevents it for others. Cluster version 11 refuses the option, so nothing is marked.
 *
 * @param {Plan} plan
 * @param {Conflict[]} lists
 */
async function tryRequeue(plan, database, lists) {
  for (const [conflict, { units, isLast }] of await readPages({ ...plan, requeues: true }, database, lists, plan.onConflict, 'WITHCAUSES')) {
    if (isLast && units.length === 0) {
      Object.assign(conflict, { cause: 'queue', remedy: 'requeue', isRepairable: true });
    } else {
      conflict.cause = units.map(causeOf).find(cause => cause === 'ids' || cause === 'move') ?? conflict.cause;
    }
  }
}

/**
 * @param {Plan} plan
 * @param {Conflict[]} batch
 */
async function examine(plan, database, batch) {
  const read = (some, mode, option) => readPages(plan, database, some, mode, option);
  const merged = await read(batch, merges(plan) ? plan.onConflict : 'merge', 'WITHCAUSES');
  const untouched = await read(merges(plan) ? [] : batch, 'merge', 'PREVIEW');
  const subtracted = await read(batch.filter(conflict => merged.get(conflict)?.units.some(unit => causeOf(unit) === 'incremented')), 'subtract', 'WITHCAUSES');
  for (const conflict of batch.filter(each => merged.has(each) && (merges(plan) || untouched.has(each)))) {
    judge(plan, conflict, merged.get(conflict), untouched.get(conflict), subtracted.get(conflict));
  }
}

const causeOf = unit => unit[6];

/** @param {Page} page */
const damagedOf = ({ units }) => units.filter(unit => causeOf(unit) !== 'overwritten');

/**
 * @param {Plan} plan
 * @param {Conflict} conflict
 * @param {Page} merged the conflicts of a merge
 * @param {Page | undefined} untouched the damaged parts that were not written again
 * @param {Page | undefined} subtracted the conflicts that a subtraction leaves
 */
function judge(plan, conflict, merged, untouched, subtracted) {
  const helps = subtracted !== undefined && damagedOf(subtracted).length < damagedOf(merged).length;
  const left = helps ? subtracted : merged;
  const isClean = left.isLast && damagedOf(left).length === 0;
  conflict.remedy = helps ? 'subtract' : untouched && (untouched.units.length > 0 || !untouched.isLast) ? 'merge' : undefined;
  conflict.isRepairable = isClean && conflict.remedy !== undefined;
  conflict.fields = damagedOf(merged).filter(([kind]) => kind === 'field').map(([, name]) => name);
  if (isClean && conflict.remedy === undefined && !merges(plan)) {
    conflict.cause = 'overwritten';
  }
}

/**
 * Never recommends restore, because that drops good writes.
 *
 * @param {Plan} plan
 * @param {Conflict[]} conflicts
 * @param {(plan: Plan) => void} open previews another plan
 */
export function drawRecommendation(plan, conflicts, open) {
  const helped = conflicts.filter(({ state, remedy }) => !state && remedy);
  const queues = helped.filter(({ remedy }) => remedy === 'requeue');
  const sparesRightKeys = plan.onConflict === 'restore' && conflicts.some(isRight);
  byId('conflicts-advice').hidden = helped.length === 0 && !sparesRightKeys;
  const needsPolicy = helped.length > queues.length || sparesRightKeys;
  const policy = helped.some(({ remedy }) => remedy === 'subtract') ? 'subtract' : 'merge';
  const advised = { ...plan, onConflict: needsPolicy ? policy : plan.onConflict, requeues: plan.requeues || queues.length > 0 };
  const name = [needsPolicy && policy, queues.length > 0 && 'requeue'].filter(Boolean).join(' and ');
  const repairedCount = helped.filter(({ isRepairable }) => isRepairable).length;
  const partCount = helped.length - repairedCount;
  byId('conflicts-advice').replaceChildren(
    html('span', {}, html('b', {}, `Recommended: ${name}.`), ' It keeps the later writes',
      repairedCount > 0 ? `, and repairs ${counted(repairedCount, 'key')}.` : '.', partCount > 0 ? ` It may repair ${counted(partCount, 'key')} in part.` : ''),
    button({}, () => open(advised), `Preview with ${name}…`));
}
