// The pane "What changed": the summary of an interval, with an undo for each row.

import { say } from '../svg.js';
import { byId, counted, timeOf } from './elements.js';
import { hasSummaries, makeTable, readSummary } from './summary.js';

export class ChangesPane {
  /** False for a user who lacks the right. */
  isAvailable = false;
  #actions;
  #onAvailable;
  #load = 0;

  /**
   * @param {import('./summary.js').Actions} actions
   * @param {() => void} onAvailable is called when isAvailable changes
   */
  constructor(actions, onAvailable) {
    this.#actions = actions;
    this.#onAvailable = onAvailable;
  }

  /** Finds out whether the user may read summaries. A login may change that. */
  async probe() {
    const isAvailable = await hasSummaries();
    if (isAvailable !== this.isAvailable) {
      this.isAvailable = isAvailable;
      this.#onAvailable();
    }
    return isAvailable;
  }

  /** Also stops a summary that is being read. */
  clear() {
    this.#load++;
    byId('changes-table').replaceChildren();
    say(byId('changes-status'), 'Reading…');
  }

  /** @param {import('./writers.js').Range} range of one database */
  async show({ moments, database, pattern }) {
    const load = ++this.#load;
    const report = text => {
      if (load === this.#load) {
        say(byId('changes-status'), text);
      }
      return load === this.#load;
    };
    try {
      if (await this.probe() && load === this.#load) {
        const summary = await readSummary([...moments, 'MATCH', pattern], database, keyCount => report(`Reading: ${counted(keyCount, 'key')} so far…`));
        if (report(statusOf(summary))) {
          byId('changes-table').replaceChildren(...makeTable(summary, this.#actions));
        }
      }
    } catch (error) {
      report(`The changes are unknown. ${error.message}`);
    }
  }
}

function statusOf(summary) {
  const { keys, start } = summary;
  const interval = `from ${start === 'first-values' || summary.from === 0 ? 'the first write' : timeOf(summary['from-ms'])} to ${timeOf(summary['until-ms'])}`;
  return keys === 0 ? `No key that you may see changed ${interval}. Move the first slider back to look further.`
    : `${counted(keys, 'key')} changed ${interval}.${start === 'horizon' ? ' Older history is gone or about to leave.'
      : start === 'first-values' ? ' Each value is compared with its first one.' : ''}`;
}
