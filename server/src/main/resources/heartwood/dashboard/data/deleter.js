// The dialog that counts the keys of a pattern (deletes.js), deletes them, and offers the undo.

import { quoted, readable } from '../bytes.js';
import { say, set } from '../svg.js';
import { count } from '../words.js';
import { Deletion, mayDeleteKeys } from './deletes.js';
import { byId, counted } from './elements.js';
import { commandOf } from './plan.js';
import { lastRevision, unpin } from './rewind.js';
import { TYPES } from './types.js';

/**
 * @typedef {import('./deletes.js').Selection} Selection
 * @typedef {{deletion: Deletion, state: 'counting' | 'counted' | 'failed' | 'running' | 'interrupted' | 'done', isStopped: boolean}} Job
 */

export class DeleteDialog {
  #listener;
  /** @type {Selection | null} the keys that the tree lists */
  #selection = null;
  /** @type {Job | null} what the dialog shows. Replies for any other job are dropped */
  #job = null;

  /**
   * @param {object} listener
   * @param {() => void} listener.onWritten
   * @param {(plan: import('./plan.js').Plan) => Promise<void>} listener.onUndo previews the plan, and pins its moment
   * @param {() => string} listener.addresses
   */
  constructor(listener) {
    this.#listener = listener;
    byId('delete-keys').addEventListener('click', () => this.#count(new Deletion(this.#selection)));
    byId('deletion-resume').addEventListener('click', () => this.#count(this.#job.deletion));
    byId('deletion-run').addEventListener('click', () => this.#run(this.#job));
    byId('deletion-undo').addEventListener('click', () => this.#undo(this.#job));
    byId('deletion-close').addEventListener('click', () => this.#stopOrClose());
    byId('deletion').addEventListener('cancel', event => {
      event.preventDefault();
      this.#stopOrClose();
    });
    // A second Escape closes a dialog without asking. The user must still see how far the run came.
    byId('deletion').addEventListener('close', () => this.#job && byId('deletion').showModal());
  }

  /**
   * Shows the button if the user may delete keys.
   *
   * @param {Selection | null} selection null if the tree lists no current keys of a pattern
   */
  async offer(selection) {
    this.#selection = selection;
    byId('delete-keys').hidden ||= selection === null;
    const mayDelete = selection !== null && await mayDeleteKeys(selection.database).catch(() => false);
    if (selection === this.#selection) {
      byId('delete-keys').hidden = !mayDelete;
    }
  }

  /** @param {Deletion} deletion */
  async #count(deletion) {
    /** @type {Job} */
    const job = this.#job = { deletion, state: 'counting', isStopped: false };
    const { database, pattern, type } = deletion.selection;
    say(byId('deletion-pattern'), readable(pattern));
    say(byId('deletion-scope'), `in database ${database}${type ? `, of the type ${TYPES[type].name}` : ''}`);
    this.#draw(job, 'Counting…');
    if (!byId('deletion').open) {
      byId('deletion').showModal();
    }
    try {
      for (const run = deletion.count(); job === this.#job && !(await run.next()).done;) {
        this.#draw(job, `Counting: ${counted(deletion.foundCount, 'key')} so far…`);
      }
      job.state = 'counted';
      this.#draw(job, `${deletion.foundCount === 0 ? 'No key matches' : counted(deletion.foundCount, 'key matches', 'keys match')}. ${resultOf(deletion)}`);
    } catch (error) {
      job.state = 'failed';
      this.#draw(job, `${resultOf(deletion)} ${error.message}`);
    }
  }

  /** @param {Job} job */
  async #run(job) {
    const { deletion } = job;
    const expected = deletion.deletedCount + deletion.foundCount;
    const drawProgress = () => {
      const total = Math.max(expected, deletion.deletedCount);
      this.#draw(job, `Deleting: ${count(deletion.deletedCount)} of ${counted(total, 'key')}. Keep this tab open.`);
      set(byId('deletion-progress'), { max: total, value: deletion.deletedCount });
    };
    job.state = 'running';
    drawProgress();
    let ending = '';
    try {
      const run = deletion.run();
      while (ending === '' && !(await run.next()).done) {
        drawProgress();
        ending = job.isStopped ? 'Stopped.' : '';
      }
    } catch (error) {
      ending = `Interrupted: ${error.message.replace(/\.$/, '')}.`;
    }
    job.state = ending === '' ? 'done' : 'interrupted';
    const differs = ending === '' && deletion.deletedCount !== expected;
    this.#draw(job, `${ending} ${resultOf(deletion)}${differs ? ` The count was ${count(expected)}, but keys came or went meanwhile.` : ''}`.trim());
    this.#listener.onWritten();
  }

  /**
   * The interval ends only now, because a write without a reply may have run late.
   *
   * @param {Job} job
   */
  async #undo(job) {
    const { undo } = job.deletion;
    try {
      const until = await lastRevision();
      if (job === this.#job && job.state !== 'running') {
        this.#close();
        await this.#listener.onUndo({ ...undo, until });
        await release(undo);
      }
    } catch (error) {
      this.#draw(job, `${resultOf(job.deletion)} The undo did not begin: ${error.message}`);
    }
  }

  /** A run is only stopped, after its current request, so that the user sees how far it came. */
  #stopOrClose() {
    if (this.#job.state === 'running') {
      this.#job.isStopped = true;
      say(byId('deletion-close'), 'Stopping…');
    } else {
      release(this.#job.deletion.undo);
      this.#close();
    }
  }

  #close() {
    this.#job = null;
    byId('deletion').close();
  }

  /**
   * @param {Job} job
   * @param {string} text
   */
  #draw(job, text) {
    if (job !== this.#job) {
      return;
    }
    const { state, isStopped, deletion: { foundCount, examples, deletedCount, uncertainCount, warning, undo } } = job;
    const hasWritten = deletedCount + uncertainCount > 0;
    const mayRun = state === 'counted' && foundCount > 0;
    const isBusy = state === 'counting' || state === 'running';
    set(byId('deletion'), { 'data-state': state });
    say(byId('deletion-status'), text);
    set(byId('deletion-progress'), { value: null });
    byId('deletion-progress').hidden = !isBusy;
    byId('deletion-preview').hidden = !mayRun;
    say(byId('deletion-examples'), examples.map(quoted).join('\n') + (foundCount > examples.length ? '\n…' : ''));
    say(byId('deletion-warning'), foundCount > 0 && state !== 'failed' ? warning : '');
    byId('deletion-run').hidden = !mayRun;
    say(byId('deletion-run'), `Delete ${counted(foundCount, 'key')}`);
    byId('deletion-resume').hidden = state !== 'interrupted' && state !== 'failed';
    say(byId('deletion-resume'), state === 'failed' ? 'Try again' : 'Resume…');
    byId('deletion-undo').hidden = !undo || !hasWritten || isBusy;
    say(byId('deletion-close'), state === 'running' ? (isStopped ? 'Stopping…' : 'Stop') : hasWritten || state === 'done' ? 'Close' : 'Cancel');
    byId('deletion-command').parentElement.hidden = !undo || !(hasWritten || state === 'running');
    say(byId('deletion-command'), undo ? commandOf(undo, this.#listener.addresses()) : '');
  }
}

/** @param {Deletion} deletion */
const resultOf = ({ deletedCount, uncertainCount }) => (deletedCount + uncertainCount === 0 ? 'No key was deleted.'
  : `Deleted ${counted(deletedCount, 'key')}${uncertainCount ? `, and perhaps up to ${count(uncertainCount)} more` : ''}.`);

/**
 * Removes the pin of a deletion. If that fails, the pin expires.
 *
 * @param {import('./plan.js').Plan | null} undo
 */
const release = undo => Promise.allSettled(undo ? [unpin(undo)] : []);
