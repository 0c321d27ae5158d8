// The dialog that previews a rewind (rewind.js), runs it, and says how to undo it.

import { quoted } from '../bytes.js';
import { call } from '../commands.js';
import { html, say, set } from '../svg.js';
import { count } from '../words.js';
import { findReach } from './authors.js';
import { drawConflicts, drawMerges } from './conflicts.js';
import { byId, counted, timeOf } from './elements.js';
import { drawExpired } from './expired.js';
import { commandOf, hasChanges, hasParts, hasSelector } from './plan.js';
import { Tally, isHeldAfter, lastRevision, pages, pin, requireKeys, undoOf, unpin } from './rewind.js';
import { drawForm, planOfForm } from './scope.js';
import { makePreview } from './summary.js';
import { makeTotals } from './totals.js';
import { BLOCKED, DOUBTS, UNFIT, judgeAll, outcomesOf, verdictText } from './verdict.js';
import { writerList } from './writers.js';

/** The pin of a preview whose tab is closed, and that of a run that can be resumed. */
const PREVIEW_PIN_SECONDS = 3600;
const RUN_PIN_SECONDS = 86_400;

const EXAMPLES = 3;

/** The words for each outcome of REWIND: in a preview, and afterwards. */
const OUTCOMES = {
  restored: ['to restore', 'restored'],
  merged: ['to merge', 'merged'],
  deleted: ['to delete (they did not exist)', 'deleted'],
  skipped: ['kept (written since)'],
  expired: ['not restored (the old value has expired)'],
  trimmed: ['not restored (history trimmed by history-max-versions-per-key)'],
  purged: ['not restored (history purged)'],
  excluded: ['not restored (no history, by history-exclude-pattern)'],
  former_cache: ['not restored (no history, because they were cache keys)'],
  reindexed: ['indexes to restore', 'indexes restored'],
  dropped: ['dropped, and not restored (create the index again)'],
  unchanged: ['already have the old value']
};

/** The outcomes of keys that do not get their old value. */
const LEFT_OUT = ['skipped', 'expired', 'trimmed', 'purged', 'excluded', 'former_cache', 'dropped'];

/** @typedef {import('./plan.js').Plan} Plan */

export class RestoreDialog {
  #listener;
  /** The plan that is shown, and how far it is. Replies for any other job are dropped. */
  #job = null;
  /** The plans that a run has left unfinished. Their pins stay, so that they can be resumed. */
  #unfinished = new Set();

