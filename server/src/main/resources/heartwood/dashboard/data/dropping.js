// The dialog that shows which later writes a restore of conflicts would drop, and asks first.

import { quoted } from '../bytes.js';
import { html, say } from '../svg.js';
import { makeRestored } from './damage.js';
import { byId, counted } from './elements.js';
import { makePreview } from './summary.js';

/** Without a summary, so many keys are shown one by one. */
const EXAMPLES = 5;

/**
 * @param {import('./plan.js').Plan} plan the restore, in the keys' database
 * @param {import('./rewind.js').Conflict[]} conflicts
 * @returns {Promise<boolean>} whether the user agrees
 */
export async function confirmDrop(plan, conflicts) {
  const dialog = byId('drop');
  const preview = html('div', {}, html('p', { class: 'note' }, 'Comparing…'));
  const isWanted = () => dialog.open && preview.isConnected;
  say(byId('drop-title'), `Restore ${conflicts.length === 1 ? quoted(conflicts[0].key) : counted(conflicts.length, 'key')}`);
  byId('drop-preview').replaceChildren(preview);
  byId('drop-run').disabled = true;
  dialog.returnValue = '';
  dialog.showModal();
  makePreview(plan, isWanted, conflicts.map(({ key }) => key)).then(parts => {
    if (isWanted()) {
      preview.replaceChildren(...parts, ...(parts.some(part => part instanceof HTMLTableElement) ? [] : makeExamples(plan, conflicts)));
      byId('drop-run').disabled = false;
    }
  });
  await new Promise(resolve => dialog.addEventListener('close', resolve, { once: true }));
  return dialog.returnValue === 'drop';
}

/** @param {import('./rewind.js').Conflict[]} conflicts */
const makeExamples = (plan, conflicts) => [...conflicts.slice(0, EXAMPLES).map(conflict => makeRestored(plan, conflict)),
  conflicts.length > EXAMPLES ? html('p', { class: 'note alarm' }, `And ${counted(conflicts.length - EXAMPLES, 'more key')}. To see one, cancel and open it.`) : ''];
