// Writes an edit at most once, and only over what the user has seen.

import { readable } from '../bytes.js';
import { call, callAll, replyOf, send } from '../commands.js';
import { NoAnswer, ReplyLost, TooLarge, leave } from '../nodes.js';

/** How often a write is tried on the newest revision of a key that clients keep writing. */
const MAX_WATCHES = 8;

/** How long the page tries to learn what became of a write. An election takes a few seconds. */
const PATIENCE_MILLIS = 60_000;
const RETRY_MILLIS = 200;
const SHOWN_LETTERS = 200;

/** After errors with these codes, the write has not run, and may succeed later. */
const PASSING = /^(BUSY|CLUSTERDOWN|LOADING|MASTERDOWN|TRYAGAIN) /;

/** The content of an element that is too large to read. No bytes equal it. */
export const UNREAD = '…';

const CHANGED = 'Not written: the key has changed since it was shown.';

/**
 * @typedef {import('../commands.js').Words} Words
 * @typedef {import('./edits.js').Target} Target
 * @typedef {{before: number, after: number, reply: any}} Written the key's revisions, and the first command's reply
 *
 * @typedef {object} Subject the part of a key that an edit overwrites
 * @property {Words} words the command that reads it
 * @property {string} seen its content, as the user has seen it
 * @property {(reply: any) => string | null} [contentOf] null if it is absent
 * @property {(content: string) => string} [textOf] how a message shows it
 * @property {boolean} [isByIndex] whether other content may mean that another element has moved to its place
 */

/** Nothing was written, because the key is not as it was shown. */
export class KeyChanged extends Error {
  /** @param {boolean} mayInsist whether the user may write anyway */
  constructor(message, mayInsist = false) {
    super(message);
    this.mayInsist = mayInsist;
  }
}

/** The write may have run, so it must not be sent as a new one. */
export class OutcomeUnknown extends Error {
  constructor(cause) {
    super(`It is unknown whether this was written. ${cause.message} Look at the key's versions before you edit it again.`, { cause });
  }
}

/** The attempts to save one edit. It remembers what its refusals have shown. */
export class Saving {
  #target;
  #type;
  #subject;
  #seen;
  #changeCount = 0;

  /**
   * @param {Target} target
   * @param {string} type that of the key when it was shown; `none` for a new key
   * @param {Subject} [subject] none for an addition, and for the deletion of the key
   */
  constructor(target, type, subject) {
    this.#target = target;
    this.#type = type;
    this.#subject = subject;
    this.#seen = subject?.seen;
  }

  /**
   * @param {Words[]} commands
   * @param {boolean} insists whether other parts of the key may have changed
   * @param {() => void} onWait is called while no node answers
   * @returns {Promise<Written>}
   */
  async write(commands, insists, onWait) {
    let { revision } = this.#target;
    for (let watchCount = 0; watchCount < MAX_WATCHES; watchCount++) {
      const written = await transact(this.#target, revision, commands, onWait);
      if (written) {
        return written;
      }
      revision = await this.#requireAsSeen(insists);
    }
    if (this.#subject?.isByIndex) {
      throw new KeyChanged('Not written: clients write this key so often that the element may move meanwhile.', true);
    }
    // No watch outlasts the writes to this key. Every look has found it as the user expects, the last one just now.
    return transact(this.#target, null, commands, onWait);
  }

  /** Returns the key's revision. That is read first, so a watch on it also covers the reads that follow. */
  async #requireAsSeen(insists) {
    const { database, key } = this.#target;
    const [[revision], type] = (await callAll([['TIMELINE', 'REVISION', key], ['TYPE', key]], { database })).map(replyOf);
    if (type !== this.#type) {
      throw new KeyChanged(`Not written: the key ${this.#type === 'none' ? 'exists already'
        : type === 'none' ? 'was deleted or has expired since it was shown' : 'has another type now'}.`);
    }
    if (this.#subject) {
      await this.#requireSubject(this.#subject);
    }
    if (!insists) {
      throw new KeyChanged(CHANGED + (this.#subject ? ' What you are editing is still the same.' : ''), true);
    }
    return revision;
  }

  /** @param {Subject} subject */
  async #requireSubject({ words, isByIndex, contentOf = reply => reply, textOf = readable }) {
    const content = await call(words, { database: this.#target.database, mayBeLarge: true })
      .then(contentOf, error => (error instanceof TooLarge ? UNREAD : Promise.reject(error)));
    if (isByIndex && (content !== this.#seen || content === UNREAD)) {
      throw new KeyChanged(`${CHANGED} Another element may have this index now.`);
    }
    if (content === null) {
      throw new KeyChanged(`${CHANGED} This element is gone.`);
    }
    // A counter may change faster than anyone reads, so the second warning is the last.
    if (content !== this.#seen && this.#changeCount < 2) {
      this.#seen = content;
      const text = content === UNREAD ? 'more than 4 MB' : textOf(content);
      throw new KeyChanged(CHANGED + (++this.#changeCount === 2 ? ' If you go on, you overwrite whatever it holds by then.' : '')
        + ` It now has: ${text.slice(0, SHOWN_LETTERS)}${text.length > SHOWN_LETTERS ? '…' : ''}`, true);
    }
  }
}

/**
 * Runs commands in a transaction. With the right for ONCE, it sends that again until it knows the outcome.
 *
 * @param {Target} target
 * @param {number | null} revision that the key must have, if any
 * @param {Words[]} commands
 * @returns {Promise<Written | null>} null if the key has another revision
 */
async function transact({ database, key, rights }, revision, commands, onWait) {
  const mayRepeat = rights.has('ONCE') && rights.has('TIME');
  const question = ['TIMELINE', 'REVISION', key];
  const words = [...(revision === null ? [] : [['TIMELINE', 'WATCH', `@${revision}`, key]]),
    ['MULTI'], question, ...commands, question, mayRepeat ? ['ONCE', await newToken(), 'EXEC'] : ['EXEC']];
  const deadline = Date.now() + PATIENCE_MILLIS;
  let mayHaveRun = false;
  for (;;) {
    try {
      return writtenOf(replyOf((await send(words, { database, mayBeLarge: true })).at(-1)));
    } catch (error) {
      const [, executed] = /^EXECUTED @(\d+)/.exec(error.message) ?? [];
      if (executed) {
        return { before: revision ?? Number(executed) - 1, after: Number(executed), reply: true };
      }
      const isLost = error instanceof NoAnswer || error instanceof ReplyLost || error.message.startsWith('UNCERTAIN ');
      mayHaveRun ||= isLost;
      if (!mayRepeat || !(isLost || PASSING.test(error.message)) || Date.now() > deadline) {
        throw mayHaveRun && !(error instanceof Rejected) ? new OutcomeUnknown(error) : error;
      }
      if (!(error instanceof NoAnswer)) {
        leave();
      }
    }
    onWait();
    await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
  }
}

/** The transaction ran, and its command failed. */
class Rejected extends Error {}

/** @param {any[] | null} replies of EXEC */
function writtenOf(replies) {
  const failure = replies?.find(reply => String(reply).startsWith('(error) '));
  if (failure) {
    throw new Rejected(failure.replace('(error)', 'Not written:'));
  }
  return replies && { before: replies[0][0], after: replies.at(-1)[0], reply: replies[1] };
}

/** A token begins with the time, and the browser's clock may be wrong. */
async function newToken() {
  const [seconds] = await call(['TIME']);
  return `${seconds}000-page.${crypto.getRandomValues(new Uint32Array(3)).join('.')}`;
}
