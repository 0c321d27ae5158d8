// Asks the server whether each key is right after an undo, and sums its answers up. `heartwood rewind` shows the same verdict.

import { callAll } from '../commands.js';
import { html } from '../svg.js';
import { count } from '../words.js';
import { conflictWords } from './damage.js';
import { button, byId, counted } from './elements.js';
import { literal } from './globs.js';
import { CHANGED, MISSING } from './rewind.js';

/** Any further key keeps the verdict in its result, so that a preview does not take minutes. */
const JUDGED_KEYS = 20_000;
const BATCH_KEYS = 25;

/**
 * @typedef {import('./plan.js').Plan} Plan
 * @typedef {import('./rewind.js').Conflict} Conflict
 * @typedef {import('./rewind.js').Tally} Tally
 */

/** The choice that helps with a problem. */
const REMEDIES = { kept: 'merge', incremented: 'subtract', queue: 'requeue' };

/** The problems of keys that this undo cannot repair, so that no merge helps. */
export const UNFIT = ['commands', 'existence', 'ids', 'popped', 'unscaled', 'busy', 'large'];

/** The problems of keys that may be right, although the server cannot prove it. */
export const DOUBTS = ['doubt', 'rewound'];

/** The problems of keys in which an earlier undo is in the way. */
export const BLOCKED = ['blocked', 'entangled'];

/** @param {Conflict} conflict */
export const isRight = ({ problem }) => problem === null;

/**
 * Has the server judge the keys of a preview or a run. A stream whose consumer group misses entries joins the conflicts.
 *
 * @param {Plan} plan
 * @param {Tally} tally
 * @param {(keyCount: number) => boolean} onProgress ends the work early when it is false
 */
export async function judgeAll(plan, tally, onProgress) {
  const streams = plan.onConflict === 'merge' || plan.onConflict === 'subtract' ? tally.streams : [];
  // A plan has said which keys are right. Of the others, the server can say what would help.
  const open = tally.conflicts.filter(({ reason, type }) => reason !== null || type === 'stream' || plan.onConflict === 'restore');
  const keys = [...open.slice(0, JUDGED_KEYS), ...streams];
  let judgedCount = 0;
  for (const database of new Set(keys.map(each => each.database))) {
    const some = keys.filter(each => each.database === database);
    for (let first = 0; first < some.length && onProgress(judgedCount); first += BATCH_KEYS) {
      const batch = some.slice(first, first + BATCH_KEYS);
      await judge(plan, batch);
      judgedCount += batch.length;
    }
  }
  const wrong = streams.filter(stream => !isRight(stream));
  tally.conflicts = tally.conflicts.concat(wrong);
  tally.conflictCount += wrong.length;
}

/**
 * Gives keys of one database the server's verdict. One that it cannot judge keeps its problem.
 * A restore leaves nothing to judge, so its preview shows what the keys would be without it.
 *
 * @param {Plan} plan
 * @param {Conflict[]} conflicts
 */
export async function judge(plan, conflicts) {
  const restores = plan.onConflict === 'restore';
  const commands = conflicts.map(({ key, outcome, type, conflictCount, loss, cause }) =>
    [...conflictWords(plan, key, restores ? 'keep' : plan.onConflict), 'VERDICT', restores ? 'skipped' : outcome, type, conflictCount, loss, cause]);
  const results = await callAll(commands, { database: conflicts[0]?.database, mayBeLarge: true }).catch(() => []);
  for (const [i, { reply }] of results.entries()) {
    if (reply) {
      const [, [[problem, isRepairable, fields, , [obstacle], groups]]] = reply;
      Object.assign(conflicts[i], {
        // This verdict comes from a later plan, which cannot clear a key that the undo itself named.
        problem: problem ?? conflicts[i].reason ?? (groups.length > 0 ? 'group' : null), isRepairable: isRepairable === 1, fields,
        obstacle: BLOCKED.includes(problem) ? obstacleOf(plan, conflicts[i], obstacle) : undefined,
        groups: groups.map(([name, id, missedCount, twiceCount]) => ({ name, id, missedCount, twiceCount }))
      });
    }
  }
}

