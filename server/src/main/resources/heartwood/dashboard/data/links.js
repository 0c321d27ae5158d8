// Links into the data browser. Each is a whole view (view.js), so it shows the same in every tab.

import { textOf } from '../bytes.js';
import { linkTo } from '../view.js';
import { searchOf } from './scan.js';

/** @typedef {import('./plan.js').Plan} Plan */

/**
 * The fragment that shows what changed in a plan's interval and database.
 *
 * @param {Plan} plan
 * @param {boolean} hasPreview whether it also opens the preview of the undo
 */
export const linkOf = (plan, hasPreview) =>
  linkTo({ database: plan.database ?? 0, list: 'changes', at: `@${plan.to}`, compare: `@${plan.until}`, plan: hasPreview ? plan : null });

/**
 * The fragment that sums up the changes of a range in a database. A time before the first write stays a time,
 * because the summary then compares each value with its first one.
 *
 * @param {import('./writers.js').Range} range
 */
export const linkOfRange = ({ to, until, moments, pattern }, database) =>
  linkTo({ database, list: 'changes', find: findOf(pattern), at: to === 0 ? moments[0] : `@${to}`, compare: `@${until}` });

/** The search that has this pattern; empty if none has. */
function findOf(pattern) {
  const text = textOf(pattern) ?? '';
  return pattern !== '*' && searchOf(text).pattern === pattern ? text : '';
}

/**
 * The fragment that previews the undo of a flush or a mass deletion. An event has no patterns and no addresses.
 *
 * @param {any} event as a node reports it
 */
export const linkOfEvent = ({ kind, change }) => linkTo(kind === 'flush'
  ? { notice: 'flush', plan: { to: change.revision - 1, until: change.revision, database: null } }
  : { notice: 'deletion', plan: { to: change.firstRevision - 1, until: change.revision, database: change.databases[0], pattern: '*',
    connections: [String(change.connection)], commands: change.commands } });
