// Finds the undo for a notice of a flush or a mass deletion. A notice has no keys and no addresses,
// because not everyone who sees it may see those. The row of TIMELINE WRITERS has them.

import { readRevision } from './revision.js';
import { readDeletions } from './writers.js';

/** @typedef {import('./plan.js').Plan} Plan */

/**
 * The undo of a flush requeues the lists that it deleted.
 *
 * @param {Plan} plan of one revision
 * @returns {Promise<Plan>}
 */
export async function planOfFlush(plan) {
  const rows = await readDeletions(plan).catch(() => []); // The preview then offers to requeue.
  return { ...plan, requeues: rows.some(({ kind, undo }) => kind === 'flush' && undo?.requeues) };
}

/**
 * @param {Plan} plan with what the notice says: the interval, the database, the commands and the first connection
 * @returns {Promise<Plan>}
 */
export async function planOfDeletion(plan) {
  const distance = ({ undo }) => Math.abs(undo.to - plan.to) + Math.abs(undo.until - plan.until);
  const [row] = (await readDeletions(plan).catch(() => []))
    .filter(({ kind, database, commands, undo }) => undo && kind !== 'flush' && database === plan.database
      && (plan.commands.length === 0 || commands.some(name => plan.commands.includes(name))))
    .sort((one, other) => distance(one) - distance(other));
  if (row) {
    return row.undo;
  }
  // The connection alone selects the same writes. With its address, a later undo of that address contains this one.
  const { address } = await readRevision(plan.to + 1).catch(() => ({}));
  return { ...plan, addresses: address ? [address] : [],
    warnings: ['This undo takes only the first connection of the deletion. If it changes fewer keys than the notice says, look at What changed.'] };
}
