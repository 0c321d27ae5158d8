// Undoes the changes between two revisions, as `heartwood rewind` does (docs/history/undo.md). Both ends are
// fixed, so every run finds the same keys, and a page may be sent twice.

import { DATABASE_COUNT, PageSize, call, keptLogin, replyOf, send } from '../commands.js';
import { literal } from './globs.js';
import { hasCorrection, keyCommand, optionWords, patternWords } from './plan.js';
import { NetTotals } from './totals.js';

const PAGE_KEYS = 10_000;
const MAX_ATTEMPTS = 5;

/** The most names that are kept for each database and outcome. */
const NAMED = 10;

/** The most conflicts that are kept in the browser's memory. */
const KEPT_CONFLICTS = 200_000;

/** What one request may spend on the names of keys. Each byte may need three. */
const BATCH_BYTES = 2000;
const KEPT_MERGES = 200;

/** The outcomes of keys that get another value, or are deleted. */
export const CHANGED = ['restored', 'merged', 'deleted'];

/** The outcomes of keys without history. Several pages may report such a key. */
export const MISSING = ['trimmed', 'purged', 'excluded', 'former_cache'];

/** The reasons for which a key keeps its damage because its old value has expired. */
const EXPIRED = ['expired', 'not-renewed'];

/** How many of a key's newest versions are searched for the one that a restore has written. */
const SEARCHED_VERSIONS = 1000;

/** The reply to a page comes only when all its keys are copied, and one key may be very large. */
const TIMEOUT_SECONDS = 600;

/** @typedef {import('./plan.js').Plan} Plan */

/**
 * @typedef {object} Conflict a key that was damaged, and written again since
 * @property {number} database
 * @property {string} key
 * @property {string} type
 * @property {string} outcome of its last REWIND, as are the next three
 * @property {number} conflictCount
 * @property {number} loss how many of its elements stay damaged
 * @property {string} cause
 * @property {boolean} isRecreated
 * @property {boolean} isCountedChanged whether the tally counts it among the changed keys
 * @property {boolean} isCountedExpired whether it counts it among those whose old value has expired
 * @property {string | null} [reason] why the server's plan names it, or null if it is right. A cluster at version 12 makes no plans
 * @property {string | null} problem why the server calls it possibly wrong, or `unknown` until it has judged the key. Null if it is right
 * @property {boolean} [isRepairable] whether another choice leaves no damage
 * @property {string[]} [fields] the first fields that are both damaged and written since
 * @property {{revision: number, remedy: Plan}} [obstacle] an earlier undo that is in the way, and the plan that gets past it
 * @property {{name: string, id: string, missedCount: number, twiceCount: number}[]} [groups] the consumer groups that have passed restored entries
 * @property {boolean} [isMerged]
 * @property {string} [state] how the user has settled it
 */

/** Counts the results by database and outcome, and keeps a few examples. */
export class Tally {
  /** @type {{database: number, outcome: string, keyCount: number, hasMore: boolean, examples: string[]}[]} */
  lines = [];
  /** @type {Conflict[]} */
  conflicts = [];
  conflictCount = 0;
  /** @type {Conflict[]} the streams without a conflict. Their consumer groups may still miss entries */
  streams = [];
  revivedCount = 0;
  /** Whether a request was repeated. The keys that its first run has changed count as unchanged. */
  hasLostReply = false;
  /** @type {string | null} the first cache key. A node lists only some, so none is counted */
  cacheKey = null;
  /** The keys that stay damaged because their old value has expired. */
  expiredCount = 0;
  /** @type {{database: number, key: string, type: string}[]} the first keys that are merged without a conflict */
  merges = [];
  /** @type {Tally['merges']} the first keys that are restored without a conflict */
  restores = [];
  /** @type {{bytes: number, warning: string | null}} what a preview needs so far, and the node's warning if that does not fit */
  space = { bytes: 0, warning: null };
  totals = new NetTotals();
  #missing = new Set();

  /** Takes what REWIND replies for a key. */
  add(database, [key, outcome, , type, conflictCount, loss, recreated, cause = 'none', revived = 0, reason = undefined]) {
    const isPlanned = reason !== undefined;
    const isCountedExpired = isPlanned ? EXPIRED.includes(reason) : outcome === 'expired' && loss > 0;
    const isNamed = Boolean(reason) && !isCountedExpired && !MISSING.includes(outcome);
    const conflict = { database, key, type, outcome, conflictCount, loss, cause, isRecreated: recreated === 1, isCountedChanged: CHANGED.includes(outcome),
      isCountedExpired, reason, problem: reason ?? (type !== 'stream' && (isPlanned || cause === 'overwritten') ? null : 'unknown') };
    this.revivedCount += revived;
    this.expiredCount += isCountedExpired ? 1 : 0;
    if (type === 'stream' && conflictCount === 0 && !isNamed && outcome !== 'expired' && !MISSING.includes(outcome) && this.streams.length < KEPT_CONFLICTS) {
      this.streams.push(conflict);
    }
    if (isNamed || (conflictCount > 0 && (outcome !== 'expired' || cause === 'overwritten' || cause === 'doubt'))) {
      if (this.conflictCount++ < KEPT_CONFLICTS) {
        this.conflicts.push(conflict);
      }
    } else if (outcome === 'merged' && this.merges.length < KEPT_MERGES) {
      this.merges.push({ database, key, type });
    } else if (outcome === 'restored' && this.restores.length < KEPT_MERGES) {
      this.restores.push({ database, key, type });
    }
    if (outcome === 'cache') {
      this.cacheKey ??= key;
      return;
    }
    const id = `${database} ${key}`;
    if (MISSING.includes(outcome) && this.#missing.size === this.#missing.add(id).size) {
      return;
    }
    let line = this.lines.find(each => each.database === database && each.outcome === outcome);
    if (!line) {
      line = { database, outcome, keyCount: 0, hasMore: false, examples: [] };
      this.lines.push(line);
    }
    if (MISSING.includes(outcome) && key.endsWith(' (more keys)')) { // It stands for flushed keys whose names are gone.
      line.hasMore = true;
      line.examples = [key, ...line.examples].slice(0, NAMED);
    } else if (line.keyCount++ < NAMED) {
      line.examples.push(key);
    }
  }

