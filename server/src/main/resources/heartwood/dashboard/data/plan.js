// What an undo selects, and its options as the words of a request and as a command for a shell.
// An option that is dropped widens the undo, so one table has them all. ../view.js reads it too.

import { hexOf, quoted } from '../bytes.js';

/**
 * @typedef {object} Plan
 * @property {number} to the last revision at which the data was right
 * @property {number | null} until keys that were written after it are kept. Null only for one key, and in a printed command
 * @property {number | null} database null for all
 * @property {string} [key] the only key; otherwise there is a pattern
 * @property {string} [pattern]
 * @property {string[]} [excluded] the patterns of the keys that are left out
 * @property {boolean} [isOnlyRewound] whether to take only the keys that a REWIND wrote last
 * @property {string} [by] the only user whose writes are undone
 * @property {string} [client] a pattern for the names of the connections whose writes are undone
 * @property {string[]} [addresses] if there are any, only the writes from one of them are undone
 * @property {string[]} [connections] likewise. Each may be a range
 * @property {string[]} [commands] likewise
 * @property {boolean} [isOnlyDeleted] whether to take only the writes that removed a key
 * @property {string[]} [fields] patterns. If there are fields or paths, no other part of a key is changed
 * @property {string[]} [paths] of JSON documents
 * @property {string[]} [changes] such as factor:100. If there are any, only the writes that changed a part in one of these ways are undone
 * @property {string} [scale] the number by which the selected writes are multiplied. Without it, they are taken back
 * @property {boolean} [requeues] whether a deleted list gets its old elements back beside the new ones
 * @property {string} [onConflict] keep, merge, subtract or restore; without it, keep
 * @property {string} [onExpired] delete or renew; without it, a key whose old value has expired stays as it is
 * @property {string} [blockedIn] only in a printed command: it takes just the keys in which the undo of this interval is blocked
 * @property {boolean} [needsKeys] whether `to` is refused if the cluster held no key then
 * @property {string[]} [warnings] what the source of the plan knows about its reach
 */

/**
 * @typedef {object} Option
 * @property {string} property of a plan
 * @property {string} word in a request
 * @property {string} flag of `heartwood rewind`
 * @property {string} name in the address of the page
 * @property {'flag' | 'one' | 'list'} form
 * @property {boolean} [isSelector] whether it chooses among the writes
 * @property {boolean} [isPattern]
 * @property {boolean} [hasEscapes] whether --escaped applies to it, although it is no pattern
 * @property {string[]} [choices]
 */

/** @type {Option[]} all options of a plan, apart from its keys and its interval */
export const OPTIONS = [
  { property: 'by', word: 'BY', flag: 'by', name: 'by', form: 'one', isSelector: true },
  { property: 'client', word: 'CLIENT', flag: 'client', name: 'client', form: 'one', isSelector: true },
  { property: 'addresses', word: 'ADDRESS', flag: 'address', name: 'address', form: 'list', isSelector: true },
  { property: 'connections', word: 'CONNECTION', flag: 'connection', name: 'connection', form: 'list', isSelector: true },
  { property: 'commands', word: 'COMMAND', flag: 'command', name: 'command', form: 'list', isSelector: true },
  { property: 'isOnlyDeleted', word: 'ONLYDELETED', flag: 'deleted', name: 'deleted', form: 'flag', isSelector: true },
  { property: 'fields', word: 'FIELD', flag: 'field', name: 'field', form: 'list', isPattern: true },
  { property: 'paths', word: 'PATH', flag: 'path', name: 'path', form: 'list' },
  { property: 'changes', word: 'CHANGE', flag: 'change', name: 'change', form: 'list', hasEscapes: true },
  { property: 'scale', word: 'SCALE', flag: 'scale', name: 'scale', form: 'one' },
  { property: 'requeues', word: 'REQUEUE', flag: 'requeue', name: 'requeue', form: 'flag' },
  { property: 'isOnlyRewound', word: 'ONLYREWOUND', flag: 'only-rewound', name: 'only', form: 'flag' },
  { property: 'onConflict', word: 'ONCONFLICT', flag: 'on-conflict', name: 'conflicts', form: 'one', choices: ['keep', 'merge', 'subtract', 'restore'] },
  { property: 'onExpired', word: 'ONEXPIRED', flag: 'on-expired', name: 'expired', form: 'one', choices: ['delete', 'renew'] }
];

/**
 * Each use of an option in a plan, with its value. A flag has none.
 *
 * @param {Partial<Plan>} plan
 * @returns {{option: Option, value?: string}[]}
 */
export const optionsOf = plan => OPTIONS.flatMap(option => {
  const value = plan[option.property];
  return option.form === 'flag' ? (value ? [{ option }] : []) : [value ?? []].flat().map(each => ({ option, value: each }));
});

/**
 * The options for REWIND, and for the forms of TIMELINE that preview it. Only with a policy does a reply name the conflicts.
 *
 * @param {Plan} plan
 */
