// The conflicts of an undo by prefix and problem, with the treatments of each group.

import { quoted, readable } from '../bytes.js';
import { html, say, set } from '../svg.js';
import { button, byId, counted } from './elements.js';

const SHOWN_GROUPS = 100;
const NAMED_FIELDS = 3;
const FIELD_LETTERS = 40;

/** The words for the server's problems, and for the keys that have none. */
const CAUSES = {
  overwritten: 'overwritten: right, unless computed from the bad value',
  kept: 'changed since, also in other parts than the bad writes',
  incremented: 'incremented since',
  amended: 'changed since',
  doubt: 'uncertain: a later write may depend on a bad write',
  resaved: 'a client has saved the wrong value again: if all such writes are wrong, choose their change',
  popped: 'a worker has got a selected element, and no pop returns',
  unscaled: 'the scale has found no number, or would give an integer a fraction',
  rewound: 'a restore has written the key since, and its result may hold the damage',
  busy: 'clients have kept changing the key while the undo ran: pause them, and run it again',
  large: 'too many changes for command-budget: raise it, or undo a shorter interval or fewer fields',
  blocked: 'an earlier undo is in the way',
  entangled: 'an earlier undo took other writes',
  group: 'a consumer group has passed the restored entries',
  move: 'may hold the only copy of moved data',
  'in-flight': 'the deleted list held jobs that workers may have finished',
  queue: 'deleted, and pushed to since: requeueing gives the old elements back',
  commands: 'a transaction or script also ran other commands on the key: choose a field or path',
  existence: 'the undo would have to create or delete the key, which an undo of fields or paths never does',
  ids: 'the deleted list held ids that are in use again: leave its queue out, and add the old jobs under new ids',
  expired: 'the old value has expired',
  'not-renewed': 'the old value has expired, and cannot be renewed',
  unknown: 'not judged'
};

/**
 * @typedef {import('./rewind.js').Conflict} Conflict
 * @typedef {{database: number, prefix: string, cause: string, conflicts: Conflict[]}} Group
 */

/**
 * @param {Conflict[]} conflicts
 * @param {object} actions
 * @param {(conflicts: Conflict[]) => void} actions.list shows the keys one by one
 * @param {((conflicts: Conflict[], choice: string) => Promise<void>) | null} actions.treat null in a preview
 * @param {boolean} actions.isOfParts whether the undo has fields, paths, changes or a scale, and so takes no key as a whole
 */
export function drawGroups(conflicts, actions) {
  const groups = groupsOf(conflicts.filter(({ state }) => !state));
  byId('conflict-groups').replaceChildren(...groups.slice(0, SHOWN_GROUPS).map(group => makeGroup(group, actions)),
    groups.length > SHOWN_GROUPS ? html('li', {}, `${counted(groups.length - SHOWN_GROUPS, 'smaller group')} will follow.`) : '');
}

/** @returns {Group[]} the largest first, but the overwritten keys last */
function groupsOf(conflicts) {
  const groups = new Map();
  for (const conflict of conflicts) {
    const { database, key } = conflict;
    const cause = conflict.problem ?? 'overwritten';
    const prefix = key.slice(0, key.indexOf(':') + 1);
    const id = `${database} ${cause} ${prefix}`;
    groups.set(id, groups.get(id) ?? { database, prefix, cause, conflicts: [] });
    groups.get(id).conflicts.push(conflict);
  }
  const rank = group => Number(group.cause === 'overwritten');
  return [...groups.values()].sort((one, other) => rank(one) - rank(other) || other.conflicts.length - one.conflicts.length);
}

/** @param {Group} group */
function makeGroup({ database, prefix, cause, conflicts }, { list, treat, isOfParts }) {
  const choice = (value, text) => button({ value }, async () => {
    byId('conflicts').inert = true;
    say(byId('groups-error'), '');
    await treat(conflicts, value).catch(error => say(byId('groups-error'), error.message));
    byId('conflicts').inert = false;
  }, text);
  const name = button({ title: 'List these keys below' }, () => {
    byId('conflict-groups').querySelectorAll('[aria-current]').forEach(other => set(other, { 'aria-current': null }));
    set(name, { 'aria-current': true });
    list(conflicts);
  }, html('b', {}, counted(conflicts.length, 'key')), ' ', prefix ? html('code', {}, `${quoted(prefix)}*`) : 'without a prefix',
  html('span', { class: 'quiet' }, `db ${database} · ${CAUSES[cause] ?? cause}${fieldsText(conflicts)}`));
  return html('li', { 'data-group': `${quoted(prefix)} ${cause}` }, name, !treat ? '' : html('span', {},
    cause === 'incremented' ? choice('subtract', 'Subtract the bad writes') : cause === 'kept' ? choice('merge', 'Merge') : '',
    // A restore would replace right values by old ones.
    isOfParts ? '' : choice('keep', 'Keep'), isOfParts || cause === 'overwritten' || cause === 'group' ? '' : choice('restore', 'Restore, and drop later writes…')));
}

/** @param {Conflict[]} conflicts */
function fieldsText(conflicts) {
  const fields = [...new Set(conflicts.flatMap(conflict => conflict.fields ?? []))];
  if (fields.length === 0) {
    return '';
  }
  const names = fields.slice(0, NAMED_FIELDS).map(name => readable(name).slice(0, FIELD_LETTERS)).join(', ');
  return ` · conflicts in ${fields.length === 1 ? 'the field' : 'the fields'} ${names}${fields.length > NAMED_FIELDS ? ' and more' : ''}`;
}