  get total() {
    return sum(this.lines);
  }

  get restoresIndexes() {
    return this.lines.some(({ outcome }) => outcome === 'reindexed');
  }

  /** The number of keys that get another value, or are deleted. */
  get changed() {
    return sum(this.lines.filter(({ outcome }) => CHANGED.includes(outcome)));
  }
}

const sum = lines => lines.reduce((total, line) => total + line.keyCount, 0);

/**
 * Goes over all keys of a plan, and yields after each page.
 *
 * @param {Plan} plan
 * @param {boolean} isDryRun
 * @param {Tally} tally
 */
export async function* pages(plan, isDryRun, tally) {
  const mayRepeat = isDryRun || plan.until !== null; // Otherwise a repeat would overwrite later writes.
  const run = (database, words) => (mayRepeat ? callAgainAfterErr : callOnce)([...words, ...(isDryRun ? ['DRYRUN'] : [])],
    { database, timeoutSeconds: TIMEOUT_SECONDS, mayBeLarge: true, onLoss: () => { tally.hasLostReply = true; } });
  if (plan.key !== undefined) {
    const [result] = await run(plan.database, keyCommand(plan));
    tally.add(plan.database, result);
    return;
  }
  const pageSize = new PageSize(PAGE_KEYS);
  const isPlanned = await plansUndos(plan);
  const words = [...pageCommand(plan), 'WITHMISSING', 'WITHCAUSES', ...(isPlanned ? ['WITHPLAN'] : [])];
  for (const database of databasesOf(plan)) {
    let cursor = '0';
    do {
      const spaceWords = isDryRun ? ['SPACE', tally.space.bytes] : [];
      const [, next, , results, ...rest] = await pageSize.read(count => run(database, [...words, ...spaceWords, 'CURSOR', cursor, 'COUNT', count]));
      const [totals, [bytes, warning] = [0, null]] = isPlanned ? rest : [[], ...rest];
      totals.forEach(total => tally.totals.add(total));
      if (bytes > tally.space.bytes) { // A page without keys knows less than the others.
        tally.space = { bytes, warning };
      }
      results.forEach(result => tally.add(database, result));
      cursor = next;
      yield;
    } while (cursor !== '0');
  }
}

/**
 * Whether the cluster plans its undos, as it does from version 13 on. A user may lack the right to INFO, so this tries an option of that version.
 *
 * @param {Plan} plan
 */
async function plansUndos(plan) {
  try {
    await call(['TIMELINE', 'CONFLICTS', plan.pattern, 'now', 'now', 'CHANGE', 'added'], { database: plan.database ?? 0 });
    return true;
  } catch (error) {
    if (hasCorrection(plan) && error.message.startsWith('ERR syntax')) {
      throw new Error('A change and a scale need cluster version 13. Upgrade all nodes, and remove a lower cluster-version-max.', { cause: error });
    }
    if (isErr(error) || error.message.startsWith('NOPERM ')) {
      return false;
    }
    throw error;
  }
}

/** @param {Plan} plan */
function pageCommand(plan) {
  const [match, pattern, ...excluded] = patternWords(plan);
  return ['REWIND', match, pattern, 'TO', `@${plan.to}`, 'UNTIL', `@${plan.until}`, ...excluded, ...optionWords(plan)];
}

/** @param {Plan} plan */
export const databasesOf = ({ database }) => (database === null ? [...Array(DATABASE_COUNT).keys()] : [database]);

/**
 * Divides conflicts into those that one REWIND can name. A key that looks like a keyword goes alone.
 *
 * @param {Plan} plan
 * @param {Conflict[]} conflicts
 */
export function batchesOf(plan, conflicts) {
  const batches = [];
  let bytes = Infinity;
  for (const conflict of conflicts) {
    const more = plan.isOnlyRewound || /^(db|match|to)$/i.test(conflict.key) ? Infinity : conflict.key.length + 2;
    if ((bytes += more) > BATCH_BYTES) {
      batches.push([]);
      bytes = more;
    }
    batches.at(-1).push(conflict);
  }
  return batches;
}

