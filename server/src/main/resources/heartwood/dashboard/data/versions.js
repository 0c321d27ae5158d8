// The versions of the open key, newest first, each with its author. They page back to the horizon.

import { quoted } from '../bytes.js';
import { call, callAll } from '../commands.js';
import { html, say, set } from '../svg.js';
import { authorText, senderText } from './authors.js';
import { button, byId, timeOf } from './elements.js';
import { changedNames, commandText, showRevision } from './revision.js';
import { DOCUMENT, TYPES, sizeCommand, sizeText } from './types.js';

const PAGE = 50;

/** A line shows a string of up to this size, and otherwise its size. */
const SHORT_BYTES = 32;

/** The command of a version that was written before the oldest readable moment. */
const EARLIER = 'earlier';

export class Versions {
  #moments;
  #onSimilar;
  /** The database, key and versions that are shown. Replies for any other list are dropped. */
  #list = null;

  /**
   * @param {import('./moments.js').Moments} moments
   * @param {(millis: number) => void} onSimilar shows the changes like that of a version
   */
  constructor(moments, onSimilar) {
    this.#moments = moments;
    this.#onSimilar = onSimilar;
    byId('older-versions').addEventListener('click', () => this.#readPage(this.#list));
    byId('jump-versions').addEventListener('click', () => {
      const { database, key, start } = this.#list;
      this.#open(database, key, start === null ? this.#moments.first.revision : null);
    });
  }

  /** Keeps the pages of a key that is shown already, so that choosing an old version does not lose it. */
  show(database, key, isFresh) {
    if (isFresh || this.#list?.database !== database || this.#list.key !== key) {
      this.#open(database, key, null);
    } else {
      this.#drawCurrent();
    }
  }

  /** @param {number | null} start the revision at which the list begins; null for the newest */
  #open(database, key, start) {
    this.#list = { database, key, start, versions: [], isDone: false };
    byId('versions').replaceChildren();
    byId('jump-versions').hidden = true;
    this.#moments.mark('version', []);
    this.#readPage(this.#list);
  }

  async #readPage(list) {
    byId('older-versions').hidden = true;
    say(byId('versions-note'), '');
    const page = await this.#read(list).catch(error => error);
    if (list !== this.#list) {
      return;
    }
    if (page instanceof Error) {
      say(byId('versions-note'), page.message);
      return;
    }
    list.versions.push(...page);
    list.isDone = page.length < PAGE || page.at(-1).command === EARLIER;
    const lines = page.map(version => this.#makeLine(version));
    byId('versions').append(...lines);
    byId('older-versions').hidden = list.isDone;
    say(byId('versions-note'), list.isDone ? `No ${list.versions.length ? 'older ' : ''}version is in the history.` : '');
    this.#moments.mark('version', list.versions.map(({ millis }) => millis));
    this.#drawCurrent();
    await this.#nameChanges(list, page, lines);
  }

  /** Replaces sizes by the changed fields or paths, where those are known. Each reply may have megabytes. */
  async #nameChanges(list, page, lines) {
    for (const [i, { revision, type }] of page.entries()) {
      const names = list === this.#list && [DOCUMENT, 'hash'].includes(type) && await changedNames(revision, list.database, list.key).catch(() => '');
      if (names) {
        lines[i].querySelector('code').lastChild.replaceWith(` ${names}`);
      }
    }
  }

  /** Reads no whole values, because each may have megabytes. */
  async #read({ database, key, start, versions }) {
    const end = versions.length ? versions.at(-1).revision - 1 : start;
    const words = ['HISTORY', key, 'NOVALUES', 'COUNT', PAGE, ...(end === null ? [] : ['TO', `@${end}`])];
    const events = await call([...words, 'WITHAUTHOR', 'WITHCONNECTION'], { database });
    const page = events.map(([revision, millis, command, type, , ...rest], i) => ({
      revision, millis, command, type, otherKey: rest.at(-5), author: authorText(rest.at(-4), rest.at(-3)), sender: senderText(rest.at(-2), rest.at(-1)), result: '',
      // The revision of an earlier version cannot be read, but its value lasted until the next one.
      readable: command !== EARLIER ? revision : i > 0 ? events[i - 1][0] - 1 : end ?? this.#moments.now.revision
    }));
    const existing = page.filter(({ type }) => TYPES[type]);
    const ask = (version, ...words) => ['AT', `@${version.readable}`, ...words];
    const strings = existing.filter(({ type }) => type === 'string');
    const results = await callAll([
      ...existing.map(version => ask(version, ...sizeCommand(version.type, key))),
      ...strings.map(version => ask(version, 'GETRANGE', key, 0, SHORT_BYTES))
    ], { database });
    existing.forEach((version, i) => {
      version.result = results[i].error ? '' : sizeText(version.type, results[i].reply);
    });
    strings.forEach((version, i) => {
      const { reply } = results[existing.length + i];
      if (reply?.length > 0 && reply.length <= SHORT_BYTES) {
        version.result = quoted(reply);
      }
    });
    return page;
  }

  #makeLine({ revision, readable: shown, millis, command, type, otherKey, author, sender, result }) {
    const cause = command === EARLIER ? 'before the horizon'
      : commandText(command) + (otherKey === undefined ? '' : ` ${quoted(otherKey)}`);
    const text = ` → ${type === 'none' ? 'deleted' : result}`;
    const open = button({ 'data-revision': revision, title: `@${revision} ${cause}${text}${author && `, by ${author}`}` }, () => this.#moments.move({ first: `@${shown}` }),
      html('time', {}, millis < 0 ? '' : timeOf(millis)), html('code', {}, html('b', {}, cause), text), author && html('small', {}, author),
      sender && html('span', { class: 'sender' }, sender));
    const action = (name, label, sign, onClick) => (command === EARLIER ? '' : button({ class: name, title: label, 'aria-label': `${sign}: ${label}` }, onClick, sign));
    return html('li', {}, open,
      action('step', 'Compare with the version before', '±', () => this.#moments.move({ first: `@${revision - 1}`, second: `@${revision}` })),
      action('show', 'Show what this write changed, in all keys', 'diff', () => showRevision(revision)),
      action('similar', 'Sum up what changed in keys like this one, to undo it', 'similar', () => this.#onSimilar(millis)));
  }

  /** Marks the version of the first moment, and offers to jump there if it is not in the list. */
  #drawCurrent() {
    const { versions, start, isDone } = this.#list;
    const { word, revision } = this.#moments.first;
    const last = word === null ? Infinity : revision;
    const current = start !== null && last > start ? undefined : versions.find(version => version.revision <= last);
    for (const each of byId('versions').querySelectorAll('[data-revision]')) {
      set(each, { 'aria-current': Number(each.dataset.revision) === current?.revision });
    }
    byId('jump-versions').hidden = start === null && (isDone || current !== undefined || versions.length === 0);
    say(byId('jump-versions'), start === null ? 'Go to the moment' : 'Go to the newest');
  }
}
