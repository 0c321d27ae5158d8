// Counts and deletes the keys of a pattern, in pages. The browser keeps only one page of names.
//
// The connections of a deletion have a name that no other client has. Its undo selects that name, so it takes back no other write.

import { quoted } from '../bytes.js';
import { PageSize, call, callAll, divideWords, replyOf, send } from '../commands.js';
import { NoAnswer, ReplyLost } from '../nodes.js';
import { check, retentionWarning } from './edits.js';
import { lastRevision, pinCommand } from './rewind.js';

const PAGE_ROWS = 10_000;
const EXAMPLES = 5;

/** A pin keeps the old values in the history until the dialog is closed, but at most for so long. */
const PIN_SECONDS = 3600;

/** @typedef {{database: number, pattern: string, type: string}} Selection the type is empty for all */

/** @param {number} database */
export const mayDeleteKeys = async database =>
  (await check([['SCAN', 0], ['DEL', 'key']], database)).every(reply => reply === 'OK' || reply?.[0] === 'key');

/** One deletion, which may run in several parts. */
export class Deletion {
  /** The keys that the last count has found. */
  foundCount = 0;
  /** @type {string[]} */
  examples = [];
  deletedCount = 0;
  /** The keys of the requests that got no reply. */
  uncertainCount = 0;
  /** Says why some or all keys cannot come back; empty if all can. */
  warning = '';
  canUndo = false;
  /** @type {import('./plan.js').Plan | null} set before the first write, if the deletion can be undone. It has no end yet */
  undo = null;

  #client = `heartwood-delete-${crypto.getRandomValues(new BigUint64Array(1))[0].toString(36)}`;
  #mayName = false;
  #isNameRecorded = false;

  /** @param {Selection} selection */
  constructor(selection) {
    this.selection = selection;
  }

  /** Counts the keys, and yields after each request. Fails if the user may not delete one of them. */
  async* count() {
    const { database } = this.selection;
    const options = { database, mayBeLarge: true };
    Object.assign(this, { foundCount: 0, examples: [] });
    const hasAllKeys = await this.#checkRights();
    const exclusions = await callAll(['history-exclude-pattern', 'cache-keys', 'cache-databases'].map(name => ['CONFIG', 'GET', name]));
    const past = this.canUndo && exclusions.some(({ reply }) => !reply || reply[1]) ? `@${await lastRevision() - 1}` : null;
    for await (const keys of this.#batches()) {
      const verdict = hasAllKeys || keys.length === 0 ? 'OK' : await call(['ACL', 'CHECK', 'DEL', ...keys], options);
      if (verdict !== 'OK') {
        throw new Error(`You may not delete ${verdict[0] === 'key' ? `${quoted(verdict[1])}, which matches. Choose a narrower pattern` : 'keys'}.`);
      }
      if (past && keys.length > 0 && this.warning === '') {
        this.warning = exclusionWarning((await callAll([['AT', past, 'EXISTS', ...keys]], options))[0].error ?? '');
      }
      this.foundCount += keys.length;
      this.examples.push(...keys.slice(0, EXAMPLES - this.examples.length));
      yield;
    }
  }

  /** Finds out whether the user can undo the deletion. Returns whether the user may write all keys. */
  async #checkRights() {
    const { database, pattern } = this.selection;
    const replies = await check([['CLIENT', 'SETNAME', this.#client], ['REWIND', 'MATCH', pattern, 'TO', 'now'],
      ['TIMELINE', 'PIN', 'name', 'now'], ['TIMELINE', 'INFO'], ['AT', 'now', 'DBSIZE']], database);
    const [mayName, hasAllKeys] = replies.map(reply => reply === 'OK');
    this.#mayName = mayName;
    this.warning = replies.some(reply => reply !== 'OK') ? 'You lack the right to undo this.' : retentionWarning(await call(['TIMELINE', 'INFO']));
    this.canUndo = this.warning === '';
    return hasAllKeys;
  }

  /** Deletes the keys that match by now, and yields before each write. */
  async* run() {
    const { database, pattern } = this.selection;
    if (this.canUndo) {
      this.undo ??= { to: await lastRevision(), until: null, database, pattern, client: this.#client, onConflict: 'keep' };
      await send([pinCommand(this.undo, PIN_SECONDS)]); // A refusal is ignored: a full cluster needs the deletion most.
    }
    for await (const keys of this.#batches()) {
      yield;
      if (keys.length > 0) {
        await this.#delete(keys);
        await this.#checkName(keys[0]);
      }
    }
  }

  /**
   * History keeps only so many names of clients. Without ours, the undo must take the whole interval.
   *
   * @param {string} key one that was just deleted
   */
  async #checkName(key) {
    if (!this.undo?.client || this.#isNameRecorded) {
      return;
    }
    const [{ reply }] = await callAll([['HISTORY', key, 'COUNT', 1, 'NOVALUES', 'WITHAUTHOR']], { database: this.selection.database });
    const [revision, , command] = reply?.[0] ?? [];
    const name = reply?.[0]?.at(-1);
    this.#isNameRecorded = name === this.#client;
    if (command === 'del' && revision > this.undo.to && name === null) {
      this.undo.client = undefined;
      this.warning = 'History has no space for the name of this deletion. So its undo also takes back what other clients write to these keys meanwhile.';
    }
  }

  /**
   * Sends the command only once, because a repeat would not count the keys that the first one has deleted.
   *
   * @param {string[]} keys
   */
  async #delete(keys) {
    const commands = [...(this.#mayName ? [['CLIENT', 'SETNAME', this.#client]] : []), ['DEL', ...keys]];
    try {
      const results = await send(commands, { database: this.selection.database, mayBeLarge: true });
      this.deletedCount += replyOf(results.at(-1));
    } catch (error) {
      if (error instanceof NoAnswer || error instanceof ReplyLost || error.message.startsWith('UNCERTAIN ')) {
        this.uncertainCount += keys.length;
      }
      throw error;
    }
  }

  /** The matching keys, as many at a time as a request takes. A page without a match gives an empty batch. */
  async* #batches() {
    const { database, pattern, type } = this.selection;
    const pageSize = new PageSize(PAGE_ROWS);
    let cursor = '0';
    do {
      const [next, keys] = await pageSize.read(rows => call(['SCAN', cursor, 'MATCH', pattern, 'COUNT', rows, ...(type ? ['TYPE', type] : [])], { database }));
      yield* keys.length === 0 ? [[]] : divideWords(keys);
      cursor = next;
    } while (cursor !== '0');
  }
}

/** @param {string} error of a read of the keys' past; empty if it succeeded */
const exclusionWarning = error => (error.includes('history-exclude-pattern') ? 'Some or all of these keys cannot come back: history-exclude-pattern keeps no history of them.'
  : error.includes('cache-keys') ? 'Some or all of these keys cannot come back: cache keys have no history.'
  : error && `If history-exclude-pattern covers some of these keys, they cannot come back. The check failed: ${error}`);
