// The form of the undo's dialog. It has an input for each option of a plan, so that a change of one keeps the others.

import { bytesOf, quoted, readable, wordsOf } from '../bytes.js';
import { html } from '../svg.js';
import { selectedDatabase } from '../view.js';
import { byId } from './elements.js';
import { hasCorrection, hasParts, mustMerge, usualPolicy } from './plan.js';
import { searchedBytes } from './scan.js';

/** @typedef {import('./plan.js').Plan} Plan */

/** The lists whose values have no blanks, and those whose values may be in quotes. */
const PLAIN_LISTS = ['addresses', 'connections', 'commands'];
const QUOTED_LISTS = ['excluded', 'fields', 'paths', 'changes'];

/** The id restore-changes is that of the button which opens the dialog. */
const input = name => byId(name === 'changes' ? 'restore-changes-made' : `restore-${name}`);

/** @param {Plan} plan */
export function drawForm(plan) {
  const { key, pattern = '*', database, isOnlyRewound = false, isOnlyDeleted = false, requeues = false, onConflict = 'keep', onExpired = '' } = plan;
  const isOfParts = hasParts(plan);
  input('scope').hidden = key !== undefined;
  input('pattern').value = readable(pattern);
  const one = database ?? selectedDatabase();
  input('database').replaceChildren(html('option', { value: '' }, 'all databases'), html('option', { value: one }, `database ${one}`));
  input('database').value = database ?? '';
  input('writer').hidden = isOnlyRewound;
  ['by', 'client'].forEach(name => { input(name).value = plan[name] === undefined ? '' : quoted(plan[name]); });
  PLAIN_LISTS.forEach(name => { input(name).value = (plan[name] ?? []).map(readable).join(' '); });
  QUOTED_LISTS.forEach(name => { input(name).value = (plan[name] ?? []).map(quoted).join(' '); });

  input('parts').hidden = !isOfParts && isOnlyDeleted;
  input('correction').hidden = isOnlyRewound && !hasCorrection(plan);
  input('scale').value = readable(plan.scale ?? '');
  Object.assign(input('deleted'), { checked: isOnlyDeleted }).parentElement.hidden = !isOnlyDeleted && (isOfParts || isOnlyRewound);
  Object.assign(input('requeue'), { checked: requeues }).parentElement.hidden = !requeues && (isOfParts || isOnlyRewound || onConflict === 'restore');
  for (const option of input('conflicts').options) {
    option.hidden = option.disabled = (mustMerge(plan) && option.value === 'keep') || ((mustMerge(plan) || requeues) && option.value === 'restore');
  }
  input('conflicts').value = onConflict;
  Object.assign(input('expiry'), { value: onExpired }).parentElement.hidden = isOfParts;
}

/**
 * @param {Plan} old the plan that the form was drawn for
 * @param {any} changed the input that the user has changed
 * @returns {Plan}
 */
export function planOfForm(old, changed) {
  const typed = name => (input(name).value === '' ? undefined : searchedBytes(input(name).value));
  const plan = {
    ...old,
    pattern: typed('pattern') || '*',
    database: input('database').value === '' ? null : Number(input('database').value),
    by: typed('by'),
    client: typed('client'),
    scale: bytesOf(input('scale').value.trim()) || undefined,
    ...Object.fromEntries(PLAIN_LISTS.map(name => [name, input(name).value.split(/[\s,]+/).filter(Boolean).map(bytesOf)])),
    // A quote that is not closed must not widen the undo.
    ...Object.fromEntries(QUOTED_LISTS.map(name => [name, wordsOf(input(name).value) ?? old[name]])),
    isOnlyDeleted: input('deleted').checked,
    requeues: input('requeue').checked,
    onExpired: input('expiry').value || undefined
  };
  const onConflict = changed === input('conflicts') ? changed.value : usualPolicy(plan) === usualPolicy(old) ? old.onConflict : usualPolicy(plan);
  return { ...plan, onConflict: mustMerge(plan) && onConflict !== 'subtract' ? 'merge' : onConflict, ...(hasParts(plan) ? { onExpired: undefined, requeues: false } : {}) };
}