export const optionWords = plan =>
  optionsOf({ ...plan, onConflict: plan.onConflict ?? 'keep' }).flatMap(({ option: { word, form }, value }) => (form === 'flag' ? [word] : [word, value]));

/** @param {Plan} plan */
export const patternWords = ({ pattern, excluded = [] }) => ['MATCH', pattern, ...excluded.flatMap(each => ['EXCLUDE', each])];

/** @param {Partial<Plan>} plan */
export const hasSelector = plan => optionsOf(plan).some(({ option }) => option.isSelector);

/** @param {Partial<Plan>} plan */
export const hasParts = ({ fields = [], paths = [] }) => fields.length + paths.length > 0;

/** @param {Partial<Plan>} plan */
export const hasChanges = ({ changes = [] }) => changes.length > 0;

/**
 * Whether it has an option that needs cluster version 13.
 *
 * @param {Partial<Plan>} plan
 */
export const hasCorrection = plan => hasChanges(plan) || plan.scale !== undefined;

/**
 * Whether the server refuses to keep or restore its keys as a whole.
 *
 * @param {Partial<Plan>} plan
 */
export const mustMerge = plan => hasParts(plan) || hasCorrection(plan);

/**
 * As in `heartwood rewind`, conflicts are merged when writes or parts are chosen, unless the user says otherwise.
 *
 * @param {Partial<Plan>} plan
 */
export const usualPolicy = plan => (hasSelector(plan) || mustMerge(plan) ? 'merge' : undefined);

/**
 * REWIND DB TO means a whole database, so a key of that name is given twice.
 *
 * @param {Plan} plan
 */
export const keyCommand = ({ key, to, until }) =>
  ['REWIND', ...(key.toUpperCase() === 'DB' ? [key, key] : [key]), 'TO', `@${to}`, ...(until === null ? [] : ['UNTIL', `@${until}`])];

/**
 * A plan as a command: for the command bar if it has one key, otherwise for a shell.
 *
 * @param {Plan} plan
 * @param {string} addresses of the members' ports for clients
 */
export function commandOf(plan, addresses) {
  if (plan.key !== undefined) {
    return keyCommand(plan).map(quoted).join(' ');
  }
  const { pattern, excluded = [], fields = [], changes = [] } = plan;
  const isEscaped = [pattern, ...excluded, ...fields, ...changes].some(each => /[^ -~]/.test(each));
  // A value that begins with a dash could be taken for an option.
  const option = (flag, bytes) => `--${flag}${bytes.startsWith('-') ? '=' : ' '}${forShell(bytes)}`;
  const glob = (flag, bytes) => option(flag, isEscaped ? escapedPattern(bytes) : bytes);
  return [
    `heartwood rewind -p ${addresses}`, isEscaped && '--escaped', pattern !== '*' && glob('match', pattern), ...excluded.map(each => glob('exclude', each)),
    plan.database === null ? '--all' : `--db ${plan.database}`, `--to @${plan.to}`, plan.until !== null && `--until @${plan.until}`,
    ...optionsOf(plan).map(({ option: { flag, form, choices, isPattern, hasEscapes }, value }) =>
      (form === 'flag' ? `--${flag}` : choices ? `--${flag} ${value}` : isPattern ? glob(flag, value) : option(flag, hasEscapes && isEscaped ? escapedWord(value) : value))),
    plan.blockedIn && option('blocked-in', plan.blockedIn)
  ].filter(Boolean).join(' ');
}

/** Java cannot take arbitrary bytes as an argument. A byte after a backslash is a literal one. */
const escapedPattern = pattern => pattern.replace(/\\[^]?|[^ -~]/g, found => `\\x${hexOf(found.at(-1))}`);

const escapedWord = bytes => bytes.replace(/\\|[^ -~]/g, byte => `\\x${hexOf(byte)}`);

const forShell = bytes =>
  (/^[ -~]*$/.test(bytes) ? `'${bytes.replaceAll("'", "'\\''")}'` : `$'${bytes.replace(/[^ -~]|['\\]/g, byte => `\\x${hexOf(byte)}`)}'`);

/**
 * The plan for the undo of a row of TIMELINE WRITERS or TIMELINE SUMMARY.
 *
 * @param {any} undo the fields of the row's undo
 * @param {number} database
 * @returns {Plan}
 */
export function planOfRow(undo, database) {
  const { to, until, addresses, connections, commands, fields, paths } = undo;
  const plan = { to, until, database, pattern: undo.match, excluded: undo.exclude, by: undo.by ?? undefined, client: undo.client ?? undefined,
    addresses, connections, commands, isOnlyDeleted: undo.deleted === 1, fields, paths, requeues: undo.requeue === 1 };
  return { ...plan, onConflict: undo['on-conflict'] ?? usualPolicy(plan) };
}