  /**
   * @param {object} listener
   * @param {(plan: Plan | null) => void} listener.onPlan gets the plan that a reload should resume
   * @param {(isComplete: boolean) => void} listener.onWritten
   * @param {() => string} listener.addresses
   */
  constructor(listener) {
    this.#listener = listener;
    byId('restore-run').addEventListener('click', () => this.#run(this.#job));
    byId('restore-resume').addEventListener('click', () => this.open(this.#job.plan));
    byId('restore-undo').addEventListener('click', () => this.open(this.#job.undo));
    byId('restore-close').addEventListener('click', () => this.#close());
    byId('restore').addEventListener('cancel', event => {
      event.preventDefault();
      this.#close();
    });
    byId('restore-scope').addEventListener('change', ({ target }) => this.open(planOfForm(this.#job.plan, target)));
  }

  /**
   * Shows the preview. It changes no key.
   *
   * @param {Plan} plan
   */
  async open(plan) {
    if (this.#job?.state === 'running') {
      return;
    }
    byId('drop').close();
    const old = this.#job;
    const job = this.#job = { plan, state: 'comparing', tally: new Tally(), reach: { others: '', leftOut: [] }, pinned: null, undo: null, isStopped: false };
    this.#listener.onPlan(plan.needsKeys ? null : plan); // A reload must not get around the check.
    this.#drawPlan(plan);
    this.#draw(job, 'Comparing…');
    if (!byId('restore').open) {
      byId('restore').showModal();
    }
    try {
      job.pinned = this.#release(old).then(() => pin(plan, this.#unfinished.has(idOf(plan)) ? RUN_PIN_SECONDS : PREVIEW_PIN_SECONDS));
      await job.pinned;
      if (plan.needsKeys && !hasSelector(plan)) {
        await requireKeys(plan.to);
        job.plan = { ...plan, needsKeys: false };
      }
      const interval = await intervalText(plan);
      if (job === this.#job) {
        this.#listener.onPlan(job.plan.needsKeys ? null : job.plan);
        say(byId('restore-interval'), interval);
      }
      if (plan.key === undefined && !plan.isOnlyRewound) {
        job.reach = await findReach(plan, () => job === this.#job);
        this.#drawWriters(job);
      }
      for (const run = pages(plan, true, job.tally); job === this.#job && !(await run.next()).done;) {
        this.#draw(job, `Comparing: ${counted(job.tally.total, 'key')} so far…`);
      }
      await judgeAll(plan, job.tally, keyCount => {
        this.#draw(job, `Judging: ${counted(keyCount, 'key')} so far…`);
        return job === this.#job;
      });
      const summary = job === this.#job ? await makePreview(plan, keyCount => {
        this.#draw(job, `Summing up: ${counted(keyCount, 'key')} so far…`);
        return job === this.#job;
      }) : [];
      if (job === this.#job) {
        byId('restore-summary').replaceChildren(...summary);
        byId('restore-totals').replaceChildren(...makeTotals(job.tally.totals));
      }
      job.state = 'previewed';
      this.#draw(job, job.tally.changed || job.tally.restoresIndexes ? `This would change ${counted(job.tally.changed, 'key')}. No key was changed yet.`
        : job.tally.conflictCount > 0 || leftOutOf(job).length > 0 ? 'No key can be changed.' : 'Nothing to undo.');
      this.#drawConflicts(job, job.tally.changed === 0);
    } catch (error) {
      job.state = 'failed';
      this.#draw(job, `No key was changed. ${error.message}`);
    }
  }

  async #run(job) {
    const { plan } = job;
    const keyCount = job.tally.total;
    Object.assign(job, { state: 'running', preview: job.tally, tally: new Tally() });
    const drawProgress = () => {
      this.#draw(job, `Restoring: ${count(job.tally.total)} of ${counted(keyCount, 'key')}. Keep this tab open.`);
      set(byId('restore-progress'), { max: keyCount, value: job.tally.total });
    };
    drawProgress();
    this.#unfinished.add(idOf(plan));
    let text;
    try {
      await pin(plan, RUN_PIN_SECONDS);
      job.before = Number(sessionStorage.getItem(startOf(plan)) ?? await lastRevision());
      if (plan.key === undefined) {
        sessionStorage.setItem(startOf(plan), job.before);
      }
      for (const run = pages(plan, false, job.tally); !job.isStopped && !(await run.next()).done;) {
        drawProgress();
      }
      job.undo = await undoOf(plan, job.before);
      const isComplete = !job.isStopped || plan.key !== undefined;
      if (isComplete) {
        await judgeAll(plan, job.tally, judgedCount => {
          this.#draw(job, `Judging: ${counted(judgedCount, 'key')} so far…`);
          return !job.isStopped && plan.onConflict !== 'restore';
        });
        this.#unfinished.delete(idOf(plan));
        sessionStorage.removeItem(startOf(plan));
        await (needsDecisions(job) ? pin(plan, PREVIEW_PIN_SECONDS) : this.#release(job));
        this.#listener.onPlan(null);
      }
      job.state = isComplete ? 'done' : 'interrupted';
      text = doneText(job, isComplete) + (isComplete ? shortfallText(job) : '');
    } catch (error) {
      if (isHeldAfter(error)) {
        await Promise.allSettled([unpin(plan)]); // It would keep the cluster full for a day.
      }
      job.state = 'interrupted';
      text = `Interrupted after ${count(job.tally.total)} of ${counted(keyCount, 'key')}. ${error.message}`;
    }
    this.#draw(job, text);
    if (job.state === 'done' && needsDecisions(job)) {
      this.#drawConflicts(job, true);
    }
    this.#listener.onWritten(job.state === 'done');
  }

  /** Runs the treatment of a conflict, so that the undo of the job includes it. */
  async #write(job, action) {
    job.before ??= await lastRevision();
    try {
      return await action();
    } finally {
      job.undo = await undoOf(job.plan, job.before);
      job.state = 'done';
      this.#draw(job, job.tally.changed ? doneText(job, true) : '');
      this.#listener.onWritten(false);
    }
  }

  /** Offers narrower undos, unless the plan has only one writer to undo, or the chosen one has written. */
  #drawWriters(job) {
    const { plan, reach } = job;
    if (job === this.#job && (reach.others || reach.isEmpty)) {
      const { to, until, database, pattern } = plan;
      byId('writers').replaceChildren(writerList({ to, until, moments: [`@${to}`, `@${until}`], database, pattern }));
    }
  }

  #drawConflicts(job, mayWrite) {
    if (job === this.#job) {
      byId('conflicts').hidden = job.tally.conflictCount === 0;
      byId('merges').hidden = job.state !== 'previewed' || drawMerges(job.plan, job.tally) === 0;
      drawConflicts(job.plan, job.tally, mayWrite ? action => this.#write(job, action) : null,
        other => this.open(other), this.#listener.addresses());
    }
  }

  /** Closes the dialog for a link that leads elsewhere. A run goes on. */
  leave() {
    if (this.#job && this.#job.state !== 'running') {
      this.#close();
    }
  }

  /** A run is only stopped, after its current page, so that the user sees how far it came. */
  #close() {
    if (this.#job.state === 'running') {
      this.#job.isStopped = true;
      say(byId('restore-close'), 'Stopping…');
      return;
    }
    this.#release(this.#job);
    this.#job = null;
    byId('drop').close();
    byId('restore').close();
    this.#listener.onPlan(null);
  }

  /** Removes the pin of a job. If that fails, the pin expires. */
  async #release(job) {
    if (job?.pinned && !this.#unfinished.has(idOf(job.plan))) {
      const { pinned } = job;
      job.pinned = null;
      await Promise.allSettled([pinned.then(() => unpin(job.plan))]);
    }
  }

  /** @param {Plan} plan */
  #drawPlan(plan) {
    say(byId('restore-title'), plan.key !== undefined ? `Restore ${quoted(plan.key)}` : plan.isOnlyRewound ? 'Undo a restore' : 'Undo the changes of an interval');
    say(byId('restore-interval'), '');
    byId('writers').replaceChildren();
    byId('restore-summary').replaceChildren();
    byId('restore-totals').replaceChildren();
    drawForm(plan);
  }

  #draw(job, text) {
    if (job !== this.#job) {
      return;
    }
    const { state, tally, undo, plan } = job;
    const hasRun = ['running', 'done', 'interrupted'].includes(state);
    set(byId('restore'), { 'data-state': state });
    say(byId('restore-status'), text);
    say(byId('restore-verdict'), plan.key === undefined && tally.total > 0 && (state === 'previewed' || state === 'done') ? verdictText(plan, tally, !hasRun) : '');
    byId('restore-beginning').hidden = plan.to !== 0 || hasRun;
    say(byId('restore-others'), hasRun ? '' : [job.reach.others, ...plan.warnings ?? []].filter(Boolean).join(' '));
    byId('restore-summary').hidden = hasRun;
    byId('restore-totals').hidden = hasRun;
    byId('writers').hidden = hasRun;
    byId('restore-revived').hidden = tally.revivedCount === 0;
    byId('restore-space').hidden = tally.space.warning === null;
    say(byId('restore-space'), tally.space.warning ?? '');
    byId('restore-left-out').replaceChildren(...[...leftOutOf(job), ...cacheNoteOf(tally)].map(line => html('li', {}, line)));
    drawExpired(plan, state === 'previewed' || state === 'done' ? tally : null, other => this.open(other), this.#listener.addresses());
    byId('conflicts').hidden ||= state !== 'previewed' && state !== 'done';
    byId('merges').hidden ||= state !== 'previewed';
    set(byId('restore-progress'), { value: null });
    byId('restore-progress').hidden = state !== 'comparing' && state !== 'running';
    byId('restore-scope').disabled = hasRun;
    byId('restore-table').hidden = tally.lines.length === 0;
    byId('restore-rows').replaceChildren(...linesOf(tally, hasRun, plan));
    byId('restore-run').hidden = state !== 'previewed' || (tally.changed === 0 && !tally.restoresIndexes);
    say(byId('restore-run'), tally.changed ? `Change ${counted(tally.changed, 'key')}` : 'Restore the indexes');
    byId('restore-resume').hidden = state !== 'interrupted' && state !== 'failed';
    say(byId('restore-resume'), state === 'failed' ? 'Try again' : 'Resume…');
    byId('restore-undo').hidden = undo === null;
    say(byId('restore-close'), state !== 'running' ? (hasRun ? 'Close' : 'Cancel') : job.isStopped ? 'Stopping…' : 'Stop');
    byId('restore-command').parentElement.hidden = !hasRun;
    byId('restore-access').hidden = plan.key !== undefined;
    say(byId('restore-advice'), state === 'done' ? 'To undo this later:' : 'If this is interrupted, reload this page, or run:');
    say(byId('restore-command'), commandOf(state === 'done' ? undo : plan, this.#listener.addresses()));
  }
}

/** Such a job keeps its pin while the dialog is open, because the treatments read the old values. */
const needsDecisions = ({ plan, tally }) => tally.conflictCount > 0 && plan.onConflict !== 'restore';

const idOf = ({ to, until }) => `${to}-${until}`;

/** Under this name the tab keeps the revision at which an unfinished run began, so that one undo takes back all its parts. */
const startOf = plan => `heartwood-run-${idOf(plan)}`;

function shortfallText({ plan, preview, tally }) {
  const keyCount = outcomesOf(plan, tally).wrong - outcomesOf(plan, preview).wrong;
  return keyCount > 0 ? ` This falls short of the preview: ${counted(keyCount, 'key')} changed meanwhile.` : '';
}

function doneText({ tally }, isComplete) {
  return (isComplete ? `Changed ${counted(tally.changed, 'key')}.` : `Stopped after changing ${counted(tally.changed, 'key')}.`)
    + (tally.hasLostReply ? ' A node failed meanwhile, so the page repeated a request. Keys that the first one had restored count as unchanged.' : '');
}

/** @param {Plan} plan */
async function intervalText(plan) {
  const { to, until } = plan;
  const nameOf = async revision => (revision === 0 ? 'the beginning (@0)'
    : `${timeOf((await call(['TIMELINE', 'RESOLVE', `@${revision}`]))[1])} (@${revision})`);
  return until === null ? `The key gets the type, value and expiry that it had at ${await nameOf(to)}, whatever it holds by then.`
    : `This ${plan.scale === undefined ? 'undoes' : 'corrects'} ${writesText(plan)} after ${await nameOf(to)}, up to ${await nameOf(until)}.`
      + (plan.scale === undefined ? '' : ` It multiplies their numbers by ${quoted(plan.scale)}.`)
      + (hasParts(plan) ? ' It changes no other part, and creates or deletes no key.' : ' Where a key was written again since, that is a conflict.');
}

/** @param {Plan} plan */
function writesText(plan) {
  const hasWriter = hasSelector({ ...plan, isOnlyDeleted: false });
  const writes = plan.isOnlyRewound ? 'the restores' : plan.isOnlyDeleted ? 'the deletions' : hasChanges(plan) ? 'the chosen changes'
    : hasParts(plan) && !hasWriter ? 'all writes, good or bad,' : 'the writes';
  return `${writes}${hasWriter ? ' of the chosen writer' : ''}${hasParts(plan) ? ` to the chosen ${plan.fields?.length > 0 ? 'fields' : 'paths'}` : ''}`;
}

/**
 * @param {Tally} tally
 * @param {boolean} hasRun
 * @param {Plan} plan
 */
function linesOf(tally, hasRun, { onExpired }) {
  const rank = line => Object.keys(OUTCOMES).indexOf(line.outcome);
  const hasDoubts = tally.conflicts.some(({ problem }) => [...DOUBTS, ...BLOCKED, ...UNFIT].includes(problem));
  const textOf = outcome => (outcome === 'skipped' && hasDoubts ? 'kept (in conflict)'
    : outcome === 'deleted' && onExpired === 'delete' && !hasRun ? 'to delete (they did not exist, or would have expired)' : OUTCOMES[outcome].at(hasRun ? -1 : 0));
  return tally.lines.toSorted((one, other) => one.database - other.database || rank(one) - rank(other))
    .map(({ database, outcome, keyCount, hasMore, examples }) => html('tr', {},
      html('td', {}, String(database)), html('td', {}, (hasMore ? 'over ' : '') + count(keyCount)), html('td', {}, textOf(outcome)),
      html('td', {}, html('code', {}, examples.slice(0, EXAMPLES).map(quoted).join(' ')))));
}

/** @param {Tally} tally */
const cacheNoteOf = ({ cacheKey }) => (cacheKey === null ? [] : [`Cache keys are left as they are, such as ${quoted(cacheKey)}.`]);

/**
 * The lines that name the keys which do not get their old value, except the listed conflicts.
 *
 * @param {{tally: Tally, reach: import('./authors.js').Reach}} job
 */
function leftOutOf({ tally, reach }) {
  const isListed = outcome => outcome === 'skipped' && tally.conflictCount > 0;
  const lines = tally.lines.filter(({ outcome }) => LEFT_OUT.includes(outcome) && !isListed(outcome)).map(({ database, outcome, keyCount, hasMore, examples }) =>
    `${hasMore ? 'over ' : ''}${outcome === 'dropped' ? counted(keyCount, 'index', 'indexes') : counted(keyCount, 'key')} of database ${database} ${OUTCOMES[outcome][0]}: ${examples.map(quoted).join(' ')}`
    + (keyCount > examples.length ? ' and more' : ''));
  return [...lines, ...reach.leftOut];
}