/**
 * @param {Plan} plan
 * @param {Conflict} conflict
 */
const obstacleOf = (plan, { database, key }, [revision, to, until, action]) => ({
  revision,
  remedy: action === 'restore' ? { database, pattern: literal(key), to, until, onConflict: 'restore' } : { ...plan, to, until, blockedIn: `@${plan.to},@${plan.until}` }
});

/**
 * Counts the server's verdicts, with the treatments so far. A key that has its old value already is in no count.
 *
 * @param {Plan} plan
 * @param {Tally} tally
 */
export function outcomesOf(plan, { lines, conflicts, conflictCount, expiredCount, changed }) {
  const countOf = isCounted => lines.filter(({ outcome }) => isCounted(outcome)).reduce((total, line) => total + line.keyCount, 0);
  const restores = plan.onConflict === 'restore';
  const isWrong = conflict => (restores ? conflict.outcome === 'skipped' : !isRight(conflict));
  const unlistedCount = restores ? 0 : conflictCount - conflicts.length;
  const wrong = countOf(outcome => MISSING.includes(outcome)) + expiredCount + unlistedCount
    + conflicts.filter(conflict => isWrong(conflict) && !conflict.isCountedExpired).length;
  const isChanged = conflict => conflict.isCountedChanged || CHANGED.includes(conflict.outcome);
  const restored = Math.max(0, changed - unlistedCount - conflicts.filter(({ isCountedChanged }) => isCountedChanged).length
    + conflicts.filter(conflict => !isWrong(conflict) && isChanged(conflict)).length);
  return { restored, overwritten: conflicts.filter(conflict => !isWrong(conflict) && !isChanged(conflict) && !conflict.isCountedExpired).length, wrong };
}

/**
 * @param {Plan} plan
 * @param {Tally} tally
 */
export function verdictText(plan, tally, isExpected) {
  const { restored, overwritten, wrong } = outcomesOf(plan, tally);
  const over = tally.lines.some(({ hasMore }) => hasMore) ? 'over ' : '';
  return `${isExpected ? 'Expected result' : 'Result'}: ${counted(restored, 'key')} restored, ${count(overwritten)} overwritten since, ${over}${count(wrong)} to check.`;
}

/**
 * Never recommends restore, because that drops good writes.
 *
 * @param {Plan} plan
 * @param {Conflict[]} conflicts
 * @param {(plan: Plan) => void} open previews another plan
 */
export function drawRecommendation(plan, conflicts, open) {
  const helped = conflicts.filter(({ state, problem }) => !state && REMEDIES[problem]);
  const remedies = new Set(helped.map(({ problem }) => REMEDIES[problem]));
  const sparesGoodWrites = plan.onConflict === 'restore' && (helped.length > 0 || conflicts.some(isRight));
  const policy = remedies.has('subtract') ? 'subtract' : remedies.has('merge') || sparesGoodWrites ? 'merge' : undefined;
  const advised = { ...plan, onConflict: policy ?? plan.onConflict, requeues: plan.requeues || remedies.has('requeue') };
  const name = [policy, remedies.has('requeue') && 'requeue'].filter(Boolean).join(' and ');
  const repairedCount = helped.filter(({ isRepairable }) => isRepairable).length;
  const partCount = helped.length - repairedCount;
  byId('conflicts-advice').hidden = name === '';
  byId('conflicts-advice').replaceChildren(
    html('span', {}, html('b', {}, `Recommended: ${name}.`), ' It keeps the later writes',
      repairedCount > 0 ? `, and repairs ${counted(repairedCount, 'key')}.` : '.', partCount > 0 ? ` It may repair ${counted(partCount, 'key')} in part.` : ''),
    button({}, () => open(advised), `Preview with ${name}…`));
}
