// A plan as the fields of the data browser's address, and back. So a link or a reload opens the same preview.

import { quoted } from '../bytes.js';
import { OPTIONS, optionsOf, usualPolicy } from './plan.js';
import { searchedBytes } from './scan.js';

/** @typedef {import('./plan.js').Plan} Plan */

/**
 * @param {Plan} plan
 * @returns {string[][]} names and values
 */
export function fieldsOfPlan(plan) {
  const { to, until, database, pattern, excluded = [] } = plan;
  return [['to', String(to)], ['until', String(until)], ['in', String(database ?? 'all')], ['match', quoted(pattern)], ...excluded.map(each => ['exclude', quoted(each)]),
    ...optionsOf(plan).map(({ option: { name, form }, value }) => [name, form === 'flag' ? (name === 'only' ? 'rewound' : 'yes') : quoted(value)])];
}

/**
 * The fragment that shows what changed in a plan's interval and database.
 *
 * @param {Plan} plan
 * @param {boolean} hasPreview whether it also opens the preview of the undo
 */
export const linkOf = (plan, hasPreview) => `#${new URLSearchParams([
  ['db', String(plan.database ?? 0)], ['at', `@${plan.to}`], ['compare', `@${plan.until}`], ['list', 'changes'], ...(hasPreview ? fieldsOfPlan(plan) : [])])}`;

/**
 * The fragment that sums up the changes of a range in a database. A time before the first write stays a time,
 * because the summary then compares each value with its first one.
 *
 * @param {import('./writers.js').Range} range
 */
export const linkOfRange = ({ to, until, moments }, database) =>
  `#${new URLSearchParams([['db', String(database)], ['at', to === 0 ? moments[0] : `@${to}`], ['compare', `@${until}`], ['list', 'changes']])}`;

/**
 * The fragment that previews the undo of a flush or a mass deletion.
 *
 * @param {any} event as a node reports it
 */
export function linkOfEvent({ kind, change }) {
  if (kind === 'flush') {
    return `#undo=${change.revision}`;
  }
  // An event has no patterns and no addresses, so losses.js completes this plan.
  return `#${new URLSearchParams([['to', change.firstRevision - 1], ['until', change.revision], ['in', change.databases[0]],
    ['connection', change.connection], ['notice', 'deletion'], ...change.commands.map(name => ['command', name])])}`;
}

/** @param {URLSearchParams} fields */
export const numberIn = (fields, name) => (/^\d+$/.test(fields.get(name) ?? '') ? Number(fields.get(name)) : null);

/**
 * @param {URLSearchParams} fields
 * @returns {Plan | null}
 */
export function planOfFields(fields) {
  const [undo, to, until, database] = ['undo', 'to', 'until', 'in'].map(name => numberIn(fields, name));
  if (undo > 0) {
    return { to: undo - 1, until: undo, database: null, pattern: '*' };
  }
  if (to === null || until === null) {
    return null;
  }
  const values = name => fields.getAll(name).map(searchedBytes);
  /** @type {Partial<Plan>} */
  const options = Object.fromEntries(OPTIONS.map(({ property, name, form, choices }) =>
    [property, form === 'flag' ? fields.has(name) : form === 'list' ? values(name) : values(name).find(each => choices?.includes(each) ?? true)]));
  return { to, until, database, pattern: values('match')[0] ?? '*', excluded: values('exclude'), ...options, onConflict: options.onConflict ?? usualPolicy(options) };
}