/**
 * Runs a plan again for a batch of keys of its database. Returns a result for each.
 *
 * @param {Plan} plan
 * @param {string[]} keys
 */
export async function treat(plan, keys) {
  const [key, ...others] = keys;
  const options = { database: plan.database, timeoutSeconds: TIMEOUT_SECONDS, mayBeLarge: true };
  let results;
  if (plan.isOnlyRewound) { // Only pages have that option.
    const words = pageCommand({ ...plan, pattern: literal(key) });
    let cursor = '0';
    do {
      [, cursor, , results] = await callOnce([...words, 'CURSOR', cursor], options);
    } while (cursor !== '0' && results.length === 0);
  } else {
    results = await callOnce([...keyCommand({ ...plan, key }).toSpliced(2, 0, ...others), ...optionWords(plan)], options);
  }
  return keys.map((_, i) => {
    const [, outcome = 'unchanged', , , conflictCount = 0, loss = 0] = results[i] ?? [];
    return { outcome, conflictCount, loss, cause: 'none' }; // The reply for a named key has no cause.
  });
}

/**
 * Copies the value that a key had at a revision to a key that does not exist, even if it has expired. Returns the outcome.
 *
 * @param {Conflict} conflict
 */
export async function copyBeside({ database, key }, revision, newKey) {
  return (await callOnce(['REWIND', key, 'TO', `@${revision}`, 'AS', newKey, 'ONEXPIRED', 'renew'], { database, timeoutSeconds: TIMEOUT_SECONDS }))[0][1];
}

/** A new leader interrupts a large REWIND, and that error has only the general code ERR. */
async function callAgainAfterErr(words, options) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call(words, options);
    } catch (error) {
      if (attempt === MAX_ATTEMPTS || !isErr(error)) {
        throw error;
      }
      options.onLoss();
    }
  }
}

const callOnce = async (words, options) => replyOf((await send([words], options))[0]);

export const isEmpty = async (database, revision) => await call(['AT', `@${revision}`, 'DBSIZE'], { database }) === 0;

const isErr = error => error.message.startsWith('ERR ');

/** Whether max-data-bytes has refused a page, and the cluster holds its moment for an hour. */
export const isHeldAfter = error => /^OOM .* TIMELINE UNPIN /.test(error.message);

/** Refuses a moment at which the cluster held no key: it is probably mistyped, and would delete every key. */
export async function requireKeys(revision) {
  for (let database = 0; database < DATABASE_COUNT; database++) {
    if (!await isEmpty(database, revision)) {
      return;
    }
  }
  throw new Error('The cluster held no key at that moment. Write a time ago as -30s. If you do mean an empty cluster, type that moment as a revision, or choose a writer.');
}

export const lastRevision = async () => (await call(['TIMELINE', 'NOW']))[0];

/** Differs from the name that `heartwood rewind` uses, so that neither removes the other's pin. */
const pinOf = ({ to, until }) => `page-rewind-${to}-${until ?? 'now'}${suffixOf(keptLogin().user)}`;

/** A pin belongs to its user, so each user needs a name of its own. A user's name may be too long. */
const suffixOf = user =>
  user === '' ? '' : `-${[...user].reduce((hash, letter) => (hash * 31 + letter.codePointAt(0)) >>> 0, 0).toString(16)}`;

export const pinCommand = (plan, seconds) => ['TIMELINE', 'PIN', pinOf(plan), `@${plan.to}`, 'EX', seconds];

/** Keeps the old values in the history. A REWIND of one key does that by itself. */
export async function pin(plan, seconds) {
  if (plan.key === undefined) {
    await call(pinCommand(plan, seconds)).catch(error => {
      if (!error.message.includes("'max-data-bytes'")) { // Otherwise the pages hold the moment.
        throw error;
      }
    });
  }
}

export async function unpin(plan) {
  if (plan.key === undefined) {
    await call(['TIMELINE', 'UNPIN', pinOf(plan)]);
  }
}

/**
 * The plan that undoes a run, and keeps what clients have written meanwhile.
 *
 * @param {Plan} plan
 * @param {number} before the last revision before the run. Earlier rewinds stay
 * @returns {Promise<Plan>}
 */
export async function undoOf(plan, before) {
  if (plan.key === undefined) {
    // It subtracts whatever the run did, because clients may add to any restored counter meanwhile.
    // It has no changes and no scale: those describe the bad writes, and this selects the run's own.
    const { database, pattern, excluded, fields, paths } = plan;
    return { database, pattern, excluded, fields, paths, to: before, until: await lastRevision(), isOnlyRewound: true, onConflict: 'subtract' };
  }
  const versions = await call(['HISTORY', plan.key, 'NOVALUES', 'COUNT', SEARCHED_VERSIONS], { database: plan.database });
  const [written] = versions.findLast(([revision, , command]) => revision > before && /^rewind/i.test(command)) ?? [];
  return written === undefined ? { ...plan, to: before, until: before } : { ...plan, to: written - 1, until: written };
}
